/*  test_guess.c - which rounds spare their read, and each way in which a guess ends. */
#include "rounds_rig.h"

#define READ "-> get k decided | "
#define TAKE "a> SET k me NX PX 900 | "
#define GUESS "flow | " TAKE "-> write k ... for 900 if 0 or older guess | "
#define HELD GUESS "<- ok shows tag 99 =me @900 | a< +OK | "
#define SCRIPT(client, source) client "> EVAL \"" source "\" 1 k | "
#define UNLOCK                                                                                   \
    SCRIPT ("a", "if redis.call('GET', KEYS[1]) == 'me' then return redis.call('DEL', KEYS[1]) " \
                 "end")
#define READ_AND_TAKE READ "<- tag 7 none | -> write k ... if 7 merge | <- ok | a< +OK"
#define FAIL READ "<- tag 8 =you | a< $-1"

Test (guess, a_lock_needs_one_request)
{
    static const rounds_case_t cases[] = {
        {"and so does its release, and the next lock",
         HELD UNLOCK "-> write k delete if 99 guess | <- ok | a< :1 | " TAKE
                     "-> write k ... if 99 guess | <- ok | a< +OK"},
        {"later with a bound",
         HELD "+100 | flow | " UNLOCK "-> write k delete if 99 or older guess | <- ok | a< :1"},
        {"after it has expired",
         HELD "+900 | flow | " TAKE "-> write k ... if 99 or older guess | <- ok | a< +OK"},
        {"a rival reads, and leaves the copy",
         HELD "b> SET k you NX | " READ "<- tag 99 =me | b< $-1 | " UNLOCK
              "-> write k delete if 99 guess | <- ok | a< :1"},
        {"unless the key has changed", HELD TAKE FAIL " | " UNLOCK READ "<- tag 8 =you | a< $-1"},
        {"after a step without a name",
         "flow | a> MULTI\nSUNION k\nSETNX k 1\nEXEC | -> write k ... guess | "
         "a< +OK +QUEUED +QUEUED | <- ok | a< *2 *0 :1"},
        {"an exact key keeps its relative time", "--exact k | " GUESS "<- ok | a< +OK"},
    };
    ROUNDS_RIG_RUN (cases);
}

Test (guess, no_reply_rests_on_a_guess_alone)
{
    static const rounds_case_t cases[] = {
        {"nothing to write", HELD TAKE READ_AND_TAKE},
        {"nothing to release",
         "flow | " UNLOCK READ "<- tag 7 =me | -> write k delete if 7 merge | "
         "<- ok | a< :1"},
        {"an earlier command of the round",
         "flow | a> GETDEL k\nSETNX k me | -> write k ... guess | <- changed shows tag 7 =you | "
         "-> write k ... if 7 merge | <- ok | a< $3 you :1"},
        {"the time that is left",
         HELD SCRIPT ("a", "redis.call('APPEND', KEYS[1], '!') return redis.call('PTTL', KEYS[1])")
             READ "<- tag 99 =me @500 | -> write k ... merge | <- ok | a< :500"},
        {"an absolute time", "flow | a> SET k me NX PXAT 4000000000900 | " READ_AND_TAKE},
        {"a comparison of times",
         HELD SCRIPT ("a", "return redis.call('PEXPIRE', KEYS[1], 2000, 'GT')") READ
         "<- tag 99 =me @5000 | a< :0"},
    };
    ROUNDS_RIG_RUN (cases);
}

Test (guess, a_refusal_serves_as_the_read)
{
    static const rounds_case_t cases[] = {
        {"of a held lock, which is not guessed again",
         GUESS "<- changed shows tag 8 =you | a< $-1 | " TAKE FAIL},
        {"before a write, which needs no turn",
         "flow | a> APPEND k b | -> write k ... guess | <- changed shows tag 8 =a | "
         "-> write k ... if 8 merge | <- ok | a< :2 | a> GETDEL k | " READ "<- none | a< $-1"},
        {"unless it shows nothing", GUESS "<- changed | " FAIL},
    };
    ROUNDS_RIG_RUN (cases);
}

Test (guess, a_failure_is_that_of_a_read_unless_it_leaves_doubt)
{
    static const rounds_case_t cases[] = {
        {"a user who may only read", GUESS "<- forbidden | " FAIL},
        {"a full disk", GUESS "<- read_only | " FAIL},
        {"an older node", GUESS "<- bad_request | " READ_AND_TAKE},
        {"no majority", GUESS "<- unavailable | " READ "<- unavailable | a< -TRYAGAIN ..."},
        {"after a long wait", GUESS "+2900 | <- timeout | a< -TRYAGAIN ..."},
        {"no answer", GUESS "<- unknown | a< -UNKNOWN ... | " TAKE FAIL},
    };
    ROUNDS_RIG_RUN (cases);
}

Test (guess, other_rounds_read)
{
    static const rounds_case_t cases[] = {
        {"without a flow", TAKE READ_AND_TAKE},
        {"after a pause", "flow | +100 | " TAKE READ_AND_TAKE},
        {"after a failure", "flow | a> GETDEL j | -> get j decided | <- timeout | "
                            "a< -TRYAGAIN ... | " TAKE READ_AND_TAKE},
        {"beside an older member",
         "flow | older | a> GETDEL j | -> get j decided | <- none | a< $-1 | " TAKE READ_AND_TAKE},
        {"a cart", "flow | a> HSET k tea 1 | " READ "<- none | -> write k ... | <- ok | a< :1"},
        {"a cart's write beside a condition",
         "flow | a> SETNX k 1\nINCR k | " READ "<- none | -> write k ... merge | <- ok | a< :1 :2"},
        {"WATCH",
         "flow | a> WATCH k | " READ "<- tag 0 none | a< +OK | a> MULTI\nSET k 1\nEXEC | " READ
         "a< +OK +QUEUED | <- tag 0 none | -> write k ... if 0 | <- ok | a< *1 +OK"},
        {"the holder of a turn",
         "flow | a> DEL k | " READ "<- tag 7 =5 | -> write k ... | <- contested | a< :1 | " TAKE
         "-> turn k ask | <- granted | " READ "<- tag 8 =you | -> turn k end | a< $-1 | <- ok"},
    };
    ROUNDS_RIG_RUN (cases);
}

#define MISS(key) \
    "a> SETNX " key " 1 | -> write ... guess | <- changed | -> get ... | <- =1 | a< :0 | "

Test (guess, a_kind_of_command_stops_after_wrong_guesses)
{
    static const rounds_case_t cases[] = {
        {"but no other kind",
         "flow | " MISS ("b")
             MISS ("c") "a> SETNX k 1 | " READ
                        "<- =1 | a< :0 | a> GETSET j 1 | -> write j ... guess | <- ok | a< $-1"},
    };
    ROUNDS_RIG_RUN (cases);
}
