/*  refusal.c - see refusal.h. */
#include "refusal.h"

#include <ctype.h>

#include "messages/minmax.h"
#include "tools/gateways/redis/commands/pattern.h"

constexpr uint64_t NAME_BYTES = 32;

#define NOT_SERVED                                                                            \
    "the gateway serves strings, counters, hashes, sets and sorted sets; the guide redis.md " \
    "lists the commands"

#define ONE_CONDITION "a condition holds for one key only; use SET NX, or the fields of a hash"

/*  These commands of Redis and its modules are refused. The first matching row gives the reason. */
static const struct {
    const char *patterns;
    const char *reason;
} s_reasons[] = {
    {"renamenx", ONE_CONDITION},
    {"eval_ro evalsha_ro script fcall fcall_ro function",
     "scripts run only by EVAL and EVALSHA, and end by themselves"},
    {"*subscribe publish spublish pubsub",
     "pub/sub would not reach the clients of other gateways; keep it in Redis or a message broker"},
    {"[lr]push* [lr]pop* b[lr]pop* *lmove *lmpop llen lrange lindex linsert lrem lset ltrim lpos",
     "lists need one order of all writes; use a hash or a set, and keep queues in Redis"},
    {"bz*pop*", "no command waits for another client; poll with ZPOPMIN, and keep queues in Redis"},
    {"zdiff* zinter* zunion* zrangestore zmpop",
     "each command has one sorted set; read them with ZRANGE, and combine them in the application"},
    {"zlexcount z*rangebylex", VERB_NO_LEX},
    {"xack* xadd xcfgset x*claim xdel* xgroup xinfo xlen xpending x*range xread* xsetid xtrim",
     "streams need one order of all writes; keep them in Redis or a message broker"},
    {"[gs]etbit bit* pf*",
     "changes to the bits of a value would overwrite each other; use a set or a hash"},
    {"sdiffstore sinterstore sunionstore smove",
     "a write is atomic on one key only; read the members, and then add them with SADD"},
    {"config", "the settings are in the files of the nodes; see `man cartwheel.cfg`"},
    {"copy digest dump hotkeys h*expire* hgetdel h[gs]etex hpersist h*ttl lcs migrate move "
     "msetex object randomkey restore sintercard sort sort_ro substr "
     "swapdb touch wait waitaof ?*.?* acl bgrewriteaof bgsave debug failover lastsave "
     "memory monitor psync replicaof save shutdown slaveof sync zrandmember geo* "
     "vadd vcard vdim vemb v[gs]etattr vinfo vismember vlinks vrandmember vrange vrem vsim",
     NOT_SERVED},
};

/*  Returns true if the word, in lower case, matches one of the patterns between blanks. */
static bool s_is_among (bytes_t word, const char *patterns)
{
    uint8_t name[NAME_BYTES];
    size_t size = MIN_OF (word.size, sizeof name);
    for (size_t i = 0; i < size; i++)
        name[i] = (uint8_t) tolower (word.data[i]);
    for (const char *at = patterns; *at; at += *at == ' ') {
        bytes_t pattern = bytes_view (at, strcspn (at, " "));
        if (pattern_matches (pattern, bytes_view (name, size)))
            return true;
        at += pattern.size;
    }
    return false;
}

/*  Returns NULL if Redis has no such command, or if clients or redis_exporter probe for it. */
static const char *s_reason (bytes_t word)
{
    for (size_t row = 0; row < sizeof s_reasons / sizeof *s_reasons; row++)
        if (s_is_among (word, s_reasons[row].patterns))
            return s_reasons[row].reason;
    return NULL;
}

bool refusal_is_probe (const action_t *action)
{
    bytes_t name = action->words[0],
            second = action->count > 1 ? action->words[1] : bytes_text ("");
    /* Libraries keep adding probes to CLIENT, so the list has what an application relies on. */
    if (resp_is (name, "client"))
        return !s_is_among (second, "caching kill pause reply setname tracking unblock unpause");
    if (resp_is (name, "subscribe")) /* StackExchange.Redis listens for a new master. */
        return action->count == 2 && resp_is (second, "__booksleeve_masterchanged");
    if (resp_is (name, "pfcount")) /* redis_exporter tries it on each string that it watches. */
        return action->count == 2;
    return s_is_among (name, "cluster command latency module readonly readwrite role sentinel");
}

bool refusal_explain (action_t *action, bool subcommand)
{
    const char *reason = s_reason (action->words[0]), *kind = subcommand ? "subcommand" : "command";
    if (reason)
        resp_error (&action->reply, RESP_REFUSED "the %s '%.*s' is not supported by Cartwheel: %s",
                    kind, RESP_QUOTE (action->words[subcommand]), reason);
    else /* Clients that probe for a command look for the first three words. */
        resp_error (&action->reply,
                    "ERR unknown %s '%.*s', not supported by Cartwheel: " NOT_SERVED, kind,
                    RESP_QUOTE (action->words[subcommand]));
    return reason != NULL;
}

bool refusal_is_relaxed (const key_patterns_t *patterns, const action_t *action)
{
    const bytes_t *key;
    for (size_t i = 0; (key = action_key (action, i)); i++)
        if (!key_patterns_relax (patterns, key))
            return false;
    return action->verb->keys != KEYS_ANY || key_patterns_relax (patterns, NULL);
}

bool refusal_check (const options_t *options, const key_patterns_t *patterns, action_t *action)
{
    const verb_t *verb = action->verb;
    if (verb->flushes && !options_given (options, "--allow-flush"))
        return resp_error (&action->reply,
                           RESP_REFUSED "%.*s deletes keys in the whole cluster; to allow it, "
                                        "start the gateway with --allow-flush",
                           RESP_QUOTE (action->words[0]));
    const bytes_t *key;
    for (size_t i = 0; verb->inexact && (key = action_key (action, i)); i++)
        if (key_patterns_match (patterns, PATTERNS_EXACT, key))
            return resp_error (&action->reply,
                               RESP_REFUSED "%.*s is not atomic, and one of its keys matches "
                                            "--exact; copy the value, and delete the old key",
                               RESP_QUOTE (action->words[0]));
    if (!verb->one_key || !action_has_several_keys (action))
        return true;
    return resp_error (&action->reply, RESP_REFUSED "%.*s names several keys, but " ONE_CONDITION,
                       RESP_QUOTE (action->words[0]));
}
