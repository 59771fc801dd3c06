/*  antientropy_rig.h - for tests of anti-entropy: its role on node 1, and a model of each node's
 *  replica (fake_replica.h).
 *
 *  Answers come at once and in order, unless a test changes that. The rig counts the bytes of
 *  frames to and from other nodes.
 */
#ifndef CARTWHEEL_TEST_ANTIENTROPY_RIG_H
#define CARTWHEEL_TEST_ANTIENTROPY_RIG_H

#include "fake_replica.h"

#define RIG_NODES 4u /* index 0 is unused */
#define RIG_QUEUE 16384u
constexpr uint64_t SECOND = 1'000 * MS;

typedef struct {
    uint64_t to;
    message_t *message;
} posted_t;

typedef struct {
    settings_t settings;
    drive_t drive;
    fake_t nodes[RIG_NODES];
    posted_t *queue;
    size_t head;
    size_t tail;
    posted_t *held; /* replicates that wait */
    size_t held_count;
    size_t held_max;
    uint64_t reachable; /* a bit for each node */
    uint64_t nonces[RIG_NODES];
    uint64_t distances_us[RIG_NODES];
    uint8_t refuses[RIG_NODES];  /* the REFUSES_ bits that gossip reports */
    message_t *ring;             /* the snapshot as it now is */
    size_t posted;               /* in all */
    uint64_t bytes;              /* of frames to and from others */
    slot_rebuilt_list_t rebuilt; /* owned */
    message_t *progress;         /* the newest */
    size_t repairs;              /* `repair` events, */
    uint64_t repaired;           /* and their keys */
    char transfers[4096];        /* the first `transfer` events, as text */
    uint64_t stamp_ms;           /* of the newest news of peers */
    bool leaves;                 /* our replica has leftovers, of which `others` tells */
    message_t *(*others) (void *rig, uint64_t node,
                          const message_t *message); /* answers the rest */
    uint64_t stamps_min_ms; /* the oldest stamp of a replicate to another node */
    uint64_t rate;          /* the floor in each allowance */
} rig_t;

/* ---- what the replicas have ---- */

static inline void rig_write (rig_t *rig, uint64_t node, unsigned index, unsigned actors)
{
    fake_write (&rig->nodes[node], index, actors);
}

static inline bool rig_equal (const rig_t *rig, uint64_t a, uint64_t b)
{
    return fake_equal (&rig->nodes[a], &rig->nodes[b]);
}

/* ---- their answers ---- */

/*  A slot's row; a test that wants a vacant one takes its owner away. */
static inline slot_t *rig_slot (const rig_t *rig, uint32_t partition, uint8_t slot)
{
    const slot_list_t *slots = &rig->ring->snapshot.slots;
    size_t filled = slots->count / rig->settings.partitions;
    cr_assert_lt (slot, filled);
    return &slots->items[partition * filled + slot];
}

/*  Whether the node would answer for that slot. */
static inline bool rig_owns (const rig_t *rig, uint64_t node, slot_id_t id)
{
    bool left = node == 1 && rig->leaves;
    const slot_t *row = left ? NULL : rig_slot (rig, id.partition, id.slot);
    return (left || row->owner == node || row->pending == node) && !rig->nodes[node].refuses;
}

static inline message_t *rig_roots (rig_t *rig, uint64_t node, const roots_t *roots)
{
    message_t *reply = message_new (MESSAGE_roots_reply);
    reply->roots_reply.request = roots->request;
    root_list_t *list = &reply->roots_reply.roots;
    list->items = memory_new (roots->ids.count, sizeof *list->items);
    list->count = roots->ids.count;
    for (size_t i = 0; i < list->count; i++)
        list->items[i] = (root_t) {
            .served = rig_owns (rig, node, roots->ids.items[i]),
            .hash = merkle_hash (&rig->nodes[node].merkle, roots->ids.items[i].partition, 0, 0)};
    return reply;
}

