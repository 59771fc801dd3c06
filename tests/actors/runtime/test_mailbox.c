/*  test_mailbox.c - batches of pointers are ordered, bounded and never block. ASan finds leaks. */
#include "toys.h"

#include "actors/runtime/net/mailbox.h"
#include "core/effects.h"

static void s_add (outbox_t *outbox, uint64_t sequence)
{
    message_t *message = toys_sync (sequence);
    cr_assert_eq (outbox_add (outbox, &message), 0);
    cr_assert_null (message);
}

static void s_add_control (outbox_t *outbox)
{
    message_t *message = message_new (MESSAGE_load_rows);
    cr_assert_eq (outbox_add (outbox, &message), 0);
}

/*  The next message, of this batch or the next one. */
static message_t *s_next (inbox_t *inbox)
{
    message_t *message = inbox_take (inbox);
    if (!message && inbox_receive (inbox))
        message = inbox_take (inbox);
    return message;
}

static void s_expect (inbox_t *inbox, uint64_t sequence)
{
    message_t *message = s_next (inbox);
    cr_assert_not_null (message);
    cr_assert_eq (message->sync.sequence, sequence);
    message_destroy (&message);
}

Test (mailbox, order_is_kept_over_batches)
{
    prefix_t prefix = prefix_new ();
    outbox_t *outbox = outbox_new (&prefix, ROLE_REPLICA); /* before the inbox is there */
    s_add (outbox, 1);
    cr_assert_eq (outbox_flush (outbox), 0);
    inbox_t *inbox = inbox_new (&prefix, ROLE_REPLICA);
    for (uint64_t i = 2; i <= 3 * LIMIT_BATCH_MESSAGES; i++)
        s_add (outbox, i);
    cr_assert_eq (outbox_flush (outbox), 0);
    cr_assert_eq (outbox_flush (outbox), 0, "nothing left to send");
    for (uint64_t i = 1; i <= 3 * LIMIT_BATCH_MESSAGES; i++)
        s_expect (inbox, i);
    cr_assert_null (s_next (inbox));
    outbox_destroy (&outbox);
    inbox_destroy (&inbox);
}

Test (mailbox, what_was_sent_outlives_the_sender)
{
    prefix_t prefix = prefix_new ();
    inbox_t *inbox = inbox_new (&prefix, ROLE_SYNCER);
    outbox_t *outbox = outbox_new (&prefix, ROLE_SYNCER);
    s_add (outbox, 7);
    outbox_flush (outbox);
    outbox_destroy (&outbox);
    cr_assert (toys_readable (inbox_handle (inbox), 5000));
    s_expect (inbox, 7);
    inbox_destroy (&inbox);
}

Test (mailbox, a_full_one_drops_all_but_control_messages)
{
    prefix_t prefix = prefix_new ();
    inbox_t *inbox = inbox_new (&prefix, ROLE_REPLICA);
    outbox_t *outbox = outbox_new (&prefix, ROLE_REPLICA);
    for (size_t i = 0; i < LIMIT_MAILBOX_FRAMES; i++) {
        s_add (outbox, i);
        s_add (outbox, i);
        cr_assert_eq (outbox_flush (outbox), 0);
    }
    for (size_t i = 0; i < 100; i++) {
        message_t *control = message_new (MESSAGE_persist_rows), *other = toys_sync (i);
        cr_assert_eq (outbox_add (outbox, &control), 0);
        cr_assert_eq (outbox_add (outbox, &other), 1);
        cr_assert_eq (outbox_flush (outbox), 0);
    }
    for (size_t i = 0; i < LIMIT_MAILBOX_FRAMES; i++) {
        s_expect (inbox, i);
        s_expect (inbox, i);
    }
    for (size_t i = 0; i < 100; i++) {
        message_t *control = s_next (inbox);
        cr_assert_eq (control->type, MESSAGE_persist_rows);
        message_destroy (&control);
    }
    cr_assert_null (s_next (inbox));
    /* With room again, it takes again. */
    s_add (outbox, 5);
    AWAIT (outbox_flush (outbox) == 0);
    outbox_destroy (&outbox);
    inbox_destroy (&inbox);
}

