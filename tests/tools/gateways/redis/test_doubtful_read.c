/*  test_doubtful_read.c - the commands on a key for which too few owners answer. */
#include "batcher_rig.h"

/*  The first try fails, and the second one has this outcome. */
#define READ(outcome) " | -> get k... | <- unavailable | -> get k sloppy | <- " outcome " | "
#define AGAIN "a< -TRYAGAIN ..."
#define RELAXED(commands, outcome) \
    "--relaxed ? | a> " commands " | -> get k sloppy | <- " outcome " | "
#define MULTI(commands) \
    "a> MULTI\n" commands "\nEXEC | -> get k... | a< +OK... | <- unavailable | -> get k sloppy | "

Test (doubtful_read, an_owner_suffices_for_a_write_that_creates)
{
    static const batcher_case_t cases[] = {
        {"HSET",
         "a> HSET k f v" READ ("doubtful") "-> write k put ... sloppy | <- ok | a< :1 | merged 1"},
        {"INCR", RELAXED ("INCR k", "doubtful") "-> write k add 1 sloppy | <- ok | a< :1"},
        {"SADD", RELAXED ("SADD k m", "doubtful") "-> write k put ... | <- ok | a< :1"},
        {"ZINCRBY", RELAXED ("ZINCRBY k 2 m", "doubtful") "-> write k add ... | <- ok | a< $1 2"},
        {"with an expiry time",
         MULTI ("HSET k f v\nEXPIRE k 60 NX\nTTL k") "<- doubtful | -> write k put ... | <- ok | "
                                                     "a< *3 :1 :1 :60"},
        {"later commands find the key",
         RELAXED ("INCR k\nDEL k",
                  "doubtful") "-> write k add 1 sloppy | <- ok | -> get k sloppy | "
                              "a< :1 | <- =1 | -> write k delete sloppy | <- ok | "
                              "a< :1"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (doubtful_read, a_plain_set_needs_no_owner)
{
    static const batcher_case_t cases[] = {
        {"SET",
         "a> SET k v" READ ("no_owner") "-> write k delete, put v persist sloppy | <- ok | a< +OK"},
        {"over a hash in hints",
         "a> SET k v" READ (
             "hinted f=1") "-> write k delete, put v persist sloppy | <- ok | a< +OK"},
        {"HSET", "a> HSET k f v" READ ("no_owner") AGAIN},
        {"HSET on a hash in hints", "a> HSET k f v" READ ("hinted f=1") AGAIN},
        {"INCR", RELAXED ("INCR k", "no_owner") AGAIN},
        {"GET", "a> GET k" READ ("no_owner") AGAIN},
    };
    BATCHER_RIG_RUN (cases);
}

Test (doubtful_read, a_read_needs_a_likely_absence)
{
    static const batcher_case_t cases[] = {
        {"likely", "a> GET k" READ ("likely") "a< $-1 | merged 1"},
        {"doubtful", "a> GET k" READ ("doubtful") AGAIN " | merged 0"},
        {"before a write in a MULTI", "--relaxed k | a> MULTI\nGET k\nSET k v\nEXEC | -> get k "
                                      "sloppy | a< +OK... | <- doubtful | " AGAIN},
        {"after a write that fails", MULTI ("ZADD k x m\nEXPIRE k 9") "<- doubtful | " AGAIN},
    };
    BATCHER_RIG_RUN (cases);
}

Test (doubtful_read, deletes_and_renewals_need_r_owners)
{
    static const batcher_case_t cases[] = {
        {"DEL", "a> DEL k" READ ("likely") AGAIN},
        {"HDEL", RELAXED ("HDEL k f", "doubtful") AGAIN},
        {"a trim", "a> ZREMRANGEBYRANK k 0 1" READ ("likely") AGAIN},
        {"EXPIREAT", "a> EXPIREAT k 99999999999" READ ("likely") AGAIN},
        {"GETEX", "a> GETEX k EX 60" READ ("likely") AGAIN},
        {"PERSIST", "a> PERSIST k" READ ("likely") AGAIN},
        {"KEEPTTL", "a> SET k v KEEPTTL" READ ("likely") AGAIN},
        {"a time in the past", "a> SET k v PXAT 1" READ ("likely") AGAIN},
        {"in a batch with reads",
         "a> GET k\nDEL k\nEXISTS k" READ ("likely") "a< $-1 -TRYAGAIN ... :0 | merged 2"},
        {"a MULTI that deletes first", MULTI ("DEL k\nHSET k f v") "<- likely | " AGAIN},
        {"or last", MULTI ("HSET k f v\nDEL k") "<- likely | " AGAIN},
        {"or by an expiry time", MULTI ("HSET k f v\nEXPIRE k 0") "<- likely | " AGAIN},
        {"a MULTI that renews first", MULTI ("EXPIRE k 9\nHSET k f v") "<- likely | " AGAIN},
    };
    BATCHER_RIG_RUN (cases);
}

Test (doubtful_read, a_likely_absence_serves_each_command_on_a_relaxed_key)
{
    static const batcher_case_t cases[] = {
        {"SET NX",
         RELAXED ("SET k v NX",
                  "likely") "-> write k delete, put v persist sloppy | <- ok | a< +OK | merged 0"},
        {"two of them", RELAXED ("SETNX k v\nSETNX k w",
                                 "likely") "-> write k delete, put v ... | <- ok | a< :1 :0"},
        {"deletes", RELAXED ("DEL k\nHDEL k f\nGETDEL k", "likely") "a< :0 :0 $-1"},
        {"SET XX", RELAXED ("SET k v XX", "likely") "a< $-1"},
        {"a renewal", "--relaxed k | a> EXPIRE k 60 | -> expire k... | <- unavailable | "
                      "-> get k sloppy | <- likely | a< :0"},
        {"a doubtful condition", RELAXED ("SETNX k v", "doubtful") AGAIN},
        {"a doubtful delete", RELAXED ("DEL k", "doubtful") AGAIN},
        {"a doubtful RENAME", RELAXED ("RENAME k s", "doubtful") AGAIN},
        {"no owner", RELAXED ("SETNX k v", "no_owner") AGAIN},
    };
    BATCHER_RIG_RUN (cases);
}

Test (doubtful_read, options_and_conditions_keep_their_rules)
{
    static const batcher_case_t cases[] = {
        {"--strict",
         "--strict | a> SET k v | -> get k | <- unavailable | -> get k | <- likely | " AGAIN},
        {"--r", "--r 2 | a> SET k v" READ ("likely") AGAIN},
        {"--no-merge", "--no-merge | a> SET k v | -> get k | <- likely | " AGAIN},
        {"--r on a relaxed key", "--r 2 " RELAXED ("DEL k", "likely") AGAIN},
        {"--exact", "--relaxed k --exact k | a> DEL k | -> get k decided | <- likely | " AGAIN},
        {"a node of 0.8.0", "a> SET k v" READ ("unavailable") AGAIN},
    };
    BATCHER_RIG_RUN (cases);
}

Test (doubtful_read, a_write_that_needs_fewer_nodes_than_a_read_asks_one)
{
    static const batcher_case_t cases[] = {
        {"a write",
         "--w 1 " RELAXED (
             "INCR k",
             "unavailable") "-> get k sloppy | <- =5 | -> write k add 1 sloppy | <- ok | a< :6"},
        {"a read beside it",
         "--w 1 " RELAXED (
             "GET k\nINCR k",
             "unavailable") "-> get k sloppy | <- none | -> write k add 1 sloppy | " AGAIN
                            " | <- ok | a< :1"},
        {"a read alone", "--w 1 | a> GET k" READ ("unavailable") AGAIN},
    };
    BATCHER_RIG_RUN (cases);
}