static inline message_t *rig_branches (rig_t *rig, uint64_t node, const branches_t *branches)
{
    message_t *message = message_new (MESSAGE_branches_reply);
    branches_reply_t *reply = &message->branches_reply;
    reply->request = branches->request;
    reply->result = RESULT_REFUSED;
    reply->status = STATUS_UNAVAILABLE;
    if (!rig_owns (rig, node, branches->id))
        return message;
    if (branches->rows.count > 0) {
        free (rig->nodes[node].rows.items);
        rig->nodes[node].rows.count = branches->rows.count;
        rig->nodes[node].rows.items = memory_new (branches->rows.count, sizeof (slot_t));
        memcpy (rig->nodes[node].rows.items, branches->rows.items,
                branches->rows.count * sizeof (slot_t));
    }
    reply->result = RESULT_FOUND;
    reply->hashes.count = branches->nodes.count * LIMIT_TREE_WIDTH;
    reply->hashes.items = memory_new (reply->hashes.count, sizeof *reply->hashes.items);
    for (size_t i = 0; i < reply->hashes.count; i++)
        reply->hashes.items[i].hash =
            merkle_hash (&rig->nodes[node].merkle, branches->id.partition, branches->depth + 1u,
                         branches->nodes.items[i / LIMIT_TREE_WIDTH].number * LIMIT_TREE_WIDTH +
                             (uint32_t) (i % LIMIT_TREE_WIDTH));
    return message;
}

static inline message_t *rig_leaves (rig_t *rig, uint64_t node, const leaves_t *leaves)
{
    message_t *message = message_new (MESSAGE_leaves_reply);
    leaves_reply_t *reply = &message->leaves_reply;
    const fake_t *fake = &rig->nodes[node];
    uint32_t partitions = rig->settings.partitions;
    reply->request = leaves->request;
    reply->result = RESULT_REFUSED;
    if (!rig_owns (rig, node, leaves->id))
        return message;
    reply->result = RESULT_FOUND;
    reply->entries.items = memory_new (fake->count, sizeof *reply->entries.items);
    size_t covers = fake->covers != 0 ? fake->covers : LIMIT_LEAVES_COUNT;
    for (size_t l = 0; l < leaves->leaves.count && l < covers; l++) {
        reply->covered++;
        uint32_t leaf = leaves->leaves.items[l].number;
        uint64_t first = merkle_first (partitions, leaves->id.partition, fake->merkle.depth, leaf);
        for (size_t i = fake_first (fake, first); i < fake->count; i++) {
            const item_t *item = &fake->items[i];
            if (ring_partition (partitions, item->hash) != leaves->id.partition ||
                merkle_node (partitions, fake->merkle.depth, item->hash) != leaf)
                break;
            reply->entries.items[reply->entries.count++] =
                (leaf_entry_t) {.key_hash = item->hash, .hash = hash_bytes (item->state)};
        }
    }
    return message;
}

static inline message_t *rig_fetch (rig_t *rig, uint64_t node, const fetch_t *fetch)
{
    message_t *message = message_new (MESSAGE_fetch_reply);
    fetch_reply_t *reply = &message->fetch_reply;
    fake_t *fake = &rig->nodes[node];
    void (*before) (void *) = fake->before_fetch;
    fake->before_fetch = NULL;
    if (before != NULL)
        before (rig);
    reply->request = fetch->request;
    reply->result = RESULT_REFUSED;
    if (!rig_owns (rig, node, fetch->id))
        return message;
    reply->result = RESULT_FOUND;
    reply->copies.items = memory_new (fetch->keys.count, sizeof *reply->copies.items);
    size_t covers = fake->covers != 0 ? fake->covers : LIMIT_COPIES_COUNT, bytes = 0;
    for (size_t k = 0; k < fetch->keys.count && k < covers && bytes < LIMIT_COPIES_BYTES; k++) {
        reply->covered++;
        uint64_t hash = fetch->keys.items[k].hash;
        for (size_t i = fake_first (fake, hash); i < fake->count && fake->items[i].hash == hash;
             i++) {
            const item_t *item = &fake->items[i];
            reply->copies.items[reply->copies.count++] =
                (key_state_t) {.key = bytes_copy (item->key.data, item->key.size),
                               .state = bytes_copy (item->state.data, item->state.size)};
            bytes += item->state.size;
        }
    }
    return message;
}