Test (mailbox, a_full_list_of_effects_keeps_control_messages_too)
{
    effects_t effects;
    effects_init (&effects);
    for (size_t i = 0; i < LIMIT_EFFECTS_COUNT; i++) {
        bytes_t none = bytes_view (NULL, 0);
        effects_reply (&effects, none, &none, &none);
    }
    message_t *control = message_new (MESSAGE_persist_rows_reply), *other = toys_sync (1);
    effects_send_here (&effects, ROLE_GOSSIP, &control);
    effects_send_here (&effects, ROLE_SYNCER, &other);
    cr_assert_eq (effects.lost, 1);
    cr_assert_eq (effects.items[effects.count - 1].message->type, MESSAGE_persist_rows_reply);
    effects_clear (&effects);
}

static message_t *s_large (void)
{
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.state = bytes_own (memory_new (1, 1u << 20), 1u << 20);
    return message;
}

/*  Adds large messages, and sends each by itself, until one is lost. How many were not. */
static size_t s_fill (outbox_t *outbox)
{
    for (size_t sent = 0;; sent++) {
        message_t *message = s_large ();
        size_t lost = outbox_add (outbox, &message);
        cr_assert_null (message);
        if (lost > 0)
            return sent;
        cr_assert_eq (outbox_flush (outbox), 0);
    }
}

Test (mailbox, a_full_one_is_bounded_in_bytes_too)
{
    prefix_t prefix = prefix_new ();
    inbox_t *inbox = inbox_new (&prefix, ROLE_REPLICA);
    outbox_t *outbox = outbox_new (&prefix, ROLE_REPLICA);
    size_t max = LIMIT_MAILBOX_BYTES >> 20;
    size_t sent = s_fill (outbox);
    cr_assert_leq (sent, max);
    cr_assert_gt (sent, max - 2);
    s_add (outbox, 1); /* a message without a value still fits */
    cr_assert_eq (outbox_flush (outbox), 0);
    for (size_t i = 0; i < sent / 2; i++) {
        message_t *message = s_next (inbox);
        cr_assert_eq (message->type, MESSAGE_replicate);
        message_destroy (&message);
    }
    cr_assert_gt (s_fill (outbox), sent / 2 - 3);
    outbox_destroy (&outbox); /* before those that are under way */
    message_t *message;
    size_t left = 0;
    for (; (message = s_next (inbox)); left++)
        message_destroy (&message);
    cr_assert_gt (left, max - 3);
    inbox_destroy (&inbox);
}

Test (mailbox, nothing_leaks_when_ends_close_early)
{
    prefix_t prefix = prefix_new ();
    inbox_t *inbox = inbox_new (&prefix, ROLE_REPLICA);
    outbox_t *outbox = outbox_new (&prefix, ROLE_REPLICA);
    for (int batch = 0; batch < 3; batch++) {
        for (uint64_t i = 0; i < 10; i++)
            s_add (outbox, i);
        outbox_flush (outbox);
    }
    s_expect (inbox, 0); /* one is taken out, nine are in the frame at hand, twenty in the queue */
    inbox_destroy (&inbox);
    /* Control messages, because the queue may fill before ZeroMQ has closed it. */
    AWAIT ((s_add_control (outbox), outbox_flush (outbox) == 1));
    s_add_control (outbox);
    outbox_destroy (&outbox);

    outbox = outbox_new (&prefix, ROLE_GOSSIP); /* its inbox never comes */
    s_add (outbox, 3);
    outbox_flush (outbox);
    outbox_destroy (&outbox);
}

Test (mailbox, prefixes_differ)
{
    prefix_t one = prefix_new ();
    prefix_t other = prefix_new ();
    cr_assert_str_neq (one.text, other.text);
    inbox_t *a = inbox_new (&one, ROLE_REPLICA);
    inbox_t *b = inbox_new (&other, ROLE_REPLICA);
    outbox_t *outbox = outbox_new (&one, ROLE_REPLICA);
    s_add (outbox, 1);
    outbox_flush (outbox);
    s_expect (a, 1);
    cr_assert_null (s_next (b));
    outbox_destroy (&outbox);
    inbox_destroy (&a);
    inbox_destroy (&b);
}
