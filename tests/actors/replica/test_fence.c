/*  test_fence.c - slot versions and phases decide which requests a replica answers: the fence
 *  against outdated requests, slots that are being rebuilt, and damaged records.
 */
#include "damage.h"
#include "replica_rig.h"

#include "actors/replica/metadata_store.h"

/* ---- requests and the versions that they go by ---- */

static const replicate_reply_t *s_replicated (rig_t *rig, message_t *replicate)
{
    rig_ask (rig, replicate);
    if (rig->drive.effects.count == 0) {
        drive_kind (&rig->drive, EVENT_DRAINED);
        if (drive_sent_count (&rig->drive, MESSAGE_replicate_reply) == 0)
            rig_synced (rig, store_sequence (rig->store));
    }
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_replicate_reply, 0);
    cr_assert_not_null (effect);
    return &effect->message->replicate_reply;
}

static message_t *s_state (uint64_t actor, slot_version_list_t versions)
{
    message_t *replicate = rig_replicate (&actor, 1, "v");
    replicate->replicate.versions = versions;
    return replicate;
}

static message_t *s_scan (slot_version_list_t versions)
{
    message_t *scan = message_new (MESSAGE_scan);
    scan->scan.limit = 10;
    scan->scan.versions = versions;
    return scan;
}

static void s_check_rows (const slot_list_t *rows)
{
    cr_assert_eq (rows->count, 3);
    for (uint8_t slot = 0; slot < 3; slot++) {
        cr_assert_eq (rows->items[slot].slot, slot);
        cr_assert_eq (rows->items[slot].version, slot == 1 ? 5 : 1);
    }
}

Test (fence, a_request_by_an_older_version_is_refused_with_the_newer_rows)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    rig_persist (&rig, (slot_t){.slot = 1, .version = 5, .owner = 2, .phase = SLOT_REBUILD});
    message_t *read = rig_read (&rig, KEY);
    read->read.versions = rig_versions (1, 4, 1);
    rig_ask (&rig, read);
    const read_reply_t *told = &rig_only (&rig, MESSAGE_read_reply)->read_reply;
    cr_assert_eq (told->result, RESULT_REFUSED);
    cr_assert_eq (told->status, STATUS_UNAVAILABLE);
    cr_assert_eq (told->version, 1);
    s_check_rows (&told->rows);
    message_t *mint = rig_mint (&rig, "milk", &NOTHING);
    mint->mint.versions = rig_versions (9, 4, 9);
    rig_ask (&rig, mint);
    const mint_reply_t *minted = &rig_only (&rig, MESSAGE_mint_reply)->mint_reply;
    cr_assert_eq (minted->status, STATUS_UNAVAILABLE);
    s_check_rows (&minted->rows);
    const replicate_reply_t *stored = s_replicated (&rig, s_state (5, rig_versions (1, 1, 1)));
    cr_assert_eq (stored->result, RESULT_REFUSED);
    cr_assert_eq (stored->status, STATUS_UNAVAILABLE);
    s_check_rows (&stored->rows);
    rig_ask (&rig, s_scan (rig_versions (1, 1, 1)));
    const scan_reply_t *page = &rig_only (&rig, MESSAGE_scan_reply)->scan_reply;
    cr_assert_eq (page->result, RESULT_REFUSED);
    s_check_rows (&page->rows);
    cr_assert_eq (rig_siblings (&rig), 0, "none of it was carried out");
    rig_close (&rig);
}

