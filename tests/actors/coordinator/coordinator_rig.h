/*  coordinator_rig.h - a coordinator under test: node 1 of a small cluster, with one client. The
 *  test plays the replicas. With one partition, node s + 1 owns slot s.
 */
#ifndef CARTWHEEL_TEST_COORDINATOR_RIG_H
#define CARTWHEEL_TEST_COORDINATOR_RIG_H

#include "tests/core/drive.h"

#include "actors/coordinator/coordinator_state.h"

#define CLIENT "client"
#define KEY "cart"
/* So much time passes after the first ring, and ends the first moment of the start. */
constexpr uint64_t LATER_MS = 6'000;

typedef struct {
    settings_t settings;
    drive_t drive;
    uint64_t request;      /* the id of the last request to the replicas */
    uint64_t hash;         /* of the state that rig_stored acknowledges */
    slot_t slots[LIMIT_N]; /* of the one partition, as their owners know them */
    bool loses;            /* What the test leaves unanswered is lost, and rig_tick proves that. */
} rig_t;

/*  Notes the number under which replicas were asked in this step. */
static inline void rig_note (rig_t *rig)
{
    for (size_t i = 0; i < rig->drive.effects.count; i++) {
        const message_t *message = rig->drive.effects.items[i].message;
        if (rig->drive.effects.items[i].kind != EFFECT_SEND)
            continue;
        if (message->type == MESSAGE_read)
            rig->request = message->read.request;
        else if (message->type == MESSAGE_mint)
            rig->request = message->mint.request;
        else if (message->type == MESSAGE_scan)
            rig->request = message->scan.request;
        else if (message->type == MESSAGE_store_stats)
            rig->request = message->store_stats.request;
        else if (message->type == MESSAGE_admin)
            rig->request = message->admin.request;
    }
}

/*  Delivers a ring of `members` nodes. `unreachable` has one bit for each unreachable node. */
static inline void rig_ring (rig_t *rig, size_t members, unsigned unreachable)
{
    message_t *snapshot = drive_snapshot (&rig->settings, members);
    for (size_t i = 0; i < members; i++)
        snapshot->snapshot.members.items[i].reachable = !(unreachable >> (i + 1) & 1);
    snapshot->snapshot.settled = true;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_snapshot_ack), 1);
}

/*  Changes a slot's row. Only the slot's owner knows the new row. */
static inline void rig_change (rig_t *rig, uint8_t slot, uint64_t owner, slot_phase_t phase)
{
    rig->slots[slot].version++;
    rig->slots[slot].owner = owner;
    rig->slots[slot].phase = phase;
}

/*  Delivers a ring of `members` reachable nodes with all changes made by rig_change. */
static inline void rig_learn (rig_t *rig, size_t members)
{
    message_t *message = drive_snapshot (&rig->settings, members);
    slot_list_t *rows = &message->snapshot.slots;
    for (size_t i = 0; i < rows->count; i++)
        rows->items[i] = rig->slots[rows->items[i].slot];
    message->snapshot.settled = true;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_snapshot_ack), 1);
}

