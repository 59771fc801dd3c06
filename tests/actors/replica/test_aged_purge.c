/*  test_aged_purge.c - what a replica confirms for a purge by age, and when tombstones are brief.
 */
#include "purge_rig.h"

#include "actors/replica/purge/tombstones.h"
#include "core/hash.h"
#include "core/hlc.h"
#include "core/key/delete_grace.h"
#include "core/key/key_expiry.h"
#include "core/key/paxos.h"

constexpr uint64_t AGE_S = LIMIT_PURGE_AGE_MS / 1'000;
constexpr uint64_t WAIT_S = LIMIT_PURGE_WAIT_MS / 1'000;
constexpr uint64_t DAY_S = 86'400;
#define NEVER UINT64_MAX

static replica_t *s_replica (const rig_t *rig)
{
    return rig->drive.core;
}

/*  The other members report this node's time, and all capabilities. */
static void s_hear (rig_t *rig, uint32_t capabilities, uint64_t promise_us)
{
    message_t *message = message_new (MESSAGE_peers);
    message->peers = (peers_t){.peers = {memory_new (3, sizeof (peer_status_t)), 3},
                               .at_us = rig->drive.now_us,
                               .purged_promise_us = promise_us};
    for (size_t i = 0; i < 3; i++)
        message->peers.peers.items[i] = (peer_status_t){.node = i + 2,
                                                        .reachable = true,
                                                        .capabilities = capabilities,
                                                        .wall_ms = rig->drive.wall_ms};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
}

static void s_wait (rig_t *rig, uint64_t seconds)
{
    uint64_t wall_ms = rig->drive.wall_ms + seconds * 1000;
    rig->drive.now_us += seconds * 1000000;
    rig->drive.wall_ms = wall_ms;
    s_hear (rig, CAPABILITIES_KNOWN, 0);
}

/*  A node that has run for a while. It owns slot 0, unless `first` is another node. */
static void s_open_as (rig_t *rig, uint32_t used, uint64_t first)
{
    rig_open (rig, DURABILITY_BATCH);
    rig->settings.grace_s = s_replica (rig)->settings.grace_s = DAY_S;
    rig->drive.wall_ms -= rig->drive.wall_ms % 1000;
    message_t *message = drive_snapshot (&rig->settings, 3);
    message->snapshot.identity.used = used;
    message->snapshot.slots.items[0].owner = first;
    message->snapshot.slots.items[first - 1].owner = 1;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
    s_wait (rig, 0);
    s_wait (rig, AGE_S);
}

static void s_open (rig_t *rig)
{
    s_open_as (rig, CAPABILITY_BRIEF, 1);
}

