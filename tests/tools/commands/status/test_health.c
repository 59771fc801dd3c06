/*  test_health.c - a node's status as one of the states of operations.md, and in words. */
#include "tests/tools/cases.h"
#include "tools/commands/status/health.h"

#define TEXT(text) {(uint8_t *) (text), sizeof (text) - 1, NULL}
#define DOWN {.state = TEXT ("up")}
#define UP(...) {.state = TEXT ("up"), .reachable = true, __VA_ARGS__}
#define IS(text) {.state = TEXT (text), .reachable = true}
#define CALM "All nodes are up. Reads and writes continue if 1 node fails."

/*  The differences from a ready node1 in a healthy cluster of three, with n = 3 and r = w = 2. */
typedef struct {
    health_t health;
    const char *line, *summary;
    member_status_t members[4]; /* one without a state is up; the fourth is then absent */
    status_reply_t status;
    bool unready, no_spare_reads, no_spare_writes;
} health_case_t;

static void s_check (const health_case_t *row)
{
    static const char *const names[] = {"node1", "node2", "node3", "node4"};
    member_status_t members[4];
    for (size_t i = 0; i < 4; i++) {
        members[i] = row->members[i].state.size > 0 ? row->members[i] : (member_status_t) IS ("up");
        members[i].name = bytes_text (names[i]);
    }
    status_reply_t status = row->status;
    status.members = (member_status_list_t){members, row->members[3].state.size > 0 ? 4 : 3};
    status.node = bytes_text ("node1");
    status.cluster = bytes_text ("three");
    status.ready = !row->unready;
    status.partitions = 256;
    status.n = 3;
    status.r = status.w = 2;
    status.replicas = status.replicas > 0 ? status.replicas : 3;
    status.has |= CODEC_BIT (status_reply, unreadable);
    GIVE (status_reply, &status, spare_reads, !row->no_spare_reads);
    GIVE (status_reply, &status, spare_writes, !row->no_spare_writes);
    char *line;
    cr_expect_eq (health_judge (&status, &line), row->health, "%s", row->line);
    cases_take (line);
    cases_expect ("the line", row->line);
    cases_take (health_summary (&status));
    cases_expect (row->line, row->summary);
    if (row->health != HEALTH_NOT_READY)
        cr_expect_eq (health_serves (&status), row->health != HEALTH_UNAVAILABLE, "%s", row->line);
}

Test (health, too_few_members_serve_no_key)
{
    s_check (&(health_case_t){
        HEALTH_UNAVAILABLE,
        "unavailable: no key can be read or written; degraded: cluster three has 1 member...",
        "The cluster has too few nodes. ...", .members = {[1] = IS ("left"), [2] = IS ("left")},
        .status = {.unreadable = 256, .unwritable = 256}});
}

Test (health, an_empty_folder_waits_for_its_volume)
{
    s_check (&(health_case_t){HEALTH_DEGRADED,
                              "degraded: ...not node3; an empty data directory waits on node3: "
                              "first mount...--lose-data...",
                              "node3 waits for its data volume. ...",
                              .members[2] = {.state = TEXT ("up"), .empty_folder = true}});
}

Test (health, without_a_fault)
{
    static const health_case_t cases[] = {
        {HEALTH_FINE, "healthy: cluster three, 3 of 3 nodes reachable", .summary = CALM},
        {HEALTH_FINE, "healthy: cluster three, 3 of 3 nodes reachable", CALM,
         .members[3].state = TEXT ("removed")},
        {HEALTH_FINE, "healthy: cluster three, 3 of 3 nodes reachable", CALM,
         .members[1] = UP (.clock_offset = 300000)},
        {HEALTH_FINE, "healthy: ...; disk space is short on node2...", CALM,
         .members[1] = UP (.disk_low = true)},
        {HEALTH_FINE, "healthy: ...two copies; run `cartwheel replicas 3`", CALM,
         .status.replicas = 2},
        {HEALTH_CATCHING_UP, "catching up: ...1 hint still...", CALM, .status.hints = 1},
        {HEALTH_MOVING, "moving: ...all 4 nodes reachable, 1 joining", "node4 is joining. ...",
         .members[3] = IS ("joining"), .status.hints = 1},
        {HEALTH_MOVING, "moving: ...1 leaving", "node4 is leaving. ...",
         .members[3] = IS ("leaving")},
        {HEALTH_MOVING, "moving: ...between other nodes", CALM, .status.moves = 1},
        {HEALTH_MOVING, "moving: ...n is changing to 5 (7 slots to go)",
         "The number of replicas is changing. ...", .status = {.steps = 7, .replicas = 5}},
        {HEALTH_NOT_READY, "not ready: node1 ...", "node1 is starting. ...", .unready = true},
        {HEALTH_JOINING_OR_LEAVING, "not ready: node1 ...", "node1 is joining. ...",
         .members[0] = IS ("joining"), .unready = true},
        {HEALTH_LEFT, "node1 has left cluster three...", "This node is not a member of a cluster.",
         .members[0] = IS ("left")},
    };
    EACH_ROW (row, cases)
        s_check (row);
}