Test (fence, a_request_by_the_same_or_a_newer_version_or_none_is_carried_out)
{
    const slot_version_list_t goes_by[] = {rig_versions (1, 5, 1), rig_versions (2, 6, 1), {0}};
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    rig_persist (&rig, (slot_t){.slot = 1, .version = 5, .owner = 2});
    rig_persist (&rig, (slot_t){.slot = 0, .version = 2, .owner = 1});
    rig_persist (&rig,
                 (slot_t){.slot = 0, .version = 1, .owner = 1}); /* it is older: passed over */
    goes_by[0].items[0].version = 2;
    for (size_t i = 0; i < 3; i++) {
        slot_version_list_t copies[4] = {{0}};
        for (size_t k = 0; k < 4 && goes_by[i].count > 0; k++)
            copies[k] = rig_versions (goes_by[i].items[0].version, goes_by[i].items[1].version, 1);
        cr_assert_eq (s_replicated (&rig, s_state (5 + i, copies[0]))->version, 2);
        message_t *mint = rig_mint (&rig, "milk", &NOTHING);
        mint->mint.versions = copies[1];
        rig_ask (&rig, mint);
        drive_kind (&rig.drive, EVENT_DRAINED);
        const mint_reply_t *minted =
            &drive_sent (&rig.drive, MESSAGE_mint_reply, 0)->message->mint_reply;
        cr_assert_eq (minted->status, STATUS_OK);
        cr_assert_eq (minted->version, 2);
        cr_assert_eq (minted->rows.count, 0);
        rig_synced (&rig, store_sequence (rig.store));
        cr_assert_eq (rig_only (&rig, MESSAGE_replicate_reply)->replicate_reply.version, 2);
        message_t *read = rig_read (&rig, KEY);
        read->read.versions = copies[2];
        rig_ask (&rig, read);
        const read_reply_t *told = &rig_only (&rig, MESSAGE_read_reply)->read_reply;
        cr_assert_eq (told->result, RESULT_FOUND);
        cr_assert_eq (told->version, 2);
        cr_assert_eq (told->rows.count, 0);
        rig_ask (&rig, s_scan (copies[3]));
        const scan_reply_t *page = &rig_only (&rig, MESSAGE_scan_reply)->scan_reply;
        cr_assert_eq (page->keys.count, 1);
        cr_assert_eq (page->version, 2);
        cr_assert_eq (rig_siblings (&rig), 2 * (i + 1));
    }
    for (size_t i = 0; i < 3; i++)
        free (goes_by[i].items);
    rig_close (&rig);
}

Test (fence, a_mint_that_was_fenced_off_is_carried_out_when_it_comes_by_the_new_versions)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    rig_persist (&rig, (slot_t){.slot = 1, .version = 5, .owner = 2});
    message_t *mint = rig_mint (&rig, "milk", &NOTHING), *again = message_copy (mint);
    mint->mint.versions = rig_versions (1, 4, 1);
    again->mint.versions = rig_versions (1, 5, 1);
    rig_ask (&rig, mint);
    cr_assert_eq (rig_only (&rig, MESSAGE_mint_reply)->mint_reply.rows.count, 3);
    rig_ask (&rig, again);
    rig_silent (&rig);
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (drive_sent (&rig.drive, MESSAGE_mint_reply, 0)->message->mint_reply.status,
                  STATUS_OK);
    cr_assert_eq (rig_siblings (&rig), 1);
    rig_close (&rig);
}

Test (fence, an_acknowledgement_tells_the_version_that_the_write_was_made_under)
{
    for (int kind = 0; kind < 2; kind++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        rig_ask (&rig,
                 kind ? s_state (5, (slot_version_list_t){0}) : rig_mint (&rig, "milk", &NOTHING));
        rig_silent (&rig);
        message_t *persist = message_new (MESSAGE_persist_rows);
        persist->persist_rows.slots.items = memory_new (1, sizeof (slot_t));
        persist->persist_rows.slots.items[0] =
            (slot_t){.version = 2, .owner = 1, .phase = SLOT_REBUILD};
        persist->persist_rows.slots.count = 1;
        rig_message (&rig, 0, ROLE_GOSSIP, persist);
        drive_kind (&rig.drive, EVENT_DRAINED);
        if (kind == 0)
            cr_assert_eq (
                drive_sent (&rig.drive, MESSAGE_mint_reply, 0)->message->mint_reply.version, 1);
        rig_synced (&rig, store_sequence (rig.store));
        cr_assert_eq (
            drive_sent (&rig.drive, MESSAGE_replicate_reply, 0)->message->replicate_reply.version,
            1);
        cr_assert_eq (s_replicated (&rig, s_state (6, (slot_version_list_t){0}))->version, 2);
        rig_close (&rig);
    }
}