/*  Merges a state, which it takes, into this node's slot or into a hint. Returns its entry. */
static purge_entry_t s_send (rig_t *rig, bytes_t state, bool hint)
{
    uint8_t own = (uint8_t) ring_slot_of (s_replica (rig)->ring, 0, 1);
    purge_entry_t entry = {.key = bytes_text (KEY), .hash = hash_bytes (state)};
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate = (replicate_t){.slot = hint ? 2 : own,
                                       .hint = hint,
                                       .key = bytes_copy (KEY, strlen (KEY)),
                                       .state = state};
    rig_ask (rig, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
    return entry;
}

/*  A value whose key expires in so many seconds. */
static purge_entry_t s_put (rig_t *rig, uint64_t counter, int64_t seconds)
{
    uint64_t ends_ms = rig->drive.wall_ms + (uint64_t) (seconds * 1000);
    sibling_t siblings[] = {{.dot = {7, 1}}, key_expiry_make ((dot_t){7, counter}, 1, ends_ms)};
    object_t object = {.context.vv = {&siblings[1].dot, 1}, .siblings = {siblings, 2}};
    purge_entry_t entry = s_send (rig, object_encode (&object), false);
    bytes_clear (&siblings[1].value);
    entry.aim = PURGE_ENDS;
    entry.wall_ms = ends_ms;
    return entry;
}

static bytes_t s_tombstone (uint64_t counter, uint64_t promise_us)
{
    return object_encode (
        &(object_t){.context.vv = {&(dot_t){7, counter}, 1}, .promise_us = promise_us});
}

static purge_entry_t s_delete (rig_t *rig, uint64_t counter)
{
    return s_send (rig, s_tombstone (counter, 0), false);
}

/*  CONFIRM, once the checkpoint that it asks for has been made. */
static int s_confirm (rig_t *rig, const purge_entry_t *entry)
{
    bool done;
    rig_purge_step (rig, PURGE_CONFIRM, entry);
    (void) store_checkpoint (rig->store, false, &done);
    return rig_purge_step (rig, PURGE_CONFIRM, entry);
}

static bool s_is_found (rig_t *rig)
{
    purge_entry_t found = rig_purge_found (rig);
    bool is = found.key.size > 0;
    codec_clear (&purge_entry_schema, &found);
    return is;
}

/*  Checks that the search finds the key after so many seconds, and not before. */
static void s_expect_due (rig_t *rig, uint64_t seconds)
{
    s_wait (rig, seconds - 1);
    cr_assert_not (s_is_found (rig));
    s_wait (rig, 1);
    cr_assert (s_is_found (rig));
}

Test (aged_purge, an_expired_key_becomes_a_tombstone_and_then_goes)
{
    rig_t rig;
    s_open (&rig);
    const records_t *records = &s_replica (&rig)->records;
    purge_entry_t entry = s_put (&rig, 2, 10);
    s_expect_due (&rig, 10 + AGE_S);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_AGREED);
    cr_assert_eq (rig_purge_step (&rig, PURGE_DROP, &entry), PURGE_AGREED);
    cr_assert (records->keys == 0 && records->tombstones == 1);
    s_expect_due (&rig, AGE_S);
    entry = rig_purge_found (&rig);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_AGREED);
    cr_assert_eq (rig_purge_step (&rig, PURGE_DROP, &entry), PURGE_AGREED);
    cr_assert_eq (records->tombstones, 0);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_AGREED, "it has nothing older either");
    cr_assert_eq (s_delete (&rig, 2).hash, entry.hash, "repair brings it back");
    s_expect_due (&rig, AGE_S);
    codec_clear (&purge_entry_schema, &entry);
    rig_close (&rig);
}

Test (aged_purge, an_expiry_time_that_arrives_late_counts_from_its_arrival)
{
    rig_t rig;
    s_open (&rig);
    purge_entry_t entry = s_put (&rig, 2, -3600);
    s_wait (&rig, AGE_S); /* The date of its arrival is rounded up. */
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_LATER, "a renewal may be on its way");
    s_wait (&rig, 1);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_AGREED);
    s_put (&rig, 3, 3600);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_DIFFERS);
    cr_assert_neq (rig_purge_step (&rig, PURGE_DROP, &entry), PURGE_AGREED);
    cr_assert_eq (s_replica (&rig)->records.keys, 1);
    rig_close (&rig);
}

Test (aged_purge, a_deleted_key_waits_for_its_expiry_time_or_for_the_grace)
{
    static const struct {
        uint64_t expires_s, due_s;
    } rows[] = {{30, 30 + AGE_S}, {DAY_S, DAY_S + AGE_S}, {DAY_S + 1, DAY_S}, {NEVER, DAY_S}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        rig_t rig;
        s_open (&rig);
        if (rows[i].expires_s != NEVER)
            s_put (&rig, 2, (int64_t) rows[i].expires_s);
        s_delete (&rig, 2);
        s_delete (&rig, 3);
        s_expect_due (&rig, rows[i].due_s);
        rig_close (&rig);
    }
}

