/*  test_batcher.c - the requests of batches, and what follows each answer (batcher_rig.h). */
#include "batcher_rig.h"

#define INCR_K "a> INCR k | -> get k decided | <- tag 7 =5 | -> write k add 1 if 7 merge | "
#define HSET_K "a> HSET k f v | -> get k decided | <- tag 7 | -> write k put f v if 7 merge | "
#define SETNX_K \
    "a> SETNX k v | -> get k decided | <- tag 7 | -> write k delete, put v persist if 7 merge | "
#define DEFEAT "<- changed | -> turn k ask | <- ok | " /* It gets no turn. */
#define TIMEOUT "--timeout 3000 | " /* Otherwise one slow write counts as a pause. */
#define SET_K "a> SET k v | -> get k | <- none | -> write k delete, put v persist | "

Test (batcher, a_write_that_depends_on_its_read_is_decided)
{
    static const batcher_case_t cases[] = {
        {"an increment", INCR_K "<- ok | a< :6 | merged 0"},
        {"a bare counter stays one", "a> INCR k | -> get k decided | <- tag 7 none | "
                                     "-> write k add 1 if 7 merge | <- ok | a< :1"},
        {"a field", HSET_K "<- ok | a< :1"},
        {"a condition", SETNX_K "<- ok | a< :1"},
        {"a delete", "a> DEL k | -> get k decided | <- tag 7 =5 | -> write k delete if 7 merge | "
                     "<- ok | a< :1"},
        {"a script's increment stays one",
         "a> EVAL \"return redis.call('incr', KEYS[1])\" 1 k | -> get k decided | <- tag 7 =5+2 | "
         "-> write k add 1 if 7 merge | <- ok | a< :8"},
        {"an older node gets the sum", "a> INCR k | -> get k decided | <- tag 7 < =5+2 | "
                                       "-> write k put 8 if 7 merge | <- ok | a< :8"},
        {"a SET after a read in its MULTI",
         "a> MULTI\nGET k\nSET k v\nEXEC | -> get k decided | a< +OK +QUEUED +QUEUED | "
         "<- tag 7 =5 | -> write k delete, put v persist if 7 merge | <- ok | a< *2 $1 5 +OK"},
        {"a renewal after a read in its MULTI",
         "a> MULTI\nGET k\nEXPIRE k 9\nEXEC | -> get k decided | a< +OK +QUEUED +QUEUED | "
         "<- tag 7 =5 | -> write k for 9000 if 7 merge | <- ok | a< *2 $1 5 :1"},
        {"a renewal before a read in its MULTI",
         "a> MULTI\nEXPIRE k 9\nGET k\nEXEC | -> get k decided | a< +OK +QUEUED +QUEUED | "
         "<- tag 7 =5 | -> write k for 9000 if 7 merge | <- ok | a< *2 :1 $1 5"},
        {"after WATCH, plain writes defeat it too",
         "a> WATCH k | -> get k decided | <- tag 7 =5 | a< +OK | a> MULTI\nDEL k\nEXEC | "
         "-> get k decided | a< +OK +QUEUED | <- tag 7 =5 | -> write k delete if 7 | " DEFEAT
         "-> get k decided | <- tag 8 none | a< *-1"},
        {"an expiry time in the past needs a second read",
         "a> EXPIREAT k 1 | -> get k | <- =5 | -> get k decided | <- tag 7 =5 | "
         "-> write k delete if 7 merge | <- ok | a< :1"},
        {"commands that wait share a batch",
         INCR_K "b> INCR k | c> SET k 1 | <- ok | -> get k decided | a< :6 | <- tag 8 =5+1 | "
                "-> write k delete, put 1 persist if 8 merge | <- ok | b< :7 | c< +OK"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (batcher, other_commands_need_no_decision)
{
    static const batcher_case_t cases[] = {
        {"a read", "a> GET k | -> get k | <- =5 | a< $1 5"},
        {"a SET", SET_K "<- ok | a< +OK"},
        {"a renewal", "a> EXPIRE k 9 | -> expire k for 9000 | <- ok | a< :1"},
        {"a renewal of no key",
         "a> EXPIRE k 9 | -> expire k for 9000 | <- not_found | -> get k | <- none | a< :0"},
        {"no change", "a> SETNX k v | -> get k decided | <- tag 7 =5 | a< :0"},
        {"a relaxed key", "--relaxed k | a> INCR k | -> get k sloppy | <- =5 | -> write k add 1 "
                          "sloppy | <- ok | a< :6 | merged 0"},
        {"a SET of a relaxed key", "--relaxed k | a> SET k v | -> write k delete, put v persist "
                                   "replace sloppy | <- ok | a< +OK"},
        {"regions", "regions | a> HSET k f v | -> get k | <- none | -> write k put f v sloppy | <- "
                    "ok | a< :1"},
        {"a delete that finds nothing stays in its region",
         "regions | a> DEL k | -> get k | <- none | a< :0"},
        {"a renewal after a read stays in its region",
         "regions | a> MULTI\nGET k\nEXPIRE k 9\nEXEC | -> get k | a< +OK +QUEUED +QUEUED | "
         "<- =5 | -> expire k for 9000 | <- ok | a< *2 $1 5 :1"},
        {"but a condition does with regions", "regions | " SETNX_K "<- ok | a< :1"},
        {"and so does an increment", "regions | " INCR_K "<- ok | a< :6"},
        {"and a delete that finds its key",
         "regions | a> DEL k | -> get k | <- =5 | -> get k decided | <- tag 7 =5 | "
         "-> write k delete if 7 merge | <- ok | a< :1"},
        {"before the survey, a delete that finds nothing is decided too",
         "unsurveyed | a> DEL k | -> get k | <- none | -> get k decided | <- tag 7 none | a< :0"},
    };
    BATCHER_RIG_RUN (cases);
}

#define NO_MAJORITY " | -> get k decided | <- unavailable | "
#define ADVICE "a< -TRYAGAIN ...carts, tags...--relaxed..."

Test (batcher, a_claim_has_one_winner)
{
    static const batcher_case_t cases[] = {
        {"SADD", "a> SADD k m" NO_MAJORITY ADVICE},
        {"SREM", "a> SREM k m" NO_MAJORITY ADVICE},
        {"HDEL", "a> HDEL k f" NO_MAJORITY ADVICE},
        {"ZREM", "a> ZREM k m" NO_MAJORITY ADVICE},
        {"in a MULTI", "a> MULTI\nHSET k g 1\nHDEL k f\nEXEC | -> get k decided | "
                       "a< +OK +QUEUED +QUEUED | <- unavailable | " ADVICE},
        {"with regions", "regions | a> HDEL k f | -> get k decided | <- tag 7 f=1 g=2 | "
                         "-> write k delete f if 7 merge | <- ok | a< :1"},
        {"a relaxed key merges", "--relaxed k | a> HDEL k f | -> get k sloppy | <- f=1 g=2 | "
                                 "-> write k delete f sloppy | <- ok | a< :1"},
        {"a trim that merges counts nothing",
         "a> ZREMRANGEBYSCORE k 1 1" NO_MAJORITY "-> get k sloppy | <- ^a=1 ^b=2 | "
         "-> write k delete ^a sloppy | <- ok | a< :0 | merged 1"},
    };
    BATCHER_RIG_RUN (cases);
}

#define RENEWS_DECIDED(ms) \
    "-> get k decided | <- tag 7 =5 @500 | -> write k for " #ms " if 7 merge | "

Test (batcher, a_write_that_may_race_is_decided_within_its_region)
{
    static const batcher_case_t cases[] = {
        {"GETEX", "a> GETEX k EX 9 | " RENEWS_DECIDED (9000) "<- ok | a< $1 5"},
        {"a lazy GETEX that is stored",
         "--lazy-renewal k | a> GETEX k EX 900 | -> get k | <- =5 | " RENEWS_DECIDED (
             900000) "<- ok | a< $1 5"},
        {"an EXPIRE of a key that is about to expire",
         "a> EXPIRE k 9 | -> expire k for 9000 | <- changed | -> get k | <- =5 @500 "
         "| " RENEWS_DECIDED (9000) "<- ok | a< :1"},
        {"an EXPIRE that lets it expire soon",
         "a> PEXPIRE k 5 | " RENEWS_DECIDED (5) "<- ok | a< :1"},
        {"a SET of a key that is about to expire",
         "a> SET k v | -> get k | <- =5 @2999 | -> get k decided | <- tag 7 =5 @2998 | "
         "-> write k delete, put v persist if 7 merge | <- ok | a< +OK"},
        {"but not of one with more time", "a> SET k v | -> get k | <- =5 @3000 | "
                                          "-> write k delete, put v persist | <- ok | a< +OK"},
        {"nor of a missing one", "a> SET k v PX 5 | -> get k | <- none | "
                                 "-> write k delete, put v for 5 | <- ok | a< +OK"},
        {"without a majority, it merges",
         "a> GETEX k EX 9" NO_MAJORITY "-> get k sloppy | <- =5 | -> expire k for 9000 sloppy | "
         "<- ok | a< $1 5 | merged 1"},
        {"so it does with regions, also after a decided write",
         "regions | a> GETEX k EX 9 | -> get k | <- tag 7 =5 @500 | -> expire k for 9000 | <- ok | "
         "a< $1 5 | merged 0"},
    };
    BATCHER_RIG_RUN (cases);
}

#define EXACT "--relaxed * --exact k | regions | "

Test (batcher, each_command_on_an_exact_key_is_decided)
{
    static const batcher_case_t cases[] = {
        {"a read", EXACT "a> GET k | -> get k decided | <- tag 7 =5 | a< $1 5"},
        {"a SET", EXACT "a> SET k v | -> get k decided | <- tag 7 | "
                        "-> write k delete, put v persist if 7 merge | <- ok | a< +OK"},
        {"a renewal", EXACT "a> EXPIRE k 9 | -> get k decided | <- tag 7 =5 | "
                            "-> write k until 4000000009000 if 7 merge | <- ok | a< :1"},
        {"the expiry time that was told is stored",
         EXACT "a> PEXPIRE k 39000\nPEXPIRETIME k | -> get k decided | <- tag 7 =5 | "
               "-> write k until 4000000039000 if 7 merge | <- ok | a< :1 :4000000039000"},
        {"a near expiry time ends the batch, as it may pass before the write",
         EXACT "a> PEXPIRE k 9\nGET k | -> get k decided | <- tag 7 =5 | "
               "-> write k until 4000000000009 if 7 merge | +20 | <- ok | -> get k decided | "
               "a< :1 | <- tag 8 none | a< $-1"},
        {"but not if the key would have expired sooner",
         EXACT "a> PEXPIRE k 900\nGET k | -> get k decided | <- tag 7 =5 @500 | "
               "-> write k until 4000000000900 if 7 merge | <- ok | a< :1 $1 5"},
        {"but the node counts ten years",
         EXACT "a> EXPIRE k 999999999 | -> get k decided | <- tag 7 =5 | "
               "-> write k for 315360000000 if 7 merge | <- ok | a< :1"},
        {"beside another key", EXACT "a> MGET k j | -> get k decided | -> get j decided | "
                                     "<- tag 7 =5 | <- tag 8 | a< *2 $1 5 $-1"},
        {"none merges", EXACT "a> GET k | -> get k decided | <- unavailable | a< -TRYAGAIN ..."},
        {"not after defeats",
         "--timeout 3000 " EXACT HSET_K "+3000 | <- changed | a< -TRYAGAIN ..."},
        {"none is resent", EXACT "a> SET k v | -> get k decided | <- tag 7 | -> write k ... | "
                                 "<- unknown | a< -UNKNOWN ..."},
        {"other keys are as before", EXACT "a> GET j | -> get j sloppy | <- none | a< $-1"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (batcher, a_defeated_batch_runs_again)
{
    static const batcher_case_t cases[] = {
        {"on the new state",
         INCR_K DEFEAT "-> get k decided | <- tag 8 =5+1 | "
                       "-> write k add 1 if 8 merge | <- ok | a< :7 | merged 0"},
        {"a lock is lost", SETNX_K DEFEAT "-> get k decided | <- tag 8 =other | a< :0"},
        {"a watched key has changed",
         "a> WATCH k | -> get k decided | <- tag 7 =5 | a< +OK | a> MULTI\nDEL k\nEXEC | "
         "-> get k decided | a< +OK +QUEUED | <- tag 8 =6 | a< *-1"},
        {"a condition gives up at the time-out", TIMEOUT SETNX_K
         "+3000 | <- changed | a< -TRYAGAIN other writers kept changing the key..."},
        {"so does an increment",
         TIMEOUT INCR_K "+3000 | <- changed | a< -TRYAGAIN other writers..."},
    };
    BATCHER_RIG_RUN (cases);
}

Test (batcher, a_key_that_expires_under_a_batch_is_read_again)
{
    static const batcher_case_t cases[] = {
        {"a lock is extended",
         "a> EVAL \"return redis.call('get', KEYS[1]) and redis.call('pexpire', KEYS[1], 900) or "
         "0\" "
         "1 k | -> get k decided | <- tag 7 =me @5 | -> write k for 900 if 7 merge | +5 | "
         "<- not_found | -> turn k ask | <- ok | -> get k decided | <- tag 7 none | a< :0"},
        {"a session is touched",
         "a> MULTI\nEXISTS k\nHSET k seen 2\nEXPIRE k 9\nEXEC | -> get k decided | "
         "a< +OK +QUEUED +QUEUED +QUEUED | <- tag 7 user=7 seen=1 @5 | "
         "-> write k put seen 2 for 9000 if 7 merge | +5 | " DEFEAT "-> get k decided | "
         "<- tag 7 none | -> write k put seen 2 for 9000 if 7 merge | <- ok | a< *3 :0 :1 :1"},
        {"PERSIST", "a> PERSIST k | -> get k decided | <- tag 7 =v @5 | "
                    "-> write k persist if 7 merge | +5 | <- not_found | -> turn k ask | <- ok | "
                    "-> get k decided | "
                    "<- tag 7 none | a< :0 | merged 0"},
    };
    BATCHER_RIG_RUN (cases);
}

#define TWO_TYPES "<- =5 f=1 g=1 | -> get k | "
#define HLEN_K "a> HLEN k | -> get k | " TWO_TYPES TWO_TYPES

Test (batcher, a_key_of_two_types_shows_the_one_that_was_newest_in_its_read)
{
    static const batcher_case_t cases[] = {
        {"the string", HLEN_K "<- state f g = | a< -WRONGTYPE ..."},
        {"the hash", HLEN_K "<- state = f g | a< :2"},
        {"a new hash has replaced both", HLEN_K "<- state h | -> get k | <- h=1 | a< :1"},
        {"both were deleted", HLEN_K "<- state | -> get k | <- none | a< :0"},
        {"an owner stays behind",
         HLEN_K "<- state f | -> get k | " TWO_TYPES "<- state f | -> get k | " TWO_TYPES
                "<- state f | -> get k | " TWO_TYPES "<- state f | a< :2"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (batcher, a_late_answer_serves_only_earlier_commands)
{
    static const batcher_case_t cases[] = {
        {"a read", "a> GET k | -> get k | +2900 | b> GET k | <- =5 | -> get k | a< $1 5 | <- =6 | "
                   "b< $1 6"},
        {"a write is not sent again", INCR_K "+2900 | <- ok | a< :6"},
        {"replies keep their order",
         "a> GET k\nGET j | -> get k | -> get j | <-2 =2 | +900 | <- =1 | a< $1 1 $1 2"},
        {"a read before a write does not wait for it",
         "a> GET k\nINCR k | -> get k decided | <- tag 7 =5 | -> write k add 1 if 7 merge | "
         "a< $1 5 | <- ok | a< :6"},
    };
    BATCHER_RIG_RUN (cases);
}

#define NAMES_RELAXED "< -TRYAGAIN ...--relaxed GLOB..."

Test (batcher, without_a_majority_only_conditions_and_increments_fail)
{
    static const batcher_case_t cases[] = {
        {"a condition", "a> SETNX k v | -> get k decided | <- unavailable | a< -TRYAGAIN ..."},
        {"an increment", "a> INCR k | -> get k decided | <- timeout | a" NAMES_RELAXED},
        {"its refused write", INCR_K "<- unavailable | a" NAMES_RELAXED " | merged 0"},
        {"a MULTI with an increment",
         "a> MULTI\nHSET k f v\nHINCRBY k n 1\nEXEC | -> get k decided | "
         "a< +OK ... | <- unavailable | a" NAMES_RELAXED},
        {"a MULTI that takes what it has read", "a> MULTI\nGET k\nDEL k\nEXEC | -> get k decided | "
                                                "a< +OK ... | <- unavailable | a" NAMES_RELAXED},
        {"no pattern relaxes an exact key",
         "--exact k | a> INCR k | -> get k decided | <- unavailable | a< -TRYAGAIN (unavailable)"},
        {"a field merges, and for a second at once",
         "a> HSET k f v | -> get k decided | <- timeout | -> get k sloppy | <- none | "
         "-> write k put f v sloppy | <- ok | a< :1 | a> DEL k | -> get k sloppy | <- none | "
         "a< :0 | +1000 | " INCR_K "<- ok | a< :6 | merged 2"},
        {"a refused write runs again",
         HSET_K "<- unavailable | -> get k sloppy | <- f=1 | -> write k put f v sloppy | <- ok | "
                "a< :0 | merged 1"},
        {"a delete merges, and does not count its key",
         "a> DEL k j | -> get k decided | -> get j decided | <-2 tag 7 =5 | "
         "-> write j delete if 7 merge | <-2 ok | <- unavailable | -> get k sloppy | <- =5 | "
         "-> write k delete sloppy | <- ok | a< :1 | merged 1"},
        {"but on a relaxed key it does", "--relaxed k | a> DEL k | -> get k sloppy | <- =5 | "
                                         "-> write k delete sloppy | <- ok | a< :1"},
        {"there is no third try",
         "a> GET k | -> get k | <- timeout | -> get k sloppy | <- timeout | a< -TRYAGAIN ..."},
        {"--no-merge", "--no-merge | a> GET k | -> get k | <- unavailable | a< -TRYAGAIN ..."},
    };
    BATCHER_RIG_RUN (cases);
}

Test (batcher, lateness_merges_nothing)
{
    static const batcher_case_t cases[] = {
        {"a decided read",
         "a> INCR k | -> get k decided | <- late timeout | a< -TRYAGAIN ... | " INCR_K
         "<- ok | a< :6"},
        {"a plain read",
         "a> GET k | -> get k | <- late timeout | a< -TRYAGAIN ... | " INCR_K "<- ok | a< :6"},
        {"a decided write", INCR_K "<- late unavailable | a< -TRYAGAIN ... | merged 0"},
        {"a SET",
         SET_K "<- late unknown | a< -ERR the outcome is unknown... | " INCR_K "<- ok | a< :6"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (batcher, a_lost_connection_repeats_no_effect)
{
    static const batcher_case_t cases[] = {
        {"nothing was sent", INCR_K "<- no_node | a< -TRYAGAIN (no_node)"},
        {"an increment", INCR_K "<- unknown | a< -UNKNOWN the outcome is unknown: (unknown)"},
        {"a condition", SETNX_K "<- unknown | a< -UNKNOWN the outcome is unknown: (unknown)"},
        {"a field", HSET_K "<- unknown | a< -ERR the outcome is unknown: (unknown) | merged 0"},
        {"a claim, and another that its batch has answered with 0",
         "a> ZREM k job\nZREM k job | -> get k decided | <- tag 7 ^job=1 ^next=2 | "
         "-> write k delete ^job if 7 merge | <- unknown | "
         "a< -UNKNOWN the outcome is unknown: (unknown) -TRYAGAIN ... | merged 0"},
        {"a delete, and another that its batch has answered with 0",
         "a> DEL k\nDEL k | -> get k decided | <- tag 7 =5 | "
         "-> write k delete if 7 merge | <- unknown | -> get k decided | "
         "a< -ERR the outcome is unknown: (unknown) | <- tag 9 none | a< :0 | merged 0"},
        {"a SET in a decided batch",
         "a> SET k 1\nINCR k | -> get k decided | <- tag 7 | -> write k ... if 7 merge | "
         "<- unknown | a< -ERR the outcome is unknown... -UNKNOWN the outcome is unknown..."},
        {"a SET is sent again as it was", SET_K
         "<- unknown | -> write k delete, put v persist again sloppy | <- ok | a< +OK | merged 1"},
        {"its doubt outlasts a refusal",
         SET_K "<- unknown | -> write k delete, put v persist again sloppy | <- unavailable | "
               "a< -ERR the outcome is unknown..."},
        {"a client's commands outlast it", "a> INCR k | -> get k decided | a leaves | "
                                           "<- tag 7 =5 | -> write k add 1 if 7 merge | <- ok"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (batcher, a_repeat_remembers_that_its_write_may_be_stored)
{
    static const batcher_case_t cases[] = {
        {"after a resend",
         "a> EXPIRE k 9 | -> expire k for 9000 | <- resent not_found | -> get k | <- no_node | "
         "a< -ERR the outcome is unknown..."},
        {"but not after a plain refusal", "a> EXPIRE k 9 | -> expire k for 9000 | <- not_found | "
                                          "-> get k | <- no_node | a< -TRYAGAIN ..."},
        {"nor in a read of the same batch",
         "--sessions php=k* | c> GET k | -> get k sloppy | a> SET k 1 | b> SET k 2 | d> GET k | "
         "<- none | -> get k sloppy | c< $-1 | <- none | -> write k ... | b leaves | +3000 | "
         "<- slow unknown | -> get k sloppy | <- no_node | a< -ERR the outcome is unknown... | "
         "d< -TRYAGAIN ..."},
    };
    BATCHER_RIG_RUN (cases);
}

#define MULTI_OF(commands) "a> MULTI\n" commands "\nEXEC | -> get k"
#define FAILS " | a< +OK ... | <- unavailable | "
#define MERGES FAILS "-> get k sloppy | <- no_node | a< -TRYAGAIN (no_node)"

Test (batcher, a_multi_that_counts_and_adds_to_a_sorted_set_does_not_merge)
{
    static const batcher_case_t cases[] = {
        {"a sliding window", MULTI_OF ("ZCARD k\nZADD k 1 m") " decided" FAILS "a" NAMES_RELAXED},
        {"one that only counts", MULTI_OF ("ZCARD k") MERGES},
        {"one that only adds", MULTI_OF ("ZADD k 1 m") " decided" MERGES},
        {"one on a relaxed key",
         "--relaxed k | " MULTI_OF (
             "ZCARD k\nZADD k 1 m") " sloppy | a< +OK ... | <- no_node | a< -TRYAGAIN (no_node)"},
    };
    BATCHER_RIG_RUN (cases);
}