#define OVERDUE(cause, ...) \
    .status = {.purge_overdue = 7200, .purge_cause = TEXT (cause), __VA_ARGS__}

Test (health, overdue_purges_add_words_and_change_no_state)
{
    static const health_case_t cases[] = {
        {HEALTH_FINE,
         "healthy: cluster three, 3 of 3 nodes reachable; expired and deleted keys have waited 2.0 "
         "h "
         "for their purge on node1, because purges do not keep up: ...; at this rate, the disk of "
         "node1 will be full in about 40 min",
         CALM, OVERDUE ("slow", .disk_lasts = 2400)},
        {HEALTH_DEGRADED,
         "degraded: ...not node2; expired and deleted keys...node1, because node2 is down: start "
         "it, "
         "or remove it if it will never return",
         "node2 is down. ...", .members[1] = DOWN,
         OVERDUE ("down", .purge_member = TEXT ("node2"), .expiry_waits = TEXT ("node2"))},
        {HEALTH_FINE, "healthy: ...on node1, because its checkpoints are too slow: ...", CALM,
         OVERDUE ("checkpoints")},
        {HEALTH_FINE, "healthy: ...because the clock of node3 is behind", CALM,
         OVERDUE ("clock", .purge_member = TEXT ("node3"))},
        {HEALTH_FINE, "healthy: ...for their purge on node1", CALM,
         OVERDUE ("of a later release", .purge_member = TEXT ("node3"))},
    };
    EACH_ROW (row, cases)
        s_check (row);
}

Test (health, degraded)
{
    static const health_case_t cases[] = {
        {HEALTH_DEGRADED, "degraded: node1 reaches 2 of 3 nodes of cluster three, not node2",
         "node2 is down. One more failure stops reads and writes.", .members[1] = DOWN,
         .no_spare_reads = true, .no_spare_writes = true},
        {HEALTH_DEGRADED, "degraded: ...not node2; it keeps 5 hints...",
         "node2 is down. One more failure can stop reads.",
         .members = {[1] = DOWN, [3] = IS ("up")}, .status.hints = 5, .no_spare_reads = true},
        {HEALTH_DEGRADED, "degraded: ...not node2",
         "node2 is down. Reads and writes continue if 1 more node fails.",
         .members = {[1] = DOWN, [3] = IS ("joining")}},
        {HEALTH_DEGRADED, "degraded: ...not node3 (disk)...", "node3 has a stalled disk. ...",
         .members[2] = {.state = TEXT ("up"), .fault = TEXT ("disk")}},
        {HEALTH_DEGRADED, "degraded: ...overloaded: requests are refused on node3, because CPU...",
         "node3 is overloaded, and refuses requests: CPU time is short. ...", .status.hints = 5,
         .members[2] = {.state = TEXT ("up"), .reachable = true, .overload = TEXT ("cpu")}},
        {HEALTH_DEGRADED, "degraded: ...refused on node3, because disks are too slow...",
         "node3 is overloaded, and refuses requests: disks are too slow. ...",
         .members[2] = {.state = TEXT ("up"), .reachable = true, .overload = TEXT ("disk")}},
        {HEALTH_DEGRADED, "degraded: ...refused on node3, because the network is too slow...",
         "node3 is overloaded, and refuses requests: the network is too slow. ...",
         .members[2] = {.state = TEXT ("up"),
                        .reachable = true,
                        .overload = TEXT ("cpu"),
                        .link_bound = true}},
        {HEALTH_DEGRADED, "degraded: ...not node3 (cpu); CPU time is short on node3...",
         "node3 lacks CPU time. ...", .members[2] = {.state = TEXT ("up"), .fault = TEXT ("cpu")}},
        {HEALTH_DEGRADED, "degraded: ...not node3; a member has...run `cartwheel remove node3`",
         "node3 is down. ...",
         .members = {[2] = {.state = TEXT ("up"), .contested = true},
                     [3] = UP (.contested = true)}},
        {HEALTH_DEGRADED,
         "degraded: ...not node3; the join of node4 waits for node3: start it, or run `cartwheel "
         "remove node3` if it will never return",
         "node3 is down. ...",
         .members = {[2] = {.state = TEXT ("up"), .slots = 256}, [3] = IS ("joining")}},
        {HEALTH_DEGRADED,
         "degraded: ...run `cartwheel remove node3 --lose-data` if it will never return; the last "
         "copy of some writes may be on node3, so `cartwheel remove` needs --lose-data",
         "node3 is down. ...",
         .members = {[2] = {.state = TEXT ("up"), .slots = 256, .last_copy = true},
                     [3] = IS ("joining")}},
        {HEALTH_DEGRADED,
         "degraded: ...needs --lose-data; node3 and node4 may have the only copies of some writes: "
         "start at least one of them...gives up the writes of the others too",
         "...",
         .members = {[2] = {.state = TEXT ("up"), .last_copy = true, .too_many_down = true},
                     [3] = {.state = TEXT ("up"), .last_copy = true, .too_many_down = true}}},
        {HEALTH_DEGRADED, "degraded: ...the disk is full on node3...",
         "node3 has a full disk. One failure stops writes.", .members[2] = UP (.disk_full = true),
         .no_spare_writes = true},
        {HEALTH_DEGRADED, "degraded: ...node2 is 5 minutes ahead of...",
         "node2 has a wrong clock...", .members[1] = UP (.clock_offset = 300001)},
        {HEALTH_DEGRADED, "degraded: ...node2 is 2 hours behind...", "node2 has a wrong clock...",
         .members[1] = UP (.clock_offset = -7200000)},
        {HEALTH_DEGRADED, "degraded: ...rebuilt at node2", "node2 is rebuilding its data. ...",
         .members[1] = UP (.rebuilding = 1)},
        {HEALTH_DEGRADED, "degraded: ...limits/hints is reached on node2...",
         "node2 has no room for hints. ...", .members[1] = UP (.hints_full = true)},
        {HEALTH_DEGRADED, "degraded: ...runs on node2...", "node2 is counting its keys. ...",
         .members[1] = UP (.counting = true)},
        {HEALTH_DEGRADED, "degraded: ...advertise/peer is set on node2, node3...",
         "2 nodes have the same address. ...",
         .members = {[1] = UP (.contested = true), [2] = UP (.contested = true)}},
    };
    EACH_ROW (row, cases)
        s_check (row);
}