static inline message_t *rig_replicate (rig_t *rig, uint64_t node, const message_t *message)
{
    const replicate_t *replicate = &message->replicate;
    message_t *reply = message_new (MESSAGE_replicate_reply);
    uint32_t partition = ring_partition (rig->settings.partitions, hash_bytes (replicate->key));
    bool owned =
        rig_owns (rig, node, (slot_id_t) {.partition = partition, .slot = replicate->slot});
    bool stamped = node == 1 || replicate->stamp.nonce == rig->nonces[node];
    cr_assert_eq (replicate->versions.count, 0, "it is not counted in a quorum");
    if (node != 1 && replicate->stamp.clock_ms < rig->stamps_min_ms)
        rig->stamps_min_ms = replicate->stamp.clock_ms;
    if (owned && stamped) {
        fake_merge (&rig->nodes[node], replicate->key, replicate->state);
        rig->nodes[node].replicates++;
    }
    reply->replicate_reply.request = replicate->request;
    reply->replicate_reply.slot = replicate->slot;
    reply->replicate_reply.result = owned && stamped ? RESULT_STORED : RESULT_REFUSED;
    reply->replicate_reply.hash = hash_bytes (replicate->state);
    return reply;
}

static inline message_t *rig_answer (rig_t *rig, uint64_t node, const message_t *message)
{
    switch (message->type) {
    case MESSAGE_roots: return rig_roots (rig, node, &message->roots);
    case MESSAGE_branches: return rig_branches (rig, node, &message->branches);
    case MESSAGE_leaves: return rig_leaves (rig, node, &message->leaves);
    case MESSAGE_fetch: return rig_fetch (rig, node, &message->fetch);
    case MESSAGE_replicate: return rig_replicate (rig, node, message);
    default: break;
    }
    cr_assert (rig->others, "no replica takes %s", message_schema (message->type)->name);
    return rig->others (rig, node, message);
}

/* ---- the way of messages ---- */

static inline void rig_count (rig_t *rig, uint64_t node, const message_t *message)
{
    if (node == 1)
        return;
    buffer_t frame;
    buffer_init (&frame, LIMIT_PEER_FRAME_BYTES);
    cr_assert_eq (message_encode (message, ROLE_REPLICA, &frame), 0);
    rig->bytes += frame.size;
    buffer_clear (&frame);
}

static inline void rig_event (rig_t *rig, const publish_t *notice)
{
    if (bytes_equal (notice->topic, bytes_text ("repair"))) {
        repair_event_t event;
        cr_assert_eq (codec_decode (&repair_event_schema, notice->event, &event, NULL), 0);
        cr_assert (bytes_equal (event.kind, bytes_text ("anti_entropy")));
        cr_assert_gt (event.keys, 0);
        rig->repairs++;
        rig->repaired += event.keys;
        codec_clear (&repair_event_schema, &event);
        return;
    }
    cr_assert (bytes_equal (notice->topic, bytes_text ("transfer")));
    transfer_event_t event;
    cr_assert_eq (codec_decode (&transfer_event_schema, notice->event, &event, NULL), 0);
    size_t used = strlen (rig->transfers);
    snprintf (rig->transfers + used, sizeof rig->transfers - used, "%.*s %.*s %u/%u;",
              (int) event.phase.size, (const char *) event.phase.data, (int) event.from.size,
              (const char *) event.from.data, (unsigned) event.done, (unsigned) event.total);
    codec_clear (&transfer_event_schema, &event);
}

