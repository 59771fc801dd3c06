/*  test_hint_writes.c - the replica as a fallback: storing, reading and minting hints, and listing
 *  and dropping them for the handoff.
 */
#include "replica_rig.h"

static message_t *s_hint (uint8_t slot, uint64_t actor)
{
    message_t *message = rig_replicate (&actor, 1, "v");
    message->replicate.slot = slot;
    message->replicate.hint = true;
    return message;
}

/*  Merges a state into the hint; the reply, which is a view. */
static const replicate_reply_t *s_hinted (rig_t *rig, uint8_t slot, uint64_t actor)
{
    rig_ask (rig, s_hint (slot, actor));
    if (rig->drive.effects.count == 0) {
        drive_kind (&rig->drive, EVENT_DRAINED);
        cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_replicate_reply), 0, "only on disk");
        rig_synced (rig, store_sequence (rig->store));
    }
    /* Others may have waited for the same flush. */
    size_t last = drive_sent_count (&rig->drive, MESSAGE_replicate_reply);
    cr_assert_gt (last, 0);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_replicate_reply, last - 1);
    cr_assert_eq (effect->message->replicate_reply.request, 4);
    return &effect->message->replicate_reply;
}

/*  Reads the hint for that slot; `object` is to be cleared with `frame`. */
static result_t s_read_hint (rig_t *rig, uint8_t slot, object_t *object, bytes_t *frame)
{
    message_t *read = rig_read (rig, KEY);
    read->read.slot = slot;
    read->read.hint = true;
    rig_ask (rig, read);
    const read_reply_t *reply = &rig_only (rig, MESSAGE_read_reply)->read_reply;
    cr_assert_eq (reply->slot, slot);
    *frame = bytes_copy (reply->state.data, reply->state.size);
    cr_assert_eq (object_decode (*frame, object), 0);
    return reply->result;
}

static size_t s_hint_siblings (rig_t *rig, uint8_t slot)
{
    object_t object;
    bytes_t frame;
    s_read_hint (rig, slot, &object, &frame);
    size_t count = object.siblings.count;
    object_clear (&object);
    bytes_clear (&frame);
    return count;
}

static store_stats_reply_t s_store_stats (rig_t *rig)
{
    rig_ask (rig, message_new (MESSAGE_store_stats));
    return rig_only (rig, MESSAGE_store_stats_reply)->store_stats_reply;
}

/*  The only hint, as the handoff gets it; to be destroyed. */
static message_t *s_page (rig_t *rig)
{
    message_t *page = message_new (MESSAGE_hint_page);
    page->hint_page.request = 5;
    page->hint_page.limit = 10;
    rig_message (rig, 0, ROLE_HANDOFF, page);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_hint_page_reply, 0);
    cr_assert_not_null (effect);
    cr_assert_eq (effect->to.node, 0);
    cr_assert_eq (effect->to.role, ROLE_HANDOFF);
    cr_assert_eq (effect->message->hint_page_reply.request, 5);
    return message_copy (effect->message);
}

/*  Tells the replica that all hints of that page were delivered. */
static void s_delivered (rig_t *rig, const message_t *page)
{
    const hint_list_t *hints = &page->hint_page_reply.hints;
    message_t *drop = message_new (MESSAGE_hint_drop);
    drop->hint_drop.hints.items = memory_new (hints->count, sizeof (hint_id_t));
    for (size_t i = 0; i < hints->count; i++)
        codec_copy (&hint_id_schema, &hints->items[i].id, &drop->hint_drop.hints.items[i]);
    drop->hint_drop.hints.count = hints->count;
    rig_message (rig, 0, ROLE_HANDOFF, drop);
    rig_silent (rig);
}

