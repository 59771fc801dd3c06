/*  test_tombstones.c - the replica finds tombstones, refuses unsafe steps, and removes old
 *  marks. */
#include "purge_rig.h"

#include "core/hash.h"
#include "actors/replica/purge/tombstones.h"

constexpr uint64_t WAIT_US = LIMIT_PURGE_WAIT_MS * 1'000;

/*  An encoded tombstone that covers `counter` events of one actor. */
static bytes_t s_state (uint64_t counter)
{
    dot_t seen = {.actor = 77, .counter = counter};
    object_t tombstone = {.context = {.vv = {&seen, 1}}};
    return object_encode (&tombstone);
}

static void s_flush (rig_t *rig)
{
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig_synced (rig, store_sequence (rig->store));
}

/*  Merges the state into the replica's own slot, or into a hint for slot 1; its hash. */
static uint64_t s_store (rig_t *rig, uint64_t counter, bool hint)
{
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.request = 4;
    message->replicate.slot = hint;
    message->replicate.hint = hint;
    message->replicate.key = bytes_copy (KEY, strlen (KEY));
    message->replicate.state = s_state (counter);
    uint64_t hash = hash_bytes (message->replicate.state);
    rig_ask (rig, message);
    s_flush (rig);
    return hash;
}

static replica_t *s_replica (rig_t *rig)
{
    return rig->drive.core;
}

/*  Returns a step that prunes the context. */
static message_t *s_purge (rig_t *rig, purge_step_t step, uint64_t hash)
{
    const ring_t *ring = s_replica (rig)->ring;
    message_t *message = message_new (MESSAGE_purge);
    purge_t *purge = &message->purge;
    purge->request = ++rig->request;
    purge->step = step;
    purge->members = ring_members_hash (ring);
    purge->entries.items = memory_new (1, sizeof *purge->entries.items);
    purge->entries.items[0] = (purge_entry_t){.key = bytes_copy (KEY, strlen (KEY)), .hash = hash};
    purge->entries.items[0].idle = (dot_list_t){memory_new (1, sizeof (dot_t)), 1};
    purge->entries.items[0].idle.items[0] = (dot_t){.actor = 77, .counter = 1};
    purge->entries.count = 1;
    purge->versions =
        rig_versions (ring_slot (ring, 0, 0)->version, ring_slot (ring, 0, 1)->version,
                      ring_slot (ring, 0, 2)->version);
    return message;
}

/*  Sends the request and flushes. Returns 1 or 0 for the key, or -1 if the request is refused. */
static int s_answer (rig_t *rig, message_t *message)
{
    rig_message (rig, PEER, ROLE_ANTIENTROPY, message);
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_purge_reply), 0);
    const replica_t *replica = s_replica (rig);
    drive_kind (&rig->drive, EVENT_DRAINED);
    if (replica->flushed < store_sequence (rig->store)) {
        cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_purge_reply), 0, "only on disk");
        rig_synced (rig, store_sequence (rig->store));
    }
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_purge_reply, 0);
    cr_assert_not_null (effect);
    const purge_reply_t *reply = &effect->message->purge_reply;
    cr_assert_eq (reply->request, rig->request);
    if (reply->result != RESULT_STORED)
        return -1;
    cr_assert_eq (reply->held.size, 1);
    return reply->held.data[0];
}

static int s_step (rig_t *rig, purge_step_t step, uint64_t hash)
{
    return s_answer (rig, s_purge (rig, step, hash));
}

static uint64_t s_root (rig_t *rig)
{
    return merkle_hash (&s_replica (rig)->records.merkle, 0, 0, 0);
}

/*  Stores a tombstone with the mark of an older release, and returns its hash. */
static uint64_t s_store_marked (rig_t *rig)
{
    stored_t record;
    uint64_t hash = s_store (rig, 1, false);
    records_t *records = &s_replica (rig)->records;
    place_t place = place_of (rig->settings.partitions, bytes_text (KEY));
    cr_assert_eq (records_load (records, place, &record), STORE_OK);
    cr_assert_eq (records_set_stable (records, place, &record, true), STORE_OK);
    cr_assert_eq (s_root (rig), 0, "it is in no tree");
    return hash;
}

