/*  test_renaming.c - the requests of a RENAME, and its replies (batcher_rig.h). */
#include "batcher_rig.h"

#define READ                                                                 \
    "a> RENAME s d | -> get d decided | <- tag 1 =old | -> get s decided | " \
    "<- tag 2 =5 | -> get d decided | "
#define COPY READ "<- tag 1 =old | -> write d delete, put 5 persist if 1 | "
#define COPIED COPY "<- ok | -> get s decided | "
#define REMOVE COPIED "<- tag 2 =5 | -> write s delete if 2 | "
#define NO_TURN "-> turn s ask | <- ok | "
#define UNDO "-> get d decided | <- tag 99 =5 | -> write d delete, put old persist if 99 | "
#define TURNS                                                                                      \
    "-> turn d ask | <- granted | -> get d decided | <- tag 99 =5 | -> turn s ask | <- granted | " \
    "-> get s decided | <- tag 3 =6 | "
#define COPY_AGAIN                                                        \
    "-> get s decided | <- tag 3 =6 | -> get d decided | <- tag 99 =5 | " \
    "-> write d delete, put 6 persist if 99 | <- ok | -> get s decided | "
#define BUSY COPIED "<- tag 3 =6 | " TURNS COPY_AGAIN
#define ENDS(reply) "-> turn s end | -> turn d end | a< " reply " | <- ok | <- ok"

