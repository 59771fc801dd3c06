/*  test_overdue.c - which waits for a purge a replica reports, and with which cause. No purge runs
 *  here, so each record stays until the test removes it.
 */
#include <stdio.h>

#include "replica_rig.h"

#include "actors/replica/purge/expiry.h"
#include "actors/replica/purge/overdue.h"
#include "core/key/key_expiry.h"
#include "messages/purge_cause.h"

#define THIRD 3u
constexpr uint64_t HOUR_S = 3'600;
constexpr uint64_t DAY_S = 86'400;
constexpr uint64_t TURN_S = 20; /* between two requests for the statistics */
constexpr uint64_t NOTICED_S = 300 + OVERDUE_STALLED_S + 3 * TURN_S; /* a wait without a block */
#define LED 0u /* the partition that this node purges */
#define FOLLOWED 1u

typedef struct {
    rig_t rig;
    bool down; /* of the third node, as the next one */
    int64_t ahead_s;
    int64_t own_ahead_s; /* this node's clock, against the others */
    uint32_t keys;       /* that were made */
} scene_t;

static replica_t *s_replica (scene_t *scene)
{
    return scene->rig.drive.core;
}

static void s_open (scene_t *scene)
{
    *scene = (scene_t){.down = false};
    rig_open_wide (&scene->rig, DURABILITY_NONE, 2);
    s_replica (scene)->settings.grace_s = DAY_S;
}

static void s_tell_peers (scene_t *scene)
{
    uint64_t wall_ms = scene->rig.drive.wall_ms - (uint64_t) scene->own_ahead_s * 1000;
    message_t *message = message_new (MESSAGE_peers);
    peer_status_t *peers = memory_new (2, sizeof *peers);
    message->peers.peers = (peer_status_list_t){.items = peers, .count = 2};
    peers[0] = (peer_status_t){
        .node = PEER, .reachable = true, .wall_ms = wall_ms, .capabilities = CAPABILITIES_KNOWN};
    peers[1] = (peer_status_t){.node = THIRD,
                               .reachable = !scene->down,
                               .wall_ms = wall_ms + (uint64_t) scene->ahead_s * 1000,
                               .capabilities = CAPABILITIES_KNOWN};
    drive_message (&scene->rig.drive, 0, ROLE_GOSSIP, message);
}

/*  Lets time pass, and returns the last statistics. */
static store_stats_reply_t s_after (scene_t *scene, uint64_t seconds)
{
    drive_t *drive = &scene->rig.drive;
    store_stats_reply_t stats = {0};
    for (uint64_t passed = 0; passed < seconds; passed += TURN_S) {
        drive->wall_ms += TURN_S * 1000ull;
        drive->now_us += TURN_S * 1000000ull;
        s_tell_peers (scene);
        drive_tick (drive, 0);
        rig_ask (&scene->rig, message_new (MESSAGE_store_stats));
        stats = rig_only (&scene->rig, MESSAGE_store_stats_reply)->store_stats_reply;
        while (s_replica (scene)->overdue.running)
            drive_tick (drive, 0);
    }
    return stats;
}

/*  Steps all wall clocks. */
static void s_skip (scene_t *scene, uint64_t seconds)
{
    scene->rig.drive.wall_ms += seconds * 1000;
}

typedef struct {
    char key[16];
    place_t place;
} row_t;

/*  Stores a new key that expires in so many seconds, or a tombstone if that is 0. */
static void s_store (scene_t *scene, row_t *row, uint32_t partition, uint64_t life_s)
{
    do {
        snprintf (row->key, sizeof row->key, "key %u", scene->keys++);
        row->place = place_of (2, bytes_text (row->key));
    } while (row->place.partition != partition);
    uint64_t wall_ms = scene->rig.drive.wall_ms;
    sibling_t siblings[] = {{.dot = {7, 1}},
                            key_expiry_make ((dot_t){7, 2}, 2, wall_ms + life_s * 1000)};
    object_t object = {.context.vv = {&siblings[1].dot, 1}, .siblings = {siblings, life_s ? 2 : 0}};
    cr_assert_eq (records_save (&s_replica (scene)->records, row->place, &object, &(stored_t){0},
                                wall_ms, NULL),
                  STORE_OK);
    bytes_clear (&siblings[1].value);
}

