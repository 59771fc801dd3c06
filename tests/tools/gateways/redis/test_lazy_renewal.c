/*  test_lazy_renewal.c - which renewals --lazy-renewal answers from a read. */
#include "batcher_rig.h"

#define LAZY "--lazy-renewal k | a> "
#define READS(left_ms) " | -> get k | <- expiring =v @" #left_ms " | "
#define STORES "-> expire k... | <- ok | a< :1 | spared 0"

Test (lazy_renewal, spares_a_gain_below_a_hundredth)
{
    static const batcher_case_t cases[] = {
        {"no gain", LAZY "EXPIRE k 100" READS (100000) "a< :1 | spared 1"},
        {"the most", LAZY "PEXPIRE k 100000\nPTTL k" READS (99001) "a< :1 :99001 | spared 1"},
        {"GETEX", LAZY "GETEX k EX 100\nGETEX k PX 100000" READS (99500) "a< $1 v $1 v | spared 2"},
        {"a session", "--sessions k* | a> EXPIRE k 100" READS (100000) "a< :1 | spared 1"},
        {"a hundredth", LAZY "EXPIRE k 100" READS (99000) STORES},
        {"a shorter time", LAZY "EXPIRE k 100" READS (100001) STORES},
        {"no expiry time", LAZY "EXPIRE k 100 | -> get k | <- =v | " STORES},
        {"only that of a value", LAZY "EXPIRE k 100 | -> get k | <- =v @99500 | " STORES},
        {"a counter", LAZY "EXPIRE k 100 | -> get k | <- expiring +1 @99500 | " STORES},
        {"a logout", LAZY "EXPIRE k 100 | -> get k | <- none | a< :0 | spared 0"},
        {"a logout after the read", LAZY
         "EXPIRE k 100" READS (5000) "-> expire k... | <- not_found | -> get k | <- none | a< :0"},
    };
    BATCHER_RIG_RUN (cases);
}

#define DECIDES " | -> get k decided | <- expiring tag 7 =v @99500 | -> write k... | <- ok | a< :1"

Test (lazy_renewal, stores_all_but_routine_renewals)
{
    static const batcher_case_t cases[] = {
        {"another key", "--lazy-renewal j | a> EXPIRE k 100 | " STORES},
        {"a short time", LAZY "PEXPIRE k 99999 | " STORES},
        {"an absolute time", LAZY "EXPIREAT k 4000000100" READS (99500) STORES},
        {"a condition", LAZY "EXPIRE k 100 GT" DECIDES},
        {"an exact key", "--exact k " LAZY "EXPIRE k 100" DECIDES},
        {"MULTI", LAZY "MULTI\nEXPIRE k 100\nEXEC | -> expire k... | a< +OK... | <- ok | a< *1 :1"},
        {"after a write in its batch", LAZY "SET k v PX 99500\nEXPIRE k 100" READS (
                                           99500) "-> write k ... for 100000 | <- ok | a< +OK :1"},
    };
    BATCHER_RIG_RUN (cases);
}

#define FAILS "EXPIRE k 100 | -> get k | <- unavailable | "

Test (lazy_renewal, needs_a_majority_and_refuses_nothing_without_one)
{
    static const batcher_case_t cases[] = {
        {"a relaxed key", "--relaxed k " LAZY "EXPIRE k 100" READS (99500) "a< :1 | spared 1"},
        {"no majority", LAZY FAILS STORES " | merged 1"},
        {"none for a relaxed key",
         "--relaxed k --no-merge " LAZY FAILS STORES " | merged 0 | a> EXPIRE k 100 | " STORES},
        {"owners that catch up",
         LAZY "EXPIRE k 100 | -> get k | <- behind expiring =v @99500 | " STORES},
        {"a late read", "--relaxed k " LAZY "EXPIRE k 100 | -> get k | <- late timeout | " STORES},
    };
    BATCHER_RIG_RUN (cases);
}