Test (fence, a_hint_is_kept_under_no_version)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    message_t *replicate = s_state (5, (slot_version_list_t){0});
    replicate->replicate.slot = 1;
    replicate->replicate.hint = true;
    const replicate_reply_t *reply = s_replicated (&rig, replicate);
    cr_assert_eq (reply->result, RESULT_STORED);
    cr_assert_eq (reply->version, 0);
    message_t *read = rig_read (&rig, KEY);
    read->read.slot = 1;
    read->read.hint = true;
    rig_ask (&rig, read);
    const read_reply_t *told = &rig_only (&rig, MESSAGE_read_reply)->read_reply;
    cr_assert_eq (told->result, RESULT_FOUND);
    cr_assert_eq (told->version, 0);
    rig_close (&rig);
}

/* ---- the fence that comes with a comparison ---- */

static message_t *s_branches (const slot_t *rows, size_t count)
{
    message_t *branches = message_new (MESSAGE_branches);
    branches->branches.nodes.items = memory_new (1, sizeof (number_t));
    branches->branches.nodes.count = 1;
    branches->branches.rows.items = memory_new (count, sizeof *rows);
    branches->branches.rows.count = count;
    for (size_t i = 0; i < count; i++)
        branches->branches.rows.items[i] = rows[i];
    return branches;
}

/*  The replica's version of a slot, from its reply to a read without versions. That reply waits
 *  until the row is on disk. */
static uint64_t s_version (rig_t *rig, uint8_t slot)
{
    message_t *read = rig_read (rig, KEY);
    read->read.versions = rig_versions (0, 0, 0);
    rig_ask (rig, read);
    const commit_queue_t *waiting = &((replica_t *) rig->drive.core)->flushes;
    const message_t *answer = rig->drive.effects.count > 0
                                  ? rig_only (rig, MESSAGE_read_reply)
                                  : waiting->items[waiting->first + waiting->count - 1].message;
    cr_assert_eq (answer->type, MESSAGE_read_reply);
    const slot_list_t *rows = &answer->read_reply.rows;
    cr_assert_eq (rows->count, 3);
    return rows->items[slot].version;
}

/*  The version of a slot that is persisted; 0: none. */
static uint64_t s_loaded (rig_t *rig, uint8_t slot)
{
    load_rows_reply_t loaded = {0};
    uint64_t version = 0;
    cr_assert_eq (metadata_store_load (rig->store, &loaded), STORE_OK);
    for (size_t i = 0; i < loaded.slots.count; i++)
        if (loaded.slots.items[i].slot == slot)
            version = loaded.slots.items[i].version;
    codec_clear (&load_rows_reply_schema, &loaded);
    return version;
}

Test (fence, a_fence_is_on_disk_before_the_hashes_leave_in_each_durability)
{
    static const durability_t durabilities[] = {DURABILITY_BATCH, DURABILITY_PERIODIC,
                                                DURABILITY_NONE};
    const slot_t row = {.slot = 1, .version = 7, .owner = 2, .phase = SLOT_REBUILD};
    for (size_t i = 0; i < 3; i++) {
        rig_t rig;
        rig_open (&rig, durabilities[i]);
        rig_ask (&rig, s_branches (&row, 1));
        rig_silent (&rig);
        cr_assert_eq (s_version (&rig, 1), 7, "it holds at once");
        rig_silent (&rig); /* and is not reported before it is on disk */
        drive_kind (&rig.drive, EVENT_DRAINED);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_branches_reply), 0);
        /* Asked again, nothing is new, and yet it is not on disk. */
        rig_ask (&rig, s_branches (&row, 1));
        rig_silent (&rig);
        drive_kind (&rig.drive, EVENT_DRAINED);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_branches_reply), 0);
        cr_assert_eq (store_flush (rig.store), STORE_OK);
        rig_synced (&rig, store_sequence (rig.store));
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_branches_reply), 2);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_read_reply), 1);
        const branches_reply_t *reply =
            &drive_sent (&rig.drive, MESSAGE_branches_reply, 0)->message->branches_reply;
        cr_assert_eq (reply->result, RESULT_FOUND);
        cr_assert_eq (reply->hashes.count, LIMIT_TREE_WIDTH);
        drive_close (&rig.drive);
        memory_store_cut (rig.store);
        cr_assert_eq (s_loaded (&rig, 1), 7, "it survives whatever comes after the answer");
        rig_restart (&rig, 2);
        rig_close (&rig);
    }
}

