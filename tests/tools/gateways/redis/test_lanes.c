/*  test_lanes.c - which commands wait, and which are refused or dropped (batcher_rig.h). */
#include "batcher_rig.h"

#define FOUR(command) command "\n" command "\n" command "\n" command
#define PIPELINE(command) "a> " FOUR (FOUR (command)) " | "
#define OVERLOADED "< -TRYAGAIN the cluster is overloaded..."

Test (lanes, excess_is_refused_after_a_second)
{
    static const batcher_case_t cases[] = {
        {"another node is tried first",
         "rush | a> INCR k | +290 | moved 0 | +30 | moved 1 | +670 | +30 | a" OVERLOADED},
        {"further commands wait briefly, for a second",
         "rush | +1020 | +500 | rush | a> DEL k | +90 | +30 | a" OVERLOADED},
        {"their refusals do not prolong that second",
         "rush | +1020 | +800 | rush | a> DEL k | +120 | a" OVERLOADED
         " | +100 | rush | a> DEL k | +500"},
        {"then they wait as before", "rush | +1020 | +1900 | rush | a> DEL k | +990"},
        {"a MULTI is refused whole", "rush | a> MULTI\nSET k 1\nSET j 1\nEXEC | "
                                     "a< +OK +QUEUED +QUEUED | +1020 | a" OVERLOADED},
        {"a refused WATCH fails its EXEC",
         "--timeout 3000 | busy | a> WATCH k | +1020 | a" OVERLOADED
         " | a> MULTI\nDEL k\nEXEC | a< +OK +QUEUED *-1"},
        {"a pause is no overload, even if commands do not wait through it",
         "--timeout 3000 | stuck | a> GET k | +2990 | +30 | a" OVERLOADED},
        {"a silence behind large values is no pause",
         "jam | loaded | a> DEL k | +990 | +30 | a" OVERLOADED},
    };
    BATCHER_RIG_RUN (cases);
}

#define SHED                                                                                     \
    "<- overloaded | +300 | -> get k... | <- overloaded | +300 | -> get k... | <- overloaded | " \
    "+500 | "
#define WAITS "-> get k... | " SHED "-> get k... | <- none | "
#define TWO_QUEUED "-> get k... | a< +OK +QUEUED +QUEUED | "

