/*  test_additions.c - an add at a replica is counted once, is refused, or has an unknown outcome.
 */
#include "replica_rig.h"

#include "core/key/counter_share.h"

static message_t *s_add (rig_t *rig, int64_t amount, bytes_t ticket)
{
    message_t *message = message_new (MESSAGE_mint);
    message->mint.request = ++rig->request;
    message->mint.key = bytes_copy (KEY, strlen (KEY));
    message->mint.add = true;
    message->mint.amount = amount;
    message->mint.ticket = bytes_copy (ticket.data, ticket.size);
    message->mint.state_wanted = true;
    return message;
}

/*  A new ticket, owned. */
static bytes_t s_ticket (rig_t *rig)
{
    rig_ask (rig, s_add (rig, 0, bytes_view (NULL, 0)));
    const mint_reply_t *reply = &rig_only (rig, MESSAGE_mint_reply)->mint_reply;
    cr_assert_eq (reply->status, STATUS_OK);
    cr_assert_eq (reply->hlc, 0, "nothing was made");
    return bytes_copy (reply->ticket.data, reply->ticket.size);
}

/*  The count after an add that is taken. */
static int64_t s_added (rig_t *rig, message_t *add)
{
    context_t context = rig_minted (rig, add);
    context_clear (&context);
    const mint_reply_t *reply =
        &drive_sent (&rig->drive, MESSAGE_mint_reply, 0)->message->mint_reply;
    object_t object;
    int64_t sum;
    cr_assert_eq (object_decode (reply->state, &object), 0);
    cr_assert (counter_share_sum (&object, bytes_view (NULL, 0), &sum));
    cr_assert_eq (sum, reply->sum);
    cr_assert_gt (reply->ticket.size, 0);
    object_clear (&object);
    return sum;
}

Test (additions, are_counted_once_a_ticket)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    bytes_t first = s_ticket (&rig), second = s_ticket (&rig);
    message_t *add = s_add (&rig, 5, first);
    message_t *twice = message_copy (add);
    cr_assert_eq (s_added (&rig, add), 5);
    cr_assert_eq (s_added (&rig, twice), 5, "the frame came twice");
    cr_assert_eq (s_added (&rig, s_add (&rig, 5, first)), 5, "the client sent it again");
    cr_assert_eq (store_sequence (rig.store), 1, "nothing was written");
    cr_assert_eq (s_added (&rig, s_add (&rig, -7, second)), -2);
    cr_assert_eq (rig_siblings (&rig), 1);
    bytes_clear (&first);
    bytes_clear (&second);
    rig_close (&rig);
}

/*  Whose actor is new may have forgotten the share. */
Test (additions, with_an_older_actor_are_doubtful_if_counted)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    replica_t *replica = rig.drive.core;
    bytes_t taken = s_ticket (&rig), open = s_ticket (&rig);
    cr_assert_eq (s_added (&rig, s_add (&rig, 1, taken)), 1);
    minter_forget (&replica->minter, 0, &replica->rng);
    rig_refused (&rig, s_add (&rig, 1, taken), STATUS_UNKNOWN);
    cr_assert_eq (s_added (&rig, s_add (&rig, 10, open)), 11);
    cr_assert_eq (rig_siblings (&rig), 2, "a share for each actor");
    bytes_clear (&taken);
    bytes_clear (&open);
    rig_close (&rig);
}

Test (additions, with_a_ticket_of_another_process_are_doubtful)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    replica_t *replica = rig.drive.core;
    bytes_t ticket = s_ticket (&rig);
    message_t *late = s_add (&rig, 1, ticket); /* with a stamp of the former process */
    rig_stamp (&rig, late);
    replica->nonce++;
    rig_refused (&rig, late, STATUS_UNKNOWN);
    message_t *add = s_add (&rig, 1, ticket);
    rig_stamp (&rig, add);
    add->mint.stamp.nonce++;
    rig_refused (&rig, add, STATUS_UNKNOWN);
    cr_assert_eq (rig_siblings (&rig), 0);
    bytes_clear (&ticket);
    rig_close (&rig);
}

Test (additions, that_were_refused_may_come_again)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    replica_t *replica = rig.drive.core;
    bytes_t ticket = s_ticket (&rig), other = s_ticket (&rig);
    replica->read_only = true;
    rig_refused (&rig, s_add (&rig, 1, ticket), STATUS_READ_ONLY);
    replica->read_only = false;
    cr_assert_eq (s_added (&rig, s_add (&rig, LIMIT_COUNT_MAX, ticket)), LIMIT_COUNT_MAX);
    rig_refused (&rig, s_add (&rig, 1, other), STATUS_TOO_LARGE);
    cr_assert_eq (s_added (&rig, s_add (&rig, -1, other)), LIMIT_COUNT_MAX - 1);
    other.data[0] ^= 1;
    rig_refused (&rig, s_add (&rig, 1, other), STATUS_BAD_CONTEXT);
    message_t *hint = s_add (&rig, 1, ticket);
    hint->mint.hint = true;
    hint->mint.slot = 1;
    rig_refused (&rig, hint, STATUS_UNAVAILABLE);
    bytes_clear (&ticket);
    bytes_clear (&other);
    rig_close (&rig);
}

/*  A delete removes what its context covers, as of any sibling. */
Test (additions, survive_a_delete_that_has_not_seen_them)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    bytes_t first = s_ticket (&rig), second = s_ticket (&rig);
    cr_assert_eq (s_added (&rig, s_add (&rig, 5, first)), 5);
    object_t object;
    bytes_t frame;
    rig_state (&rig, &object, &frame);
    message_t *removal = rig_mint (&rig, "", &object.context);
    removal->mint.remove = true;
    context_t gone = rig_minted (&rig, removal);
    cr_assert_eq (rig_siblings (&rig), 0);
    cr_assert_eq (s_added (&rig, s_add (&rig, 3, second)), 3);
    removal = rig_mint (&rig, "", &object.context);
    removal->mint.remove = true;
    context_clear (&gone);
    gone = rig_minted (&rig, removal);
    cr_assert_eq (rig_siblings (&rig), 1);
    context_clear (&gone);
    object_clear (&object);
    bytes_t *const all[] = {&first, &second, &frame};
    for (size_t i = 0; i < 3; i++)
        bytes_clear (all[i]);
    rig_close (&rig);
}