Test (fence, hashes_that_bring_no_fence_are_shown_at_once)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    rig_ask (&rig, s_branches (NULL, 0));
    cr_assert_eq (rig_only (&rig, MESSAGE_branches_reply)->branches_reply.result, RESULT_FOUND);
    rig_close (&rig);
}

Test (fence, nothing_older_takes_a_fence_back)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    const slot_t row = {.slot = 1, .version = 7, .owner = 2, .phase = SLOT_REBUILD};
    rig_ask (&rig, s_branches (&row, 1));
    drive_kind (&rig.drive, EVENT_DRAINED);
    rig_synced (&rig, store_sequence (rig.store));
    rig_message (&rig, 0, ROLE_GOSSIP, drive_snapshot (&rig.settings, 3));
    cr_assert_eq (s_version (&rig, 1), 7);
    rig_persist (&rig, (slot_t){.slot = 1, .version = 3, .owner = 2}); /* a late row from gossip */
    rig_persist (&rig, (slot_t){.slot = 2, .version = 3, .owner = 3});
    cr_assert_eq (s_version (&rig, 1), 7);
    cr_assert_eq (s_version (&rig, 2), 3);
    cr_assert_eq (s_loaded (&rig, 1), 7);
    cr_assert_eq (s_loaded (&rig, 2), 3);
    rig_ask (&rig, s_branches (&(slot_t){.slot = 1, .version = 6, .owner = 2}, 1));
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (s_version (&rig, 1), 7);
    rig_ask (&rig, s_branches (&(slot_t){.slot = 1, .version = 8, .owner = 3}, 1));
    rig_message (&rig, 0, ROLE_GOSSIP, drive_snapshot (&rig.settings, 3));
    cr_assert_eq (s_version (&rig, 1), 8);
    cr_assert_eq (s_loaded (&rig, 1), 8);
    size_t noted = ((replica_t *) rig.drive.core)->persisted.count;
    rig_ask (&rig, s_branches (&(slot_t){.slot = 1, .version = 9, .owner = 3}, 1));
    cr_assert_eq (((replica_t *) rig.drive.core)->persisted.count, noted, "in place of the older");
    message_t *shown = drive_snapshot (&rig.settings, 3);
    shown->snapshot.slots.items[1].version = 9;
    shown->snapshot.slots.items[2].version = 3;
    rig_message (&rig, 0, ROLE_GOSSIP, shown);
    cr_assert_eq (((replica_t *) rig.drive.core)->persisted.count, 0);
    rig_close (&rig);
}

Test (fence, a_fence_takes_no_slot_of_ours_and_no_row_that_is_none)
{
    const slot_t rows[] = {
        {.slot = 0, .version = 9, .owner = 2}, /* this node's slot, given to another */
        {.slot = 0, .version = 9, .owner = 1}, /* this node's slot: the local gossip writes it */
        {.slot = 1, .version = 9, .owner = 1}, /* would become this node's slot */
        {.slot = 1, .version = 1, .owner = 3}, /* not newer */
        {.slot = 1, .version = UINT64_MAX, .owner = 2},        /* nothing could ever follow it */
        {.slot = 1, .version = 9, .owner = 2, .phase = 77},    /* no such phase */
        {.partition = 1, .slot = 1, .version = 9, .owner = 2}, /* of another partition */
        {.partition = UINT32_MAX, .slot = 1, .version = 9, .owner = 2},
        {.partition = 0, .slot = UINT8_MAX, .version = 9, .owner = 2},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        rig_t rig;
        rig_open_wide (&rig, DURABILITY_BATCH, 1 + (i == 7));
        uint64_t before = store_sequence (rig.store);
        rig_ask (&rig, s_branches (&rows[i], 1));
        drive_kind (&rig.drive, EVENT_DRAINED);
        const ring_t *ring = ((replica_t *) rig.drive.core)->ring;
        for (uint8_t slot = 0; slot < 3; slot++)
            cr_assert_eq (ring_slot (ring, 0, slot)->version, 1, "row %zu", i);
        cr_assert_eq (store_sequence (rig.store), before, "row %zu", i);
        cr_assert_eq (((replica_t *) rig.drive.core)->persisted.count, 0);
        rig_close (&rig);
    }
}

