/*  test_witnesses.c - tries of a put that arrive after its value was read or removed. */
#include "replica_rig.h"

#include "core/hlc.h"
#include "core/key/changes.h"
#include "core/key/witness.h"

#define MEMBER bytes_text ("member")
#define FIRST bytes_text ("the first put_id")
#define OTHER bytes_text ("another put_id..")

/*  Puts the member. */
static void s_put (rig_t *rig, bytes_t put_id, const context_t *seen, uint64_t begun_ms)
{
    message_t *message = rig_mint (rig, "", seen);
    message->mint.field = MEMBER;
    message->mint.put_id = put_id;
    message->mint.begun_ms = begun_ms;
    context_t reply = rig_minted (rig, message);
    context_clear (&reply);
}

/*  Merges another home's try of the first put with its witness, or their tombstone. Returns the
 *  context of that try's reply. */
static context_t s_merge (rig_t *rig, bool removed)
{
    sibling_t value = {.dot = {77, 1}, .put_id = FIRST, .field = MEMBER};
    bytes_t minted =
        object_encode (&(object_t){.context.vv = {&value.dot, 1}, .siblings = {&value, 1}});
    context_t reply = {0};
    context_add (&reply, value.dot);
    message_t *message = rig_replicate (&value.dot.actor, 1, "");
    bytes_t *state = &message->replicate.state;
    bytes_clear (state);
    *state = witness_add (minted, FIRST, NULL, &reply);
    if (removed) {
        bytes_clear (state);
        *state = object_encode (&(object_t){.context = reply});
    }
    rig_ask (rig, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig_synced (rig, store_sequence (rig->store));
    bytes_clear (&minted);
    return reply;
}

static void s_close (rig_t *rig, context_t *context)
{
    context_clear (context);
    rig_close (rig);
}

Test (witnesses, no_try_outlives_the_delete)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_put (&rig, FIRST, &NOTHING, 0);
    context_t seen = s_merge (&rig, true);
    cr_assert_eq (rig_siblings (&rig), 0, "an earlier one");
    s_put (&rig, FIRST, &NOTHING, 0);
    cr_assert_eq (rig_siblings (&rig), 0, "a later one");
    s_close (&rig, &seen);
}

/*  Returns the number of entries in the key's context. `seen` gets that context unless it is NULL. */
static size_t s_read (rig_t *rig, context_t *seen)
{
    object_t object;
    bytes_t frame;
    rig_state (rig, &object, &frame);
    size_t entries = object.context.vv.count;
    if (seen != NULL)
        codec_copy (&context_schema, &object.context, seen);
    object_clear (&object);
    bytes_clear (&frame);
    return entries;
}

/*  Reads the key, and then deletes `field`, or the whole key if that is empty. With `count` > 0
 *  these edits take the place of the single delete. */
static void s_remove (rig_t *rig, bytes_t field, edit_t *edits, size_t count)
{
    context_t seen;
    s_read (rig, &seen);
    message_t *message = rig_mint (rig, "", &seen);
    mint_t *mint = &message->mint;
    mint->field = field;
    mint->remove = count == 0;
    mint->several = count > 0;
    if (mint->several) {
        buffer_t buffer;
        buffer_init (&buffer, SIZE_MAX);
        cr_assert_eq (
            codec_encode (&changes_schema, &(changes_t){.edits = {edits, count}}, &buffer), 0);
        bytes_clear (&mint->value);
        mint->value = buffer_take (&buffer);
        mint->put_id = context_dot_as_id ((dot_t){1, rig->request});
    }
    context_t reply = rig_minted (rig, message);
    context_clear (&reply);
    context_clear (&seen);
}

Test (witnesses, a_removal_of_the_first_try_holds_against_a_twin_in_a_hint)
{
    edit_t edits[] = {{.kind = EDIT_DELETE, .field = MEMBER},
                      {.kind = EDIT_PUT, .field = bytes_text ("other")}};
    for (unsigned way = 0; way < 4; way++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        s_put (&rig, FIRST, &NOTHING, 0);
        s_remove (&rig, way == 0 ? MEMBER : (bytes_t){0}, edits, way > 1 ? way - 1 : 0);
        context_t seen = s_merge (&rig, false);
        cr_assert_eq (rig_siblings (&rig), way == 3, "way %u", way);
        s_close (&rig, &seen);
    }
}

Test (witnesses, a_removal_spares_the_twin_of_a_put_that_it_has_not_read)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_put (&rig, OTHER, &NOTHING, 0);
    s_remove (&rig, MEMBER, NULL, 0);
    context_t seen = s_merge (&rig, false);
    cr_assert_eq (rig_siblings (&rig), 2);
    s_close (&rig, &seen);
}

