/*  refusal.c - see refusal.h. */
#include "refusal.h"

#include <ctype.h>
#include <sys/param.h>

#include "pattern.h"

#define NAME_BYTES 32u

/*  The first row counts that has a pattern for the command's name. */
static const struct {
    const char *patterns;
    const char *reason;
} s_reasons[] = {
    {"watch unwatch msetnx renamenx",
     "another gateway may write the key at any moment, so no condition can be guaranteed; use "
     "INCRBY or the fields of a hash, which merge"},
    {"eval* script fcall* function",
     "scripts would not be atomic across gateways; send plain commands, and keep locks and rate "
     "limits in Redis"},
    {"*subscribe *publish pubsub",
     "pub/sub would not reach the clients of other gateways; keep it in Redis or a message broker"},
    {"[lr]push* [lr]pop* b[lr]pop* *lmove *lmpop llen lrange lindex linsert lrem lset ltrim lpos",
     "lists need one order of all writes; use a hash or a set, and keep queues in Redis"},
    {"z* bz* geo*",
     "sorted sets are not stored; use HINCRBY on a hash, and sort in the application"},
    {"x*", "streams need one order of all writes; keep them in Redis or a message broker"},
    {"[gs]etbit bit* setrange pf*",
     "changes to the bits of a value would overwrite each other; use a set or a hash"},
    {"*incrbyfloat",
     "counts are integers, not floats; use INCRBY with a smaller unit, such as cents"},
    {"config", "the settings are in the files of the nodes; see `man cartwheel.cfg`"},
    {"*",
     "the gateway serves strings, counts, hashes and sets; `man cartwheel` lists the commands"},
};

static const char *s_reason (bytes_t word)
{
    uint8_t name[NAME_BYTES];
    size_t size = MIN (word.size, sizeof name);
    for (size_t i = 0; i < size; i++)
        name[i] = (uint8_t) tolower (word.data[i]);
    for (size_t row = 0;; row++)
        for (const char *at = s_reasons[row].patterns; *at; at += *at == ' ') {
            bytes_t pattern = bytes_view (at, strcspn (at, " "));
            if (pattern_matches (pattern, bytes_view (name, size)))
                return s_reasons[row].reason;
            at += pattern.size;
        }
}

/*  Clients that probe for a command look for the first three words. */
void refusal_explain (action_t *action, bool subcommand)
{
    resp_error (&action->reply, "ERR unknown %s '%.*s', not supported by Cartwheel: %s",
                subcommand ? "subcommand" : "command", RESP_QUOTE (action->words[subcommand]),
                s_reason (action->words[0]));
}

/*  `key` NULL: all keys. */
static bool s_is_relaxed (const options_t *options, const bytes_t *key)
{
    const char *glob;
    for (size_t i = 0; (glob = options_nth (options, "--relaxed", i)); i++)
        if (key ? pattern_matches (bytes_text (glob), *key) : !strcmp (glob, "*"))
            return true;
    return false;
}

bool refusal_is_relaxed (const options_t *options, const action_t *action)
{
    const bytes_t *key;
    for (size_t i = 0; (key = action_key (action, i)); i++)
        if (!s_is_relaxed (options, key))
            return false;
    return action->verb->keys != KEYS_ANY || s_is_relaxed (options, NULL);
}

static bool s_is_conditional_set (const action_t *action)
{
    for (size_t i = 3; i < action->count && resp_is (action->words[0], "set"); i++)
        if (resp_is (action->words[i], "nx") || resp_is (action->words[i], "xx") ||
            resp_is (action->words[i], "get"))
            return true;
    return false;
}

bool refusal_check (const options_t *options, action_t *action)
{
    const verb_t *verb = action->verb;
    if (verb->flushes && !options_given (options, "--allow-flush"))
        return resp_error (&action->reply,
                           "ERR %.*s deletes keys in the whole cluster; to allow it, start the "
                           "gateway with --allow-flush",
                           RESP_QUOTE (action->words[0]));
    if ((verb->relaxed || s_is_conditional_set (action)) && !refusal_is_relaxed (options, action))
        return resp_error (&action->reply,
                           "ERR %.*s%s is not atomic across gateways: a client of another gateway "
                           "may win too, so it is no lock; if that does no harm to these keys, "
                           "start the gateway with --relaxed GLOB",
                           RESP_QUOTE (action->words[0]),
                           verb->relaxed ? "" : " with NX, XX or GET");
    return true;
}