Test (aged_purge, a_tombstone_is_not_due_before_its_expiry_time_and_can_be_deferred)
{
    rig_t rig;
    s_open (&rig);
    s_put (&rig, 2, 600);
    purge_entry_t entry = s_delete (&rig, 2);
    s_wait (&rig, AGE_S);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_NOT_DUE);
    rig_purge_step (&rig, PURGE_DEFER, &entry);
    s_expect_due (&rig, 600);
    rig_purge_step (&rig, PURGE_DEFER, &entry);
    s_expect_due (&rig, AGE_S);
    rig_close (&rig);
}

Test (aged_purge, a_tombstone_that_fast_clocks_have_dated_gets_the_grace_anew)
{
    static const struct {
        uint64_t back_s, due_s;
    } rows[] = {{DAY_S - 600, DAY_S + AGE_S}, {365 * DAY_S, DAY_S}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        rig_t rig;
        s_open (&rig);
        s_put (&rig, 2, 600);
        s_delete (&rig, 2);
        rig.drive.wall_ms -= rows[i].back_s * 1000;
        s_wait (&rig, 0);
        for (unsigned slices = 0; slices < 3; slices++)
            drive_kind (&rig.drive, EVENT_TICK);
        cr_assert_eq (tombstones_due_us (s_replica (&rig)), NEVER);
        s_expect_due (&rig, rows[i].due_s);
        rig_close (&rig);
    }
}

Test (aged_purge, a_key_that_fast_clocks_have_postponed_gets_its_expiry_time_back)
{
    static const struct {
        int64_t ends_s; /* from the true time */
        uint64_t due_s;
    } rows[] = {{-600, AGE_S + 1}, {600, 600 + AGE_S}, {30 * DAY_S, 30 * DAY_S + AGE_S}};
    const int64_t ahead_s = 365 * DAY_S;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        rig_t rig;
        s_open (&rig);
        s_put (&rig, 2, rows[i].ends_s - ahead_s);
        rig.drive.wall_ms -= (uint64_t) ahead_s * 1000;
        s_wait (&rig, 0);
        for (unsigned slices = 0; slices < 3; slices++)
            drive_kind (&rig.drive, EVENT_TICK);
        cr_assert_eq (tombstones_due_us (s_replica (&rig)), NEVER);
        s_expect_due (&rig, rows[i].due_s);
        rig_close (&rig);
    }
}

Test (aged_purge, a_key_that_fast_clocks_have_postponed_is_listed_only_until_it_expires)
{
    const int64_t ahead_s = 3600; /* less than the grace, so the date stays */
    for (int64_t ends_s = -600; ends_s <= 600; ends_s += 1200) {
        rig_t rig;
        s_open (&rig);
        s_put (&rig, 2, ends_s - ahead_s);
        key_name_list_t keys = {0};
        listing_t listing = {.limit = 10,
                             .max = LIMIT_SCAN_RECORDS,
                             .wall_ms = rig.drive.wall_ms - (uint64_t) ahead_s * 1000,
                             .keys = &keys};
        cr_assert_eq (records_list (&s_replica (&rig)->records, 0, &listing), STORE_OK);
        cr_assert_eq (keys.count, ends_s > 0);
        for (size_t i = 0; i < keys.count; i++)
            bytes_clear (&keys.items[i].bytes);
        free (keys.items);
        bytes_clear (&listing.next);
        rig_close (&rig);
    }
}

Test (aged_purge, the_last_expiry_time_of_several_values_counts)
{
    for (uint64_t last_s = 0; last_s <= 500; last_s += 500) {
        rig_t rig;
        s_open (&rig);
        uint64_t now_ms = rig.drive.wall_ms;
        sibling_t siblings[] = {{.dot = {7, 1}, .ends = now_ms + 100000},
                                {.dot = {7, 2}, .ends = last_s > 0 ? now_ms + last_s * 1000 : 0}};
        object_t object = {.context.vv = {&siblings[1].dot, 1}, .siblings = {siblings, 2}};
        s_send (&rig, object_encode (&object), false);
        s_delete (&rig, 2);
        s_expect_due (&rig, last_s > 0 ? last_s + AGE_S : DAY_S);
        rig_close (&rig);
    }
}