/*  Delivers gossip's view of `members` nodes at its time `clock_ms`. No node has restarted. */
static inline void rig_peers_with (rig_t *rig, size_t members, unsigned unreachable,
                                   uint64_t clock_ms, uint32_t capabilities)
{
    message_t *message = message_new (MESSAGE_peers);
    peer_status_list_t *peers = &message->peers.peers;
    peers->items = memory_new (members, sizeof (peer_status_t));
    for (uint64_t node = 2; node <= members; node++)
        peers->items[peers->count++] =
            (peer_status_t) {.node = node,
                             .reachable = !(unreachable >> node & 1),
                             .stamp = {.nonce = 1000 + node, .clock_ms = clock_ms},
                             .capabilities = capabilities};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

static inline void rig_peers (rig_t *rig, size_t members, unsigned unreachable, uint64_t clock_ms)
{
    rig_peers_with (rig, members, unreachable, clock_ms, 0);
}

/*  Delivers gossip's word that the node is in no cluster. */
static inline void rig_outside (rig_t *rig, bool enters)
{
    message_t *message = message_new (MESSAGE_no_cluster);
    message->no_cluster.enters = enters;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

static inline void rig_open_with (rig_t *rig, const settings_t *settings, size_t members,
                                  unsigned unreachable)
{
    memset (rig, 0, sizeof *rig);
    rig->settings = *settings;
    for (uint8_t slot = 0; slot < LIMIT_N; slot++)
        rig->slots[slot] = (slot_t) {.slot = slot, .version = 1, .owner = slot + 1u};
    drive_open (&rig->drive, &coordinator_role, &rig->settings, NULL, 1);
    drive_kind (&rig->drive, EVENT_START);
    rig_note (rig);
    if (members == 0)
        return;
    rig_ring (rig, members, unreachable);
    for (unsigned ms = 0; ms < LATER_MS; ms += 1000) { /* a longer step would count as a pause */
        drive_tick (&rig->drive, 1000 * MS);
        rig_note (rig);
    }
    rig_ring (rig, members, unreachable);
}

/*  One partition, n = `members`. */
static inline void rig_open (rig_t *rig, uint8_t members, uint8_t r, uint8_t w)
{
    settings_t settings = drive_settings (1, members, r, w);
    rig_open_with (rig, &settings, members, 0);
}

static inline void rig_close (rig_t *rig)
{
    drive_close (&rig->drive);
}

static inline void rig_silent (const rig_t *rig)
{
    cr_assert_eq (rig->drive.effects.count, 0, "%zu effects", rig->drive.effects.count);
}

/* ---- the client ---- */

static inline request_t rig_request (const char *op)
{
    request_t request = {0};
    GIVE (request, &request, op, bytes_text (op));
    return request;
}

/*  A request about the key. */
static inline request_t rig_about (const char *op)
{
    request_t request = rig_request (op);
    GIVE (request, &request, key, bytes_text (KEY));
    return request;
}

static inline request_t rig_put (const char *value)
{
    request_t request = rig_about ("put");
    GIVE (request, &request, value, bytes_text (value));
    return request;
}

/*  Delivers the request, and nothing else. */
static inline void rig_send (rig_t *rig, const request_t *request)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    cr_assert_eq (codec_encode (&request_schema, request, &buffer), 0);
    bytes_t frame = buffer_share (&buffer, 0);
    drive_step (&rig->drive,
                (event_t) {.kind = EVENT_REQUEST, .client = bytes_text (CLIENT), .frame = frame});
    bytes_clear (&frame);
    buffer_clear (&buffer);
    rig_note (rig);
}

/*  Answers the reads of this step: their owners lack the key. */
static inline void rig_end_lookup (rig_t *rig)
{
    message_t *answers[LIMIT_N];
    uint64_t owners[LIMIT_N];
    size_t count = drive_sent_count (&rig->drive, MESSAGE_read);
    for (size_t i = 0; i < count; i++) {
        const effect_t *effect = drive_sent (&rig->drive, MESSAGE_read, i);
        const read_t *read = &effect->message->read;
        owners[i] = effect->to.node;
        answers[i] = message_new (MESSAGE_read_reply);
        answers[i]->read_reply =
            (read_reply_t) {.request = read->request,
                            .slot = read->slot,
                            .version = read->versions.items[read->slot].version,
                            .result = RESULT_ABSENT};
    }
    for (size_t i = 0; i < count; i++)
        drive_message (&rig->drive, owners[i], ROLE_REPLICA, answers[i]);
    rig_note (rig);
}

/*  Delivers the request. If it is a write that does not require its lookup, the owners answer that
 *  at once, so the last step has the mint. */
static inline void rig_ask (rig_t *rig, const request_t *request)
{
    rig_send (rig, request);
    if (!request->keep_ttl &&
        (bytes_equal (request->op, bytes_text ("put")) ||
         bytes_equal (request->op, bytes_text ("add")) || request->changes.count > 0))
        rig_end_lookup (rig);
}

/*  Whether this step answered the client. Never more than once. */
static inline bool rig_answered (rig_t *rig)
{
    cr_assert_leq (drive_count (&rig->drive, EFFECT_REPLY), 1);
    return drive_count (&rig->drive, EFFECT_REPLY) == 1;
}

/*  Checks the status of the step's reply, and decodes it into `reply`, which the caller clears. Its
 *  views are valid until the next step. */
static inline void rig_reply (rig_t *rig, const schema_t *schema, void *reply, const char *status)
{
    cr_assert (rig_answered (rig), "no reply");
    const effect_t *effect = drive_effect (&rig->drive, EFFECT_REPLY);
    cr_assert (bytes_equal (effect->client, bytes_text (CLIENT)));
    error_reply_t head;
    cr_assert_eq (codec_decode (&error_reply_schema, effect->frame, &head, NULL), 0);
    cr_assert (bytes_equal (head.status, bytes_text (status)), "%.*s (%.*s), not %s",
               (int) head.status.size, (const char *) head.status.data, (int) head.message.size,
               (const char *) head.message.data, status);
    codec_clear (&error_reply_schema, &head);
    cr_assert_eq (codec_decode (schema, effect->frame, reply, NULL), 0);
}

/*  A reply that is a failure: it has a sentence. */
static inline error_reply_t rig_failure (rig_t *rig, const char *status)
{
    error_reply_t failure;
    rig_reply (rig, &error_reply_schema, &failure, status);
    cr_assert (HAS (error_reply, &failure, message));
    cr_assert_gt (failure.message.size, 10);
    return failure;
}

/*  Opens a context of the key. */
static inline context_t rig_context (bytes_t blob)
{
    context_t context;
    seen_times_t seen;
    cr_assert_eq (context_open (blob, hash_bytes (bytes_text (KEY)), &context, &seen), 0);
    return context;
}

/*  A blob of the key that covers these actors' first dots; to be cleared. */
static inline bytes_t rig_blob (const uint64_t *actors, size_t count)
{
    bytes_t state = drive_state (actors, count, bytes_text ("v"));
    object_t object;
    cr_assert_eq (object_decode (state, &object), 0);
    bytes_t blob =
        context_seal (&object.context, hash_bytes (bytes_text (KEY)), (seen_times_t) {.hlc = 7});
    object_clear (&object);
    bytes_clear (&state);
    return blob;
}

/*  Delivers a replica's answer to the ping of that time. `held` is as in roots_reply. */
static inline void rig_pong (rig_t *rig, uint64_t node, uint64_t sent_us, uint64_t held)
{
    message_t *message = message_new (MESSAGE_roots_reply);
    message->roots_reply = (roots_reply_t) {.request = sent_us, .held = held};
    drive_message (&rig->drive, node == 1 ? 0 : node, ROLE_REPLICA, message);
}

/*  Lets the time pass that the coordinator wants to sleep. */
static inline void rig_tick (rig_t *rig)
{
    cr_assert_neq (rig->drive.effects.wake_us, UINT64_MAX, "it sleeps for ever");
    if (rig->drive.effects.wake_us > rig->drive.now_us)
        rig->drive.now_us = rig->drive.effects.wake_us;
    for (uint64_t node = 1; rig->loses && node <= rig->settings.n; node++)
        rig_pong (rig, node, rig->drive.now_us, 0);
    drive_kind (&rig->drive, EVENT_TICK);
}

/*  Ticks as asked for until the client is answered; the time of it since `began_us`. */
static inline uint64_t rig_wait (rig_t *rig, uint64_t began_us)
{
    while (!rig_answered (rig))
        rig_tick (rig);
    return rig->drive.now_us - began_us;
}

/* ---- the replicas ---- */

/*  As node `node` sends it: this node's own replica gives no id. */
static inline void rig_from (rig_t *rig, uint64_t node, message_t *message)
{
    drive_message (&rig->drive, node == 1 ? 0 : node, ROLE_REPLICA, message);
}

/*  Answers the bypasses of this step: their relays do not reach the owners either. */
static inline void rig_fail_bypasses (rig_t *rig)
{
    bypass_t asked[LIMIT_N];
    uint64_t relays[LIMIT_N];
    size_t count = drive_sent_count (&rig->drive, MESSAGE_bypass);
    cr_assert (count > 0 && count <= LIMIT_N);
    for (size_t i = 0; i < count; i++) {
        const effect_t *effect = drive_sent (&rig->drive, MESSAGE_bypass, i);
        asked[i] = effect->message->bypass;
        asked[i].body = (bytes_t) {0};
        relays[i] = effect->to.node;
    }
    for (size_t i = 0; i < count && !rig_answered (rig); i++) {
        message_t *message = message_new (MESSAGE_bypass);
        message->bypass = asked[i];
        rig_from (rig, relays[i], message);
    }
    if (!rig_answered (rig))
        drive_tick (&rig->drive, 0);
}

/*  The slot version in a node's reply: 0 if the node is a fallback for the slot. With several
 *  partitions, each node counts as the owner. */
static inline uint64_t rig_version (const rig_t *rig, uint64_t node, uint8_t slot)
{
    const slot_t *row = &rig->slots[slot];
    return row->owner == node || rig->settings.partitions > 1 ? row->version : 0;
}

/*  Answers for slot `node` - 1. Takes the state; an empty one is absence. */
static inline void rig_found (rig_t *rig, uint64_t node, bytes_t state)
{
    message_t *message = message_new (MESSAGE_read_reply);
    message->read_reply.request = rig->request;
    message->read_reply.slot = (uint8_t) (node - 1);
    message->read_reply.version = rig->slots[node - 1].version;
    message->read_reply.result = state.size > 0 ? RESULT_FOUND : RESULT_ABSENT;
    message->read_reply.state = state;
    rig_from (rig, node, message);
}

/*  Answers a read of the hint for a slot. Takes the state; an empty one is absence. */
static inline void rig_found_hint (rig_t *rig, uint64_t node, uint8_t slot, bytes_t state)
{
    message_t *message = message_new (MESSAGE_read_reply);
    message->read_reply.request = rig->request;
    message->read_reply.slot = slot;
    message->read_reply.version = rig_version (rig, node, slot);
    message->read_reply.result = state.size > 0 ? RESULT_FOUND : RESULT_ABSENT;
    message->read_reply.state = state;
    rig_from (rig, node, message);
}

static inline void rig_absent (rig_t *rig, uint64_t node)
{
    rig_found (rig, node, bytes_view (NULL, 0));
}

static inline void rig_refused (rig_t *rig, uint64_t node, status_t status)
{
    message_t *message = message_new (MESSAGE_read_reply);
    message->read_reply.request = rig->request;
    message->read_reply.slot = (uint8_t) (node - 1);
    message->read_reply.version = rig->slots[node - 1].version;
    message->read_reply.result = RESULT_REFUSED;
    message->read_reply.status = status;
    rig_from (rig, node, message);
}

/*  Delivers the reply of `node` to the state that it was sent for a slot. */
static inline void rig_stored_for (rig_t *rig, uint64_t node, uint8_t slot, status_t status)
{
    message_t *message = message_new (MESSAGE_replicate_reply);
    message->replicate_reply.request = rig->request;
    message->replicate_reply.slot = slot;
    message->replicate_reply.version = rig_version (rig, node, slot);
    message->replicate_reply.result = status == STATUS_OK ? RESULT_STORED : RESULT_REFUSED;
    message->replicate_reply.status = status;
    message->replicate_reply.hash = rig->hash;
    rig_from (rig, node, message);
}

static inline void rig_stored (rig_t *rig, uint64_t node, status_t status)
{
    rig_stored_for (rig, node, (uint8_t) (node - 1), status);
}

/*  Delivers gossip's decision on an operator's request. */
static inline void rig_decided (rig_t *rig, status_t status, const char *sentence)
{
    message_t *message = message_new (MESSAGE_admin_reply);
    message->admin_reply.request = rig->request;
    message->admin_reply.status = status;
    message->admin_reply.message = bytes_copy (sentence, strlen (sentence));
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

/*  Answers the last store_stats with `keys` keys and three tombstones. */
static inline void rig_store_stats (rig_t *rig, uint64_t keys)
{
    message_t *message = message_new (MESSAGE_store_stats_reply);
    message->store_stats_reply.request = rig->request;
    message->store_stats_reply.keys = keys;
    message->store_stats_reply.tombstones = 3;
    rig_from (rig, 1, message);
}

/*  Whether a message is about a hint, and of which slot. */
static inline bool rig_about_hint (const message_t *message, uint8_t *slot)
{
    *slot = message->type == MESSAGE_mint        ? message->mint.slot
            : message->type == MESSAGE_replicate ? message->replicate.slot
            : message->type == MESSAGE_read      ? message->read.slot
                                                 : message->scan.slot;
    return (message->type == MESSAGE_mint && message->mint.hint) ||
           (message->type == MESSAGE_replicate && message->replicate.hint) ||
           (message->type == MESSAGE_read && message->read.hint);
}

/*  The nodes, one bit each, that were sent a message of this type in this step, each only once.
 *  `hints` selects messages about hints instead of owned slots. */
static inline unsigned rig_sent (rig_t *rig, message_type_t type, bool hints)
{
    unsigned nodes = 0;
    for (size_t i = 0; i < drive_sent_count (&rig->drive, type); i++) {
        const effect_t *effect = drive_sent (&rig->drive, type, i);
        uint64_t node = effect->to.node == 0 ? 1 : effect->to.node;
        uint8_t slot;
        cr_assert_eq (effect->to.role, ROLE_REPLICA);
        cr_assert_neq (effect->to.node, 1, "this node is 0");
        if (rig_about_hint (effect->message, &slot) != hints)
            continue;
        cr_assert_not (nodes >> node & 1, "node %u was asked twice", (unsigned) node);
        nodes |= 1u << node;
    }
    return nodes;
}

static inline unsigned rig_asked (rig_t *rig, message_type_t type)
{
    return rig_sent (rig, type, false);
}

/*  The node that was sent a message of this type about a slot's hint in this step, or 0. */
static inline uint64_t rig_hinted (rig_t *rig, message_type_t type, uint8_t slot)
{
    uint64_t node = 0;
    for (size_t i = 0; i < drive_sent_count (&rig->drive, type); i++) {
        const effect_t *effect = drive_sent (&rig->drive, type, i);
        uint8_t about;
        if (!rig_about_hint (effect->message, &about) || about != slot)
            continue;
        cr_assert_eq (node, 0, "two were asked for one slot");
        node = effect->to.node == 0 ? 1 : effect->to.node;
    }
    return node;
}

/*  The fallbacks of the only partition, in rendezvous order. The first n nodes are its owners. */
static inline void rig_fallbacks (const rig_t *rig, size_t members, uint64_t *nodes)
{
    message_t *snapshot = drive_snapshot (&rig->settings, members);
    ring_t *ring = ring_new (&snapshot->snapshot);
    cr_assert_eq (ring_fallbacks (ring, 0, 0, 0, nodes, members), members - rig->settings.n);
    ring_destroy (&ring);
    message_destroy (&snapshot);
}

/*  Five nodes, n = 3, one partition that nodes 1 to 3 own. `fallbacks` gets the others in order. */
static inline void rig_open_five (rig_t *rig, unsigned unreachable, uint64_t *fallbacks)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    uint64_t nodes[5];
    rig_open_with (rig, &settings, 5, unreachable);
    rig_fallbacks (rig, 5, nodes);
    fallbacks[0] = nodes[0];
    fallbacks[1] = nodes[1];
}

/*  Five nodes, n = 3, four partitions. `key` gets a key of partition 1. Nodes 2, 3 and 4 own that
 *  partition, so the coordinator's node holds no replica. */
static inline void rig_open_apart (rig_t *rig, unsigned unreachable, char key[6])
{
    settings_t settings = drive_settings (4, 3, 2, 2);
    rig_open_with (rig, &settings, 5, unreachable);
    memcpy (key, "key 0", 6);
    while (ring_partition (4, hash_bytes (bytes_text (key))) != 1)
        key[4]++;
}

#define NODE(node) (1u << (node))

/*  Gets the key; the nodes that were asked. */
static inline unsigned rig_get (rig_t *rig)
{
    request_t request = rig_about ("get");
    rig_ask (rig, &request);
    return rig_asked (rig, MESSAGE_read);
}

#endif
