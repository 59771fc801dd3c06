/*  handoff_rig.h - the handoff of node 1 of three under test, with its replica's hints and the
 *  messages that it sends. The test plays the replicas.
 */
#ifndef CARTWHEEL_TEST_HANDOFF_RIG_H
#define CARTWHEEL_TEST_HANDOFF_RIG_H

#include <stdio.h>

#include "tests/core/drive.h"

#define PARTITIONS 2u
#define OUTSTANDING 64u
#define HINTS_MAX 1000u

/*  A hint that the replica here holds. */
typedef struct {
    uint32_t partition;
    uint8_t slot;
    char key[32];
    size_t bytes; /* of its state */
    bool held;
} kept_t;

typedef struct {
    settings_t settings;
    drive_t drive;
    uint64_t reachable; /* a bit for each node */
    uint64_t nonce;     /* of all others */
    kept_t kept[HINTS_MAX];
    size_t count;
    message_t *sent[HINTS_MAX]; /* replicates that are not answered */
    uint64_t to[HINTS_MAX];
    size_t sent_count;
    size_t pages;     /* that were asked for */
    bool mute;        /* pages get lost, but for those of one hint that a search asks for */
    size_t delivered; /* as the event of the last walk says, of all peers */
    size_t left;
    size_t events;
    uint64_t rate;        /* the floor in each allowance */
    uint32_t hint_slices; /* likewise */
    uint64_t writes;
} rig_t;

static inline uint64_t rig_state_hash (const kept_t *kept)
{
    return 1000 + kept->bytes + (uint64_t) kept->slot;
}

static inline void rig_react (rig_t *rig);

/*  The page that the replica would answer with. */
static inline message_t *rig_page (rig_t *rig, const hint_page_t *page)
{
    message_t *message = message_new (MESSAGE_hint_page_reply);
    hint_list_t *hints = &message->hint_page_reply.hints;
    message->hint_page_reply.request = page->request;
    hints->items = memory_new (page->limit, sizeof *hints->items);
    bool passed = page->after.size == 0;
    for (size_t i = 0; i < rig->count && hints->count < page->limit; i++) {
        const kept_t *kept = &rig->kept[i];
        uint32_t at = kept->partition * LIMIT_N + kept->slot;
        uint32_t from = page->partition * LIMIT_N + page->slot;
        if (at < from || (at == from && !passed)) {
            passed = passed || (at == from && bytes_equal (page->after, bytes_text (kept->key)));
            continue;
        }
        const hint_id_t *first = &hints->items[0].id;
        if (hints->count > 0 && (first->partition != kept->partition || first->slot != kept->slot))
            break;
        if (!kept->held)
            continue;
        hint_t *hint = &hints->items[hints->count++];
        hint->id = (hint_id_t) {.partition = kept->partition,
                                .slot = kept->slot,
                                .key = bytes_copy (kept->key, strlen (kept->key)),
                                .hash = rig_state_hash (kept)};
        hint->state = bytes_own (memory_new (kept->bytes, 1), kept->bytes);
    }
    return message;
}

static inline kept_t *rig_kept (rig_t *rig, bytes_t key)
{
    for (size_t i = 0; i < rig->count; i++)
        if (bytes_equal (bytes_text (rig->kept[i].key), key))
            return &rig->kept[i];
    cr_assert (false, "no such hint");
    return NULL;
}

static inline void rig_event (rig_t *rig, const publish_t *notice)
{
    cr_assert (bytes_equal (notice->topic, bytes_text ("handoff")));
    handoff_event_t event;
    cr_assert_eq (codec_decode (&handoff_event_schema, notice->event, &event, NULL), 0);
    cr_assert (bytes_equal (event.node, bytes_text ("node1")));
    cr_assert_eq (event.time, rig->drive.wall_ms);
    rig->events++;
    rig->delivered += event.delivered;
    rig->left += event.left;
    codec_clear (&handoff_event_schema, &event);
}

static inline void rig_dropped (rig_t *rig, const hint_drop_t *drop)
{
    for (size_t i = 0; i < drop->hints.count; i++) {
        const hint_id_t *id = &drop->hints.items[i];
        kept_t *kept = rig_kept (rig, id->key);
        cr_assert (kept->held);
        cr_assert_eq (id->slot, kept->slot);
        if (id->hash == rig_state_hash (kept))
            kept->held = false;
    }
}

/*  Plays the local replica and records messages to other nodes, until the handoff is idle. */
static inline void rig_react (rig_t *rig)
{
    message_t *pages[4];
    size_t count = 0;
    for (size_t i = 0; i < rig->drive.effects.count; i++) {
        effect_t *effect = &rig->drive.effects.items[i];
        cr_assert_eq (effect->kind, EFFECT_SEND);
        if (effect->message->type == MESSAGE_hint_page) {
            cr_assert_eq (effect->to.node, 0);
            if (!rig->mute || effect->message->hint_page.limit == 1)
                pages[count++] = rig_page (rig, &effect->message->hint_page);
            rig->pages++;
        } else if (effect->message->type == MESSAGE_replicate) {
            rig->to[rig->sent_count] = effect->to.node;
            rig->sent[rig->sent_count++] = message_copy (effect->message);
        } else if (effect->message->type == MESSAGE_hint_drop)
            rig_dropped (rig, &effect->message->hint_drop);
        else if (effect->message->type == MESSAGE_publish)
            rig_event (rig, &effect->message->publish);
        else
            cr_assert_eq (effect->message->type, MESSAGE_snapshot_ack);
    }
    for (size_t i = 0; i < count; i++) {
        drive_message (&rig->drive, 0, ROLE_REPLICA, pages[i]);
        rig_react (rig);
    }
}

