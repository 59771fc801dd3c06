/*  test_pruning.c - the replica compacts the contexts of keys that change constantly: finding
 *  them, when an entry may be removed, and that it does not return.
 */
#include "purge_rig.h"

#include "core/hash.h"

constexpr uint64_t GRACE_S = 60;
#define IDLE (LIMIT_IDLE_COUNT + 1)

static replica_t *s_replica (rig_t *rig)
{
    return rig->drive.core;
}

static void s_flush (rig_t *rig)
{
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig_synced (rig, store_sequence (rig->store));
}

static void s_pass (rig_t *rig, uint64_t seconds)
{
    rig->drive.now_us += seconds * 1000000;
    rig->drive.wall_ms += seconds * 1000;
}

/*  A context with many actors, numbered from 70, and 5 events of each. */
static context_t s_wide (void)
{
    context_t context = {.vv.items = memory_new (IDLE, sizeof (dot_t))};
    for (unsigned i = 0; i < IDLE; i++)
        context.vv.items[context.vv.count++] = (dot_t){.actor = 70 + i, .counter = 5};
    return context;
}

static uint64_t s_ends_ms; /* of the values that are written */

/*  Writes as a client that has seen the wide context and `seen`. Returns its new context. */
static context_t s_write (rig_t *rig, context_t seen)
{
    context_t wide = s_wide (), both;
    context_join (&wide, &seen, &both);
    message_t *mint = rig_mint (rig, "milk", &both);
    mint->mint.ends = s_ends_ms;
    context_t after = rig_minted (rig, mint);
    s_flush (rig);
    context_clear (&wide);
    context_clear (&both);
    context_clear (&seen);
    return after;
}

static void s_open (rig_t *rig)
{
    rig_open (rig, DURABILITY_BATCH);
    s_replica (rig)->settings.grace_s = GRACE_S;
}

static size_t s_entries (rig_t *rig)
{
    object_t object;
    bytes_t frame;
    cr_assert_eq (rig_state (rig, &object, &frame), RESULT_FOUND);
    cr_assert_eq (object.siblings.count, 1);
    size_t count = object.context.vv.count;
    object_clear (&object);
    bytes_clear (&frame);
    return count;
}

/*  The key is written each second, for so long. */
static context_t s_write_on (rig_t *rig, context_t seen, unsigned seconds)
{
    for (unsigned i = 0; i < seconds; i++) {
        s_pass (rig, 1);
        seen = s_write (rig, seen);
    }
    return seen;
}

/*  Up to the last step, while the key is written on and on. */
static purge_entry_t s_prepare (rig_t *rig, context_t *seen)
{
    *seen = s_write (rig, NOTHING);
    purge_entry_t found = rig_purge_found (rig);
    cr_assert_eq (found.key.size, 0, "how old they are is not known");
    *seen = s_write_on (rig, *seen, GRACE_S - 1);
    found = rig_purge_found (rig);
    cr_assert_eq (found.key.size, 0);
    *seen = s_write_on (rig, *seen, 1);
    found = rig_purge_found (rig);
    cr_assert_eq (found.idle.count, IDLE);
    cr_assert_eq (rig_purge_step (rig, PURGE_LOOK, &found), 1);
    cr_assert_eq (rig_purge_step (rig, PURGE_PREPARE, &found), 1);
    *seen = s_write_on (rig, *seen, LIMIT_PURGE_WAIT_MS / 1000);
    cr_assert_eq (rig_purge_step (rig, PURGE_CLEAR, &found), 1);
    *seen = s_write (rig, *seen);
    cr_assert_eq (s_entries (rig), IDLE + 1);
    return found;
}

Test (pruning, a_key_that_always_changes_loses_what_no_value_needs)
{
    rig_t rig;
    context_t seen;
    s_open (&rig);
    purge_entry_t found = s_prepare (&rig, &seen);
    cr_assert_eq (rig_purge_step (&rig, PURGE_REMOVE, &found), 1);
    cr_assert_eq (s_entries (&rig), 1);
    cr_assert_eq (s_replica (&rig)->records.wide, 0);
    seen = s_write (&rig, seen);
    cr_assert_eq (s_entries (&rig), 1, "a client has them still");
    cr_assert_eq (seen.vv.count, 1, "and gets rid of them");
    context_clear (&seen);
    codec_clear (&purge_entry_schema, &found);
    rig_close (&rig);
}