Test (witnesses, updates_leave_the_context_as_it_is_and_removals_bound_it)
{
    edit_t set[] = {{.kind = EDIT_DELETE}, {.kind = EDIT_PUT, .field = MEMBER}};
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    for (unsigned i = 0; i < 3; i++)
        s_remove (&rig, (bytes_t){0}, set, 2);
    cr_assert_eq (s_read (&rig, NULL), 1);
    for (uint64_t i = 1; i < WITNESS_REMOVED_COUNT + 5; i++) {
        s_put (&rig, context_dot_as_id ((dot_t){i, i}), &NOTHING, 0);
        s_remove (&rig, MEMBER, NULL, 0);
    }
    cr_assert_eq (s_read (&rig, NULL), WITNESS_REMOVED_COUNT);
    rig_close (&rig);
}

Test (witnesses, a_late_try_spares_a_member_that_was_added_again)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_put (&rig, OTHER, &NOTHING, rig.drive.wall_ms);
    s_put (&rig, FIRST, &NOTHING, rig.drive.wall_ms - 100);
    context_t seen = s_merge (&rig, true);
    cr_assert_eq (rig_siblings (&rig), 1);
    s_close (&rig, &seen);
}

Test (witnesses, blind_puts_pile_nothing_up)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    context_t seen = s_merge (&rig, false);
    cr_assert_eq (rig_siblings (&rig), 2);
    s_put (&rig, OTHER, &NOTHING, rig.drive.wall_ms);
    cr_assert_eq (rig_siblings (&rig), 1, "the witness goes with its value");
    for (uint64_t i = 1; i < 20; i++) {
        s_put (&rig, context_dot_as_id ((dot_t){i, i}), &NOTHING, 1);
        cr_assert_leq (rig_siblings (&rig), 4);
    }
    s_close (&rig, &seen);
}

Test (witnesses, a_resend_over_a_read_of_its_first_try_is_not_lost)
{
    for (unsigned removed = 0; removed < 2; removed++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        context_t seen = s_merge (&rig, removed);
        for (unsigned i = 0; i < 2; i++) {
            s_put (&rig, FIRST, &seen, 1);
            cr_assert_eq (rig_siblings (&rig), removed ? 1 : 2,
                          "a new value, or the old with its witness");
        }
        s_close (&rig, &seen);
    }
}

Test (witnesses, a_first_try_with_the_put_id_of_a_deleted_value_is_refused)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_put (&rig, FIRST, &NOTHING, rig.drive.wall_ms);
    s_remove (&rig, MEMBER, NULL, 0);
    message_t *message = rig_mint (&rig, "", &NOTHING);
    message->mint.field = MEMBER;
    message->mint.put_id = FIRST;
    message->mint.begun_ms = rig.drive.wall_ms;
    rig_refused (&rig, message, STATUS_BAD_REQUEST);
    s_put (&rig, FIRST, &NOTHING, 1);
    cr_assert_eq (rig_siblings (&rig), 0, "a resend is confirmed, and stays deleted");
    context_t seen;
    s_read (&rig, &seen);
    s_put (&rig, FIRST, &seen, rig.drive.wall_ms);
    cr_assert_eq (rig_siblings (&rig), 1, "its client has seen the delete");
    s_close (&rig, &seen);
}

static void s_open_with_expiry (rig_t *rig)
{
    rig_open (rig, DURABILITY_BATCH);
    message_t *snapshot = drive_snapshot (&rig->settings, 3);
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
}

/*  Carries out changes with the key's present context, or with none. */
static void s_change (rig_t *rig, bytes_t put_id, changes_t changes, bool reads, uint64_t begun_ms)
{
    context_t seen = {0};
    if (reads)
        s_read (rig, &seen);
    message_t *message = rig_mint (rig, "", &seen);
    mint_t *mint = &message->mint;
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    cr_assert_eq (codec_encode (&changes_schema, &changes, &buffer), 0);
    bytes_clear (&mint->value);
    mint->value = buffer_take (&buffer);
    mint->several = true;
    mint->put_id = put_id;
    mint->begun_ms = begun_ms;
    mint->hlc = hlc_at (rig->drive.wall_ms, 0) + 100 * rig->request;
    context_t reply = rig_minted (rig, message);
    context_clear (&reply);
    context_clear (&seen);
}

static uint64_t s_expiry_ms (rig_t *rig)
{
    object_t object;
    bytes_t frame;
    rig_state (rig, &object, &frame);
    uint64_t expiry_ms = key_expiry_time (&object);
    object_clear (&object);
    bytes_clear (&frame);
    return expiry_ms;
}

Test (witnesses, a_late_try_of_a_renewal_leaves_a_later_expiry_time)
{
    rig_t rig;
    s_open_with_expiry (&rig);
    uint64_t now_ms = rig.drive.wall_ms;
    s_put (&rig, OTHER, &NOTHING, now_ms);
    s_change (&rig, FIRST, (changes_t){.ends = now_ms + 5000}, false, 1);
    cr_assert_eq (s_expiry_ms (&rig), now_ms + 5000);
    size_t entries = s_read (&rig, NULL);
    s_change (&rig, OTHER, (changes_t){.ends = now_ms + 9000}, false, now_ms);
    cr_assert_eq (s_read (&rig, NULL), entries + 1, "the removal of a repeated renewal is noted");
    s_change (&rig, FIRST, (changes_t){.ends = now_ms + 5000}, false, now_ms);
    cr_assert_eq (s_expiry_ms (&rig), now_ms + 9000);
    s_change (&rig, bytes_text ("the third put_id"), (changes_t){.ends = now_ms + 9500}, false,
              now_ms);
    cr_assert_eq (s_read (&rig, NULL), entries + 1, "a first try leaves no witness");
    rig_close (&rig);
}