Test (hint_writes, states_for_another_slot_are_kept_apart)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    object_t object;
    bytes_t frame;
    cr_assert_eq (s_read_hint (&rig, 1, &object, &frame), RESULT_ABSENT);
    cr_assert_eq (s_hinted (&rig, 1, 5)->result, RESULT_STORED);
    cr_assert_eq (s_hinted (&rig, 1, 6)->result, RESULT_STORED);
    cr_assert_eq (s_hinted (&rig, 2, 7)->result, RESULT_STORED);
    cr_assert_eq (s_read_hint (&rig, 1, &object, &frame), RESULT_FOUND);
    cr_assert_eq (object.siblings.count, 2, "merged");
    object_clear (&object);
    bytes_clear (&frame);
    cr_assert_eq (s_hint_siblings (&rig, 2), 1);
    cr_assert_eq (rig_siblings (&rig), 0, "never in its own slot");
    store_stats_reply_t stats = s_store_stats (&rig);
    cr_assert_eq (stats.keys + stats.tombstones, 0);
    cr_assert_eq (stats.hints, 2);
    cr_assert_eq (stats.hints_stored, 2);
    rig.drive.wall_ms += 90000;
    cr_assert_eq (s_store_stats (&rig).hint_oldest, 90);
    (void) store_flush (rig.store);
    memory_store_kill (rig.store);
    drive_close (&rig.drive);
    rig_restart (&rig, 2);
    cr_assert_eq (s_store_stats (&rig).hints, 2);
    cr_assert_eq (s_hint_siblings (&rig, 1), 2, "an acknowledged hint survives a kill");
    rig_close (&rig);
}

Test (hint_writes, one_for_its_own_slot_is_refused)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    const replicate_reply_t *reply = s_hinted (&rig, 0, 5);
    cr_assert_eq (reply->result, RESULT_REFUSED);
    cr_assert_eq (reply->status, STATUS_UNAVAILABLE);
    message_t *mint = rig_mint (&rig, "milk", &NOTHING);
    mint->mint.hint = true;
    rig_refused (&rig, mint, STATUS_UNAVAILABLE);
    object_t object;
    bytes_t frame;
    cr_assert_eq (s_read_hint (&rig, 0, &object, &frame), RESULT_REFUSED);
    reply = s_hinted (&rig, LIMIT_N - 1, 5);
    cr_assert_eq (reply->result, RESULT_REFUSED, "there is no such slot");
    cr_assert_eq (s_store_stats (&rig).hints, 0);
    rig_close (&rig);
}

Test (hint_writes, what_passes_the_limit_is_refused_and_none_is_evicted)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    drive_close (&rig.drive);
    rig.settings.hints_bytes = 300;
    rig_restart (&rig, 1);
    cr_assert_eq (s_hinted (&rig, 1, 5)->result, RESULT_STORED);
    message_t *mint = rig_mint (&rig,
                                "a value that has more than two hundred bytes: "
                                "0123456789012345678901234567890123456789012345678901234567"
                                "0123456789012345678901234567890123456789012345678901234567"
                                "0123456789012345678901234567890123456789012345678901234567",
                                &NOTHING);
    mint->mint.slot = 2;
    mint->mint.hint = true;
    rig_refused (&rig, mint, STATUS_OVERLOADED);
    for (uint64_t actor = 6; actor < 30; actor++)
        s_hinted (&rig, 1, actor);
    const replicate_reply_t *reply = s_hinted (&rig, 2, 5);
    cr_assert_eq (reply->result, RESULT_REFUSED);
    cr_assert_eq (reply->status, STATUS_OVERLOADED);
    cr_assert_geq (s_hint_siblings (&rig, 1), 1);
    cr_assert_eq (s_store_stats (&rig).hints, 1);
    mint = rig_mint (&rig, "milk", &NOTHING);
    context_t context = rig_minted (&rig, mint);
    context_clear (&context);
    rig_close (&rig);
}

Test (hint_writes, a_full_disk_takes_none_and_lets_go)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_hinted (&rig, 1, 5);
    message_t *page = s_page (&rig);
    rig_message (&rig, 0, ROLE_MONITOR, message_new (MESSAGE_host_stats));
    cr_assert_eq (s_hinted (&rig, 2, 5)->status, STATUS_READ_ONLY);
    s_delivered (&rig, page);
    cr_assert_eq (s_store_stats (&rig).hints, 0);
    message_destroy (&page);
    rig_close (&rig);
}

/* ---- mints ---- */

/*  Mints into the hint for slot 1; the new version's dot. */
static dot_t s_mint_hint (rig_t *rig, const char *value, const context_t *context, context_t *told)
{
    message_t *mint = rig_mint (rig, value, context);
    mint->mint.slot = 1;
    mint->mint.hint = true;
    context_t reply = rig_minted (rig, mint);
    object_t object;
    bytes_t frame;
    cr_assert_eq (s_read_hint (rig, 1, &object, &frame), RESULT_FOUND);
    dot_t dot = {0};
    for (size_t i = 0; i < object.siblings.count; i++)
        if (bytes_equal (object.siblings.items[i].value, bytes_text (value)))
            dot = object.siblings.items[i].dot;
    cr_assert_neq (dot.actor, 0);
    cr_assert (context_covers (&reply, dot));
    object_clear (&object);
    bytes_clear (&frame);
    if (told != NULL)
        *told = reply;
    else
        context_clear (&reply);
    return dot;
}