static inline void rig_tick (rig_t *rig, uint64_t us)
{
    drive_tick (&rig->drive, us);
    rig_react (rig);
}

static inline void rig_drained (rig_t *rig)
{
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig_react (rig);
}

/*  Answers the oldest that was sent. */
static inline void rig_answer (rig_t *rig, bool stored, uint64_t hash_off)
{
    cr_assert_gt (rig->sent_count, 0);
    message_t *sent = rig->sent[0];
    uint64_t node = rig->to[0];
    rig->sent_count--;
    memmove (rig->sent, rig->sent + 1, rig->sent_count * sizeof *rig->sent);
    memmove (rig->to, rig->to + 1, rig->sent_count * sizeof *rig->to);
    message_t *reply = message_new (MESSAGE_replicate_reply);
    reply->replicate_reply.request = sent->replicate.request;
    reply->replicate_reply.slot = sent->replicate.slot;
    reply->replicate_reply.result = stored ? RESULT_STORED : RESULT_REFUSED;
    reply->replicate_reply.status = stored ? STATUS_OK : STATUS_UNAVAILABLE;
    reply->replicate_reply.hash = hash_off + rig_state_hash (rig_kept (rig, sent->replicate.key));
    message_destroy (&sent);
    drive_message (&rig->drive, node, ROLE_REPLICA, reply);
    rig_react (rig);
}

/*  Forgets the oldest that were sent. */
static inline void rig_lose (rig_t *rig, size_t count)
{
    for (size_t i = 0; i < count; i++)
        message_destroy (&rig->sent[i]);
    rig->sent_count -= count;
    memmove (rig->sent, rig->sent + count, rig->sent_count * sizeof *rig->sent);
    memmove (rig->to, rig->to + count, rig->sent_count * sizeof *rig->to);
}

/*  Acknowledges all hints, including later ones. Returns the most that were outstanding at once. */
static inline size_t rig_answer_all (rig_t *rig)
{
    size_t max = rig->sent_count;
    while (rig->sent_count > 0) {
        rig_answer (rig, true, 0);
        if (rig->sent_count > max)
            max = rig->sent_count;
    }
    rig_drained (rig);
    return max;
}

static inline size_t rig_held (const rig_t *rig)
{
    size_t held = 0;
    for (size_t i = 0; i < rig->count; i++)
        held += rig->kept[i].held;
    return held;
}

static inline void rig_peers_up_to (rig_t *rig, uint64_t last)
{
    message_t *message = message_new (MESSAGE_peers);
    peer_status_list_t *peers = &message->peers.peers;
    peers->items = memory_new (last - 1, sizeof *peers->items);
    for (uint64_t node = 2; node <= last; node++)
        peers->items[peers->count++] = (peer_status_t) {
            .node = node,
            .reachable = rig->reachable >> node & 1,
            .stamp = {.nonce = rig->nonce + node, .clock_ms = rig->drive.now_us / 1000 + node}};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
    rig_react (rig);
}

static inline void rig_peers (rig_t *rig)
{
    rig_peers_up_to (rig, 3);
}

/*  Node 1 of 3; slot s of partition p is with node (p + s) % 3 + 1. */
static inline void rig_ring (rig_t *rig, uint64_t owner_of_slot_1)
{
    message_t *snapshot = drive_snapshot (&rig->settings, 3);
    for (size_t i = 0; i < snapshot->snapshot.members.count; i++)
        snapshot->snapshot.members.items[i].reachable =
            rig->reachable >> snapshot->snapshot.members.items[i].node & 1;
    if (owner_of_slot_1 != 2) {
        snapshot->snapshot.slots.items[1].owner = owner_of_slot_1;
        snapshot->snapshot.slots.items[1].version++;
        snapshot->snapshot.version++;
    }
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
    rig_react (rig);
}

/*  Keeps hints for a slot; call in the order of partition and slot. */
static inline void rig_keep (rig_t *rig, uint32_t partition, uint8_t slot, unsigned count,
                             size_t bytes)
{
    for (unsigned i = 0; i < count; i++) {
        kept_t *kept = &rig->kept[rig->count++];
        *kept = (kept_t) {.partition = partition, .slot = slot, .bytes = bytes, .held = true};
        snprintf (kept->key, sizeof kept->key, "p%us%uk%u", partition, slot, i);
    }
}

/*  Delivers an allowance from the coordinator. */
static inline void rig_allow (rig_t *rig, uint32_t slices, bool paused)
{
    message_t *message = message_new (MESSAGE_allowance);
    message->allowance.slices = slices;
    message->allowance.rate = rig->rate;
    message->allowance.hint_slices = rig->hint_slices;
    message->allowance.writes = rig->writes;
    message->allowance.hints_paused = paused;
    drive_message (&rig->drive, 0, ROLE_COORDINATOR, message);
    rig_react (rig);
}

static inline void rig_open (rig_t *rig)
{
    memset (rig, 0, sizeof *rig);
    rig->settings = drive_settings (PARTITIONS, 3, 2, 2);
    rig->reachable = 1u << 2 | 1u << 3;
    rig->nonce = 70;
    drive_open (&rig->drive, &handoff_role, &rig->settings, NULL, 1);
    drive_kind (&rig->drive, EVENT_START);
    rig_react (rig);
    rig_allow (rig, LIMIT_SLICES_COUNT, false);
}

/*  With a ring, and stamps of the peers. */
static inline void rig_start (rig_t *rig)
{
    rig_ring (rig, 2);
    rig_peers (rig);
    rig_tick (rig, 0);
    rig_drained (rig);
}

static inline void rig_close (rig_t *rig)
{
    while (rig->sent_count > 0)
        message_destroy (&rig->sent[--rig->sent_count]);
    drive_close (&rig->drive);
}

#endif
