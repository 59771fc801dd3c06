/*  test_commit_queue.c - queued replies keep their order, and each belongs to one commit. */
#include <criterion/criterion.h>

#include "actors/replica/commit_queue.h"

static void s_add (commit_queue_t *list, uint64_t request, bool kept)
{
    message_t *message = message_new (MESSAGE_replicate_reply);
    message->replicate_reply.request = request;
    commit_queue_add (list, (address_t){.node = request + 1, .role = ROLE_COORDINATOR}, &message,
                      kept);
    cr_assert_null (message);
}

static uint64_t s_take (commit_queue_t *list, uint64_t *sequence)
{
    queued_reply_t held = commit_queue_take (list);
    uint64_t request = held.message->replicate_reply.request;
    cr_assert_eq (held.to.node, request + 1);
    *sequence = held.sequence;
    message_destroy (&held.message);
    return request;
}

Test (commit_queue, replies_leave_in_order_with_their_commit)
{
    commit_queue_t list = {0};
    cr_assert_null (commit_queue_first (&list));
    uint64_t added = 0, taken = 0, sequence;
    for (uint64_t round = 1; round <= 300; round++) {
        for (uint64_t i = 0; i < round % 7; i++)
            s_add (&list, added++, false);
        commit_queue_commit (&list, round, 0);
        for (uint64_t i = 0; i < round % 5 && list.count > 0; i++) {
            cr_assert_eq (s_take (&list, &sequence), taken++);
            cr_assert_leq (sequence, round);
        }
    }
    uint64_t last = 0;
    for (; list.count > 0; last = sequence) {
        cr_assert_eq (s_take (&list, &sequence), taken++);
        cr_assert_geq (sequence, last);
    }
    cr_assert_eq (taken, added);
    commit_queue_clear (&list);
}

Test (commit_queue, a_commit_covers_what_was_queued_before_it_alone)
{
    commit_queue_t list = {0};
    s_add (&list, 1, false);
    s_add (&list, 2, true);
    cr_assert_eq (commit_queue_first (&list)->sequence, COMMIT_QUEUE_NOT_COMMITTED);
    commit_queue_commit (&list, 5, 0);
    s_add (&list, 3, false);
    cr_assert_eq (commit_queue_first (&list)->sequence, 5);
    uint64_t sequence;
    s_take (&list, &sequence);
    s_take (&list, &sequence);
    cr_assert_eq (sequence, 5);
    commit_queue_commit (&list, 6, 0);
    cr_assert_eq (commit_queue_first (&list)->sequence, 6);
    commit_queue_clear (&list);
    commit_queue_clear (&list);
    cr_assert_null (commit_queue_first (&list));
}

Test (commit_queue, a_disk_that_stands_still_fills_no_memory)
{
    commit_queue_t list = {0};
    for (uint64_t i = 0; i < LIMIT_QUEUED_REPLIES_COUNT + 10; i++)
        s_add (&list, i, false);
    cr_assert_eq (list.count, LIMIT_QUEUED_REPLIES_COUNT);
    s_add (&list, 7, true);
    cr_assert_eq (list.count, LIMIT_QUEUED_REPLIES_COUNT + 1,
                  "what must not get lost is held all the same");
    uint64_t sequence;
    cr_assert_eq (s_take (&list, &sequence), 0);
    commit_queue_clear (&list);
}
