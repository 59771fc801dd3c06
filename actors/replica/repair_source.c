/*  repair_source.c - see repair_source.h. */
#include "repair_source.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "disk_space.h"
#include "metadata.h"
#include "older_copy.h"
#include "reads.h"
#include "actors/replica/purge/tombstones.h"
#include "core/voters.h"

#define COPIES_MAX (LIMIT_COPIES_COUNT * 4u) /* in one answer: keys may share a hash */
#define AHEAD_PAGES 32u                      /* that a cold request notes */
#define SLICE_HASHES 16u /* of a fetch, in one slice: a client's request may wait behind it */
/* An answer with more is sent, and does not wait for the disk. */
constexpr uint64_t HELD_BYTES = 262'144;

/*  Whether the slot's tree can be served. This node's anti-entropy may also read incoming slots and
 *  leftover partitions. */
static bool s_serves (const replica_t *self, const slot_id_t *id, const message_t *message)
{
    if (!self->records.counted || id->partition >= self->records.merkle.partitions ||
        tombstones_hidden (self, id->partition))
        return false;
    bool ours = message->from.node == 0 && (replica_awaits (self, id->partition, id->slot) ||
                                            replica_has_left (self, id->partition));
    return ours || replica_serves (self, id->partition, id->slot, false);
}

/*  Whether these are nodes of a tree at that depth, at least one, each once, from the left. */
static bool s_sound (const number_list_t *nodes, unsigned depth)
{
    for (size_t i = 0; i < nodes->count; i++)
        if (nodes->items[i].number >= merkle_width (depth) ||
            (i > 0 && nodes->items[i].number <= nodes->items[i - 1].number))
            return false;
    return nodes->count > 0;
}

/* ---- hashes ---- */

void repair_source_roots (replica_t *self, const message_t *message)
{
    const slot_id_list_t *ids = &message->roots.ids;
    message_t *reply = message_new (MESSAGE_roots_reply);
    reply->roots_reply.request = message->roots.request;
    root_list_t *roots = &reply->roots_reply.roots;
    roots->items = memory_new (ids->count, sizeof *roots->items);
    roots->count = ids->count;
    for (size_t i = 0; i < ids->count; i++) {
        const slot_id_t *id = &ids->items[i];
        if (!s_serves (self, id, message))
            continue;
        roots->items[i].served = true;
        roots->items[i].hash = merkle_hash (&self->records.merkle, id->partition, 0, 0);
    }
    effects_send (EFFECTS (self), message->from, &reply);
}

static void s_fill_branches (const merkle_t *merkle, const branches_t *branches,
                             hash_list_t *hashes)
{
    const number_list_t *nodes = &branches->nodes;
    hashes->items = memory_new (nodes->count * LIMIT_TREE_WIDTH, sizeof *hashes->items);
    for (size_t i = 0; i < nodes->count; i++)
        for (uint32_t child = 0; child < LIMIT_TREE_WIDTH; child++)
            hashes->items[hashes->count++].hash =
                merkle_hash (merkle, branches->id.partition, branches->depth + 1u,
                             nodes->items[i].number * LIMIT_TREE_WIDTH + child);
}

/*  Whether the sender of a fence and this node differ in row_stages. A rebuild might then miss a
 *  source or a record of voters, and a hand-over a receiver. */
static bool s_has_other_stages (const replica_t *self, const branches_t *branches)
{
    const slot_list_t *rows = &branches->rows;
    return rows->count > 0 && row_stages (rows->items, (uint8_t) rows->count) !=
                                  ring_stages (self->ring, branches->id.partition);
}