Test (pruning, so_does_a_key_with_a_ttl)
{
    rig_t rig;
    context_t seen;
    s_open (&rig);
    s_ends_ms = rig.drive.wall_ms + 3600000;
    purge_entry_t found = s_prepare (&rig, &seen);
    cr_assert_eq (rig_purge_step (&rig, PURGE_REMOVE, &found), 1);
    cr_assert_eq (s_entries (&rig), 1);
    cr_assert_eq (due_first (&s_replica (&rig)->records.due, DUE_ENDS, 0), due_time (s_ends_ms));
    context_clear (&seen);
    codec_clear (&purge_entry_schema, &found);
    rig_close (&rig);
}

/*  Another replica's state: the value of that dot, under this context. */
static void s_merge_under (rig_t *rig, const context_t *context, dot_t dot)
{
    sibling_t sibling = {.dot = dot, .value = bytes_text ("milk")};
    const object_t object = {.context = *context, .siblings = {&sibling, 1}};
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.request = 4;
    message->replicate.key = bytes_copy (KEY, strlen (KEY));
    message->replicate.state = object_encode (&object);
    rig_ask (rig, message);
    s_flush (rig);
}

/*  Another replica's state: the same value, and the entries. */
static void s_merge (rig_t *rig, const context_t *seen)
{
    context_t wide = s_wide (), both;
    context_join (&wide, seen, &both);
    s_merge_under (rig, &both, seen->vv.items[0]);
    context_clear (&both);
    context_clear (&wide);
}

Test (pruning, whoever_has_not_dropped_them_yet_does_not_bring_them_back)
{
    rig_t rig;
    context_t seen;
    s_open (&rig);
    purge_entry_t found = s_prepare (&rig, &seen);
    cr_assert_eq (rig_purge_step (&rig, PURGE_REMOVE, &found), 1);
    seen = s_write (&rig, seen);
    s_merge (&rig, &seen);
    cr_assert_eq (s_entries (&rig), 1);
    s_pass (&rig, 60);
    s_merge (&rig, &seen);
    cr_assert_eq (s_entries (&rig), IDLE + 1, "who keeps them so long never will: be equal");
    context_clear (&seen);
    codec_clear (&purge_entry_schema, &found);
    rig_close (&rig);
}

Test (pruning, what_may_come_back_stays)
{
    rig_t rig;
    s_open (&rig);
    context_t seen = s_write (&rig, NOTHING);
    dot_t dots[] = {{.actor = 70, .counter = 5}, {.actor = 71, .counter = 5}};
    purge_entry_t entry = {.key = bytes_text (KEY), .idle = {dots, 2}};
    cr_assert_eq (rig_purge_step (&rig, PURGE_PREPARE, &entry), 1);
    dots[1].counter = 6;
    cr_assert_eq (rig_purge_step (&rig, PURGE_PREPARE, &entry), 0, "one event was not seen here");
    dots[1] = seen.vv.items[seen.vv.count - 1];
    cr_assert_gt (dots[1].actor, dots[0].actor);
    cr_assert_eq (rig_purge_step (&rig, PURGE_PREPARE, &entry), 0, "the value is its");
    cr_assert_eq (rig_purge_step (&rig, PURGE_REMOVE, &entry), 1);
    cr_assert_eq (s_entries (&rig), IDLE, "nor does it go");
    context_clear (&seen);
    rig_close (&rig);
}

/*  A client's old context for one field has brought an entry back to the other replica. */
Test (pruning, an_entry_that_another_replica_keeps_in_a_scope_is_kept_too)
{
    rig_t rig;
    context_t seen;
    s_open (&rig);
    purge_entry_t found = s_prepare (&rig, &seen);
    cr_assert_eq (rig_purge_step (&rig, PURGE_REMOVE, &found), 1);
    seen = s_write (&rig, seen);
    scope_t scope = {.field = bytes_text ("tea"), .vv = {&(dot_t){.actor = 70, .counter = 5}, 1}};
    const context_t theirs = {.vv = seen.vv, .scopes = {&scope, 1}};
    for (size_t scopes = 0; scopes < 2; scopes++) {
        object_t object;
        bytes_t frame;
        s_merge_under (&rig, &theirs, seen.vv.items[0]);
        cr_assert_eq (rig_state (&rig, &object, &frame), RESULT_FOUND);
        cr_assert_eq (object.context.scopes.count, scopes);
        object_clear (&object);
        bytes_clear (&frame);
        s_pass (&rig, 60);
    }
    context_clear (&seen);
    codec_clear (&purge_entry_schema, &found);
    rig_close (&rig);
}
