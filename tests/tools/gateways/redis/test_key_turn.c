/*  test_key_turn.c - when a key asks for its turn, and each way in which that ends. */
#include "batcher_rig.h"

#define READ "-> get k decided | "
#define WRITE READ "<- tag 7 =5 | -> write k add 1 if 7 merge | "
/*  The gateway wins once, but the node has seen a rival. */
#define RIVAL "a> INCR k | " WRITE "<- contested | a< :6 | "
#define ASKS RIVAL "a> INCR k | -> turn k ask | "
#define HOLDS ASKS "<- granted | "
#define ENDS "-> turn k end | "

Test (key_turn, only_the_writers_of_a_key_with_rivals_ask)
{
    static const batcher_case_t cases[] = {
        {"no rival", "a> INCR k | " WRITE "<- ok | a< :6 | a> INCR k | " WRITE "<- ok | a< :6"},
        {"a defeat", "a> INCR k | " WRITE "<- changed | -> turn k ask | <- granted | " WRITE
                     "<- ok | " ENDS "a< :6 | <- ok"},
        {"another key", RIVAL "a> DEL j | -> get j decided | <- tag 7 none | a< :0"},
        {"a SET", RIVAL "a> SET k v | -> get k | <- none | -> write k ... | <- ok | a< +OK"},
        {"WATCH", RIVAL "a> WATCH k | " READ "<- tag 7 =5 | a< +OK"},
        {"rivals are forgotten", RIVAL "+10000 | a> INCR k | " WRITE "<- ok | a< :6"},
        {"but not after a wait",
         RIVAL "+9000 | a> DEL k | -> turn k ask | <- waited | " READ "<- tag 7 none | " ENDS
               "a< :0 | <- ok | +9000 | a> DEL k | -> turn k ask | <- ok | " READ
               "<- tag 7 none | a< :0"},
        {"a key with a revision, among regions", RIVAL
         "regions | a> INCR k | -> turn k ask | <- granted | -> get k decided | <- no_node | " ENDS
         "a< -TRYAGAIN ... | <- ok"},
        {"no majority",
         RIVAL "a> GET k | -> get k | <- unavailable | -> get k sloppy | <- =5 | a< $1 5 | "
               "a> DEL k | -> get k sloppy | <- none | a< :0"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (key_turn, a_turn_ends_with_its_batch)
{
    static const batcher_case_t cases[] = {
        {"a write, for all that have come meanwhile",
         ASKS "b> INCR k | <- waited | " READ "<- tag 7 =5 | -> write k add 2 if 7 merge | "
              "<- ok | " ENDS "a< :6 | b< :7 | <- ok"},
        {"nothing to write", RIVAL "a> SETNX k v | -> turn k ask | <- granted | " READ
                                   "<- tag 7 =5 | " ENDS "a< :0 | <- ok"},
        {"a failed read", HOLDS READ "<- late timeout | " ENDS "a< -TRYAGAIN ... | <- ok"},
        {"a write in doubt", HOLDS WRITE "<- unknown | " ENDS "a< -UNKNOWN the outcome... | <- ok"},
        {"overload", HOLDS READ "<- overloaded | " ENDS
                                "<- ok | +20 | -> turn k ask | <- ok | " WRITE "<- ok | a< :6"},
        {"no majority", HOLDS READ "<- unavailable | " ENDS "a< -TRYAGAIN ... | <- ok"},
        {"a second try",
         RIVAL "a> DEL k | -> turn k ask | <- granted | " READ "<- unavailable | " ENDS
               "-> get k sloppy | <- ok | <- no_node | a< -TRYAGAIN ..."},
        {"no command is left", ASKS "a leaves | +3100 | <- waited | " ENDS "<- ok"},
        {"later commands ask anew",
         HOLDS WRITE "b> DEL k | <- ok | " ENDS "-> turn k ask | a< :6 | <- ok | <- ok | " READ
                     "<- tag 8 none | b< :0"},
        {"a slow batch renews it",
         HOLDS WRITE "+80 | -> turn k keep | <-2 ok | +80 | -> turn k keep | <-2 ok | <- ok | " ENDS
                     "a< :6 | <- ok | +500"},
        {"a defeated batch keeps it", HOLDS WRITE
         "<- changed | -> turn k ask again | <- granted | " WRITE "<- ok | " ENDS "a< :6 | <- ok"},
        {"until the time-out",
         HOLDS WRITE "<- changed | -> turn k ask again | sleeps 3000 | <- granted | " WRITE
                     "<- changed | " ENDS "a< -TRYAGAIN other writers... | <- ok | merged 0"},
        {"which does not count the wait",
         "a> INCR k | " WRITE "<- changed | -> turn k ask | +3000 | <- waited | " WRITE
         "<- changed | -> turn k ask again | <- granted | " WRITE "<- ok | " ENDS "a< :6 | <- ok"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (key_turn, a_collision_makes_gaps_for_writers_without_turns)
{
    static const batcher_case_t cases[] = {
        {"the turn is held idle",
         ASKS "+460 | <- granted | +30 | +10 | " WRITE "<- ok | " ENDS "a< :6 | <- ok"},
        {"not before the gap", ASKS "+440 | <- granted | " WRITE "<- ok | " ENDS "a< :6 | <- ok"},
        {"not after two seconds",
         ASKS "+2460 | <- waited | " WRITE "<- ok | " ENDS "a< :6 | <- ok"},
        {"not in a defeated turn",
         HOLDS WRITE "<- changed | -> turn k ask again | +460 | <- granted | " WRITE "<- ok | " ENDS
                     "a< :6 | <- ok"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (key_turn, a_batch_runs_without_a_turn_if_it_gets_none)
{
    static const batcher_case_t cases[] = {
        {"it is not granted", ASKS "<- ok | " WRITE "+500 | <- ok | a< :6"},
        {"a time-out", ASKS "+6000 | <- timeout | " WRITE "<- ok | a< :6 | merged 0"},
    };
    BATCHER_RIG_RUN (cases);
}

#define SERVED "<- ok | " WRITE "<- ok | a< :6"

Test (key_turn, readers_pass_the_writers_that_wait)
{
    static const batcher_case_t cases[] = {
        {"a read", ASKS "b> GET k | -> get k | <-2 =5 | b< $1 5 | " SERVED},
        {"WATCH", ASKS "b> WATCH k | " READ "<-2 tag 7 =5 | b< +OK | " SERVED},
        {"but not its own connection's", ASKS "a> GET k | " SERVED " $1 6"},
        {"the turn comes meanwhile",
         ASKS "b> GET k | -> get k | <- granted | <- =5 | " READ
              "b< $1 5 | <- tag 7 =5 | -> write k ... | <- ok | " ENDS "a< :6 | <- ok"},
    };
    BATCHER_RIG_RUN (cases);
}