/*  Removes the row as a purge does, which leaves the time of its leaf as it is. */
static void s_remove (scene_t *scene, const row_t *row)
{
    records_t *records = &s_replica (scene)->records;
    object_t deleted = {.context.vv = {&(dot_t){7, 2}, 1}};
    stored_t record;
    cr_assert_eq (records_load (records, row->place, &record), STORE_OK);
    cr_assert_eq (
        records_save (records, row->place, &deleted, &record, scene->rig.drive.wall_ms, NULL),
        STORE_OK);
    cr_assert_eq (records_load (records, row->place, &record), STORE_OK);
    cr_assert_eq (records_purge (records, row->place, &record), STORE_OK);
}

static void s_expect (store_stats_reply_t stats, uint64_t about_s, purge_cause_t cause,
                      uint64_t member)
{
    cr_expect (stats.purge_overdue + 4ull * TURN_S > about_s &&
                   stats.purge_overdue < about_s + 4ull * TURN_S,
               "%llu s", (unsigned long long) stats.purge_overdue);
    cr_expect_eq (stats.purge_cause, cause);
    cr_expect_eq (stats.purge_member, member);
}

Test (overdue, each_owner_reports_the_longest_wait_for_a_member_that_is_down)
{
    for (uint32_t partition = LED; partition <= FOLLOWED; partition++)
        for (uint64_t life_s = 0; life_s <= 1; life_s++) {
            scene_t scene;
            row_t rows[20];
            s_open (&scene);
            for (size_t i = 0; i < 20; i++, s_skip (&scene, 100))
                s_store (&scene, &rows[i], partition, life_s);
            s_skip (&scene, (life_s ? EXPIRY_PERIOD_MS / 1000 : DAY_S) - 2000ull);
            scene.down = true;
            cr_expect_eq (s_after (&scene, OVERDUE_TOLERATED_S - TURN_S).purge_overdue, 0);
            s_expect (s_after (&scene, HOUR_S), HOUR_S + OVERDUE_TOLERATED_S, PURGE_CAUSE_DOWN,
                      THIRD);
            scene.down = false;
            cr_expect_eq (s_after (&scene, TURN_S).purge_overdue, 0, "the purges get their chance");
            rig_close (&scene.rig);
        }
}

Test (overdue, a_leaf_whose_records_are_gone_does_not_count_and_is_read_once)
{
    scene_t scene;
    row_t gone, deleted, later;
    s_open (&scene);
    s_store (&scene, &gone, FOLLOWED, 1);
    s_store (&scene, &deleted, FOLLOWED, 0);
    s_remove (&scene, &gone);
    s_remove (&scene, &deleted);
    s_skip (&scene, 2ull * DAY_S);
    s_store (&scene, &later, FOLLOWED, HOUR_S);
    s_store (&scene, &deleted, FOLLOWED, 0);
    scene.down = true;
    cr_expect_eq (s_after (&scene, 3ull * TURN_S).purge_overdue, 0);
    const due_t *due = &s_replica (&scene)->records.due;
    cr_expect_gt (due_first (due, DUE_KEYS, FOLLOWED), scene.rig.drive.wall_ms / 1000);
    s_skip (&scene, 3ull * HOUR_S);
    s_expect (s_after (&scene, 2ull * TURN_S), 2 * HOUR_S + 4 * TURN_S - EXPIRY_PERIOD_MS / 1000,
              PURGE_CAUSE_DOWN, THIRD);
    rig_close (&scene.rig);
}

Test (overdue, a_tombstone_is_judged_by_the_present_grace_and_by_its_leader)
{
    scene_t scene;
    row_t row;
    s_open (&scene);
    s_store (&scene, &row, FOLLOWED, 0);
    s_skip (&scene, 3ull * DAY_S);
    cr_expect_eq (s_after (&scene, HOUR_S).purge_overdue, 0, "the leader may have got it later");
    s_replica (&scene)->settings.grace_s = 7ull * DAY_S;
    scene.down = true;
    cr_expect_eq (s_after (&scene, HOUR_S).purge_overdue, 0);
    rig_close (&scene.rig);
}

Test (overdue, an_old_backlog_is_reported_only_when_it_stops_shrinking)
{
    scene_t scene;
    row_t rows[20];
    s_open (&scene);
    for (size_t i = 0; i < 20; i++)
        s_store (&scene, &rows[i], i % 2, 1);
    s_skip (&scene, 3ull * DAY_S);
    for (size_t i = 1; i < 20; i++) {
        cr_expect_eq (s_after (&scene, 200).purge_overdue, 0);
        s_remove (&scene, &rows[i]);
    }
    s_expect (s_after (&scene, HOUR_S), HOUR_S + OVERDUE_TOLERATED_S, PURGE_CAUSE_SLOW, 0);
    s_remove (&scene, &rows[0]);
    cr_expect_eq (s_after (&scene, NOTICED_S).purge_overdue, 0);
    rig_close (&scene.rig);
}