static inline void rig_post (rig_t *rig, effect_t *effect)
{
    const message_t *message = effect->message;
    if ((message->type == MESSAGE_list_orphans && !rig->leaves) ||
        (message->type == MESSAGE_list_tombstones && (!rig->others || rig->leaves)))
        return; /* the replica here has none, and is asked again */
    if (effect->to.role == ROLE_REPLICA) {
        uint64_t node = effect->to.node == 0 ? 1 : effect->to.node;
        cr_assert (node < RIG_NODES);
        rig->nodes[node].asked[message->type]++;
        rig->posted++;
        if (rig->tail == RIG_QUEUE) {
            memmove (rig->queue, rig->queue + rig->head,
                     (rig->tail - rig->head) * sizeof *rig->queue);
            rig->tail -= rig->head;
            rig->head = 0;
        }
        cr_assert_lt (rig->tail, RIG_QUEUE);
        rig->queue[rig->tail++] = (posted_t) {.to = node, .message = effect->message};
        effect->message = NULL;
    } else if (message->type == MESSAGE_slot_rebuilt) {
        rig->rebuilt.items =
            memory_resize (rig->rebuilt.items, rig->rebuilt.count + 1, sizeof (slot_rebuilt_t));
        rig->rebuilt.items[rig->rebuilt.count++] = message->slot_rebuilt;
    } else if (message->type == MESSAGE_repair_progress) {
        message_destroy (&rig->progress);
        rig->progress = effect->message;
        effect->message = NULL;
    } else if (message->type == MESSAGE_publish)
        rig_event (rig, &message->publish);
    else
        cr_assert_eq (message->type, MESSAGE_snapshot_ack);
}

static inline void rig_collect (rig_t *rig)
{
    for (size_t i = 0; i < rig->drive.effects.count; i++)
        if (rig->drive.effects.items[i].kind == EFFECT_SEND)
            rig_post (rig, &rig->drive.effects.items[i]);
        else
            cr_assert_eq (rig->drive.effects.items[i].kind, EFFECT_LOG);
}

static inline void rig_deliver (rig_t *rig, posted_t posted)
{
    rig_count (rig, posted.to, posted.message);
    message_t *reply = rig_answer (rig, posted.to, posted.message);
    message_destroy (&posted.message);
    rig_count (rig, posted.to, reply);
    drive_message (&rig->drive, posted.to == 1 ? 0 : posted.to, ROLE_REPLICA, reply);
    rig_collect (rig);
}

/*  Lets all that was posted arrive, and all that follows from it. */
static inline void rig_settle (rig_t *rig)
{
    while (rig->head < rig->tail) {
        posted_t posted = rig->queue[rig->head++];
        if (rig->head == rig->tail)
            rig->head = rig->tail = 0;
        fake_t *node = &rig->nodes[posted.to];
        bool unlucky = node->loses_one_in != 0 && rig->posted % node->loses_one_in == 0;
        bool gone = posted.to != 1 && (rig->reachable >> posted.to & 1) == 0;
        bool late = node->writes && posted.message->type == MESSAGE_branches &&
                    posted.message->branches.rows.count > 0;
        if (node->loses || unlucky || gone || late)
            message_destroy (&posted.message);
        else if (node->holds && posted.message->type == MESSAGE_replicate) {
            rig->held = memory_resize (rig->held, rig->held_count + 1, sizeof *rig->held);
            rig->held[rig->held_count++] = posted;
            if (rig->held_count > rig->held_max)
                rig->held_max = rig->held_count;
        } else
            rig_deliver (rig, posted);
    }
}

/*  Answers the replicates that wait, in their order, and all that follows. */
static inline void rig_release (rig_t *rig)
{
    while (rig->held_count > 0) {
        posted_t posted = rig->held[0];
        memmove (rig->held, rig->held + 1, --rig->held_count * sizeof *rig->held);
        rig_deliver (rig, posted);
        rig_settle (rig);
    }
}

/* ---- time and news ---- */

/*  Lets time pass, with each tick that the role asks for. A tick must do something, or not ask for
 *  the next one at once. */
static inline void rig_run (rig_t *rig, uint64_t us)
{
    uint64_t until_us = rig->drive.now_us + us;
    unsigned restless = 0; /* steps in a row that did nothing */
    for (;;) {
        rig_settle (rig);
        uint64_t wake_us = rig->drive.effects.wake_us;
        if (wake_us >= until_us)
            break;
        drive_tick (&rig->drive, wake_us > rig->drive.now_us ? wake_us - rig->drive.now_us : 1);
        bool rests = rig->drive.effects.count > 0 || rig->drive.effects.wake_us > rig->drive.now_us;
        restless = rests ? 0 : restless + 1;
        cr_assert_lt (restless, 3, "it does not rest");
        rig_collect (rig);
    }
    drive_tick (&rig->drive, until_us > rig->drive.now_us ? until_us - rig->drive.now_us : 0);
    rig_collect (rig);
    rig_settle (rig);
}