Test (hint_writes, a_fallback_mints_under_an_actor_that_its_hint_takes_along)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    context_t own = rig_minted (&rig, rig_mint (&rig, "own", &NOTHING)), told;
    dot_t first = s_mint_hint (&rig, "milk", &NOTHING, NULL);
    cr_assert_neq (first.actor, own.vv.items[0].actor, "not the one of its own slot");
    dot_t second = s_mint_hint (&rig, "eggs", &NOTHING, &told);
    cr_assert_eq (second.actor, first.actor, "a fresh one for each mint lets contexts grow");
    cr_assert_gt (second.counter, first.counter);
    cr_assert_eq (s_hint_siblings (&rig, 1), 3, "who makes a version has seen its own record too");
    /* Something else of that key comes in between. */
    s_hinted (&rig, 1, 77);
    cr_assert_eq (s_mint_hint (&rig, "bread", &NOTHING, NULL).actor, first.actor);
    cr_assert_eq (s_hint_siblings (&rig, 1), 5);
    /* After delivery, the hint is gone, and so is all record of its dots. */
    message_t *page = s_page (&rig);
    s_delivered (&rig, page);
    cr_assert_eq (s_store_stats (&rig).hints_delivered, 1);
    dot_t fresh = s_mint_hint (&rig, "flour", &NOTHING, NULL);
    cr_assert_neq (fresh.actor, first.actor, "mistake 3: its dots would come twice");
    cr_assert_eq (s_hint_siblings (&rig, 1), 2);
    message_destroy (&page);
    context_clear (&own);
    context_clear (&told);
    rig_close (&rig);
}

Test (hint_writes, a_hint_of_a_former_process_is_gone_on_with_under_a_fresh_actor)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    dot_t first = s_mint_hint (&rig, "milk", &NOTHING, NULL);
    drive_close (&rig.drive);
    rig_restart (&rig, 2);
    dot_t second = s_mint_hint (&rig, "eggs", &NOTHING, NULL);
    cr_assert_neq (second.actor, first.actor);
    cr_assert_eq (s_hint_siblings (&rig, 1), 2);
    rig_close (&rig);
}

Test (hint_writes, who_has_seen_more_of_the_actor_than_it_made_gets_another)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    context_t told;
    dot_t first = s_mint_hint (&rig, "milk", &NOTHING, &told);
    cr_assert_eq (told.vv.count, 1);
    told.vv.items[0].counter += 5;
    dot_t second = s_mint_hint (&rig, "eggs", &told, NULL);
    cr_assert_neq (second.actor, first.actor);
    context_clear (&told);
    rig_close (&rig);
}

Test (hint_writes, a_delete_goes_into_the_hint)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    context_t told;
    s_mint_hint (&rig, "milk", &NOTHING, &told);
    message_t *removal = rig_mint (&rig, "", &told);
    removal->mint.slot = 1;
    removal->mint.hint = true;
    removal->mint.remove = true;
    context_t gone = rig_minted (&rig, removal);
    object_t object;
    bytes_t frame;
    cr_assert_eq (s_read_hint (&rig, 1, &object, &frame), RESULT_FOUND);
    cr_assert_eq (object.siblings.count, 0);
    object_clear (&object);
    bytes_clear (&frame);
    context_clear (&told);
    context_clear (&gone);
    rig_close (&rig);
}

/* ---- for the handoff ---- */

Test (hint_writes, an_overwrite_during_the_delivery_keeps_the_hint)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_hinted (&rig, 1, 5);
    message_t *page = s_page (&rig);
    const hint_list_t *hints = &page->hint_page_reply.hints;
    cr_assert_eq (hints->count, 1);
    cr_assert_eq (hints->items[0].id.slot, 1);
    cr_assert (bytes_equal (hints->items[0].id.key, bytes_text (KEY)));
    cr_assert_eq (hints->items[0].id.hash, hash_bytes (hints->items[0].state));
    s_hinted (&rig, 1, 6);
    s_delivered (&rig, page);
    cr_assert_eq (s_hint_siblings (&rig, 1), 2);
    cr_assert_eq (s_store_stats (&rig).hints_delivered, 0);
    message_destroy (&page);
    page = s_page (&rig);
    s_delivered (&rig, page);
    cr_assert_eq (s_hint_siblings (&rig, 1), 0);
    store_stats_reply_t stats = s_store_stats (&rig);
    cr_assert_eq (stats.hints, 0);
    cr_assert_eq (stats.hints_delivered, 1);
    s_delivered (&rig, page); /* a duplicate */
    cr_assert_eq (s_store_stats (&rig).hints_delivered, 1);
    message_destroy (&page);
    rig_close (&rig);
}

