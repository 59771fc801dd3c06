/*  test_damaged_record.c - an unreadable record without another copy never counts as absent, and
 *  any put or delete replaces it. If another node owns the slot, its state replaces the damaged
 *  copy.
 */
#include "damage.h"
#include "replica_rig.h"

static place_t s_place (void)
{
    return place_of (1, bytes_text (KEY));
}

/*  A node that is alone, with a value and the context that its writer got. */
static context_t s_open (rig_t *rig, bool header)
{
    memset (rig, 0, sizeof *rig);
    rig->settings = drive_settings (1, 1, 1, 1);
    rig->store = memory_store_new (DURABILITY_BATCH);
    drive_open (&rig->drive, &replica_role, &rig->settings, rig->store, 1);
    drive_kind (&rig->drive, EVENT_START);
    drive_message (&rig->drive, 0, ROLE_GOSSIP, drive_snapshot (&rig->settings, 1));
    context_t context = rig_minted (rig, rig_mint (rig, "milk", &NOTHING));
    rig_synced (rig, store_sequence (rig->store));
    damage_record (rig->store, s_place (), header);
    return context;
}

/*  The stored state, which the caller owns. */
static object_t s_stored (const rig_t *rig, bytes_t *frame)
{
    replica_t *replica = rig->drive.core;
    stored_t record;
    object_t object;
    cr_assert_eq (records_load (&replica->records, s_place (), &record), STORE_OK);
    *frame = bytes_copy (record.object.data, record.object.size);
    cr_assert_eq (object_decode (*frame, &object), 0);
    return object;
}

static void s_clear (object_t *object, bytes_t *frame)
{
    object_clear (object);
    bytes_clear (frame);
}

static void s_read (rig_t *rig)
{
    rig_ask (rig, rig_read (rig, KEY));
    const read_reply_t *reply =
        &drive_sent (&rig->drive, MESSAGE_read_reply, 0)->message->read_reply;
    object_t object;
    cr_assert_eq (reply->result, RESULT_FOUND);
    cr_assert_eq (object_decode (reply->state, &object), 0);
    cr_assert (object_is_damaged (&object));
    object_clear (&object);
    drive_kind (&rig->drive, EVENT_DRAINED);
}

/*  Mints over a damaged record, which is logged and reported to gossip. The caller owns the
 *  returned context. */
static context_t s_mint (rig_t *rig, message_t *mint)
{
    context_t context;
    rig_ask (rig, mint);
    drive_kind (&rig->drive, EVENT_DRAINED);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_mint_reply, 0);
    cr_assert_not_null (effect);
    cr_assert_eq (effect->message->mint_reply.status, STATUS_OK);
    codec_copy (&context_schema, &effect->message->mint_reply.context, &context);
    return context;
}

Test (damaged_record, damage_without_another_copy_stays_damage)
{
    for (int header = 0; header < 2; header++) {
        rig_t rig;
        context_t context = s_open (&rig, header);
        s_read (&rig);
        s_read (&rig);
        const records_t *records = &((replica_t *) rig.drive.core)->records;
        cr_assert_eq (records->keys, 1);
        cr_assert_eq (records->tombstones, 0);
        drive_close (&rig.drive);
        drive_open (&rig.drive, &replica_role, &rig.settings, rig.store, 2);
        drive_kind (&rig.drive, EVENT_START);
        drive_message (&rig.drive, 0, ROLE_GOSSIP, drive_snapshot (&rig.settings, 1));
        s_read (&rig);
        context_clear (&context);
        rig_close (&rig);
    }
}

Test (damaged_record, a_put_writes_it_anew)
{
    for (int kind = 0; kind < 8; kind++) {
        bool header = kind & 1, read = kind & 2, blind = kind & 4;
        rig_t rig;
        context_t before = s_open (&rig, header);
        dot_t lost = before.vv.items[0];
        if (read)
            s_read (&rig);
        context_t after = s_mint (&rig, rig_mint (&rig, "tea", blind ? &NOTHING : &before));
        bytes_t frame;
        object_t object = s_stored (&rig, &frame);
        cr_assert_eq (object.siblings.count, 1, "kind %d", kind);
        const sibling_t *sibling = &object.siblings.items[0];
        cr_assert (bytes_equal (sibling->value, bytes_text ("tea")));
        cr_assert_neq (sibling->dot.actor, lost.actor, "it has forgotten what that made here");
        cr_assert_not (context_covers (&before, sibling->dot), "who read the old one replaces it");
        cr_assert (context_covers (&after, sibling->dot));
        cr_assert_eq (((replica_t *) rig.drive.core)->records.keys, 1);
        s_clear (&object, &frame);
        context_clear (&before);
        context_clear (&after);
        rig_close (&rig);
    }
}