void repair_source_branches (replica_t *self, const message_t *message)
{
    const branches_t *branches = &message->branches;
    const merkle_t *merkle = &self->records.merkle;
    message_t *reply = message_new (MESSAGE_branches_reply);
    reply->branches_reply.request = branches->request;
    reply->branches_reply.result = RESULT_REFUSED;
    if (!s_serves (self, &branches->id, message))
        reply->branches_reply.status = STATUS_UNAVAILABLE;
    else if (branches->depth >= merkle->depth || !s_sound (&branches->nodes, branches->depth))
        reply->branches_reply.status = STATUS_BAD_REQUEST;
    else if (metadata_fence (self, branches->id.partition, &branches->rows) != STORE_OK) {
        message_destroy (&reply);
        replica_halt (self);
        return;
    } else if (tombstones_hidden (self, branches->id.partition) || /* by the fence's rows */
               s_has_other_stages (self, branches))
        reply->branches_reply.status = STATUS_UNAVAILABLE;
    else {
        reply->branches_reply.result = RESULT_FOUND;
        s_fill_branches (merkle, branches, &reply->branches_reply.hashes);
        /* Wait even if no row was newer: an earlier write of these rows may not be on disk yet. */
        if (branches->rows.count > 0) {
            commit_queue_add (&self->flushes, message->from, &reply, true);
            return;
        }
    }
    effects_send (EFFECTS (self), message->from, &reply);
}

/* ---- keys ---- */

/*  A walk over leaves. */
typedef struct {
    leaf_entry_list_t *entries;
    uint32_t examined;
    bool full;
    bool damaged; /* a header is damaged; `bad` is the first such record */
    place_t bad;  /* The first record with a damaged header. Its key is owned. */
} leaf_walk_t;

static bool s_list_one (void *argument, place_t place, const stored_t *header)
{
    leaf_walk_t *walk = argument;
    leaf_entry_list_t *entries = walk->entries;
    walk->examined++;
    if (header == NULL) { /* left out, so that the comparison sends it */
        if (!walk->damaged) {
            walk->bad = place;
            walk->bad.key = bytes_copy (place.key.data, place.key.size);
        }
        walk->damaged = true;
        return true;
    }
    if (header->flags & RECORD_STABLE) /* not in the tree: it is about to be purged */
        return true;
    if (entries->count == LIMIT_LEAF_ENTRIES_COUNT) {
        walk->full = true;
        return false;
    }
    entries->items = memory_grow (entries->items, entries->count, sizeof *entries->items);
    entries->items[entries->count++] = (leaf_entry_t){.key_hash = place.hash, .hash = header->hash};
    return true;
}

static int s_visit_leaf (replica_t *self, const leaves_t *leaves, size_t index, leaf_walk_t *walk)
{
    const merkle_t *merkle = &self->records.merkle;
    uint32_t partition = leaves->id.partition;
    uint64_t leaf = leaves->leaves.items[index].number;
    return records_try_visit (
        &self->records, merkle_first (merkle->partitions, partition, merkle->depth, leaf),
        merkle_first (merkle->partitions, partition, merkle->depth, leaf + 1) - 1, s_list_one,
        walk);
}

/*  Lists whole leaves in order until enough records were read, and sets the reply's status. After a
 *  cold leaf it goes on only to note the pages of the next ones. */
static int s_list (replica_t *self, const leaves_t *leaves, leaves_reply_t *reply)
{
    leaf_walk_t walk = {.entries = &reply->entries};
    int rc = STORE_OK;
    while (rc != STORE_FAILED && reply->covered < leaves->leaves.count && !walk.full &&
           (reply->covered == 0 || walk.examined < LIMIT_LEAVES_RECORDS) &&
           (rc != STORE_COLD || store_noted (self->store) < AHEAD_PAGES)) {
        size_t before = reply->entries.count;
        int visited = s_visit_leaf (self, leaves, reply->covered, &walk);
        rc = visited == STORE_OK ? rc : visited;
        if (walk.full)
            reply->entries.count = before;
        else
            reply->covered++;
    }
    stored_t instead = {.live = 0};
    if (rc == STORE_OK && walk.damaged &&
        reads_damaged (self, walk.bad, leaves->id.slot, false, &instead) == STORE_FAILED)
        rc = STORE_FAILED;
    bytes_clear (&walk.bad.key);
    if (instead.object.size == 0) /* else the leaf has changed */
        reply->status = reply->covered > 0 ? STATUS_OK : STATUS_TOO_LARGE;
    return rc;
}

