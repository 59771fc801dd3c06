/*  test_refusal.c - what the gateway refuses, and what --relaxed and --allow-flush change. */
#include "tests/tools/command_line.h"
#include "tools/gateways/redis/jobs/refusal.h"

/*  Notes the refusal of a command, or `relaxed` or `strict`. */
static void s_judge (const options_t *options, const char *text)
{
    bytes_t words[8];
    action_t action = {.words = words};
    for (; *text; text += words[action.count++].size, text += *text == ' ')
        words[action.count] = bytes_view (text, strcspn (text, " "));
    const verb_t *const rows[] = {verb_find_for_data (words[0]), verb_find (on_keyspace, words[0]),
                                  verb_find (on_scripts, words[0])};
    EACH_ROW (row, rows)
        action.verb = *row ? *row : action.verb;
    buffer_init (&action.reply.buffer, 1024);
    key_patterns_t patterns;
    key_patterns_init (&patterns, options);
    if (!action.verb)
        refusal_explain (&action, false);
    else if (refusal_check (options, &patterns, &action))
        cases_note ("%s", refusal_is_relaxed (&patterns, &action) ? "relaxed" : "strict");
    cases_note ("%.*s", SHOWN (action.reply.buffer));
    buffer_clear (&action.reply.buffer);
    key_patterns_clear (&patterns);
}

Test (refusal, depends_on_the_command_and_the_options)
{
    static const struct {
        const char *gateway, *command, *wanted;
    } cases[] = {
        {"redis", "LPUSH k 1", "-NOPERM ...'LPUSH'...lists..."},
        {"redis", "zunionstore k 1 a", "-NOPERM ...one sorted set..."},
        {"redis", "bzpopmin k 0", "-NOPERM ...ZPOPMIN..."},
        {"redis", "zremrangebylex k - +", "-NOPERM ...by name..."},
        {"redis", "zrandmember k", "-NOPERM ..."},
        {"redis", "psubscribe *", "-NOPERM ...pub/sub..."},
        {"redis", "xadd k", "-NOPERM ...streams..."},
        {"redis", "sunionstore a b", "-NOPERM ...one key..."},
        {"redis", "json.get k", "-NOPERM ..."},
        {"redis", "cluster slots", "-ERR unknown command ..."},
        {"redis", "latency latest", "-ERR unknown command ..."},
        {"redis", "flushdb", "-NOPERM ...--allow-flush..."},
        {"redis --relaxed *", "flushall", "-NOPERM ...--allow-flush..."},
        {"redis --allow-flush", "flushall", "strict"},
        {"redis", "rename a b", "strict"},
        {"redis --relaxed a*", "rename a b", "strict"},
        {"redis --relaxed a* --relaxed b*", "rename a b", "relaxed"},
        {"redis --relaxed * --exact b", "rename a b", "-NOPERM ...--exact..."},
        {"redis --relaxed s:* --exact *1", "setnx s:1 v", "strict"},
        {"redis --relaxed s:* --exact *1", "setnx s:2 v", "relaxed"},
        {"redis --relaxed * --exact b", "keys s:*", "strict"},
        {"redis --relaxed s:*", "setnx s:1 v", "relaxed"},
        {"redis --relaxed s:*", "setnx lock s:1", "strict"},
        {"redis --relaxed s:*", "keys s:*", "strict"},
        {"redis --relaxed *", "keys s:*", "relaxed"},
        {"redis --sessions s:* --relaxed t", "rename s:1 t", "relaxed"},
        {"redis --sessions s:* --exact *1", "setnx s:1 v", "strict"},
        {"redis --sessions express --sessions rails", "rename sess:1 _session_id:1", "relaxed"},
        {"redis --sessions django", "setnx :1:django.contrib.sessions.cacheab v", "relaxed"},
        {"redis --sessions opencart", "setnx oc_.session.ab v", "relaxed"},
        {"redis --sessions php", "setnx PHPREDIS_SESSION:a-b,LOCK v", "relaxed"},
        {"redis --sessions php", "setnx PHPREDIS_SESSION:a-b,LOCK_LOCK v", "strict"},
        {"redis --sessions express=shop:*", "setnx shop:1 v", "relaxed"},
        {"redis --sessions express=shop:*", "setnx sess:1 v", "strict"},
        {"redis --sessions rails=id=*", "setnx id=1 v", "relaxed"},
        {"redis --sessions id=*", "setnx id=1 v", "relaxed"},
        {"redis --sessions id=*", "setnx 1 v", "strict"},
        {"redis --sessions php\\=*", "setnx php=1 v", "relaxed"},
        {"redis", "eval s 1 a b", "strict"},
        {"redis --relaxed a", "eval s 2 a b", "relaxed"},
        {"redis --relaxed b", "eval s 2 a b", "strict"},
    };
    EACH_ROW (row, cases) {
        command_line_t line;
        if (command_line_parse (&line, row->gateway))
            s_judge (&line.options, row->command);
        cases_expect (row->command, row->wanted);
        command_line_clear (&line);
    }
}