Test (fence, an_unsound_request_brings_no_fence)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    const slot_t row = {.slot = 1, .version = 7, .owner = 2};
    message_t *bad = s_branches (&row, 1), *theirs = s_branches (&row, 1);
    bad->branches.depth = 3;
    theirs->branches.id.slot = 1;
    rig_ask (&rig, bad);
    cr_assert_eq (rig_only (&rig, MESSAGE_branches_reply)->branches_reply.result, RESULT_REFUSED);
    rig_ask (&rig, theirs);
    cr_assert_eq (rig_only (&rig, MESSAGE_branches_reply)->branches_reply.result, RESULT_REFUSED);
    cr_assert_eq (s_version (&rig, 1), 1);
    rig_close (&rig);
}

/* ---- slots that rebuild ---- */

Test (fence, a_slot_that_rebuilds_takes_writes_and_answers_no_read)
{
    for (slot_phase_t phase = SLOT_REBUILD; phase <= SLOT_DOUBT; phase++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        cr_assert_eq (s_replicated (&rig, s_state (4, (slot_version_list_t){0}))->version, 1);
        rig_persist (&rig, (slot_t){.version = 2, .owner = 1, .phase = phase});
        const replicate_reply_t *stored = s_replicated (&rig, s_state (5, rig_versions (2, 1, 1)));
        cr_assert_eq (stored->result, RESULT_STORED);
        cr_assert_eq (stored->version, 2);
        context_t context = rig_minted (&rig, rig_mint (&rig, "milk", &NOTHING));
        context_clear (&context);
        rig_synced (&rig, store_sequence (rig.store));
        rig_ask (&rig, rig_read (&rig, KEY));
        const read_reply_t *told = &rig_only (&rig, MESSAGE_read_reply)->read_reply;
        cr_assert_eq (told->result, RESULT_REFUSED);
        cr_assert_eq (told->status, STATUS_UNAVAILABLE);
        cr_assert_eq (told->version, 2);
        cr_assert_eq (told->rows.count + told->state.size, 0);
        rig_ask (&rig, s_scan ((slot_version_list_t){0}));
        const scan_reply_t *page = &rig_only (&rig, MESSAGE_scan_reply)->scan_reply;
        cr_assert_eq (page->result, RESULT_REFUSED);
        cr_assert_eq (page->status, STATUS_UNAVAILABLE);
        cr_assert_eq (page->keys.count, 0);
        /* It still serves its data to other nodes that rebuild. */
        message_t *roots = message_new (MESSAGE_roots);
        roots->roots.ids.items = memory_new (1, sizeof (slot_id_t));
        roots->roots.ids.count = 1;
        rig_ask (&rig, roots);
        cr_assert (rig_only (&rig, MESSAGE_roots_reply)->roots_reply.roots.items[0].served);
        rig_ask (&rig, s_branches (NULL, 0));
        cr_assert_eq (rig_only (&rig, MESSAGE_branches_reply)->branches_reply.result, RESULT_FOUND);
        message_t *fetch = message_new (MESSAGE_fetch);
        fetch->fetch.keys.items = memory_new (1, sizeof (hash_t));
        fetch->fetch.keys.items[0].hash = hash_bytes (bytes_text (KEY));
        fetch->fetch.keys.count = 1;
        rig_ask (&rig, fetch);
        cr_assert_eq (rig_only (&rig, MESSAGE_fetch_reply)->fetch_reply.copies.count, 1);
        rig_persist (&rig, (slot_t){.version = 3, .owner = 1});
        cr_assert_eq (rig_siblings (&rig), 3);
        rig_close (&rig);
    }
}

/* ---- damaged records ---- */

static uint64_t s_root (const rig_t *rig)
{
    return merkle_hash (&((replica_t *) rig->drive.core)->records.merkle, 0, 0, 0);
}