int repair_source_leaves (replica_t *self, const message_t *message)
{
    const leaves_t *leaves = &message->leaves;
    message_t *answer = message_new (MESSAGE_leaves_reply);
    leaves_reply_t *reply = &answer->leaves_reply;
    reply->request = leaves->request;
    reply->status = STATUS_UNAVAILABLE;
    int rc = STORE_OK;
    /* On a nearly full disk, a transfer or rebuild stops here, before it fetches states in vain. */
    bool serves =
        s_serves (self, &leaves->id, message) && !disk_space_stops_copy (self, message, leaves->id);
    if (serves && s_sound (&leaves->leaves, self->records.merkle.depth))
        rc = s_list (self, leaves, reply);
    else if (serves)
        reply->status = STATUS_BAD_REQUEST;
    reply->result = reply->status == STATUS_OK ? RESULT_FOUND : RESULT_REFUSED;
    if (rc == STORE_OK)
        effects_send (EFFECTS (self), message->from, &answer);
    message_destroy (&answer);
    return rc;
}

/* ---- states ---- */

/*  The keys that have one hash: owned copies. */
typedef struct {
    bytes_t *keys;
    size_t count;
    size_t bytes; /* The size of the found keys and their states. */
    bool full;
} finding_t;

static bool s_find_one (void *argument, place_t place, const stored_t *header)
{
    finding_t *finding = argument;
    if (finding->count == COPIES_MAX) {
        finding->full = true;
        return false;
    }
    finding->bytes += header != NULL ? header->bytes : 0; /* a load reports the damage */
    finding->bytes += place.key.size;
    finding->keys = memory_grow (finding->keys, finding->count, sizeof *finding->keys);
    finding->keys[finding->count++] = bytes_copy (place.key.data, place.key.size);
    return true;
}

/*  Appends the key's record. STORE_OK, STORE_FAILED, or RECORDS_DAMAGED. */
static int s_copy (replica_t *self, place_t place, uint8_t slot, key_state_list_t *copies)
{
    stored_t record;
    int rc = reads_load (self, place, slot, false, &record);
    if (rc != STORE_OK)
        return rc == STORE_ABSENT ? STORE_OK : rc;
    copies->items = memory_grow (copies->items, copies->count, sizeof *copies->items);
    copies->items[copies->count++] =
        (key_state_t){.key = bytes_copy (place.key.data, place.key.size),
                      .state = older_copy_recent (record.object, self->cutoff_ms)};
    return STORE_OK;
}

static void s_finding_clear (finding_t *finding)
{
    for (size_t i = 0; i < finding->count; i++)
        bytes_clear (&finding->keys[i]);
    free (finding->keys);
}

static place_t s_place (const fetch_t *fetch, size_t index, bytes_t key)
{
    return (place_t){
        .partition = fetch->id.partition, .hash = fetch->keys.items[index].hash, .key = key};
}

/*  Finds the keys of one hash, and probes their states. STORE_OK, STORE_COLD or STORE_FAILED. */
static int s_find (replica_t *self, const fetch_t *fetch, size_t index, finding_t *finding)
{
    uint64_t hash = fetch->keys.items[index].hash;
    int rc = records_try_visit (&self->records, hash, hash, s_find_one, finding);
    for (size_t i = 0; i < finding->count && rc != STORE_FAILED; i++)
        if (records_probe (&self->records, s_place (fetch, index, finding->keys[i])) == STORE_COLD)
            rc = STORE_COLD;
    return rc;
}

/*  Notes the pages of the hashes from `index` on, while their states fit into an answer that has
 *  `bytes`. STORE_COLD or STORE_FAILED. */