Test (tombstones, an_older_release_cannot_purge_one_in_steps)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    uint64_t hash = s_store (&rig, 1, false);
    rig.drive.now_us += WAIT_US;
    for (purge_step_t step = PURGE_LOOK; step <= PURGE_REMOVE; step++) {
        message_t *message = s_purge (&rig, step, hash);
        message->purge.entries.items[0].idle.count = 0;
        cr_assert_eq (s_answer (&rig, message), 0);
    }
    cr_assert (s_root (&rig) != 0 && s_replica (&rig)->records.tombstones == 1);
    rig_close (&rig);
}

/*  The reply to a purge waits for the flush at any durability. Writes wait only as configured. */
Test (tombstones, no_write_waits_for_the_flush_of_a_purge)
{
    for (int durability = DURABILITY_PERIODIC; durability <= DURABILITY_NONE; durability++) {
        rig_t rig;
        rig_open (&rig, (durability_t) durability);
        uint64_t hash = s_store (&rig, 1, false);
        rig_ask (&rig, rig_mint (&rig, "tea", &NOTHING)); /* It leaves a commit to flush. */
        rig_message (&rig, PEER, ROLE_ANTIENTROPY, s_purge (&rig, PURGE_PREPARE, hash));
        drive_kind (&rig.drive, EVENT_DRAINED);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_purge_reply), 0);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_sync), 1);
        rig_ask (&rig, rig_mint (&rig, "milk", &NOTHING));
        drive_kind (&rig.drive, EVENT_DRAINED);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate_reply), 1);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_purge_reply), 0);
        rig_synced (&rig, store_sequence (rig.store));
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_purge_reply), 1);
        rig_close (&rig);
    }
}

static message_t *s_sent (message_t *message, uint64_t nonce, uint64_t clock_ms)
{
    message->origin = (origin_t){.nonce = nonce, .clock_ms = clock_ms};
    return message;
}

/*  Frames may come again, and late. */
Test (tombstones, a_step_from_before_the_last_prepare_is_ignored)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    uint64_t hash = s_store (&rig, 1, false);
    cr_assert_eq (s_answer (&rig, s_sent (s_purge (&rig, PURGE_PREPARE, hash), 5, 100)), 1);
    rig_message (&rig, PEER, ROLE_ANTIENTROPY, s_sent (s_purge (&rig, PURGE_REMOVE, hash), 5, 100));
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_purge_reply), 0);
    cr_assert_eq (s_answer (&rig, s_sent (s_purge (&rig, PURGE_LOOK, hash), 6, 1)), 1,
                  "it comes from another process");
    rig_close (&rig);
}

Test (tombstones, a_change_takes_the_mark_away)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_store_marked (&rig);
    s_store (&rig, 2, false);
    cr_assert (s_root (&rig) != 0 && s_replica (&rig)->records.stable == 0);
    rig_close (&rig);
}

Test (tombstones, nothing_of_the_key_may_be_about)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    uint64_t hash = s_store (&rig, 2, false);
    cr_assert_eq (s_step (&rig, PURGE_CLEAR, hash), -1, "who knows what was before the start");
    rig.drive.now_us += WAIT_US;
    cr_assert_eq (s_step (&rig, PURGE_CLEAR, hash), 1);
    message_t *purge = s_purge (&rig, PURGE_CLEAR, hash);
    purge->purge.members++;
    cr_assert_eq (s_answer (&rig, purge), -1, "there is a member whom the other does not know");
    purge = s_purge (&rig, PURGE_CLEAR, hash);
    purge->purge.versions.items[2].version--;
    cr_assert_eq (s_answer (&rig, purge), -1, "the other goes by an older ring");

    uint64_t hint = s_store (&rig, 1, true);
    cr_assert_eq (s_step (&rig, PURGE_CLEAR, hash), 0, "there is a hint of it");
    message_t *drop = message_new (MESSAGE_hint_drop);
    drop->hint_drop.hints.items = memory_new (1, sizeof (hint_id_t));
    drop->hint_drop.hints.items[0] =
        (hint_id_t){.slot = 1, .key = bytes_copy (KEY, strlen (KEY)), .hash = hint};
    drop->hint_drop.hints.count = 1;
    rig_message (&rig, 0, ROLE_HANDOFF, drop);
    s_flush (&rig);
    cr_assert_eq (s_replica (&rig)->hints.count, 0);
    cr_assert_eq (s_step (&rig, PURGE_CLEAR, hash), -1, "it may be on its way");
    rig.drive.now_us += WAIT_US - 1;
    cr_assert_eq (s_step (&rig, PURGE_CLEAR, hash), -1);
    rig.drive.now_us++;
    cr_assert_eq (s_step (&rig, PURGE_CLEAR, hash), 1);
    rig_close (&rig);
}