Test (witnesses, a_resend_whose_value_was_deleted_sets_no_expiry_time)
{
    edit_t set[] = {{.kind = EDIT_DELETE}, {.kind = EDIT_PUT}};
    edit_t other[] = {{.kind = EDIT_DELETE}, {.kind = EDIT_PUT, .field = MEMBER}};
    rig_t rig;
    s_open_with_expiry (&rig);
    uint64_t now_ms = rig.drive.wall_ms;
    s_change (&rig, FIRST, (changes_t){.edits = {set, 2}, .ends = UINT64_MAX}, false, now_ms);
    s_change (&rig, OTHER, (changes_t){.edits = {other, 2}, .ends = now_ms + 9000}, true, now_ms);
    recent_writes_clear (&((replica_t *) rig.drive.core)->recent_writes); /* as by a restart */
    s_change (&rig, FIRST, (changes_t){.edits = {set, 2}, .ends = UINT64_MAX}, false, 1);
    cr_assert_eq (s_expiry_ms (&rig), now_ms + 9000);
    rig_close (&rig);
}

/*  Merges the expiry version that the first put has made at another home, an hour from now. */
static void s_merge_expiry (rig_t *rig, uint64_t actor)
{
    uint64_t now_ms = rig->drive.wall_ms;
    dot_t id = context_id_as_dot (FIRST);
    sibling_t end = key_expiry_make ((dot_t){actor, 1}, hlc_at (now_ms + 1, 0), now_ms + 3600000);
    end.put_id = context_dot_as_id ((dot_t){~id.actor, id.counter});
    message_t *message = rig_replicate (&actor, 1, "");
    bytes_clear (&message->replicate.state);
    message->replicate.state =
        object_encode (&(object_t){.context.vv = {&end.dot, 1}, .siblings = {&end, 1}});
    rig_ask (rig, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig_synced (rig, store_sequence (rig->store));
    codec_clear (&sibling_schema, &end);
}

Test (witnesses, the_twin_of_a_removed_expiry_time_does_not_return)
{
    edit_t set[] = {{.kind = EDIT_DELETE}, {.kind = EDIT_PUT}};
    rig_t rig;
    s_open_with_expiry (&rig);
    uint64_t now_ms = rig.drive.wall_ms;
    context_t seen = s_merge (&rig, false);
    s_merge_expiry (&rig, 78);
    s_change (&rig, OTHER, (changes_t){.edits = {set, 2}, .ends = now_ms + 9000}, true, now_ms);
    cr_assert_eq (rig_siblings (&rig), 2, "the new value and its expiry time");
    s_merge_expiry (&rig, 79);
    cr_assert_eq (rig_siblings (&rig), 2, "the twin has returned");
    s_change (&rig, FIRST, (changes_t){.edits = {set, 2}, .ends = now_ms + 5000}, false, 1);
    cr_assert_eq (s_expiry_ms (&rig), now_ms + 9000, "a resend changes nothing");
    s_close (&rig, &seen);
}

Test (witnesses, an_expiry_time_outlives_the_value_of_its_write)
{
    rig_t rig;
    s_open_with_expiry (&rig);
    context_t seen = s_merge (&rig, false);
    s_merge_expiry (&rig, 78);
    s_put (&rig, OTHER, &seen, rig.drive.wall_ms);
    s_merge_expiry (&rig, 79);
    cr_assert_eq (s_expiry_ms (&rig), rig.drive.wall_ms + 3600000);
    cr_assert_eq (rig_siblings (&rig), 3, "the new value, and both twins of the expiry time");
    s_close (&rig, &seen);
}

/*  The client has read the key as expired, with another home's try of the put and its witness. */
Test (witnesses, a_write_to_an_expired_key_removes_the_twin_that_it_has_not_read)
{
    for (unsigned deletes = 0; deletes < 2; deletes++) {
        rig_t rig;
        s_open_with_expiry (&rig);
        s_put (&rig, FIRST, &NOTHING, 0);
        context_t seen = {0};
        context_add (&seen, (dot_t){77, 1});
        context_add (&seen, witness_dot (FIRST, MEMBER));
        message_t *message = rig_mint (&rig, "", &seen);
        message->mint.over = true;
        message->mint.remove = deletes;
        if (!deletes) {
            message->mint.field = MEMBER;
            message->mint.put_id = FIRST;
        }
        context_t reply = rig_minted (&rig, message);
        context_clear (&reply);
        cr_expect_eq (rig_siblings (&rig), deletes ? 0 : 1, "%s",
                      deletes ? "the twin outlives the delete" : "the resend is lost");
        s_close (&rig, &seen);
    }
}