Test (hint_writes, a_delivery_is_acknowledged_with_the_hash_of_what_came)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    context_t context = rig_minted (&rig, rig_mint (&rig, "milk", &NOTHING));
    rig_synced (&rig, store_sequence (rig.store));
    const uint64_t actors[] = {5};
    message_t *replicate = rig_replicate (actors, 1, "v");
    uint64_t hash = hash_bytes (replicate->replicate.state);
    rig_stamp (&rig, replicate);
    rig_message (&rig, PEER, ROLE_HANDOFF, replicate);
    drive_kind (&rig.drive, EVENT_DRAINED);
    rig_synced (&rig, store_sequence (rig.store));
    effect_t *effect = drive_sent (&rig.drive, MESSAGE_replicate_reply, 0);
    cr_assert_not_null (effect);
    cr_assert_eq (effect->to.role, ROLE_HANDOFF);
    cr_assert_eq (effect->message->replicate_reply.hash, hash, "not of what it became");
    cr_assert_eq (rig_siblings (&rig), 2);
    /* The local handoff delivers it when this node has become the slot's owner. */
    rig_message (&rig, 0, ROLE_HANDOFF, rig_replicate (actors, 1, "v"));
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (drive_sent (&rig.drive, MESSAGE_replicate_reply, 0)->to.node, 0);
    context_clear (&context);
    rig_close (&rig);
}

/*  Corrupts the stored hint for slot 1, or its key. */
static void s_damage (rig_t *rig, bool key)
{
    place_t place = place_of (1, bytes_text (KEY));
    uint8_t data[RECORD_HINT_KEY_BYTES];
    bytes_t at = record_hint_key (data, place.partition, 1, place.hash, place.key), value;
    cr_assert_eq (store_get (rig->store, STORE_HINTS, at, &value), STORE_OK);
    bytes_t copy = bytes_copy (value.data, value.size);
    if (key) {
        cr_assert_eq (store_delete (rig->store, STORE_HINTS, at), STORE_OK);
        data[at.size - 1] ^= 1;
    } else
        copy.data[copy.size - 1] ^= 1;
    cr_assert_eq (store_put (rig->store, STORE_HINTS, at, copy), STORE_OK);
    bytes_clear (&copy);
}

/*  The damaged hint is useless, and would keep this node from leaving. */
Test (hint_writes, damaged_ones_go_where_others_have_the_key)
{
    for (int key = 0; key < 2; key++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        s_hinted (&rig, 1, 5);
        s_damage (&rig, key);
        message_t *page = s_page (&rig);
        cr_assert_eq (page->hint_page_reply.hints.count, 0);
        cr_assert_eq (drive_count (&rig.drive, EFFECT_LOG), 1);
        message_destroy (&page);
        cr_assert_eq (s_store_stats (&rig).hints, 0);
        rig_close (&rig);
    }
}

Test (hint_writes, a_damaged_one_is_made_again_from_the_other_copies_here)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_hinted (&rig, 1, 5);
    s_damage (&rig, false);
    s_hinted (&rig, 2, 6);
    rig_ask (&rig, rig_replicate (&(uint64_t){7}, 1, "v"));
    drive_kind (&rig.drive, EVENT_DRAINED);
    uint64_t sole = s_store_stats (&rig).hints_sole;
    message_t *page = s_page (&rig);
    message_destroy (&page);
    cr_assert_gt (s_store_stats (&rig).hints_sole, sole, "the lag learns of the loss");
    page = s_page (&rig);
    const hint_t *hint = &page->hint_page_reply.hints.items[0];
    object_t object;
    cr_assert_eq (hint->id.slot, 1);
    cr_assert_eq (object_decode (hint->state, &object), 0);
    cr_assert_eq (object.siblings.count, 2);
    object_clear (&object);
    message_destroy (&page);
    rig_close (&rig);
}