Test (tombstones, a_slot_that_moves_or_is_rebuilt_stops_it)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    uint64_t hash = s_store_marked (&rig);
    slot_t row = *ring_slot (s_replica (&rig)->ring, 0, 1);
    row.version++;
    row.phase = SLOT_REBUILD;
    rig_persist (&rig, row);
    cr_assert (tombstones_hidden (s_replica (&rig), 0));
    cr_assert_eq (s_step (&rig, PURGE_REMOVE, hash), -1);
    for (int i = 0; i < 3; i++) {
        drive_tick (&rig.drive, 1000 * 1000);
        drive_kind (&rig.drive, EVENT_DRAINED);
    }
    cr_assert_neq (s_root (&rig), 0, "whoever rebuilds gets it");
    cr_assert_not (tombstones_hidden (s_replica (&rig), 0));
    rig_close (&rig);
}

/*  A node that rebuilds that slot compares its tree with this node's. */
static void s_compare (rig_t *rig, const slot_t *row)
{
    message_t *message = message_new (MESSAGE_branches);
    branches_t *branches = &message->branches;
    branches->nodes.items = memory_new (1, sizeof *branches->nodes.items);
    branches->nodes.count = 1;
    branches->rows.items = memory_new (1, sizeof *row);
    branches->rows.items[branches->rows.count++] = *row;
    rig_ask (rig, message);
}

Test (tombstones, who_rebuilds_may_ask_before_gossip_here_has_heard_of_it)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_store_marked (&rig);
    slot_t row = *ring_slot (s_replica (&rig)->ring, 0, 1);
    row.version++;
    row.phase = SLOT_REBUILD;
    s_compare (&rig, &row);
    cr_assert_eq (rig_only (&rig, MESSAGE_branches_reply)->branches_reply.result, RESULT_REFUSED,
                  "the tree lacks the tombstone");
    for (int i = 0; i < 3; i++) {
        drive_tick (&rig.drive, 1000 * 1000);
        drive_kind (&rig.drive, EVENT_DRAINED);
    }
    cr_assert_neq (s_root (&rig), 0);
    s_compare (&rig, &row);
    s_flush (&rig);
    cr_assert_eq (rig_only (&rig, MESSAGE_branches_reply)->branches_reply.result, RESULT_FOUND);
    rig_close (&rig);
}

Test (tombstones, the_mark_of_an_older_release_goes_after_the_start)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_store_marked (&rig);
    cr_assert (store_commit (rig.store) == STORE_OK && store_flush (rig.store) == STORE_OK);
    drive_close (&rig.drive);
    rig_restart (&rig, 2);
    for (int i = 0; i < 4; i++)
        drive_tick (&rig.drive, 1000 * 1000);
    cr_assert_neq (s_root (&rig), 0);
    cr_assert (s_replica (&rig)->records.stable == 0 && s_replica (&rig)->records.tombstones == 1);
    rig_close (&rig);
}

/*  Merges a state with one sibling and `idle` other actors in its context. Returns its hash. */
static uint64_t s_store_wide (rig_t *rig, unsigned idle)
{
    object_t object = {.context.vv.items = memory_new (idle + 1, sizeof (dot_t))};
    for (unsigned i = 0; i <= idle; i++)
        object.context.vv.items[object.context.vv.count++] =
            (dot_t){.actor = 70 + i, .counter = 5 + i};
    sibling_t sibling = {.dot = {.actor = 77, .counter = 12}, .value = bytes_text ("it stays")};
    object.siblings = (sibling_list_t){&sibling, 1};
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.request = 4;
    message->replicate.key = bytes_copy (KEY, strlen (KEY));
    message->replicate.state = object_encode (&object);
    free (object.context.vv.items);
    uint64_t hash = hash_bytes (message->replicate.state);
    rig_ask (rig, message);
    s_flush (rig);
    return hash;
}

/*  The entries of the key's context, and of its siblings. */
static void s_count (rig_t *rig, size_t *entries, size_t *siblings)
{
    object_t object;
    bytes_t frame;
    cr_assert_eq (rig_state (rig, &object, &frame), RESULT_FOUND);
    *entries = object.context.vv.count;
    *siblings = object.siblings.count;
    object_clear (&object);
    bytes_clear (&frame);
}

