/*  test_backlog.c - the backlog keeps messages in order, up to a count and a size. The replica
 *  handles client requests before background requests.
 */
#include "replica_rig.h"

static bool s_put (backlog_t *backlog, uint64_t request, size_t bytes)
{
    message_t *message = message_new (MESSAGE_fetch);
    message->from = (address_t){.node = request + 1, .role = ROLE_ANTIENTROPY};
    message->fetch.request = request;
    if (bytes > 0)
        message->frame = bytes_own (memory_new (bytes, 1), bytes);
    bool put = backlog_put (backlog, message, 0);
    cr_assert_eq (message->frame.size, put ? 0 : bytes);
    cr_assert_eq (message->fetch.request, put ? 0 : request);
    message_destroy (&message);
    return put;
}

static void s_expect (backlog_t *backlog, uint64_t request)
{
    task_t *task = backlog_next (backlog, 0);
    cr_assert_not_null (task);
    const message_t *message = task->message;
    cr_assert_eq (message->type, MESSAGE_fetch);
    cr_assert_eq (message->fetch.request, request);
    cr_assert_eq (message->from.node, request + 1);
    backlog_remove (backlog, task);
}

Test (backlog, what_was_put_first_comes_first)
{
    backlog_t backlog = {0};
    cr_assert_null (backlog_next (&backlog, false));
    uint64_t put = 0, taken = 0;
    for (uint64_t round = 0; round < 2 * LIMIT_BACKLOG_COUNT; round++) {
        for (uint64_t i = 0; i < round % 3; i++)
            cr_assert (s_put (&backlog, put++, i));
        for (uint64_t i = 0; i < 2 && taken < put; i++)
            s_expect (&backlog, taken++);
    }
    while (taken < put)
        s_expect (&backlog, taken++);
    cr_assert_null (backlog_next (&backlog, false));
    cr_assert_eq (backlog.bytes, 0);
}

Test (backlog, it_holds_so_many)
{
    backlog_t backlog = {0};
    for (uint64_t i = 0; i < LIMIT_BACKLOG_COUNT; i++)
        cr_assert (s_put (&backlog, i, 0));
    cr_assert_not (s_put (&backlog, LIMIT_BACKLOG_COUNT, 0));
    s_expect (&backlog, 0);
    cr_assert (s_put (&backlog, LIMIT_BACKLOG_COUNT, 0));
    backlog_clear (&backlog);
    cr_assert_eq (backlog.count, 0);
}

Test (backlog, it_holds_so_many_bytes_or_a_single_frame)
{
    backlog_t backlog = {0};
    cr_assert (s_put (&backlog, 0, 2 * LIMIT_BACKLOG_BYTES));
    cr_assert_not (s_put (&backlog, 1, 1));
    s_expect (&backlog, 0);
    cr_assert (s_put (&backlog, 1, LIMIT_BACKLOG_BYTES));
    cr_assert_not (s_put (&backlog, 2, 1));
    cr_assert (s_put (&backlog, 2, 0));
    backlog_clear (&backlog);
}

/*  A write as this node's own background work sends it: it comes in no frame. */
static message_t *s_own_write (const char *value)
{
    const uint64_t actor = 7;
    message_t *message = rig_replicate (&actor, 1, value);
    message->from.role = ROLE_ANTIENTROPY;
    return message;
}

Test (backlog, writes_of_this_node_count_by_their_states)
{
    backlog_t backlog = {0};
    char *large = memory_new (LIMIT_BACKLOG_BYTES / 2 + 1, 1);
    memset (large, 'x', LIMIT_BACKLOG_BYTES / 2);
    message_t *one = s_own_write (large), *other = s_own_write (large);
    cr_assert (backlog_put (&backlog, one, 0));
    cr_assert_not (backlog_put (&backlog, other, 0), "their states are more than fit");
    backlog_remove (&backlog, backlog_next (&backlog, false));
    cr_assert_eq (backlog.bytes, 0);
    message_destroy (&one);
    message_destroy (&other);
    free (large);
}

/* ---- at the replica ---- */

static message_t *s_roots (uint64_t request)
{
    message_t *message = message_new (MESSAGE_roots);
    message->roots.request = request;
    message->roots.ids.items = memory_new (1, sizeof (slot_id_t));
    message->roots.ids.count = 1;
    return message;
}

/*  Checks that the step produced only the reply to that request. */
static void s_expect_roots (rig_t *rig, uint64_t request)
{
    cr_assert_eq (rig->drive.effects.count, 1);
    const effect_t *effect = drive_sent (&rig->drive, MESSAGE_roots_reply, 0);
    cr_assert_not_null (effect);
    cr_assert_eq (effect->to.role, ROLE_ANTIENTROPY);
    cr_assert_eq (effect->message->roots_reply.request, request);
}

