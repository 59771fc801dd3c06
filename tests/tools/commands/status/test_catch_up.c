/*  test_catch_up.c - a node is `healthy` only if each member is ready, and has no hints. */
#include "tests/tools/answers.h"
#include "tools/commands/status/catch_up.h"

static void s_judge (const char *text)
{
    member_status_t members[3];
    for (size_t i = 0; i < 3; i++)
        members[i] = (member_status_t){.name = bytes_view (&"abc"[i], 1),
                                       .state = bytes_text ("up"),
                                       .client = bytes_text ("tcp://host:1"),
                                       .version = bytes_text ("0.9.0"),
                                       .reachable = true};
    status_reply_t status = {.node = members[0].name,
                             .cluster = bytes_text ("x"),
                             .members = {members, 3},
                             .ready = true};
    GIVE (status_reply, &status, unreadable, 0);
    GIVE (status_reply, &status, confirmed, true);
    GIVE (status_reply, &status, partitions, 8);
    GIVE (status_reply, &status, spare_reads, 1);
    GIVE (status_reply, &status, spare_writes, 1);
    GIVE (status_reply, &status, spare_votes, 1);
    replies_t replies = answers_load_all ("status", text);
    char *line;
    health_t health = catch_up_judge (&status, &replies, &line);
    cr_expect_eq (health == HEALTH_FINE, line[0] == 'h');
    cr_expect_eq (health == HEALTH_CATCHING_UP, line[0] == 'c');
    cases_take (line);
    cases_note (" / ");
    cases_take (catch_up_summary (&status, &replies));
    cases_note (catch_up_voids_spares (&status, &replies) ? " no spares" : " spares");
    replies_clear (&replies);
}

Test (catch_up, each_member_must_say_that_it_has_no_hints)
{
    static const case_t cases[] = {
        {"{'b':{'hints':0},'c':{'hints':0}}", "healthy: cluster x, 3 of 3 nodes reachable / ..."},
        {"{'b':{'hints':2},'c':{'hints':3}}",
         "catching up: ..., 5 hints still to be delivered / ..."},
        {"{'b':{'hints':0}}",
         "catching up: cluster x, ...; c has not said whether it has hints / ..."},
        {"{'b':{'hints':1,'paused':['hints']},'c':{'hints':0}}",
         "catching up: ...run `cartwheel --node tcp://host:1 resume hints` / ..."},
    };
    CASES_RUN (cases, s_judge);
}

Test (catch_up, no_member_may_lack_a_shard)
{
    static const case_t cases[] = {
        {"{'b':{'machines':{'missing_shards':2}},'c':{}}",
         "moving: ..., 2 shards still to join / ..."},
        {"{'b':{'machines':{'missing_shards':2,'lacking_bytes':9}},'c':{}}",
         "degraded: ...; a disk has no room for new shards: ..."},
    };
    CASES_RUN (cases, s_judge);
}

Test (catch_up, a_member_may_know_first_that_it_has_lost_its_data)
{
    static const case_t cases[] = {
        {"{'b':{'ready':true},'c':{'ready':true}}",
         "healthy: ... / All nodes are up. Reads and writes continue if 1 node fails. "
         "spares"},
        {"{'b':{'ready':true},'c':{'ready':false}}",
         "catching up: cluster x, 3 of 3 nodes reachable; c is not ready yet / All nodes are up. "
         "One failure can stop reads and conditional writes. "
         "no spares"},
    };
    CASES_RUN (cases, s_judge);
}
