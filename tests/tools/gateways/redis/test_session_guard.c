/*  test_session_guard.c - which writes a failed read of a session holds back, and how long. */
#include "batcher_rig.h"
#include "tools/gateways/redis/jobs/job.h"
#include "tests/tools/command_line.h"

#define SESSIONS "--sessions k* | "
#define FAILS(read) "a> " read " | -> get k... | <- no_node | a< -TRYAGAIN (no_node) | "
#define GUARDED SESSIONS FAILS ("GET k")
#define READER "EVAL \"return redis.call('GET', 'k')\" 1 k"
#define WRITER "EVAL \"return redis.call('SET', 'k', 'v')\" 1 k"
#define HELD "-TRYAGAIN ...read the key again"
#define WRITE(write) "a> " write " | a< " HELD
#define STORES(client) client "> SET k v | -> write k ... | <- ok | " client "< +OK"

Test (session_guard, any_failed_read_guards_its_keys)
{
    static const batcher_case_t cases[] = {
        {"GET", GUARDED WRITE ("SET k v")},
        {"EXISTS", SESSIONS FAILS ("EXISTS k") WRITE ("SET k v")},
        {"GETEX", SESSIONS FAILS ("GETEX k EX 9") WRITE ("SET k v")},
        {"HGETALL", SESSIONS FAILS ("HGETALL k") WRITE ("SET k v")},
        {"GETSET", SESSIONS FAILS ("GETSET k v") WRITE ("SET k v")},
        {"SET GET", SESSIONS FAILS ("SET k v GET") WRITE ("SET k v")},
        {"a script", SESSIONS FAILS (READER) WRITE ("SET k v")},
        {"a script, against another one",
         SESSIONS FAILS (READER) "a> " WRITER " | -> get k... | <- =v | a< " HELD},
        {"but not WATCH", SESSIONS FAILS ("WATCH k") STORES ("a")},
        {"an overload",
         "--max-wait 900 " SESSIONS
         "a> GET k | -> get k... | +901 | <- overloaded | a< -TRYAGAIN the cluster... | " WRITE (
             "SET k v")},
        {"another key of its MGET", SESSIONS
         "a> MGET k j | -> get k... | -> get j | <- =v | <- no_node | a< -TRYAGAIN ... | " WRITE (
             "SET k v")},
        {"a MULTI in another database", SESSIONS
         "a> MULTI\nSELECT 1\nGET k\nEXEC | -> get ... | a< +OK +QUEUED +QUEUED | <- no_node | a< "
         "-TRYAGAIN ... | " WRITE ("SET k v") " | a> SELECT 0 | a< +OK | " STORES ("a")},
        {"a write that waits behind it", SESSIONS
         "a> GET k | -> get k... | a> SET k v | <- no_node | a< -TRYAGAIN (no_node) " HELD},
        {"an MSET that does", SESSIONS
         "a> GET k | -> get k... | a> MSET k v | <- no_node | a< -TRYAGAIN (no_node) " HELD},
        {"a MULTI that does",
         SESSIONS "a> GET k | -> get k... | a> MULTI\nDEL k\nHSET k f v\nEXEC | <- no_node | -> "
                  "get k... | a< -TRYAGAIN (no_node) +OK +QUEUED +QUEUED | <- =v | a< " HELD},
        {"an exact key", "--exact k " GUARDED WRITE ("SET k v")},
        {"but not a key that is only relaxed",
         "--sessions j* --relaxed k | " FAILS ("GET k") STORES ("a")},
        {"nor a failed write",
         SESSIONS "a> SET k v | -> write k ... | <- no_node | a< -TRYAGAIN ... | a> SET k v | -> "
                  "get k... | <- none | -> write k ... | <- ok | a< +OK"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (session_guard, is_only_for_opencart_and_patterns_without_a_name)
{
    static const batcher_case_t cases[] = {
        {"opencart",
         "--sessions opencart | " FAILS ("GET k.session.1") WRITE ("SET k.session.1 v")},
        {"with another prefix", "--sessions opencart=k* | " FAILS ("GET k") WRITE ("SET k v")},
        {"a pattern with =", "--sessions k=* | " FAILS ("GET k=1") WRITE ("SET k=1 v")},
        {"a pattern beside a name", "--sessions express=k* " GUARDED WRITE ("SET k v")},
        {"express", "--sessions express=k* | " FAILS ("GET k") STORES ("a")},
        {"django", "--sessions django=k* | " FAILS ("GET k") STORES ("a")},
        {"rails", "--sessions rails=k* | " FAILS ("GET k") STORES ("a")},
        {"php", "--sessions php=k* --sessions j* | " FAILS ("GET k") STORES ("a")},
    };
    BATCHER_RIG_RUN (cases);
}

Test (session_guard, holds_back_only_what_replaces_the_key)
{
    static const batcher_case_t cases[] = {
        {"SETEX", GUARDED WRITE ("SETEX k 9 nx")},
        {"SET XX", GUARDED WRITE ("SET k nx XX")},
        {"GETSET", GUARDED WRITE ("GETSET k v")},
        {"a whole MSET", GUARDED WRITE ("MSET j v k v")},
        {"RENAME", GUARDED WRITE ("RENAME j k")},
        {"a whole MULTI",
         GUARDED "a> MULTI\nSET j v\nSET k v\nEXEC | a< +OK +QUEUED +QUEUED " HELD},
        {"DEL and HSET",
         GUARDED "a> MULTI\nDEL k\nHSET k f v\nEXEC | a< +OK +QUEUED +QUEUED " HELD},
        {"a script", GUARDED "a> EVAL \"redis.call('DEL', 'k') redis.pcall('SET', 'k', 1)\" 1 k | "
                             "-> get k... | <- =v | a< " HELD},
        {"DEL and HSET in a script",
         GUARDED "a> EVAL \"redis.call('DEL', 'k') redis.call('HSET', 'k', 'f', 1)\" 1 k | "
                 "-> get k... | <- =v | a< " HELD},
        {"SET NX",
         GUARDED "a> SET k v NX | -> get k... | <- none | -> write k ... | <- ok | a< +OK"},
        {"the retry of a GETSET",
         SESSIONS FAILS ("GETSET k v") "a> GETSET k v | -> get k... | <- none | -> write k ... | "
                                       "<- ok | a< $-1"},
        {"the retry of a script",
         SESSIONS FAILS (WRITER) "a> " WRITER
                                 " | -> get k... | <- none | -> write k ... | <- ok | a< +OK"},
        {"unless a read has failed too",
         GUARDED FAILS (WRITER) "a> " WRITER " | -> get k... | <- =v | a< " HELD},
        {"a delete", GUARDED "a> DEL k | -> get k... | <- =v | -> write k ... | <- ok | a< :1"},
        {"a renewal",
         GUARDED "a> EXPIRE k 9 | -> expire k... | <- ok | a< :1 | " WRITE ("SET k v")},
        {"another key", GUARDED "a> SET k2 v | -> write k2 ... | <- ok | a< +OK"},
        {"another connection", GUARDED STORES ("b")},
    };
    BATCHER_RIG_RUN (cases);
}

Test (session_guard, ends_with_a_read_or_after_a_minute)
{
    static const batcher_case_t cases[] = {
        {"a read", GUARDED "a> GET k | -> get k... | <- none | a< $-1 | " STORES ("a")},
        {"one in a script",
         GUARDED "a> " READER " | -> get k... | <- none | a< $-1 | " STORES ("a")},
        {"but no other script",
         GUARDED "a> EVAL \"return 1\" 1 k | -> get k... | <- none | a< :1 | " WRITE ("SET k v")},
        {"but not that of another key",
         GUARDED "a> GET k2 | -> get k2... | <- none | a< $-1 | " WRITE ("SET k v")},
        {"nor that of another connection",
         GUARDED "b> GET k | -> get k... | <- none | b< $-1 | " WRITE ("SET k v")},
        {"a minute", GUARDED "+59999 | " WRITE ("SET k v") " | +1 | " STORES ("a")},
        {"which a MULTI that it holds back does not prolong",
         GUARDED "+59999 | a> MULTI\nGET k\nSET k v\nEXEC | a< +OK +QUEUED +QUEUED " HELD
                 " | +1 | " STORES ("a")},
    };
    BATCHER_RIG_RUN (cases);
}

Test (session_guard, keeps_only_the_latest_keys)
{
    command_line_t line;
    cr_assert (command_line_parse (&line, "redis --sessions *"));
    service_t service = {.options = &line.options};
    key_patterns_init (&service.patterns, &line.options);
    caller_t caller = {.service = &service};
    unsigned number = 0;
    const bytes_t words[] = {bytes_text ("GET"), bytes_view (&number, sizeof number)};
    job_t job = {{verb_find_for_data (words[0]), words, .count = 2},
                 &caller,
                 .outcome = OUTCOME_AGAIN,
                 .root = &job};
    for (number = 0; number <= SESSION_GUARD_KEYS_COUNT; number++)
        session_guard_note (&job);
    cr_expect_eq (caller.guard.count, SESSION_GUARD_KEYS_COUNT);
    for (number = 0; number <= SESSION_GUARD_KEYS_COUNT; number++)
        cr_expect_eq (session_guard_holds (&job, &words[1]), number > 0);
    session_guard_clear (&caller.guard);
    key_patterns_clear (&service.patterns);
    command_line_clear (&line);
}