Test (aged_purge, another_owner_leads_if_the_first_does_not)
{
    rig_t rig;
    s_open_as (&rig, CAPABILITY_BRIEF, 2);
    s_put (&rig, 2, 0);
    s_delete (&rig, 2);
    s_expect_due (&rig, AGE_S + 25);
    rig_close (&rig);
}

Test (aged_purge, the_first_brief_tombstone_brings_the_capability_into_use)
{
    rig_t rig;
    s_open_as (&rig, 0, 1);
    s_put (&rig, 2, 0);
    s_delete (&rig, 2);
    s_wait (&rig, AGE_S);
    cr_assert_not (s_is_found (&rig));
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_use_capabilities), 1);
    rig_close (&rig);
}

Test (aged_purge, a_hint_delays_its_own_key_alone)
{
    rig_t rig;
    s_open (&rig);
    purge_entry_t entry = s_delete (&rig, 2), other = {.key = bytes_text ("other"), .hash = 1};
    uint64_t hint = s_send (&rig, s_tombstone (1, 0), true).hash;
    s_wait (&rig, AGE_S);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_LATER);
    message_t *drop = message_new (MESSAGE_hint_drop);
    drop->hint_drop.hints = (hint_id_list_t){memory_new (1, sizeof (hint_id_t)), 1};
    drop->hint_drop.hints.items[0] =
        (hint_id_t){.slot = 2, .key = bytes_copy (KEY, strlen (KEY)), .hash = hint};
    rig_message (&rig, 0, ROLE_HANDOFF, drop);
    s_wait (&rig, WAIT_S);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_LATER, "it may be on its way");
    cr_assert_eq (s_confirm (&rig, &other), PURGE_AGREED);
    s_wait (&rig, 1);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_AGREED);
    rig_close (&rig);
}

Test (aged_purge, nothing_is_confirmed_just_after_a_jump_of_the_clock)
{
    rig_t rig;
    s_open (&rig);
    purge_entry_t entry = s_delete (&rig, 2);
    rig.drive.wall_ms += DAY_S * 1000;
    s_wait (&rig, 0);
    s_wait (&rig, WAIT_S - 1);
    cr_assert_eq (s_confirm (&rig, &entry), -1);
    s_wait (&rig, 1);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_AGREED);

    entry = s_delete (&rig, 3);
    rig.drive.wall_ms -= DAY_S * 1000;
    s_wait (&rig, 0);
    s_wait (&rig, WAIT_S);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_LATER, "it is dated anew");
    s_wait (&rig, AGE_S);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_AGREED);
    rig_close (&rig);
}

Test (aged_purge, nothing_is_confirmed_that_a_lost_log_could_undo)
{
    rig_t rig;
    s_open (&rig);
    purge_entry_t entry = s_delete (&rig, 2);
    s_wait (&rig, AGE_S);
    cr_assert_eq (rig_purge_step (&rig, PURGE_CONFIRM, &entry), -1);
    cr_assert (store_owes_checkpoint (rig.store));
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_AGREED);
    s_wait (&rig, WAIT_S / 2 - 1);
    cr_assert_eq (rig_purge_step (&rig, PURGE_CONFIRM, &entry), PURGE_AGREED);
    cr_assert_not (store_owes_checkpoint (rig.store));
    s_wait (&rig, WAIT_S / 2 + 1);
    cr_assert_eq (rig_purge_step (&rig, PURGE_CONFIRM, &entry), -1);
    rig_close (&rig);
}