/*  Ends a checkpoint that began so many seconds ago. */
static void s_checkpoint (scene_t *scene, uint64_t took_s)
{
    bool done;
    drive_t *drive = &scene->rig.drive;
    store_note_time (s_replica (scene)->store, drive->now_us - took_s * 1000000);
    cr_assert (store_checkpoint (s_replica (scene)->store, true, &done) == STORE_OK && done);
    drive_tick (drive, 0);
}

Test (overdue, names_slow_checkpoints)
{
    scene_t scene;
    row_t row;
    s_open (&scene);
    s_store (&scene, &row, LED, 1);
    s_skip (&scene, DAY_S);
    s_after (&scene, NOTICED_S);
    s_checkpoint (&scene, 60);
    cr_expect_eq (s_after (&scene, TURN_S).purge_cause, PURGE_CAUSE_CHECKPOINTS);
    s_checkpoint (&scene, 14);
    cr_expect_eq (s_after (&scene, TURN_S).purge_cause, PURGE_CAUSE_SLOW);
    rig_close (&scene.rig);
}

Test (overdue, names_hints_a_move_and_a_slow_clock)
{
    scene_t scene;
    row_t row;
    s_open (&scene);
    s_store (&scene, &row, LED, 1);
    s_skip (&scene, DAY_S);
    store_stats_reply_t stats = s_after (&scene, NOTICED_S);
    cr_expect (stats.purge_cause == PURGE_CAUSE_SLOW && stats.purge_member == 0);

    message_t *hint = rig_replicate ((uint64_t[]){7}, 1, "milk");
    hint->replicate.hint = true;
    hint->replicate.slot = 1;
    rig_ask (&scene.rig, hint);
    drive_kind (&scene.rig.drive, EVENT_DRAINED);
    cr_expect_eq (s_after (&scene, OVERDUE_TOLERATED_S + TURN_S).purge_cause, PURGE_CAUSE_HINTS);

    rig_persist (&scene.rig, (slot_t){.slot = 1, .version = 2, .owner = PEER, .pending = THIRD});
    stats = s_after (&scene, TURN_S);
    cr_expect (stats.purge_cause == PURGE_CAUSE_MOVE && stats.purge_overdue > DAY_S);

    scene.ahead_s = -(int64_t) HOUR_S;
    s_expect (s_after (&scene, TURN_S), stats.purge_overdue, PURGE_CAUSE_CLOCK, THIRD);
    rig_close (&scene.rig);
}

Test (overdue, a_clock_that_is_ahead_here_makes_nothing_overdue)
{
    scene_t scene;
    row_t row;
    s_open (&scene);
    s_store (&scene, &row, LED, 2ull * HOUR_S);
    s_skip (&scene, DAY_S);
    scene.own_ahead_s = DAY_S;
    cr_expect_eq (s_after (&scene, HOUR_S).purge_overdue, 0);
    rig_close (&scene.rig);
}

/*  Lets the files grow for 700 s, and returns how long a disk with so much room then lasts. */
static uint64_t s_grow (overdue_sample_t *marks, overdue_sample_t *now, uint64_t rate,
                        uint64_t room)
{
    uint64_t lasts_s = 0;
    for (unsigned i = 0; i < 700; i++) {
        *now = (overdue_sample_t){now->at_us + 1000000, now->bytes + rate};
        lasts_s = overdue_forecast_s (marks, *now, room);
    }
    return lasts_s;
}

Test (overdue, the_forecast_follows_the_recent_growth_of_the_files)
{
    const uint64_t room = HOUR_S * 1000000ull;
    overdue_sample_t marks[2] = {{0}}, now = {.at_us = 1, .bytes = room};
    cr_expect_eq (overdue_forecast_s (marks, now, room), 0);
    now = (overdue_sample_t){1000000, 2 * room};
    cr_expect_eq (overdue_forecast_s (marks, now, room), 0, "a second says too little");
    cr_expect_eq (s_grow (marks, &now, 0, room), 0);
    cr_expect_eq (s_grow (marks, &now, 1000000, room), HOUR_S + 1);
    cr_expect_eq (s_grow (marks, &now, 1000, room), 0, "41 days");
}
