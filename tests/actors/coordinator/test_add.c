/*  test_add.c - the choice of the home that counts an add, and the ticket in the reply. */
#include "core/key/counter_ticket.h"
#include "fence_rig.h"

#define NONCE 1002u /* of node 2, as set by rig_peers */

/*  Three owners, all of a release that counts. */
static void s_open (rig_t *rig)
{
    rig_open (rig, 3, 2, 2);
    message_t *snapshot = drive_snapshot (&rig->settings, 3);
    snapshot->snapshot.settled = true;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
    rig_peers (rig, 3, 0, 1);
}

/*  A ticket of node 2; owned. */
static bytes_t s_ticket (uint64_t nonce)
{
    ticket_t ticket = {
        .key_hash = hash_bytes (bytes_text (KEY)), .node = 2, .nonce = nonce, .number = 1};
    return counter_ticket_seal (&ticket);
}

static void s_add (rig_t *rig, int64_t amount, bytes_t ticket)
{
    request_t request = rig_about ("add");
    GIVE (request, &request, amount, amount);
    if (ticket.size > 0)
        GIVE (request, &request, ticket, bytes_lend (ticket));
    rig_ask (rig, &request);
}

/*  `node` gives a ticket, which it takes. */
static void s_give (rig_t *rig, uint64_t node, bytes_t ticket)
{
    message_t *message = message_new (MESSAGE_mint_reply);
    message->mint_reply.request = rig->request;
    message->mint_reply.slot = (uint8_t) (node - 1);
    message->mint_reply.version = rig->slots[node - 1].version;
    message->mint_reply.sum = 41;
    message->mint_reply.ticket = ticket;
    rig_from (rig, node, message);
    rig_note (rig);
}

Test (add, goes_to_who_gave_the_ticket_and_to_nobody_else)
{
    rig_t rig;
    s_open (&rig);
    bytes_t ticket = s_ticket (NONCE);
    s_add (&rig, 5, ticket);
    const mint_t *mint = put_mint (&rig, 2);
    cr_assert (mint->add);
    cr_assert_eq (mint->amount, 5);
    cr_assert (bytes_equal (mint->ticket, ticket));
    rig_peers (&rig, 3, NODE (2), 1);
    while (!rig_answered (&rig)) {
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_mint), 0);
        rig_tick (&rig);
    }
    error_reply_t failure = rig_failure (&rig, "unknown");
    cr_assert_not (HAS (error_reply, &failure, ticket));
    codec_clear (&error_reply_schema, &failure);
    s_add (&rig, 5, ticket);
    failure = rig_failure (&rig, "unavailable");
    cr_assert_not (HAS (error_reply, &failure, ticket), "the home may come back");
    codec_clear (&error_reply_schema, &failure);
    bytes_clear (&ticket);
    rig_close (&rig);
}

Test (add, with_a_void_ticket_gets_another_one)
{
    rig_t rig;
    s_open (&rig);
    bytes_t old = s_ticket (NONCE - 1), new = s_ticket (NONCE);
    s_add (&rig, 1, old);
    const mint_t *mint = put_mint (&rig, 1);
    cr_assert (mint->add);
    cr_assert_eq (mint->ticket.size, 0, "nothing is counted");
    s_give (&rig, 1, bytes_copy (new.data, new.size));
    error_reply_t failure = rig_failure (&rig, "unavailable");
    cr_assert (bytes_equal (failure.ticket, new));
    codec_clear (&error_reply_schema, &failure);
    old.data[3] ^= 1;
    s_add (&rig, 1, old);
    failure = rig_failure (&rig, "bad_context");
    codec_clear (&error_reply_schema, &failure);
    bytes_clear (&old);
    bytes_clear (&new);
    rig_close (&rig);
}

Test (add, without_a_ticket_gets_one_first)
{
    rig_t rig;
    s_open (&rig);
    bytes_t ticket = s_ticket (NONCE);
    s_add (&rig, 1, bytes_view (NULL, 0));
    cr_assert_eq (put_mint (&rig, 1)->ticket.size, 0);
    uint64_t asked = rig.request;
    s_give (&rig, 1, bytes_copy (ticket.data, ticket.size));
    cr_assert (bytes_equal (put_mint (&rig, 1)->ticket, ticket));
    cr_assert_neq (rig.request, asked, "a second ticket is no answer to the add");
    s_add (&rig, 0, bytes_view (NULL, 0));
    s_give (&rig, 1, bytes_copy (ticket.data, ticket.size));
    add_reply_t added;
    rig_reply (&rig, &add_reply_schema, &added, "ok");
    cr_assert_eq (added.count, 41);
    cr_assert (bytes_equal (added.ticket, ticket));
    codec_clear (&add_reply_schema, &added);
    bytes_clear (&ticket);
    rig_close (&rig);
}

Test (add, that_a_fence_refuses_follows_its_slot)
{
    rig_t rig;
    s_open (&rig);
    s_add (&rig, 1, bytes_view (NULL, 0));
    s_give (&rig, 1, s_ticket (NONCE));
    rig_change (&rig, 0, 4, SLOT_READY);
    rig_learn (&rig, 4);
    fence_behind (&rig, 1, MESSAGE_mint_reply);
    const effect_t *next = drive_sent (&rig.drive, MESSAGE_mint, 0);
    cr_assert (next != NULL && next->message->mint.ticket.size == 0, "it asks for another ticket");
    rig_close (&rig);
}