Test (hint_writes, a_damaged_one_gives_way_to_the_next)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_hinted (&rig, 1, 5);
    s_damage (&rig, false);
    rig_ask (&rig, s_hint (1, 6));
    drive_kind (&rig.drive, EVENT_DRAINED);
    cr_assert_eq (s_hint_siblings (&rig, 1), 1);
    cr_assert_eq (s_store_stats (&rig).hints, 1);
    rig_close (&rig);
}

/*  The hint may have been the only copy. The owner is told of the loss, and a get fails. */
Test (hint_writes, where_nobody_has_the_key_word_of_the_loss_is_delivered)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_hinted (&rig, 1, 5);
    message_t *snapshot = drive_snapshot (&rig.settings, 3);
    snapshot->snapshot.slots.items[0].owner = snapshot->snapshot.slots.items[2].owner = 0;
    snapshot->snapshot.slots.items[0].version = snapshot->snapshot.slots.items[2].version = 2;
    snapshot->snapshot.version = ring_sum (&snapshot->snapshot);
    drive_message (&rig.drive, 0, ROLE_GOSSIP, snapshot);
    s_damage (&rig, false);
    message_t *page = s_page (&rig);
    message_destroy (&page);
    page = s_page (&rig);
    object_t object;
    cr_assert_eq (page->hint_page_reply.hints.count, 1);
    cr_assert_eq (object_decode (page->hint_page_reply.hints.items[0].state, &object), 0);
    cr_assert (object_is_damaged (&object));
    object_clear (&object);
    s_delivered (&rig, page);
    message_destroy (&page);
    cr_assert_eq (s_store_stats (&rig).hints, 0);
    rig_close (&rig);
}

/*  A salvaged node joins with its hints, and gets the rows of the slots later. */
Test (hint_writes, a_damaged_one_is_no_loss_while_the_owners_are_unknown)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_hinted (&rig, 1, 5);
    s_damage (&rig, false);
    for (int known = 0; known < 2; known++) {
        message_t *snapshot = drive_snapshot (&rig.settings, 3);
        snapshot->snapshot.slots.count = known ? 3 : 0;
        snapshot->snapshot.version = ring_sum (&snapshot->snapshot);
        drive_message (&rig.drive, 0, ROLE_GOSSIP, snapshot);
        message_t *page = s_page (&rig);
        cr_assert_eq (page->hint_page_reply.hints.count, 0);
        message_destroy (&page);
        cr_assert_eq (s_store_stats (&rig).hints, !known);
    }
    rig_close (&rig);
}

/*  Sets this node's own row to leaving or left. */
static void s_turn (rig_t *rig, member_state_t state)
{
    message_t *snapshot = drive_snapshot (&rig->settings, 3);
    snapshot->snapshot.members.items[0].state = state;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
}

Test (hint_writes, who_leaves_takes_no_more)
{
    for (int state = MEMBER_LEAVING; state <= MEMBER_REMOVED; state++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        cr_assert_eq (s_hinted (&rig, 1, 7)->result, RESULT_STORED);
        s_turn (&rig, (member_state_t) state);
        const replicate_reply_t *reply = s_hinted (&rig, 1, 8);
        cr_assert_eq (reply->result, RESULT_REFUSED);
        cr_assert_eq (reply->status, STATUS_UNAVAILABLE);
        message_t *mint = rig_mint (&rig, "milk", &NOTHING);
        mint->mint.slot = 1;
        mint->mint.hint = true;
        rig_refused (&rig, mint, STATUS_UNAVAILABLE);
        cr_assert_eq (s_hint_siblings (&rig, 1), 1, "what it has can be read");
        cr_assert_eq (s_store_stats (&rig).hints, 1);
        uint64_t actor = 9;
        rig_ask (&rig, rig_replicate (&actor, 1, "v"));
        drive_kind (&rig.drive, EVENT_DRAINED);
        if (state == MEMBER_LEAVING) {
            rig_synced (&rig, store_sequence (rig.store));
            const effect_t *sent = drive_sent (&rig.drive, MESSAGE_replicate_reply, 0);
            cr_assert_eq (sent->message->replicate_reply.result, RESULT_STORED,
                          "a slot is ours as long as it is");
        }
        s_turn (&rig, MEMBER_UP);
        cr_assert_eq (s_hinted (&rig, 1, 8)->result, RESULT_STORED);
        rig_close (&rig);
    }
}