static size_t s_doubts (rig_t *rig, message_t *message)
{
    rig_ask (rig, message);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_slot_damaged, 0);
    if (effect != NULL) {
        cr_assert_eq (effect->to.node, 0);
        cr_assert_eq (effect->to.role, ROLE_GOSSIP);
        cr_assert_eq (effect->message->slot_damaged.id.slot, 0);
        cr_assert_eq (effect->message->slot_damaged.version, 1);
    }
    size_t refused = 0;
    for (size_t i = 0; i < rig->drive.effects.count; i++) {
        const effect_t *sent = &rig->drive.effects.items[i];
        if (sent->kind != EFFECT_SEND)
            continue;
        refused += sent->message->type == MESSAGE_read_reply &&
                   sent->message->read_reply.status == STATUS_INTERNAL;
        refused += sent->message->type == MESSAGE_mint_reply &&
                   sent->message->mint_reply.status == STATUS_INTERNAL;
        refused += sent->message->type == MESSAGE_replicate_reply &&
                   sent->message->replicate_reply.status == STATUS_INTERNAL;
        refused += sent->message->type == MESSAGE_fetch_reply &&
                   sent->message->fetch_reply.status == STATUS_INTERNAL;
    }
    cr_assert_eq (refused, 1);
    return drive_sent_count (&rig->drive, MESSAGE_slot_damaged);
}

static message_t *s_fetch (void)
{
    message_t *fetch = message_new (MESSAGE_fetch);
    fetch->fetch.keys.items = memory_new (1, sizeof (hash_t));
    fetch->fetch.keys.items[0].hash = hash_bytes (bytes_text (KEY));
    fetch->fetch.keys.count = 1;
    return fetch;
}

Test (fence, damage_in_a_ready_slot_is_told_to_gossip_at_most_once_a_second)
{
    for (int header = 0; header < 2; header++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        s_replicated (&rig, s_state (4, (slot_version_list_t){0}));
        damage_record (rig.store, place_of (1, bytes_text (KEY)), header);
        cr_assert_eq (s_doubts (&rig, rig_read (&rig, KEY)), 1);
        cr_assert_eq (s_doubts (&rig, rig_mint (&rig, "milk", &NOTHING)), 0);
        cr_assert_eq (s_doubts (&rig, s_state (5, (slot_version_list_t){0})), 0);
        drive_tick (&rig.drive, 999999);
        cr_assert_eq (s_doubts (&rig, s_fetch ()), 0);
        drive_tick (&rig.drive, 1);
        cr_assert_eq (s_doubts (&rig, s_fetch ()), 1);
        drive_kind (&rig.drive, EVENT_DRAINED);
        cr_assert_neq (s_root (&rig), 0, "nothing was deleted");
        rig_close (&rig);
    }
}

Test (fence, damage_counts_as_absent_once_the_slot_rebuilds)
{
    for (int kind = 0; kind < 8; kind++) {
        bool header = kind & 1, noticed = kind & 2, write = kind & 4;
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        s_replicated (&rig, s_state (4, (slot_version_list_t){0}));
        damage_record (rig.store, place_of (1, bytes_text (KEY)), header);
        if (noticed)
            s_doubts (&rig, rig_read (&rig, KEY));
        rig_persist (&rig, (slot_t){.version = 2, .owner = 1, .phase = SLOT_REBUILD});
        if (!noticed) { /* else it might have been merged already, and be missing for good */
            rig_ask (&rig, s_fetch ());
            cr_assert_eq (
                drive_sent (&rig.drive, MESSAGE_slot_damaged, 0)->message->slot_damaged.version, 2);
            cr_assert_neq (s_root (&rig), 0);
            rig_persist (&rig, (slot_t){.version = 3, .owner = 1, .phase = SLOT_REBUILD});
        }
        cr_assert_eq (s_root (&rig), 0, "at once, or its hash would say that all is well");
        if (write)
            cr_assert_eq (s_replicated (&rig, s_state (5, (slot_version_list_t){0}))->result,
                          RESULT_STORED);
        else {
            rig_ask (&rig, s_fetch ());
            const fetch_reply_t *reply = &rig_only (&rig, MESSAGE_fetch_reply)->fetch_reply;
            cr_assert_eq (reply->result, RESULT_FOUND);
            cr_assert_eq (reply->covered, 1);
            cr_assert_eq (reply->copies.count, 0);
            cr_assert_eq (s_root (&rig), 0);
        }
        rig_persist (&rig, (slot_t){.version = 4, .owner = 1});
        cr_assert_eq (rig_siblings (&rig), write, "kind %d", kind);
        const records_t *records = &((replica_t *) rig.drive.core)->records;
        cr_assert_eq (records->keys, write);
        cr_assert_eq (((replica_t *) rig.drive.core)->damage.count, 0);
        rig_close (&rig);
    }
}