/*  A second checkpoint would double the writes to the disk, and purges would wait for it. */
Test (aged_purge, a_checkpoint_that_writes_have_caused_serves_too)
{
    rig_t rig;
    bool done;
    s_open (&rig);
    purge_entry_t entry = s_delete (&rig, 2);
    s_wait (&rig, AGE_S);
    for (int turn = 0; turn < 4; turn++) {
        cr_assert_eq (store_checkpoint (rig.store, true, &done), STORE_OK);
        s_wait (&rig, WAIT_S / 2 - 1);
        cr_assert_eq (rig_purge_step (&rig, PURGE_CONFIRM, &entry), PURGE_AGREED);
        cr_assert_not (store_owes_checkpoint (rig.store));
    }
    s_wait (&rig, 2);
    cr_assert_eq (rig_purge_step (&rig, PURGE_CONFIRM, &entry), PURGE_AGREED);
    cr_assert (store_owes_checkpoint (rig.store));
    rig_close (&rig);
}

/*  Returns the status of a dry mint under this ballot. */
static status_t s_dry_mint (rig_t *rig, uint64_t ballot_us)
{
    message_t *dry = message_new (MESSAGE_dry_mint);
    dry->dry_mint =
        (dry_mint_t){.ballot_us = ballot_us, .mint = {.put_id = context_dot_as_id ((dot_t){1, 1})}};
    rig_ask (rig, dry);
    return rig_only (rig, MESSAGE_mint_reply)->mint_reply.status;
}

Test (aged_purge, no_write_gets_a_ballot_below_a_purged_promise)
{
    rig_t rig;
    s_open (&rig);
    uint64_t promise_us = rig.drive.wall_ms * 1000;
    s_put (&rig, 2, 0);
    purge_entry_t entry = s_send (&rig, s_tombstone (2, promise_us), false);
    s_wait (&rig, AGE_S + 1);
    cr_assert (s_is_found (&rig));
    uint64_t above_us = drive_sent (&rig.drive, MESSAGE_list_tombstones_reply, 0)
                            ->message->list_tombstones_reply.promise_us;
    cr_assert (above_us > promise_us && above_us < rig.drive.wall_ms * 1000);
    cr_assert_eq (s_confirm (&rig, &entry), PURGE_AGREED);
    cr_assert_eq (s_dry_mint (&rig, promise_us), STATUS_OK);
    message_t *confirm = rig_purge_message (&rig, PURGE_CONFIRM, &entry);
    confirm->purge.promise_us = above_us;
    rig_message (&rig, PEER, ROLE_ANTIENTROPY, confirm);
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_purge_reply), 0, "only on disk");
    rig_synced (&rig, store_sequence (rig.store));
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_purge_reply), 1);
    summary_t *summary = &s_replica (&rig)->summary;
    uint64_t followed = summary->members_hash;
    cr_assert_eq (summary_follow_members (summary), STORE_OK);
    cr_assert_eq (summary->members_hash, followed, "a start would count all keys again");

    drive_close (&rig.drive);
    rig_restart (&rig, 2);
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message_new (MESSAGE_load_rows));
    cr_assert_eq (s_dry_mint (&rig, promise_us), STATUS_UNAVAILABLE);
    cr_assert_eq (s_dry_mint (&rig, above_us), STATUS_OK);
    s_hear (&rig, CAPABILITIES_KNOWN, above_us + 1);
    cr_assert_eq (s_dry_mint (&rig, above_us), STATUS_UNAVAILABLE, "a member knows a higher one");
    rig_close (&rig);
}

/*  The result of a CONFIRM without keys. */
static result_t s_confirm_all (rig_t *rig)
{
    purge_entry_t entry = {.key = bytes_text (KEY)};
    s_confirm (rig, &entry);
    message_t *message = rig_purge_message (rig, PURGE_CONFIRM, &entry);
    codec_clear (&purge_entry_schema, &message->purge.entries.items[0]);
    message->purge.entries.count = 0;
    rig_message (rig, PEER, ROLE_ANTIENTROPY, message);
    return drive_sent (&rig->drive, MESSAGE_purge_reply, 0)->message->purge_reply.result;
}