Test (health, unavailable)
{
    static const health_case_t cases[] = {
        {HEALTH_UNAVAILABLE, "unavailable: no key can be read or written; ...not node2, node3",
         "2 nodes are down. Reads and writes fail.", .members = {[1] = DOWN, [2] = DOWN},
         .status = {.unreadable = 256, .unwritable = 256}},
        {HEALTH_UNAVAILABLE, "unavailable: some keys cannot be read (12 of 256 partitions); ...",
         "node2 is down. Reads fail for some keys.", .members[1] = DOWN, .status.unreadable = 12},
        {HEALTH_UNAVAILABLE, "unavailable: no key can be written; ...",
         "node2 has a full disk. Writes fail.", .members[1] = UP (.disk_full = true),
         .status.unwritable = 256},
        {HEALTH_UNAVAILABLE, "unavailable: strict reads and reads of absent keys fail (12 of ...",
         "node2 is down. Some reads fail, and others may show old values.", .members[1] = DOWN,
         .status = {.unreadable = 12, .sloppy = 12}},
    };
    EACH_ROW (row, cases)
        s_check (row);
}

static void s_headline (const char *line)
{
    cases_note ("%.*s", (int) health_headline (line), line);
}

#define LONG \
    "; the disk is full on node3, so writes are refused there: free some space; paused here"

Test (health, a_long_line_is_cut_after_the_missing_members)
{
    static const case_t cases[] = {
        {"degraded: 2 of 3, not node2; short", "degraded: 2 of 3, not node2; short"},
        {"degraded: 2 of 3, not node2" LONG, "degraded: 2 of 3, not node2"},
        {"degraded: 3 of 3 nodes reachable" LONG, "degraded: 3 of 3 nodes reachable" LONG},
    };
    CASES_RUN (cases, s_headline);
}

Test (health, a_second_cluster_is_degraded)
{
    static const health_case_t second = {
        HEALTH_DEGRADED, "degraded: cluster three, 3 of 3 nodes reachable; there are two",
        "Two clusters have this name. ...", .status.second_cluster = TEXT ("there are two")};
    s_check (&second);
}

Test (health, a_node_that_waits_says_why)
{
    static const health_case_t waits = {
        HEALTH_NOT_READY, "not ready: node1 waits, because a seed is silent", "...",
        .status.obstacle = TEXT ("a seed is silent"), .unready = true};
    s_check (&waits);
}

Test (health, a_slow_node_is_named_once_and_keeps_the_verdict)
{
    s_check (&(health_case_t){
        HEALTH_FINE,
        "healthy: cluster three, 3 of 3 nodes reachable; node3 is much slower than the others "
        "(14 of its 71 probes were late, by up to 620 ms): check its network...",
        CALM,
        .members = {[2] = UP (.probes = 80, .late_probes = 9, .late_ms = 210),
                    [3] = UP (.shard_of = TEXT ("node3"), .probes = 71, .late_probes = 14,
                              .late_ms = 620)}});
}
