/*  test_readers_first.c - when the readers of a large key pass its writers. */
#include "batcher_rig.h"

#define WRITES(others) "-> get k decided | <- tag 7 f=1 *" #others " | -> write k ... | "
/*  The write takes 40 ms. A writer comes meanwhile, and then a reader. */
#define BUSY(others) \
    "a> HSET k f 2 | " WRITES (others) "+40 | b> HSET k f 3 | c> HGET k f | <- ok | "
#define PASSES BUSY (999) "-> get k | a< :0 | "
#define SHARES "-> get k decided | a< :0 | <- tag 7 f=2 | -> write k ... | <- ok | b< :0 | c< $1 3"

Test (readers_first, pass_for_as_long_as_the_write_took)
{
    static const batcher_case_t cases[] = {
        {"the key rests once", PASSES "<- f=2 | c< $1 2 | +2 | +1 | " WRITES (999) "<- ok | b< :0"},
        {"no writer starves", PASSES
         "+39 | d> HGET k f | <- f=2 | -> get k | c< $1 2 | +1 | c> HGET k f | <- f=2 | "
         "-> get k decided | d< $1 2 | <- tag 7 f=2 | -> write k ... | <- ok | b< :0 | c< $1 3"},
        {"a read follows its own write",
         PASSES "b> HGET k f | <- f=2 | c< $1 2 | +3 | " WRITES (999) "<- ok | b< :0 $1 3"},
        {"a small key", BUSY (998) SHARES},
        {"an exact key", "--exact k | " BUSY (999) SHARES},
        {"--max-wait", "--max-wait 80 | " BUSY (999) SHARES},
        {"--timeout", "--timeout 160 | " BUSY (999) SHARES},
    };
    BATCHER_RIG_RUN (cases);
}

#define HOLDS                                                                                    \
    "a> HSET k f 2 | " WRITES (999) "<- contested | a< :0 | a> HSET k f 2 | -> turn k ask | <- " \
                                    "granted | " WRITES (999) "+30 | "
#define LINGERS HOLDS "c> HGET k f | <- ok | -> get k | a< :0 | <- f=2 | c< $1 2 | "

Test (readers_first, keep_the_turn)
{
    static const batcher_case_t cases[] = {
        {"for their time", LINGERS "+29 | +1 | -> turn k end | <- ok"},
        {"until only writers wait",
         LINGERS "b> HSET k f 3 | +2 | -> turn k end | -> turn k ask | <- ok | <- ok | " WRITES (
             999) "<- ok | b< :0"},
        {"no readers", HOLDS "<- ok | -> turn k end | a< :0 | <- ok"},
    };
    BATCHER_RIG_RUN (cases);
}