Test (aged_purge, a_member_with_nothing_of_the_partition_needs_no_keys)
{
    rig_t rig;
    s_open (&rig);
    cr_assert_eq (s_confirm_all (&rig), RESULT_FOUND, "it is an owner");
    message_t *message = drive_snapshot (&rig.settings, 4);
    message->snapshot.slots.items[0].owner = 4;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    s_wait (&rig, 0);
    s_wait (&rig, AGE_S);
    cr_assert_eq (s_confirm_all (&rig), RESULT_STORED);
    s_send (&rig, s_tombstone (1, 0), true);
    cr_assert_eq (s_confirm_all (&rig), RESULT_FOUND);
    rig_close (&rig);
}

Test (aged_purge, a_removed_node_hands_over_only_its_recent_versions)
{
    rig_t rig;
    s_open (&rig);
    uint64_t cutoff_ms = rig.drive.wall_ms;
    sibling_t siblings[] = {{.dot = {7, 1}, .hlc = hlc_at (cutoff_ms - 1, 0)},
                            {.dot = {7, 2}, .hlc = hlc_at (cutoff_ms, 0)}};
    object_t object = {.context.vv = {&siblings[1].dot, 1}, .siblings = {siblings, 2}};
    s_send (&rig, object_encode (&object), false);
    message_t *message = message_new (MESSAGE_peers);
    message->peers.cutoff_ms = cutoff_ms;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    message = message_new (MESSAGE_fetch);
    message->fetch.keys = (hash_list_t){memory_new (1, sizeof (hash_t)), 1};
    message->fetch.keys.items[0].hash = hash_bytes (bytes_text (KEY));
    rig_ask (&rig, message);
    const fetch_reply_t *reply = &rig_only (&rig, MESSAGE_fetch_reply)->fetch_reply;
    cr_assert_eq (object_decode (reply->copies.items[0].state, &object), 0);
    cr_assert (object.siblings.count == 1 && object.siblings.items[0].dot.counter == 2);
    cr_assert_not (context_covers (&object.context, (dot_t){7, 1}), "that is no delete");
    object_clear (&object);
    rig_close (&rig);
}

Test (aged_purge, purges_go_on_while_the_purged_promise_is_ahead_of_the_clocks)
{
    rig_t rig;
    s_open (&rig);
    uint64_t ahead_us = (rig.drive.wall_ms + DAY_S * 1000) * 1000;
    s_put (&rig, 2, 0);
    s_send (&rig, s_tombstone (2, ahead_us + 3), false);
    s_wait (&rig, AGE_S);
    cr_assert_not (s_is_found (&rig), "one wrong clock has made it");
    s_hear (&rig, CAPABILITIES_KNOWN, ahead_us);
    cr_assert (s_is_found (&rig));
    uint64_t above_us = drive_sent (&rig.drive, MESSAGE_list_tombstones_reply, 0)
                            ->message->list_tombstones_reply.promise_us;
    cr_assert (above_us > ahead_us + 3 && above_us < ahead_us + 10000, "the clocks can catch up");
    rig_close (&rig);
}