Test (renaming, removes_the_source_only_if_the_target_has_its_state)
{
    static const batcher_case_t cases[] = {
        {"no rival", REMOVE "<- ok | a< +OK"},
        {"the lower key is held first",
         "a> RENAME d s | -> get d decided | <- tag 1 | -> get s decided | <- tag 2 | "
         "-> get d decided | <- tag 1 | a< -ERR no such key"},
        {"a write to the source",
         REMOVE "<- changed | " NO_TURN "-> get s decided | <- tag 3 =6 | " TURNS COPY_AGAIN
                "<- tag 3 =6 | -> write s delete if 3 | <- ok | " ENDS ("+OK")},
        {"a write to the target",
         READ "<- tag 4 =5 | " TURNS "-> get d decided | <- tag 4 =5 | -> get s decided | "
              "<- tag 3 | " ENDS ("-ERR no such key")},
        {"another rename wins", COPIED "<- tag 3 | " UNDO "<- ok | a< -ERR no such key"},
        {"the source expires", COPIED "<- tag 2 | " UNDO "<- ok | a< -ERR no such key"},
        {"the winner has the same target",
         COPIED "<- tag 3 | -> get d decided | <- tag 100 =5 | a< -ERR no such key"},
        {"relaxed keys",
         "--relaxed ? | a> RENAME d s | -> get d sloppy | <- =5 | -> get s sloppy | <- none | "
         "-> write s delete, put 5 persist sloppy | <- ok | -> get d sloppy | <- =6 | "
         "-> write d delete sloppy | <- ok | a< +OK"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (renaming, tryagain_means_that_nothing_has_changed)
{
    static const batcher_case_t cases[] = {
        {"no majority", "a> RENAME d s | -> get d decided | <- unavailable | a< -TRYAGAIN ..."},
        {"none for the copy", COPY "<- unavailable | a< -TRYAGAIN ..."},
        {"none for the removal", REMOVE "<- unavailable | " UNDO "<- ok | a< -TRYAGAIN ..."},
        {"a source that never rests",
         "--timeout 900 | " COPIED "+900 | <- tag 3 =6 | " UNDO "<- ok | a< -TRYAGAIN other ..."},
        {"a copy without an answer", COPY "<- unknown | a< -UNKNOWN ..."},
        {"a removal without one keeps the copy", REMOVE "<- unknown | a< -UNKNOWN ..."},
        {"the copy cannot be undone", COPIED "<- tag 3 | " UNDO "<- unavailable | a< -UNKNOWN ..."},
        {"it was written since",
         REMOVE "<- unavailable | -> get d decided | <- tag 100 =7 | a< -UNKNOWN ..."},
    };
    BATCHER_RIG_RUN (cases);
}

Test (renaming, gets_a_busy_key_from_writers_without_turns)
{
    static const batcher_case_t cases[] = {
        {"a plain write stays",
         BUSY "<- tag 3.1 =7 | -> write s delete if 3 merge | <- ok | " ENDS ("+OK")},
        {"a renewal is copied",
         BUSY "<- tag 3.1 =6 @9000 | -> get d decided | <- unavailable | " UNDO
              "<- ok | " ENDS ("-TRYAGAIN ...")},
        {"a gateway learns of its rival",
         BUSY "<- tag 4 =7 | -> get d decided | <- tag 99 =6 | -> get s decided | <- tag 4 =7 | "
              "-> write s persist if 4 merge | <- ok | -> get s decided | <- tag 5 | " UNDO
              "<- ok | " ENDS ("-ERR no such key")},
    };
    BATCHER_RIG_RUN (cases);
}

/*  The source has changed once, and the job has copied `key` again. Its removal reads. */
#define COPIED_AGAIN(revision, key, puts)                                                   \
    COPIED "<- tag 3 =6 | " TURNS "-> get s decided | <- tag " revision " " key " | "       \
           "-> get d decided | <- tag 99 =5 | -> write d delete, " puts " persist if 99 | " \
           "<- ok | -> get s decided | "
#define SET_AGAIN COPIED_AGAIN ("3", "#a #b", "put #a, put #b")
#define HASH_AGAIN COPIED_AGAIN ("3", "a=1 b=2", "put a 1, put b 2")
#define YIELDS "-> write s delete if 3 merge | <- ok | " ENDS ("+OK")
/*  The job begins its next copy, and the story ends it there. */
#define REPEATS "-> get d decided | <- unavailable | " UNDO "<- ok | " ENDS ("-TRYAGAIN ...")

Test (renaming, yields_to_no_removal_and_no_renewal)
{
    static const batcher_case_t cases[] = {
        {"a new member stays", SET_AGAIN "<- tag 3.1 #a #b #c | " YIELDS},
        {"so do a put and an increment", HASH_AGAIN "<- tag 3.1 a=7 b=2+1 | " YIELDS},
        {"and a string with an expiry time", BUSY "<- tag 3.1 =6 ~7 @9000 | " YIELDS},
        {"a removed member", SET_AGAIN "<- tag 3.1 #a | " REPEATS},
        {"one beside a new member", SET_AGAIN "<- tag 3.1 #b #c | " REPEATS},
        {"a removed field", HASH_AGAIN "<- tag 3.1 b=2+1 | " REPEATS},
        {"a removed score", COPIED_AGAIN ("3", "^a=1 ^b=2", "put ^a 1, put ^b 2") //
         "<- tag 3.1 ^a=1 | " REPEATS},
        {"another type", SET_AGAIN "<- tag 3.1 a=1 b=2 | " REPEATS},
        {"a delete", SET_AGAIN "<- tag 3.1 | " UNDO "<- ok | " ENDS ("-ERR no such key")},
        {"a renewal beside an increment", BUSY "<- tag 3.1 =6+1 @9000 | " REPEATS},
        {"a put may hide a removal from a relaxed key",
         "--relaxed s | " SET_AGAIN "<- tag 3.1 #a #b | " REPEATS},
        {"or one that has stayed in its region",
         "regions | " COPIED_AGAIN ("0", "#a", "put #a") "<- tag 0.1 #a | " REPEATS},
        {"a revision rules that out", "regions | " SET_AGAIN "<- tag 3.1 #a #b #c | " YIELDS},
    };
    BATCHER_RIG_RUN (cases);
}

/*  The target is busy, and gets `c` between its read and the copy. */
#define OVER_PLAIN                                                                         \
    READ "<- tag 1.1 =a | " TURNS "-> get d decided | <- tag 1.2 =b | -> get s decided | " \
         "<- tag 2 =5 | -> get d decided | <- tag 1.3 =c | "                               \
         "-> write d delete, put 5 persist if 1 | "
#define PUTS_BACK "-> get d decided | <- tag 99 =5 | -> write d delete, put c persist if 99 | "
#define MERGED                                                                          \
    OVER_PLAIN "<- changed | -> turn d ask again | <- granted | -> get d decided | "    \
               "<- tag 1.4 =e | -> write d delete, put 5 persist if 1 merge | <- ok | " \
               "-> get s decided | "
#define NO_UNDO "-> get d decided | <- tag 99 =5 | " ENDS ("-UNKNOWN ...")

Test (renaming, a_failure_keeps_the_plain_writes_to_the_target_or_is_unknown)
{
    static const batcher_case_t cases[] = {
        {"the source goes", OVER_PLAIN "<- ok | -> get s decided | <- tag 3 | " PUTS_BACK
                                       "<- ok | " ENDS ("-ERR no such key")},
        {"it has no majority", OVER_PLAIN "<- ok | -> get s decided | <- unavailable | " PUTS_BACK
                                          "<- ok | " ENDS ("-TRYAGAIN ...")},
        {"the write has followed an older copy",
         COPIED "<- tag 3 =6 | " TURNS "-> get s decided | <- tag 3 =6 | -> get d decided | "
                "<- tag 99.1 =c | -> write d delete, put 6 persist if 99 | <- ok | "
                "-> get s decided | <- unavailable | " PUTS_BACK "<- ok | " ENDS ("-UNKNOWN ...")},
        {"a copy that merges ends the race",
         MERGED "<- tag 2 =5 | -> write s delete if 2 | <- ok | " ENDS ("+OK")},
        {"it is not undone", MERGED "<- unavailable | " NO_UNDO},
        {"nor if the source goes", MERGED "<- tag 3 | " NO_UNDO},
    };
    BATCHER_RIG_RUN (cases);
}
