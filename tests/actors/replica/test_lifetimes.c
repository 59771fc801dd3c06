/*  test_lifetimes.c - adds to a count around the ends of its key. */
#include "replica_rig.h"

#include "core/capabilities.h"
#include "core/key/changes.h"
#include "core/hlc.h"
#include "core/key/counter_share.h"

constexpr uint64_t WINDOW_MS = 100;
#define UNREAD ((lifetime_t){0})

static void s_open (rig_t *rig)
{
    rig_open (rig, DURABILITY_BATCH);
    message_t *ring = drive_snapshot (&rig->settings, 3);
    ring->snapshot.identity.used = CAPABILITIES_KNOWN;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, ring);
}

static void s_change (mint_t *mint, edit_t edit, uint64_t ends_ms, uint64_t id)
{
    changes_t changes = {.edits = {&edit, 1}, .ends = ends_ms};
    bytes_clear (&mint->value);
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_VALUE_BYTES);
    cr_assert_eq (codec_encode (&changes_schema, &changes, &buffer), 0);
    mint->value = buffer_take (&buffer);
    mint->several = true;
    mint->put_id = context_dot_as_id ((dot_t){1, id});
}

/*  Adds, and returns the count of the reply. `ends_ms` is the key's new end, or 0. `read` is the
 *  lifetime that the client has found in the present state. */
static int64_t s_add (rig_t *rig, int64_t amount, uint64_t ends_ms, lifetime_t read)
{
    object_t seen = {0};
    bytes_t frame = {0};
    if (read.ends_ms > 0)
        rig_state (rig, &seen, &frame);
    message_t *asking = rig_mint (rig, "", &NOTHING), *add = rig_mint (rig, "", &seen.context);
    mint_t *mint = &add->mint;
    asking->mint.add = mint->add = true;
    rig_ask (rig, asking);
    bytes_t ticket = rig_only (rig, MESSAGE_mint_reply)->mint_reply.ticket;
    mint->ticket = bytes_copy (ticket.data, ticket.size);
    mint->amount = amount;
    mint->key_ends = read.ends_ms;
    mint->key_since = read.since;
    if (ends_ms > 0) {
        edit_t edit = {.kind = EDIT_ADD, .amount = amount};
        s_change (mint, edit, ends_ms, mint->request);
        mint->hlc = hlc_at (rig->drive.wall_ms, 0);
    }
    context_t context = rig_minted (rig, add);
    context_clear (&context);
    object_clear (&seen);
    bytes_clear (&frame);
    return drive_sent (&rig->drive, MESSAGE_mint_reply, 0)->message->mint_reply.sum;
}

Test (lifetimes, an_add_after_the_end_counts_alone_at_a_home_whose_clock_is_behind)
{
    rig_t rig;
    s_open (&rig);
    uint64_t ends_ms = rig.drive.wall_ms + WINDOW_MS;
    cr_assert_eq (s_add (&rig, 5, ends_ms, UNREAD), 5);
    cr_assert_eq (s_add (&rig, 1, 0, (lifetime_t){ends_ms, LIFETIME_EXPIRED}), 1);
    rig.drive.wall_ms = ends_ms + 1;
    cr_assert_eq (s_add (&rig, 2, 0, UNREAD), 3, "the end has not taken it");
    rig_close (&rig);
}

Test (lifetimes, the_reply_has_an_add_that_repeats_an_end_which_has_just_passed)
{
    rig_t rig;
    s_open (&rig);
    uint64_t ends_ms = rig.drive.wall_ms + WINDOW_MS;
    cr_assert_eq (s_add (&rig, 5, ends_ms, UNREAD), 5);
    rig.drive.wall_ms = ends_ms + 1;
    cr_assert_eq (s_add (&rig, 1, ends_ms, (lifetime_t){ends_ms, 1}), 6);
    rig_close (&rig);
}

Test (lifetimes, the_reply_to_a_repeat_has_the_end_of_the_first_try)
{
    rig_t rig;
    s_open (&rig);
    uint64_t ends_ms = rig.drive.wall_ms + WINDOW_MS;
    for (unsigned i = 0; i < 2; i++, rig.drive.wall_ms += WINDOW_MS / 2) {
        message_t *put = rig_mint (&rig, "", &NOTHING);
        s_change (&put->mint, (edit_t){.kind = EDIT_PUT}, rig.drive.wall_ms + WINDOW_MS, 1);
        put->mint.hlc = hlc_at (rig.drive.wall_ms, 0);
        context_t context = rig_minted (&rig, put);
        context_clear (&context);
        cr_assert_eq (drive_sent (&rig.drive, MESSAGE_mint_reply, 0)->message->mint_reply.key_ends,
                      ends_ms);
    }
    rig_close (&rig);
}

/*  Lets the present end pass, and begins a new lifetime with an add. */
static void s_next_window (rig_t *rig)
{
    rig->drive.wall_ms += WINDOW_MS + 1;
    cr_assert_eq (s_add (rig, 1, rig->drive.wall_ms + WINDOW_MS, UNREAD), 1);
}

Test (lifetimes, a_busy_key_holds_two_of_them)
{
    rig_t rig;
    s_open (&rig);
    for (unsigned i = 0; i < 20; i++)
        s_next_window (&rig);
    cr_assert_leq (rig_siblings (&rig), 5, "two ends, their shares, and a mark");
    rig_close (&rig);
}

/*  Its home may have missed the end, and may go on with that share. */
Test (lifetimes, an_outlived_share_of_another_home_leaves_a_mark)
{
    rig_t rig;
    object_t state;
    addition_t other = {.dot = {77, 1}, .amount = 5};
    s_open (&rig);
    other.hlc = hlc_at (rig.drive.wall_ms, 0);
    cr_assert (counter_share_add (&(object_t){0}, &other, &state));
    message_t *copy = rig_replicate (&other.dot.actor, 1, "");
    bytes_clear (&copy->replicate.state);
    copy->replicate.state = object_encode (&state);
    object_clear (&state);
    rig_ask (&rig, copy);
    drive_kind (&rig.drive, EVENT_DRAINED);
    rig_synced (&rig, store_sequence (rig.store));
    cr_assert_eq (s_add (&rig, 1, rig.drive.wall_ms + WINDOW_MS, UNREAD), 6);
    s_next_window (&rig);
    s_next_window (&rig);
    bytes_t frame;
    rig_state (&rig, &state, &frame);
    cr_assert_null (object_at (&state, other.dot));
    cr_assert (object_has (&state, KIND_MARK));
    object_clear (&state);
    bytes_clear (&frame);
    rig_close (&rig);
}

/*  A renewal would otherwise bring back the value that the passed end hides. */
Test (lifetimes, the_present_one_does_not_reach_back_over_a_passed_end)
{
    sibling_t all[] = {{.dot = {1, 1}, .hlc = hlc_at (10, 0)},
                       key_expiry_make ((dot_t){1, 2}, hlc_at (20, 0), 1000),
                       key_expiry_make ((dot_t){2, 1}, hlc_at (30, 0), 40),
                       {.dot = {2, 2}, .hlc = hlc_at (50, 0)}};
    cr_assert_eq (lifetime_view (&(object_t){.siblings = {all, 4}}, 60).since, all[3].hlc);
    bytes_clear (&all[1].value);
    bytes_clear (&all[2].value);
}