/*  Deletes the value of s_put here. The client has read the expiry time `read_ms`, or 0. */
static void s_log_out (rig_t *rig, uint64_t read_ms)
{
    message_t *message = rig_mint (rig, "", &(context_t){.vv = {&(dot_t){7, 2}, 1}});
    message->mint.remove = true;
    message->mint.key_ends = read_ms;
    rig_ask (rig, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
}

/*  Another home, which has missed that delete, puts a value for a second. It is then removed. */
static void s_reuse (rig_t *rig)
{
    sibling_t guest = {.dot = {8, 1}, .ends = rig->drive.wall_ms + 1000};
    object_t object = {.context.vv = {&guest.dot, 1}, .siblings = {&guest, 1}};
    s_send (rig, object_encode (&object), false);
    s_send (rig, object_encode (&(object_t){.context = object.context}), false);
}

Test (aged_purge, a_delete_keeps_its_grace_when_the_key_is_briefly_reused)
{
    static const struct {
        uint64_t lives_s, read_s, stays_s;
    } rows[] = {{3600, 0, 3600},
                {UINT64_C (14) * DAY_S, 0, DAY_S},
                {NEVER, 0, DAY_S},
                {NEVER, 600, 600}, /* This owner has missed the expiry time. */
                {30, 0, 1}};       /* A tombstone outlasts that anyway. */
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        rig_t rig;
        s_open (&rig);
        sibling_t value = {.dot = {7, 2}};
        object_t lasting = {.context.vv = {&value.dot, 1}, .siblings = {&value, 1}};
        if (rows[i].lives_s == NEVER)
            s_send (&rig, object_encode (&lasting), false);
        else
            s_put (&rig, 2, (int64_t) rows[i].lives_s);
        s_log_out (&rig, rows[i].read_s > 0 ? rig.drive.wall_ms + rows[i].read_s * 1000 : 0);
        s_reuse (&rig);
        s_expect_due (&rig, rows[i].stays_s + AGE_S);
        rig_close (&rig);
    }
}

/*  A value of that age, whose own expiry time is so far ahead. */
static void s_put_aged (rig_t *rig, uint64_t age_ms, uint64_t lives_s)
{
    uint64_t now_ms = rig->drive.wall_ms;
    sibling_t value = {.dot = {7, 2},
                       .hlc = hlc_at (now_ms - age_ms, 0),
                       .ends = lives_s == NEVER ? 0 : now_ms + lives_s * 1000};
    object_t object = {.context.vv = {&value.dot, 1}, .siblings = {&value, 1}};
    s_send (rig, object_encode (&object), false);
}

/*  Replaces the value of s_put_aged here by one that lives for a second, and then removes that. */
static void s_shorten (rig_t *rig)
{
    message_t *message = rig_mint (rig, "closed", &(context_t){.vv = {&(dot_t){7, 2}, 1}});
    message->mint.ends = rig->drive.wall_ms + 1000;
    context_t written = rig_minted (rig, message);
    s_send (rig, object_encode (&(object_t){.context = written}), false);
    context_clear (&written);
}

Test (aged_purge, a_key_that_is_made_to_end_sooner_waits_for_its_former_end)
{
    static const struct {
        uint64_t age_ms, lives_s, stays_s;
    } rows[] = {{DELETE_GRACE_NEW_MS, NEVER, DAY_S},
                {DELETE_GRACE_NEW_MS, UINT64_C (14) * DAY_S, DAY_S},
                {DELETE_GRACE_NEW_MS, 3600, 3600},
                {DELETE_GRACE_NEW_MS, 30, 1},         /* A tombstone outlasts that anyway. */
                {DELETE_GRACE_NEW_MS - 1, NEVER, 1}}; /* A new version is owed nothing. */
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        rig_t rig;
        s_open (&rig);
        s_put_aged (&rig, rows[i].age_ms, rows[i].lives_s);
        s_shorten (&rig);
        s_expect_due (&rig, rows[i].stays_s + AGE_S);
        rig_close (&rig);
    }
}

Test (aged_purge, a_delete_keeps_the_grace_at_a_home_that_has_missed_a_persist)
{
    rig_t rig;
    s_open (&rig);
    s_put (&rig, 2, 30);
    context_t persisted = {.vv = {&(dot_t){7, 3}, 1}};
    message_t *message = rig_mint (&rig, "", &persisted);
    message->mint.remove = true;
    message->mint.key_ends = NEVER;
    rig_ask (&rig, message);
    drive_kind (&rig.drive, EVENT_DRAINED);
    s_expect_due (&rig, DAY_S + AGE_S);
    rig_close (&rig);
}

Test (aged_purge, a_home_that_has_missed_the_replaced_value_gives_the_whole_grace)
{
    rig_t rig;
    s_open (&rig);
    s_shorten (&rig);
    s_expect_due (&rig, DAY_S + AGE_S);
    rig_close (&rig);
}
