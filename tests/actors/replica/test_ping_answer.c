/*  test_ping_answer.c - what a ping tells of the replica; requests after their deadline. */
#include "replica_rig.h"

static roots_reply_t s_ping (rig_t *rig, uint64_t node)
{
    drive_message (&rig->drive, node, ROLE_COORDINATOR, message_new (MESSAGE_roots));
    return drive_sent (&rig->drive, MESSAGE_roots_reply, 0)->message->roots_reply;
}

Test (ping_answer, it_names_the_oldest_request_of_its_sender_that_waits_for_a_flush)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    cr_assert_eq (s_ping (&rig, PEER).held, 0);
    rig_ask (&rig, rig_mint (&rig, "milk", &(context_t){0}));
    uint64_t first = rig.request;
    cr_assert_eq (s_ping (&rig, PEER).held, first);
    rig_ask (&rig, rig_mint (&rig, "tea", &(context_t){0}));
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (s_ping (&rig, PEER).held, first);
    cr_assert_eq (s_ping (&rig, 0).held, 0);
    rig_synced (&rig, store_sequence (rig.store));
    cr_assert_eq (s_ping (&rig, PEER).held, 0);
    rig_close (&rig);
}

Test (ping_answer, the_disk_is_blamed_if_commits_take_most_of_the_time)
{
    for (unsigned commit_ms = 20; commit_ms <= 80; commit_ms += 60) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        for (int i = 0; i < 10; i++) {
            s_ping (&rig, PEER);
            rig_ask (&rig, rig_mint (&rig, "milk", &(context_t){0}));
            drive_kind (&rig.drive, EVENT_DRAINED);
            drive_tick (&rig.drive, commit_ms * MS);
            drive_tick (&rig.drive, (100 - commit_ms) * MS);
        }
        cr_assert_eq (s_ping (&rig, PEER).disk_bound, commit_ms > 50);
        cr_assert_eq (s_ping (&rig, PEER).idle, commit_ms < 50);
        rig_close (&rig);
    }
}

Test (ping_answer, the_disk_is_blamed_for_a_long_step_if_the_store_has_stalled_in_it)
{
    for (unsigned stall_ms = 1; stall_ms <= 101; stall_ms += 100) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        s_ping (&rig, PEER);
        s_ping (&rig, PEER); /* Steps are timed only while pings are frequent. */
        rig_ask (&rig, rig_mint (&rig, "milk", &(context_t){0}));
        /* The memory store never stalls, so its last reading is lowered instead. */
        ((replica_t *) rig.drive.core)->work_times.stalls_us -= stall_ms * MS;
        rig.drive.now_us += 200 * MS;
        cr_assert_eq (s_ping (&rig, PEER).disk_bound, stall_ms > 100);
        drive_kind (&rig.drive, EVENT_DRAINED);
        drive_tick (&rig.drive, 0);
        drive_tick (&rig.drive, 2000 * MS);
        cr_assert_not (s_ping (&rig, PEER).disk_bound);
        rig_close (&rig);
    }
}

Test (ping_answer, a_read_is_refused_after_its_deadline_on_the_clock_of_this_process)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    const struct {
        uint64_t nonce, late_ms;
        result_t result;
    } cases[] = {{DRIVE_NONCE, 0, RESULT_ABSENT},
                 {DRIVE_NONCE, 1, RESULT_REFUSED},
                 {DRIVE_NONCE + 1, 1, RESULT_ABSENT}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        message_t *message = rig_read (&rig, KEY);
        message->read.until_nonce = cases[i].nonce;
        message->read.until_ms = rig.drive.now_us / 1000 - cases[i].late_ms;
        rig_ask (&rig, message);
        cr_assert_eq (rig_only (&rig, MESSAGE_read_reply)->read_reply.result, cases[i].result);
    }
    rig_close (&rig);
}