static inline void rig_snapshot (rig_t *rig)
{
    snapshot_t *snapshot = &rig->ring->snapshot;
    snapshot->sequence++;
    snapshot->version = ring_sum (snapshot);
    for (size_t i = 0; i < snapshot->members.count; i++)
        snapshot->members.items[i].reachable =
            snapshot->members.items[i].node == 1 ||
            (rig->reachable >> snapshot->members.items[i].node & 1) != 0;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message_copy (rig->ring));
    rig_collect (rig);
    rig_settle (rig);
}

static inline void rig_peers (rig_t *rig)
{
    message_t *message = message_new (MESSAGE_peers);
    peer_status_list_t *peers = &message->peers.peers;
    peers->items = memory_new (RIG_NODES, sizeof *peers->items);
    rig->stamp_ms = rig->drive.now_us / 1000;
    for (uint64_t node = 2; node < RIG_NODES; node++)
        peers->items[peers->count++] =
            (peer_status_t) {.node = node,
                             .rtt_us = rig->distances_us[node],
                             .refuses = rig->refuses[node],
                             .reachable = rig->reachable >> node & 1,
                             .stamp = {.nonce = rig->nonces[node], .clock_ms = rig->stamp_ms}};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
    rig_collect (rig);
    rig_settle (rig);
}

static inline void rig_allow (rig_t *rig, uint32_t slices, bool exchanges_paused,
                              bool rebuild_paused)
{
    message_t *message = message_new (MESSAGE_allowance);
    message->allowance.slices = slices;
    message->allowance.rate = rig->rate;
    message->allowance.anti_entropy_paused = exchanges_paused;
    message->allowance.transfers_paused = rebuild_paused;
    drive_message (&rig->drive, 0, ROLE_COORDINATOR, message);
    rig_collect (rig);
    rig_settle (rig);
}

/*  Gives a slot another phase, under a new version. */
static inline void rig_phase (rig_t *rig, uint32_t partition, uint8_t slot, slot_phase_t phase)
{
    slot_t *row = rig_slot (rig, partition, slot);
    row->phase = phase;
    row->version++;
}

/* ---- life ---- */

/*  Node 1 of `count`, without a ring yet. All other nodes are reachable. Node (p + s) % count + 1
 *  owns slot s of partition p. */
static inline void rig_open (rig_t *rig, uint32_t partitions, uint8_t n, size_t count)
{
    memset (rig, 0, sizeof *rig);
    rig->settings = drive_settings (partitions, n, 1, 1);
    rig->settings.repair_s = 600;
    rig->queue = memory_new (RIG_QUEUE, sizeof *rig->queue);
    rig->stamps_min_ms = UINT64_MAX;
    for (uint64_t node = 1; node < RIG_NODES; node++) {
        fake_init (&rig->nodes[node], partitions);
        rig->nonces[node] = 70 + node;
        rig->reachable |= 1u << node;
    }
    rig->ring = drive_snapshot (&rig->settings, count);
    rig->ring->snapshot.heard = true;
    drive_open (&rig->drive, &antientropy_role, &rig->settings, NULL, 1);
    drive_kind (&rig->drive, EVENT_START);
    rig_collect (rig);
    rig_allow (rig, LIMIT_SLICES_COUNT, false, false);
}

static inline void rig_start (rig_t *rig)
{
    rig_snapshot (rig);
    rig_peers (rig);
}

static inline void rig_close (rig_t *rig)
{
    for (size_t i = rig->head; i < rig->tail; i++)
        message_destroy (&rig->queue[i].message);
    for (size_t i = 0; i < rig->held_count; i++)
        message_destroy (&rig->held[i].message);
    for (size_t n = 0; n < RIG_NODES; n++)
        fake_clear (&rig->nodes[n]);
    free (rig->queue);
    free (rig->held);
    free (rig->rebuilt.items);
    message_destroy (&rig->ring);
    message_destroy (&rig->progress);
    drive_close (&rig->drive);
}

#endif
