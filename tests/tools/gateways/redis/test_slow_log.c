/*  test_slow_log.c - what SLOWLOG tells of a command (batcher_rig.h). */
#include "batcher_rig.h"

#define SLOW_GET "a> GET k | -> get k | +100 | <- none | a< $-1 | "

Test (slow_log, an_entry_has_the_keys_and_the_waits_but_no_value)
{
    static const batcher_case_t cases[] = {
        {"a read, a defeat and a write",
         "a> HSET k f secret | -> get k decided | +30 | <- tag 7 | -> write ... | +40 | "
         "<- changed | -> turn k ask | <- ok | "
         "-> get k decided | <- tag 8 | -> write ... | +50 | <- ok | a< :1 | "
         "a> SLOWLOG GET | a< *1 *6 :0 :... :120000 *4 $4 HSET $1 k $22 ... (2 more arguments) "
         "$... "
         "(queue 0.0 ms, read 30.0 ms, run 0.0 ms, write 90.0 ms; requests 4, defeats 1, "
         "database 0) ..."},
        {"behind another command of the key",
         "a> GET k | -> get k | b> STRLEN k | +200 | <- none | -> get k | a< $-1 | +7 | <- none | "
         "b< :0 | a> SLOWLOG GET 1 | "
         "a< *1 *6 :1 :... :207000 *3 $6 STRLEN $1 k $... (queue 200.0 ms, read 7.0 ms, ..."},
        {"parallel reads count once",
         "a> MGET k l | -> get k | -> get l | +100 | <- none | +20 | <- none | a< *2 $-1 $-1 | "
         "a> SLOWLOG GET | a< ... *4 $4 MGET $1 k $1 l $... (queue 0.0 ms, read 120.0 ms, ..."},
        {"a transaction",
         "a> MULTI\nGET k\nHGET k f\nEXEC | -> get k | a< +OK +QUEUED +QUEUED | +100 | <- none | "
         "a< *2 $-1 $-1 | a> SLOWLOG GET -1 | "
         "a< *1 ... *4 $4 EXEC $1 k $22 ... (1 more arguments) ...requests 1, ..."},
        {"a fast command", "--slowlog 101 | " SLOW_GET "a> SLOWLOG GET | a< *0"},
        {"a reset", SLOW_GET SLOW_GET "a> SLOWLOG LEN\nSLOWLOG GET 0\nSLOWLOG RESET\nSLOWLOG LEN | "
                                      "a< :2 *0 +OK :0"},
    };
    BATCHER_RIG_RUN (cases);
}