Test (backlog, background_questions_wait_until_a_turn_is_over_one_a_turn)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_NONE);
    for (uint64_t i = 1; i <= 2; i++) {
        drive_message (&rig.drive, PEER, ROLE_ANTIENTROPY, s_roots (i));
        cr_assert_eq (rig.drive.effects.count, 0);
        cr_assert_eq (rig.drive.effects.wake_us, rig.drive.now_us, "it wants a turn");
    }
    drive_message (&rig.drive, PEER, ROLE_COORDINATOR, rig_read (&rig, KEY));
    rig_only (&rig, MESSAGE_read_reply);
    for (uint64_t i = 1; i <= 2; i++) {
        drive_tick (&rig.drive, 0);
        s_expect_roots (&rig, i);
        drive_kind (&rig.drive, EVENT_DRAINED);
    }
    drive_tick (&rig.drive, 0);
    cr_assert_eq (rig.drive.effects.count, 0);
    rig_close (&rig);
}

Test (backlog, a_long_turn_earns_background_work_more_of_the_next)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_NONE);
    const size_t answers[] = {4, 1, 1}; /* 192 reads earn three more */
    for (uint64_t i = 1; i <= 10; i++)
        drive_message (&rig.drive, PEER, ROLE_ANTIENTROPY, s_roots (i));
    for (int i = 0; i < 192; i++)
        drive_message (&rig.drive, PEER, ROLE_COORDINATOR, rig_read (&rig, KEY));
    for (size_t turn = 0; turn < sizeof answers / sizeof *answers; turn++) {
        drive_tick (&rig.drive, 0);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_roots_reply), answers[turn]);
        drive_kind (&rig.drive, EVENT_DRAINED);
    }
    rig_close (&rig);
}

Test (backlog, background_writes_wait_and_those_of_clients_do_not)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_NONE);
    const uint64_t actor = 7;
    for (int i = 0; i <= 12; i++) { /* the last is a client's */
        message_t *message = rig_replicate (&actor, 1, "one");
        rig_stamp (&rig, message);
        role_id_t from = i == 12 ? ROLE_COORDINATOR : i % 2 ? ROLE_HANDOFF : ROLE_ANTIENTROPY;
        drive_message (&rig.drive, PEER, from, message);
        drive_kind (&rig.drive, EVENT_DRAINED);
        cr_assert_eq (rig.drive.effects.count, from == ROLE_COORDINATOR);
    }
    size_t answered = 0;
    for (int turn = 0; turn < 2; turn++) { /* more than one a turn, for a commit serves them all */
        drive_tick (&rig.drive, 0);
        drive_kind (&rig.drive, EVENT_DRAINED);
        size_t sent = drive_sent_count (&rig.drive, MESSAGE_replicate_reply);
        cr_assert_eq (sent, turn == 0 ? 8 : 4);
        answered += sent;
    }
    cr_assert_eq (answered, 12);
    rig_close (&rig);
}

static store_stats_reply_t s_store_stats (rig_t *rig)
{
    drive_message (&rig->drive, PEER, ROLE_COORDINATOR, message_new (MESSAGE_store_stats));
    return rig_only (rig, MESSAGE_store_stats_reply)->store_stats_reply;
}

/*  The throttle reads both counters. If its store_stats counted, it would always see a client. */
Test (backlog, a_survey_counts_clients_and_background_work_and_not_itself)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_NONE);
    store_stats_reply_t before = s_store_stats (&rig);
    cr_assert_eq (s_store_stats (&rig).served, before.served);
    drive_message (&rig.drive, PEER, ROLE_COORDINATOR, rig_read (&rig, KEY));
    drive_message (&rig.drive, PEER, ROLE_ANTIENTROPY, message_new (MESSAGE_fetch));
    drive_tick (&rig.drive, 0);
    cr_assert_eq (s_store_stats (&rig).served, before.served + 1);
    cr_assert_eq (s_store_stats (&rig).background, before.background + 1);
    rig_close (&rig);
}

Test (backlog, large_writes_of_this_node_come_a_few_a_turn)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_NONE);
    char large[40001] = "";
    memset (large, 'x', sizeof large - 1);
    for (int i = 0; i < 4; i++)
        drive_message (&rig.drive, 0, ROLE_ANTIENTROPY, s_own_write (large));
    for (int turn = 0; turn < 2; turn++) {
        drive_tick (&rig.drive, 0);
        drive_kind (&rig.drive, EVENT_DRAINED);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate_reply), 2);
    }
    rig_close (&rig);
}

Test (backlog, a_question_that_finds_no_room_is_answered_at_once)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_NONE);
    for (uint64_t i = 0; i < LIMIT_BACKLOG_COUNT; i++)
        drive_message (&rig.drive, PEER, ROLE_ANTIENTROPY, s_roots (i));
    cr_assert_eq (rig.drive.effects.count, 0);
    drive_message (&rig.drive, PEER, ROLE_ANTIENTROPY, s_roots (LIMIT_BACKLOG_COUNT));
    s_expect_roots (&rig, LIMIT_BACKLOG_COUNT);
    rig_close (&rig);
}