static int s_look_ahead (replica_t *self, const fetch_t *fetch, size_t index, size_t bytes)
{
    int rc = STORE_OK;
    while (rc != STORE_FAILED && index < fetch->keys.count && bytes < LIMIT_COPIES_BYTES &&
           store_noted (self->store) < AHEAD_PAGES) {
        finding_t finding = {0};
        rc = s_find (self, fetch, index++, &finding);
        bytes += finding.bytes;
        s_finding_clear (&finding);
    }
    return rc == STORE_FAILED ? rc : STORE_COLD;
}

/*  Adds the keys of the next hashes to the task's reply. STORE_OK if that is complete or full; else
 *  BACKLOG_AGAIN, STORE_COLD, STORE_FAILED or RECORDS_DAMAGED. */
static int s_fetch (replica_t *self, task_t *task)
{
    const fetch_t *fetch = &task->message->fetch;
    fetch_reply_t *reply = &task->reply->fetch_reply;
    for (size_t done = 0; reply->covered < fetch->keys.count && task->bytes < LIMIT_COPIES_BYTES;
         done++) {
        if (done == SLICE_HASHES && task->tries < PARKING_TRIES)
            return BACKLOG_AGAIN;
        finding_t finding = {0};
        int rc = s_find (self, fetch, reply->covered, &finding);
        bool room = !finding.full && reply->copies.count + finding.count <= COPIES_MAX;
        for (size_t i = 0; i < finding.count && rc == STORE_OK && room; i++)
            rc = s_copy (self, s_place (fetch, reply->covered, finding.keys[i]), fetch->id.slot,
                         &reply->copies);
        s_finding_clear (&finding);
        if (rc == STORE_COLD && task->bytes > HELD_BYTES)
            return STORE_OK;
        if (rc == STORE_COLD)
            rc = s_look_ahead (self, fetch, reply->covered + 1u, task->bytes + finding.bytes);
        if (rc != STORE_OK || !room)
            return rc == STORE_COLD && done > 0 ? BACKLOG_AGAIN : rc;
        task->bytes += finding.bytes;
        reply->covered++;
    }
    return STORE_OK;
}

/*  Whether all these hashes are of the partition, and there is one. */
static bool s_within (const replica_t *self, const fetch_t *fetch)
{
    for (size_t i = 0; i < fetch->keys.count; i++)
        if (ring_partition (self->records.merkle.partitions, fetch->keys.items[i].hash) !=
            fetch->id.partition)
            return false;
    return fetch->keys.count > 0;
}

int repair_source_fetch (replica_t *self, task_t *task)
{
    const message_t *message = task->message;
    const fetch_t *fetch = &message->fetch;
    if (task->reply == NULL)
        task->reply = message_new (MESSAGE_fetch_reply);
    message_t *reply = task->reply;
    reply->fetch_reply.request = fetch->request;
    status_t status = STATUS_UNAVAILABLE;
    if (s_serves (self, &fetch->id, message) && !s_within (self, fetch))
        status = STATUS_BAD_REQUEST;
    else if (s_serves (self, &fetch->id, message)) {
        int rc = s_fetch (self, task);
        if (rc != STORE_OK && rc != RECORDS_DAMAGED)
            return rc;
        status = rc == RECORDS_DAMAGED            ? STATUS_INTERNAL
                 : reply->fetch_reply.covered > 0 ? STATUS_OK
                                                  : STATUS_TOO_LARGE;
    }
    if (status != STATUS_OK) {
        codec_clear (&fetch_reply_schema, &reply->fetch_reply);
        reply->fetch_reply.request = fetch->request;
    }
    reply->fetch_reply.status = status;
    reply->fetch_reply.result = status == STATUS_OK ? RESULT_FOUND : RESULT_REFUSED;
    effects_send (EFFECTS (self), message->from, &task->reply);
    return STORE_OK;
}