Test (tombstones, of_a_wide_context_what_no_sibling_needs_is_dropped)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    records_t *records = &s_replica (&rig)->records;
    size_t entries, siblings;
    s_store_wide (&rig, LIMIT_IDLE_COUNT);
    cr_assert_eq (records->wide, 0);
    purge_entry_t entry = {.key = bytes_text (KEY),
                           .hash = s_store_wide (&rig, LIMIT_IDLE_COUNT + 1)};
    cr_assert_eq (records->wide, 1);
    s_count (&rig, &entries, &siblings);
    cr_assert_eq (entries, LIMIT_IDLE_COUNT + 2);
    cr_assert_eq (rig_purge_step (&rig, PURGE_DROP, &entry), PURGE_AGREED);
    s_count (&rig, &entries, &siblings);
    cr_assert_eq (entries, 1);
    cr_assert_eq (siblings, 1);
    cr_assert_eq (records->wide, 0);
    cr_assert_eq (records->keys, 1);
    cr_assert_eq (s_store_wide (&rig, LIMIT_IDLE_COUNT + 1), entry.hash);
    cr_assert_eq (records->wide, 1, "who kept it all brings it back");
    rig_close (&rig);
}

/*  Asks for tombstones that are old enough: how many there are. */
static size_t s_list_tombstones (rig_t *rig)
{
    message_t *message = message_new (MESSAGE_list_tombstones);
    message->list_tombstones.request = ++rig->request;
    rig_message (rig, 0, ROLE_ANTIENTROPY, message);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_list_tombstones_reply, 0);
    cr_assert_not_null (effect);
    cr_assert (effect->message->list_tombstones_reply.ended);
    return effect->message->list_tombstones_reply.entries.count;
}

Test (tombstones, those_are_found_that_are_old_enough)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    rig.settings.grace_s = s_replica (&rig)->settings.grace_s = 60;
    uint64_t grace_ms = 60000;
    cr_assert_eq (s_list_tombstones (&rig), 0);
    s_store (&rig, 1, false);
    cr_assert_eq (s_list_tombstones (&rig), 0);
    rig.drive.wall_ms += grace_ms - 1;
    cr_assert_eq (s_list_tombstones (&rig), 0);
    rig.drive.wall_ms++;
    cr_assert_eq (s_list_tombstones (&rig), 1);
    cr_assert_eq (s_list_tombstones (&rig), 1, "until it is gone");
    s_store (&rig, 2, false);
    cr_assert_eq (s_list_tombstones (&rig), 0, "what covers more is younger");
    rig.drive.wall_ms += grace_ms;
    drive_close (&rig.drive);
    uint64_t wall_ms = rig.drive.wall_ms;
    rig_restart (&rig, 2);
    rig.drive.wall_ms = wall_ms;
    cr_assert_eq (s_list_tombstones (&rig), 1, "a restart does not begin the time anew");
    s_store_wide (&rig, LIMIT_IDLE_COUNT + 1);
    cr_assert_eq (s_list_tombstones (&rig), 0);
    rig.drive.wall_ms += grace_ms;
    cr_assert_eq (s_list_tombstones (&rig), 1, "of what is wide the time counts, too");
    rig_close (&rig);
}

/*  One key was deleted while the clock was wrong. It must not hide other tombstones, and its grace
 *  period starts when the clock is corrected. */
static void s_wrong_clock (int64_t off_ms)
{
    const uint64_t grace_ms = 60000;
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    rig.settings.grace_s = s_replica (&rig)->settings.grace_s = grace_ms / 1000;
    uint64_t right_ms = rig.drive.wall_ms;
    rig.drive.wall_ms = (uint64_t) ((int64_t) right_ms + off_ms);
    s_store (&rig, 1, false);
    if (off_ms > 0)
        cr_assert_eq (s_list_tombstones (&rig), 0);
    rig.drive.wall_ms = right_ms;
    cr_assert_eq (s_list_tombstones (&rig), 0, "it is as young as can be");
    s_flush (&rig);
    rig.drive.wall_ms += grace_ms - 1;
    cr_assert_eq (s_list_tombstones (&rig), 0);
    rig.drive.wall_ms++;
    cr_assert_eq (s_list_tombstones (&rig), 1);
    cr_assert_eq (s_replica (&rig)->records.tombstones, 1);
    rig_close (&rig);
}

Test (tombstones, a_clock_that_was_wrong_delays_nothing_for_longer_than_the_grace)
{
    const int64_t year_ms = 365 * 86400000ll;
    s_wrong_clock (year_ms);
    s_wrong_clock (1000);
    s_wrong_clock (-53 *
                   year_ms); /* a machine without a battery, before it reaches a time server */
}