/*  The other slots may hold the only copy. The damaged slot is rebuilt, and the record does not
 *  count as absent. */
Test (fence, damage_beside_slots_that_are_rebuilt_stays_damage_and_has_the_slot_rebuilt)
{
    for (int kind = 0; kind < 4; kind++) {
        bool header = kind & 1, again = kind & 2;
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        s_replicated (&rig, s_state (4, (slot_version_list_t){0}));
        message_t *snapshot = drive_snapshot (&rig.settings, 3);
        for (size_t i = 1; i < 3; i++) {
            snapshot->snapshot.slots.items[i].version = 2;
            snapshot->snapshot.slots.items[i].phase = SLOT_REBUILD;
        }
        snapshot->snapshot.version = ring_sum (&snapshot->snapshot);
        drive_message (&rig.drive, 0, ROLE_GOSSIP, snapshot);
        damage_record (rig.store, place_of (1, bytes_text (KEY)), header);
        cr_assert_eq (s_doubts (&rig, rig_mint (&rig, "milk", &NOTHING)), 1);
        rig_persist (&rig, (slot_t){.version = 2, .owner = 1, .phase = SLOT_REBUILD});
        cr_assert_neq (s_root (&rig), 0, "others hear of it");
        if (again)
            s_replicated (&rig, s_state (5, (slot_version_list_t){0}));
        rig_ask (&rig, s_fetch ());
        const fetch_reply_t *reply = &rig_only (&rig, MESSAGE_fetch_reply)->fetch_reply;
        object_t object;
        cr_assert_eq (reply->copies.count, 1);
        cr_assert_eq (object_decode (reply->copies.items[0].state, &object), 0);
        cr_assert_eq (object_is_damaged (&object), !again, "a value that another one has is shown");
        object_clear (&object);
        rig_close (&rig);
    }
}

Test (fence, what_was_written_over_damage_is_not_deleted_with_it)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_replicated (&rig, s_state (4, (slot_version_list_t){0}));
    damage_record (rig.store, place_of (1, bytes_text (KEY)), false);
    s_doubts (&rig, rig_read (&rig, KEY));
    message_t *persist = message_new (MESSAGE_persist_rows);
    persist->persist_rows.slots.items = memory_new (1, sizeof (slot_t));
    persist->persist_rows.slots.items[0] =
        (slot_t){.version = 2, .owner = 1, .phase = SLOT_REBUILD};
    persist->persist_rows.slots.count = 1;
    rig_message (&rig, 0, ROLE_GOSSIP, persist);
    rig_ask (&rig, s_state (5, (slot_version_list_t){0})); /* in the same batch */
    drive_kind (&rig.drive, EVENT_DRAINED);
    rig_synced (&rig, store_sequence (rig.store));
    rig_persist (&rig, (slot_t){.version = 3, .owner = 1});
    cr_assert_eq (rig_siblings (&rig), 1);
    rig_close (&rig);
}

Test (fence, a_leaf_shows_no_record_whose_header_is_damaged_and_gossip_hears_of_it)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_replicated (&rig, s_state (4, (slot_version_list_t){0}));
    damage_record (rig.store, place_of (1, bytes_text (KEY)), true);
    message_t *leaves = message_new (MESSAGE_leaves);
    leaves->leaves.leaves.items = memory_new (1, sizeof (number_t));
    leaves->leaves.leaves.items[0].number = merkle_node (1, 3, hash_bytes (bytes_text (KEY)));
    leaves->leaves.leaves.count = 1;
    rig_ask (&rig, leaves);
    const leaves_reply_t *reply =
        &drive_sent (&rig.drive, MESSAGE_leaves_reply, 0)->message->leaves_reply;
    cr_assert_eq (reply->result, RESULT_FOUND);
    cr_assert_eq (reply->entries.count, 0);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_slot_damaged), 1);
    rig_close (&rig);
}