Test (lanes, a_read_waits_in_an_overload)
{
    static const batcher_case_t cases[] = {
        {"in the queue", "busy | a> GET k | +1400 | +200 | -> get k | <- =v | a< $1 v"},
        {"after refusals of the nodes", "a> GET k | " WAITS "a< $-1"},
        {"for 30 s", "a> GET k | -> get k | <- overloaded | sleeps 30000 | a" OVERLOADED},
        {"not without its client", "busy | a> GET k | busy | a leaves | +1300 | connections 60"},
        {"on a relaxed key", "--relaxed k | a> HGETALL k | " WAITS "a< *0"},
        {"on an exact key", "--exact k | a> GET k | " WAITS "a< $-1"},
        {"of several keys", "a> MGET k k | " WAITS "a< *2 $-1 $-1"},
        {"WATCH", "a> WATCH k | " WAITS "a< +OK"},
        {"GETEX", "a> GETEX k EX 9 | " WAITS "a< $-1"},
        {"with its renewal in a MULTI", "a> MULTI\nGET k\nEXPIRE k 9\nEXEC | " TWO_QUEUED SHED
                                        "-> get k... | <- none | a< *2 $-1 :0"},
        {"with its renewal behind it", "a> GET k\nEXPIRE k 9 | " WAITS "a< $-1 :0"},
        {"or before it", "a> EXPIREAT k 9000000000\nGET k | " WAITS "a< :0 $-1"},
        {"a write behind it is refused",
         "a> GET k\nDEL k | " WAITS "a< $-1 -TRYAGAIN the cluster is overloaded..."},
        {"so is a MULTI that also writes",
         "a> MULTI\nGET k\nDEL k\nEXEC | " TWO_QUEUED SHED "a" OVERLOADED},
        {"and a renewal alone", "a> EXPIREAT k 9000000000 | -> get k... | " SHED "a" OVERLOADED},
        {"writes do not wait behind reads",
         "busy | a> DEL k | -> get k decided | <- tag 7 none | a< :0"},
        {"--timeout", "--timeout 3000 | busy | a> GET k | +1020 | a" OVERLOADED},
        {"--max-wait", "--max-wait 9000 | busy | a> GET k | +1020 | a" OVERLOADED},
        {"--sentinel", "--sentinel 127.0.0.1:1 | busy | a> GET k | +1020 | a" OVERLOADED},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, new_reads_pass_the_backlog_of_a_burst)
{
    static const batcher_case_t cases[] = {
        {"a new key", "busy | +2000 | a> GET k | +100 | -> get k | <- none | a< $-1"},
        {"a key that is buried in it",
         "busy | a> GET k | busy | +2000 | b> GET k | +100 | -> get k | <- none | a< $-1 | b< $-1"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, what_has_begun_and_pipelines_only_wait)
{
    static const batcher_case_t cases[] = {
        {"a defeated batch",
         "a> DEL k | -> get k decided | <- tag 7 =5 | -> write k delete if 7 merge | rush | "
         "<- changed | +2000 | -> turn k ask | <- ok | -> get k decided | <- tag 8 none | "
         "a< :0"},
        {"a pipeline", "busy | " PIPELINE ("GET k") "+2000 | -> get k | <- none | a< $-1 ..."},
        {"one that is not parsed yet",
         "busy | a> GET k\n" FOUR (FOUR (FOUR ("PING hello"))) " | +2000 | -> get k | "
                                                               "<- none | a< $-1 $5 hello ..."},
        {"--max-wait bounds its wait",
         "--max-wait 200 | busy | " PIPELINE ("GET k") "+190 | +30 | a" OVERLOADED},
        {"also behind its own commands",
         "--max-wait 200 | a> GET k\nPING\nGET j | -> get k | +300 | <- none | a< $-1 +PONG "
         "-TRYAGAIN the cluster is overloaded... | a> GET j | -> get j | <- none | a< $-1"},
    };
    BATCHER_RIG_RUN (cases);
}

#define KEYS_64 FOUR_KEYS (FOUR_KEYS (FOUR_KEYS (" k")))
#define FOUR_KEYS(keys) keys keys keys keys
#define BEYOND "a> MULTI\nEXISTS" FOUR_KEYS (KEYS_64) " j\nEXEC | -> get k | a< +OK +QUEUED | "

Test (lanes, a_command_with_many_keys_waits_as_a_pipeline_does)
{
    static const batcher_case_t cases[] = {
        {"in that lane, and beyond the patience for a single command",
         "busy | a> MULTI\nEXISTS" KEYS_64
         " j\nEXEC | -> get k | -> get j | a< +OK +QUEUED | <- none | <- overloaded | +2000 | -> "
         "get j | <- overloaded | +600 | -> get j | <- none | a< *1 :0"},
        {"a key beyond the window waits for a place",
         BEYOND "<- none | -> get j | <- none | a< *1 :0"},
        {"or for another client",
         BEYOND "b> GET j | -> get j | <-2 =v | b< $1 v | <- none | a< *1 :1"},
        {"--max-wait refuses it with the first ones",
         "--max-wait 200 | " BEYOND "+201 | <- overloaded | a" OVERLOADED},
    };
    BATCHER_RIG_RUN (cases);
}

#define GETS "> " FOUR (FOUR ("GET k")) " | "
#define EXISTS_15 "EXISTS k k k k k k k k k k k k k k k\n"
#define NAMES_4(key) key "a" key "b" key "c" key "d"
#define NAMES_16(key) NAMES_4 (key "a") NAMES_4 (key "b") NAMES_4 (key "c") NAMES_4 (key "d")
#define NAMES_64(key) NAMES_16 (key "a") NAMES_16 (key "b") NAMES_16 (key "c") NAMES_16 (key "d")
#define FULL_LANE "d> MULTI\nEXISTS" NAMES_64 (" other") "\nEXEC | d< +OK +QUEUED | "
#define ON_ONE_KEY "a> MULTI\n" FOUR_KEYS (FOUR_KEYS (EXISTS_15 EXISTS_15)) "EXEC | a< +OK ... | "

Test (lanes, a_long_multi_on_one_key_is_refused_between_two_pipelines)
{
    static const batcher_case_t cases[] = {
        {"with its deferred jobs",
         "--max-wait 200 | b" GETS "-> get k | " ON_ONE_KEY "c" GETS "stuck | " FULL_LANE
         "<- overloaded | +600 | a" OVERLOADED " | b< -TRYAGAIN ... | c< -TRYAGAIN ..."},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, a_batch_that_the_nodes_shed_rests_and_does_not_merge)
{
    static const batcher_case_t cases[] = {
        {"a write", "a> DEL k | -> get k decided | <- tag 7 =5 | -> write k delete if 7 merge | "
                    "<- overloaded | +19 | +1 | -> get k decided | <- tag 7 =5 | "
                    "-> write k delete if 7 merge | <- ok | a< :1 | merged 0"},
        {"its rests grow, until it is refused",
         "a> DEL k | -> get k decided | <- overloaded | +300 | -> get k decided | <- overloaded | "
         "+299 | +1 | -> get k decided | <- overloaded | +500 | a" OVERLOADED},
        {"a pipeline goes on for ten time-outs",
         PIPELINE ("GET k") "-> get k | <- overloaded | +9000 | -> get k | <- overloaded | "
                            "+22000 | -> get k | <- overloaded | a" OVERLOADED},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, an_abandoned_write_is_not_begun)
{
    static const batcher_case_t cases[] = {
        {"after a late read", "a> SET k v | -> get k | a leaves | +3001 | <- none"},
        {"as a second try", "a> SET k v | -> get k | a leaves | +3001 | <- timeout"},
        {"as a resend", "a> SET k v | -> get k | <- none | -> write k ... | a leaves | +3001 | "
                        "<- unknown"},
        {"the rest of its batch runs again",
         "a> INCR k | -> get k decided | b> INCR k | <- tag 7 | -> write k ... | <- changed | "
         "-> turn k ask | <- ok | -> get k decided | a leaves | +3001 | <- tag 8 | -> turn k ask | "
         "<- ok | -> get k decided | <- tag 8 | "
         "-> write k add 1 if 8 merge | <- ok | b< :1"},
        {"a client that waits is served",
         "a> SET k v | -> get k | +3001 | <- none | -> write k ... | <- ok | a< +OK"},
        {"so is a slow pipeline that was closed at once",
         PIPELINE ("SET k v") "-> get k | a leaves | +9000 | <- none | -> write k ... | <- ok"},
        {"but not after the gateway has stood still",
         PIPELINE ("SET k v") "-> get k | a leaves | sleeps 3001 | <- none"},
    };
    BATCHER_RIG_RUN (cases);
}

#define SENTINEL "--sentinel 127.0.0.1:1 | "

Test (lanes, with_a_sentinel_a_short_wait_abandons_a_write)
{
    static const batcher_case_t cases[] = {
        {"after a pause", SENTINEL "a> SET k v | -> get k | a leaves | sleeps 200 | <- none"},
        {"after a slow read", SENTINEL "a> SET k v | -> get k | a leaves | +200 | <- none"},
        {"in a pipeline", SENTINEL PIPELINE ("SET k v") "-> get k | a leaves | +200 | <- none"},
        {"but not without a wait",
         SENTINEL "a> SET k v | -> get k | a leaves | <- none | -> write k ... | <- ok"},
        {"nor if the client waits", SENTINEL "a> SET k v | -> get k | sleeps 2900 | <- none | "
                                             "-> write k ... | <- ok | a< +OK"},
        {"unless the pause outlasts the time-out",
         SENTINEL "a> SET k v | -> get k | sleeps 3100 | <- none | a< -TRYAGAIN ..."},
    };
    BATCHER_RIG_RUN (cases);
}

#define SESSIONS "--sessions php=[jko]* | "
#define SILENT_3_S "+3000 | <- silent timeout | +100 | "
#define SILENT_READ SILENT_3_S "-> get k sloppy | "
#define THRICE(steps) steps steps steps
#define SETS_AGAIN "-> get k sloppy | <- none | -> write k ... | <- ok | a< +OK"
#define SETS "a> SET k 1 | -> write k ... | "

Test (lanes, a_session_waits_for_slow_or_silent_nodes)
{
    static const batcher_case_t cases[] = {
        {"a read", SESSIONS "a> GET k | -> get k sloppy | " THRICE (SILENT_READ) "<- =v | a< $1 v"},
        {"for 30 s", SESSIONS "a> GET k | -> get k sloppy | " THRICE (
                         THRICE (SILENT_READ)) "+2100 | "
                                               "<- silent timeout | a< -TRYAGAIN the nodes have "
                                               "not answered in time..."},
        {"each client for its own 30 s",
         SESSIONS "a> GET k | -> get k sloppy | +29000 | b> GET k | +1000 | <- slow timeout | "
                  "a< -TRYAGAIN ... | +100 | -> get k sloppy | <- =v | b< $1 v"},
        {"a write that has stored nothing runs again",
         SESSIONS SETS "+3000 | <- slow unavailable | +100 | " SETS_AGAIN},
        {"a write in doubt is resent",
         SESSIONS SETS "+3000 | <- slow unknown | -> resend 3000 | +26000 | <- slow unknown | "
                       "-> resend 1000 | <- ok | a< +OK"},
        {"until its time is over",
         SESSIONS SETS "+30000 | <- slow unknown | a< -ERR the outcome is unknown..."},
        {"a logout waits behind it",
         SESSIONS SETS "b> DEL k | "
                       "+3000 | <- slow unknown | -> resend 3000 | <- ok | "
                       "-> get k sloppy | a< +OK | <- =1 | -> write k delete... | <- ok | b< :1"},
        {"a lazy renewal has its second try at once",
         SESSIONS "a> EXPIRE k 900 | -> get k | +3000 | <- slow timeout | -> expire k ... | "
                  "<- ok | a< :1"},
        {"dead owners end the wait at once",
         SESSIONS "a> GET k | -> get k sloppy | +3000 | <- slow timeout | +100 | "
                  "-> get k sloppy | <- unavailable | a< -TRYAGAIN ..."},
        {"but not while the nodes wake from a silence",
         SESSIONS "silence | a> GET k | -> get k sloppy | " SILENT_READ "<- unavailable | +100 | "
                  "-> get k sloppy | +6000 | <- unavailable | a< -TRYAGAIN ..."},
        {"also if its own request has not timed out, and with --timeout",
         "--timeout 3000 " SESSIONS "silence | +7000 | " SETS
         "+500 | <- unavailable | +100 | " SETS_AGAIN},
        {"with --timeout, other keys do not wait",
         "--timeout 3000 " SESSIONS
         "a> GET x | -> get x | +3000 | <- late slow timeout | a< -TRYAGAIN ..."},
    };
    BATCHER_RIG_RUN (cases);
}

#define GETS_IN_SILENCE "silence | a> GET k | -> get k | "
#define AGAIN SILENT_3_S "-> get k | "
#define INCREMENTS "-> get k decided | <- tag 7 =5 | -> write k add 1 if 7 merge | "
#define HAS_RETURNED "silence | +7000 | nodes answer | "
#define GIVES_UP "+3000 | <- late silent timeout | a< -TRYAGAIN ..."
#define NOT_IN_TIME "< -TRYAGAIN the nodes have not answered in time..."

Test (lanes, commands_on_all_keys_wait_through_a_silence)
{
    static const batcher_case_t cases[] = {
        {"a read", GETS_IN_SILENCE THRICE (AGAIN) "<- =v | a< $1 v"},
        {"for 30 s",
         GETS_IN_SILENCE THRICE (THRICE (AGAIN)) "+2100 | <- silent timeout | a" NOT_IN_TIME},
        {"a lock", "silence | a> SET k 1 NX | -> get k decided | " SILENT_3_S
                   "-> get k decided | <- tag 7 none | -> write k ... | <- ok | a< +OK"},
        {"an increment in doubt is resent, and does not run again",
         "a> INCR k | " INCREMENTS "silence | +3000 | <- silent unknown | -> resend 3000 | +3000 | "
         "<- unknown | -> resend 3000 | <- ok | a< :6"},
        {"nor when its time is over",
         "a> INCR k | " INCREMENTS
         "silence | +30000 | <- silent unknown | a< -UNKNOWN the outcome is unknown..."},
        {"the silence does not count as time lost to other writers",
         "a> INCR k | " INCREMENTS
         "silence | +7000 | <- silent unknown | -> resend 3000 | <- changed | "
         "-> turn k ask | <- ok | " INCREMENTS "<- ok | a< :6"},
        {"a lazy renewal",
         "--lazy-renewal k | silence | a> EXPIRE k 900 | -> get k | " AGAIN "<- none | a< :0"},
        {"in the queue",
         "jam | silence | a> DEL k | +3100 | +25000 | -> get k... | <- tag 7 none | a< :0"},
        {"the rest of a pipeline does not wait for another 30 s",
         "silence | a> GET k\nPING\nGET j | -> get k | +30000 | <- silent timeout | "
         "a< -TRYAGAIN ... +PONG -TRYAGAIN ..."},
        {"PING does not wait", "silence | +7000 | a> PING | a< +PONG"},
    };
    BATCHER_RIG_RUN (cases);
}

#define STALLS "+3000 | <- late slow timeout | +100 | "

Test (lanes, commands_on_all_keys_wait_for_slow_nodes)
{
    static const batcher_case_t cases[] = {
        {"a read", "a> GET k | -> get k | " THRICE (STALLS "-> get k | ") "<- =v | a< $1 v"},
        {"an increment", "a> INCR k | -> get k decided | " STALLS INCREMENTS "<- ok | a< :6"},
        {"for 30 s", "a> GET k | -> get k | +30000 | <- late slow timeout | a" NOT_IN_TIME},
        {"in the queue", "stuck | a> GET k | +25000 | -> get k | <- =v | a< $1 v"},
        {"not without its client", "a> SET k v | -> get k | a leaves | " STALLS "connections 0"},
        {"if the owners are lost, the downgrade comes first",
         "a> GET k | -> get k | +3000 | <- slow timeout | -> get k sloppy | +3000 | "
         "<- slow timeout | +100 | -> get k sloppy | <- =v | a< $1 v"},
        {"the stall does not count as time lost to other writers",
         "a> INCR k | " INCREMENTS "+3000 | <- late slow unknown | -> resend 3000 | +1000 | "
         "<- changed | -> turn k ask | <- ok | " INCREMENTS "<- ok | a< :6"},
        {"a later overload is refused",
         "a> GET k | -> get k | " STALLS "-> get k | <- =v | a< $1 v | +2100 | rush | a> DEL k | "
         "+990 | +30 | a" OVERLOADED},
        {"--timeout", "--timeout 3000 | a> GET k | -> get k | +3000 | <- late slow timeout | "
                      "a< -TRYAGAIN ..."},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, an_option_or_an_answer_keeps_the_time_out)
{
    static const batcher_case_t cases[] = {
        {"--timeout", "--timeout 3000 | " GETS_IN_SILENCE GIVES_UP},
        {"--max-wait", "--max-wait 9000 | " GETS_IN_SILENCE GIVES_UP},
        {"--sentinel", SENTINEL GETS_IN_SILENCE GIVES_UP},
        {"a moment's doubt is no silence",
         "silence | +50 | nodes answer | a> SETNX k 1 | -> get k decided | <- unavailable | "
         "a< -TRYAGAIN ..."},
        {"nodes that begin to refuse connections",
         GETS_IN_SILENCE AGAIN "<- no_node | a< -TRYAGAIN ..."},
        {"an overload after the silence",
         HAS_RETURNED "+10 | rush | a> DEL k | +990 | +300 | a" OVERLOADED},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, commands_wait_for_two_time_outs_after_a_silence)
{
    static const batcher_case_t cases[] = {
        {"an increment does not fail",
         HAS_RETURNED "+500 | a> INCR k | -> get k decided | <- unavailable | +100 | " INCREMENTS
                      "<- ok | a< :6 | merged 0"},
        {"until that time is over", HAS_RETURNED
         "a> INCR k | -> get k decided | +5800 | <- unavailable | +100 | -> get k decided | "
         "+100 | <- unavailable | a< -TRYAGAIN ...--relaxed..."},
        {"a field then merges", HAS_RETURNED
         "a> HSET k f v | -> get k decided | +6000 | <- unavailable | -> get k sloppy | <- none | "
         "-> write k put f v sloppy | <- ok | a< :1 | merged 1"},
        {"a condition then fails", HAS_RETURNED
         "a> SETNX k 1 | -> get k decided | +6000 | <- unavailable | a< -TRYAGAIN ..."},
        {"a read waits for the owners if the fallbacks wake first",
         SESSIONS HAS_RETURNED "a> GET k | -> get k sloppy | <- hinted f=1 | +100 | "
                               "-> get k sloppy | <- =v | a< $1 v"},
        {"the nodes may shed the backlog",
         GETS_IN_SILENCE AGAIN "<- overloaded | +20 | -> get k | <- =v | a< $1 v"},
        {"a renewal that does without a majority leaves it to later commands to ask for one",
         SESSIONS HAS_RETURNED "a> EXPIRE k 900 | -> get k | <- unavailable | -> expire k ... | "
                               "<- ok | a< :1 | a> EXPIRE k 900 | -> get k | <- none | a< :0"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, no_command_waits_through_a_silence_without_its_client)
{
    static const batcher_case_t cases[] = {
        {"a read", GETS_IN_SILENCE "a leaves | " SILENT_3_S "connections 0"},
        {"a queued read", "stuck | silence | a> GET k | stuck | a leaves | +3500 | connections 60"},
        {"a lock", "silence | a> SETNX k 1 | -> get k decided | " SILENT_3_S
                   "-> get k decided | a leaves | <- tag 7 none | +10 | connections 0"},
        {"a write in doubt",
         "a> INCR k | " INCREMENTS "silence | +3000 | <- silent unknown | "
         "-> resend 3000 | a leaves | +3000 | <- silent unknown | +10 | connections 0"},
        {"a pipeline behind another client's write",
         "b> INCR k | " INCREMENTS
         "silence | " PIPELINE ("SET k 1\nSET k 2") "a leaves | +3000 | "
                                                    "<- silent unknown | -> resend 3000 | +3000 | "
                                                    "<- ok | b< :6 | +10 | connections 1"},
        {"but a pipeline that was closed at once outlasts a short silence",
         PIPELINE ("SET k v") "-> get k | a leaves | silence | +2000 | nodes answer | +7000 | <- "
                              "none | -> write k ... | <- ok"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, a_session_waits_in_an_overload)
{
    static const batcher_case_t cases[] = {
        {"in the queue",
         SESSIONS "busy | a> GET k | +5000 | +1100 | -> get k sloppy | <- none | a< $-1"},
        {"after refusals of the nodes",
         SESSIONS "a> GET k | -> get k sloppy | <- overloaded | +9000 | -> get k sloppy | "
                  "<- overloaded | +500 | -> get k sloppy | <- none | a< $-1"},
        {"--max-wait refuses its reads",
         "--max-wait 200 " SESSIONS "busy | a> GET k | +190 | +30 | a" OVERLOADED},
        {"and not its writes",
         "--max-wait 200 " SESSIONS SETS "+300 | <- overloaded | +20 | " SETS_AGAIN},
        {"other keys do not wait behind it",
         SESSIONS "busy | a> GET x | -> get x | <- none | a< $-1"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, a_session_does_not_wait_without_its_client)
{
    static const batcher_case_t cases[] = {
        {"a stalled read", SESSIONS "a> GET k | -> get k sloppy | a leaves | " SILENT_3_S "+9000"},
        {"a queued read", SESSIONS "busy | a> GET k | a leaves | +9000"},
        {"a dropped read guards no key against the writes behind it",
         "--sessions k* | a> GET k | -> get k sloppy | +2000 | a> SET k v | a leaves | +1100 | "
         "<- overloaded | +20 | -> write k ... | <- ok"},
        {"a write that has stored nothing",
         SESSIONS SETS "a leaves | +2950 | <- slow unavailable | +9000"},
        {"a write in doubt", SESSIONS SETS "a leaves | +2950 | <- slow unknown | +9000"},
        {"also of a pipeline",
         SESSIONS PIPELINE (
             "SET k v") "-> write k ... | a leaves | +3000 | <- slow unknown | +9000"},
        {"nor the rest of a command that has stored a part",
         SESSIONS "a> MSET j 1 k 2 | -> write j ... | -> write k ... | <- ok | a leaves | +3000 | "
                  "<- slow unknown | +9000"},
        {"nor a pipeline's write beyond --max-wait",
         "--max-wait 200 " SESSIONS PIPELINE ("SET k v") "-> write k ... | a leaves | +201 | "
                                                         "<- overloaded | +9000"},
        {"a read does not run again before a SET that may be stored",
         SESSIONS "c> GET k | -> get k sloppy | a> SET k 1 | b> GET k\nSET k 2 | <- none | "
                  "-> get k sloppy | c< $-1 | <- none | -> write k ... | a leaves | +3000 | "
                  "<- slow unknown | b< -TRYAGAIN ...-ERR the outcome is unknown..."},
        {"a SET that the other one has replaced in their write runs again", SESSIONS
         "c> GET k | -> get k sloppy | a> SET k 1 | b> SET k 2 | <- none | -> write k ... | "
         "c< $-1 | b leaves | +3000 | <- slow unknown | -> get k sloppy | <- none | "
         "-> write k ... | <- ok | a< +OK"},
        {"a SET whose value may be stored is resent, so that it acts once", SESSIONS
         "c> GET k | -> get k sloppy | a> SET k 1 | b> SET k 2 | <- none | -> write k ... | "
         "c< $-1 | a leaves | +3000 | <- slow unknown | -> resend 3000 | <- ok | b< +OK"},
    };
    BATCHER_RIG_RUN (cases);
}

/*  A batch without a read ends at once if it writes nothing. Each case would repeat it forever. */
Test (lanes, a_batch_that_cannot_write_is_not_repeated_in_one_pass, .timeout = 60)
{
    static const batcher_case_t cases[] = {
        {"its client has left since the look in this pass",
         SESSIONS "a> MULTI\nEXPIRE j 9\nEXPIRE k 9\nEXEC | -> expire j ... | -> expire k ... | "
                  "a< +OK +QUEUED +QUEUED | <- overloaded | <- overloaded | a leaves soon | "
                  "sleeps 3001 | -> expire j ... | <- ok | +9000 | connections 0"},
        {"its only job that may pass another login's command cannot run",
         SESSIONS "b> ECHO 1 | b< $1 1 | b logs in | c> GET k | -> get k sloppy | "
                  "a> GET x\nEXPIRE k 8 | -> get x | +1 | b> GET k | -> get k sloppy | +1 | "
                  "d> EXPIRE k 9 | +200 | a is clogged | <- =v | c< $1 v | <-2 =v | b< $1 v | "
                  "+100 | -> expire k for 9000 ... | <-2 ok | d< :1 | a is unclogged | "
                  "-> expire k for 8000 ... | <- none | a< $-1 | <- ok | a< :1"},
    };
    BATCHER_RIG_RUN (cases);
}

Test (lanes, the_writes_of_sessions_get_half_of_the_batches)
{
    static const batcher_case_t cases[] = {
        {"and leave the rest to other commands",
         SESSIONS "flood SET %s v | +20000 | others 512 | a> GET x | -> get x | <- none | a< $-1"},
        {"reads do not use up that half",
         SESSIONS "flood GET %s | +10000 | others 600 | flood SET %sw v | +15000 | others 960"},
    };
    BATCHER_RIG_RUN (cases);
}