Test (damaged_record, a_delete_takes_it_out)
{
    for (int header = 0; header < 2; header++) {
        rig_t rig;
        context_t before = s_open (&rig, header);
        message_t *mint = rig_mint (&rig, "", &NOTHING);
        mint->mint.remove = true;
        context_t after = s_mint (&rig, mint);
        bytes_t frame;
        object_t object = s_stored (&rig, &frame);
        cr_assert_eq (object.siblings.count, 0);
        cr_assert_eq (((replica_t *) rig.drive.core)->records.keys, 0);
        s_clear (&object, &frame);
        context_clear (&before);
        context_clear (&after);
        rig_close (&rig);
    }
}

/*  As for a moving slot: the tree differs from a tree without the key, also after a restart. */
Test (damaged_record, who_compares_gets_it)
{
    for (int header = 0; header < 2; header++) {
        rig_t rig;
        context_t before = s_open (&rig, header);
        drive_close (&rig.drive);
        drive_open (&rig.drive, &replica_role, &rig.settings, rig.store, 2);
        drive_kind (&rig.drive, EVENT_START);
        drive_message (&rig.drive, 0, ROLE_GOSSIP, drive_snapshot (&rig.settings, 1));
        const merkle_t *merkle = &((replica_t *) rig.drive.core)->records.merkle;
        cr_assert_neq (merkle_hash (merkle, 0, 0, 0), 0);
        size_t entries = 0;
        for (int tries = 0; tries < 2 && entries == 0; tries++) {
            message_t *leaves = message_new (MESSAGE_leaves);
            leaves->leaves.leaves.items = memory_new (1, sizeof (number_t));
            leaves->leaves.leaves.items[0].number =
                merkle_node (1, merkle->depth, hash_bytes (bytes_text (KEY)));
            leaves->leaves.leaves.count = 1;
            rig_ask (&rig, leaves);
            const leaves_reply_t *reply =
                &drive_sent (&rig.drive, MESSAGE_leaves_reply, 0)->message->leaves_reply;
            cr_assert (reply->result == RESULT_FOUND || tries == 0);
            entries = reply->entries.count;
        }
        cr_assert_eq (entries, 1);
        message_t *fetch = message_new (MESSAGE_fetch);
        fetch->fetch.keys.items = memory_new (1, sizeof (hash_t));
        fetch->fetch.keys.items[0].hash = hash_bytes (bytes_text (KEY));
        fetch->fetch.keys.count = 1;
        rig_ask (&rig, fetch);
        const fetch_reply_t *reply =
            &drive_sent (&rig.drive, MESSAGE_fetch_reply, 0)->message->fetch_reply;
        object_t object;
        cr_assert_eq (reply->copies.count, 1);
        cr_assert_eq (object_decode (reply->copies.items[0].state, &object), 0);
        cr_assert (object_is_damaged (&object));
        object_clear (&object);
        context_clear (&before);
        rig_close (&rig);
    }
}

/*  The slot moves to this node. The owner's state replaces an old, damaged copy. */
Test (damaged_record, a_damaged_copy_of_another_s_slot_gives_way)
{
    for (int header = 0; header < 2; header++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        context_t before = rig_minted (&rig, rig_mint (&rig, "milk", &NOTHING));
        rig_synced (&rig, store_sequence (rig.store));
        damage_record (rig.store, s_place (), header);
        message_t *snapshot = drive_snapshot (&rig.settings, 3);
        snapshot->snapshot.slots.items[0].owner = PEER;
        snapshot->snapshot.slots.items[0].pending = 1;
        snapshot->snapshot.slots.items[0].version = 2;
        snapshot->snapshot.slots.items[1].owner = 3;
        snapshot->snapshot.slots.items[2].owner = 0;
        snapshot->snapshot.version = ring_sum (&snapshot->snapshot);
        drive_message (&rig.drive, 0, ROLE_GOSSIP, snapshot);
        const uint64_t actors[] = {7};
        message_t *replicate = rig_replicate (actors, 1, "tea");
        rig_ask (&rig, replicate);
        drive_kind (&rig.drive, EVENT_DRAINED);
        bytes_t frame;
        object_t object = s_stored (&rig, &frame);
        cr_assert_eq (object.siblings.count, 1);
        s_clear (&object, &frame);
        context_clear (&before);
        rig_close (&rig);
    }
}
