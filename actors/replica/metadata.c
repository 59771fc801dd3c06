/*  metadata.c - see metadata.h. */
#include "metadata.h"
#include "actors/replica/purge/aging.h"
#include "actors/replica/purge/folding.h"
#include "actors/replica/write/dual_writes.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/row.h"

void metadata_load (replica_t *self, const message_t *message)
{
    message_t *reply = message_new (MESSAGE_load_rows_reply);
    int rc = metadata_store_load (self->store, &reply->load_rows_reply);
    reply->load_rows_reply.mark = self->opening_watermark;
    if (rc == STORE_OK)
        rc = metadata_store_load_promise (self->store, &self->purged_promise_us);
    if (rc == STORE_OK)
        rc = metadata_store_load_watermarks (self->store, &reply->load_rows_reply.marks);
    if (rc == STORE_OK)
        rc = metadata_store_find_orphans (self->store, &reply->load_rows_reply);
    if (rc == STORE_OK) {
        effects_send (EFFECTS (self), message->from, &reply);
        return;
    }
    message_destroy (&reply);
    if (rc == METADATA_STORE_FORMER) {
        self->halted = true;
        effects_halt (EFFECTS (self),
                      "version 0.2 of Cartwheel wrote this data directory, and this version "
                      "cannot read it: start that version again, or start this one with "
                      "an empty directory and write the keys again");
    } else if (rc == METADATA_STORE_DAMAGED) {
        self->halted = true;
        effects_halt (EFFECTS (self), "the cluster metadata in the data directory is damaged: move "
                                      "the directory aside, and keep it (`cartwheeld --export` "
                                      "reads its keys); then restore a backup, or start empty");
    } else
        replica_halt (self);
}

/*  Appends copies of rows to a list that owns its items. */
static void s_append (slot_list_t *list, const slot_list_t *rows)
{
    if (rows->count == 0)
        return;
    list->items = memory_resize (list->items, list->count + rows->count, sizeof *list->items);
    memcpy (list->items + list->count, rows->items, rows->count * sizeof *rows->items);
    list->count += rows->count;
}

/*  The ring's row of the same slot; NULL if the ring has no such slot. */
static const slot_t *s_counterpart (const replica_t *self, const slot_t *row)
{
    const identity_t *identity = self->ring != NULL ? ring_identity (self->ring) : NULL;
    if (identity == NULL || row->partition >= identity->partitions || row->slot >= identity->n)
        return NULL;
    return ring_slot (self->ring, row->partition, row->slot);
}

/*  Whether this row gives away a slot of this node that has no records. Returns 1, 0, or -1 if the
 *  store failed. */
static int s_may_give (replica_t *self, const slot_t *row)
{
    const slot_t *now = s_counterpart (self, row);
    if (now == NULL)
        return 0;
    if (now->version == row->version && now->owner == row->owner)
        return 1; /* given away already */
    if (now->owner != ring_self (self->ring) || row->version <= now->version)
        return 0;
    bool empty;
    if (records_empty (&self->records, row->partition, true, &empty) != STORE_OK)
        return -1;
    return empty;
}

/*  Gives away the slots that can be given. Their reads and writes are refused from here on, so they
 *  stay empty. `given` gets the rows. Returns STORE_OK or STORE_FAILED. */
static int s_give (replica_t *self, const slot_list_t *empty_moves, slot_list_t *given)
{
    for (size_t i = 0; i < empty_moves->count; i++) {
        int may = s_may_give (self, &empty_moves->items[i]);
        if (may < 0)
            return STORE_FAILED;
        slot_list_t row = {.items = &empty_moves->items[i], .count = 1};
        if (may == 0)
            continue;
        ring_apply_rows (self->ring, &row);
        s_append (given, &row);
    }
    const persist_rows_t rows = {.slots = *given};
    return metadata_store_persist (self->store, &rows);
}

/*  Deletes the rows of a cluster that this node leaves. Returns STORE_OK or STORE_FAILED. */
static int s_forget (replica_t *self, uint64_t cluster)
{
    self->dissolved = cluster;
    ring_destroy (&self->ring);
    self->persisted.count = 0;
    return metadata_store_dissolve (self->store);
}

/*  Deletes another cluster's rows when the rows of this one replace them. It is one transaction, so
 *  after a crash the node is in one of the two. Returns STORE_OK or STORE_FAILED. */
static int s_replace (replica_t *self, const identity_t *identity)
{
    uint64_t former = 0;
    if (identity->cluster == 0)
        return STORE_OK;
    int rc = metadata_store_cluster (self->store, &former);
    if (rc != STORE_OK || former == 0 || former == identity->cluster)
        return rc == STORE_OK ? STORE_OK : STORE_FAILED;
    return s_forget (self, former);
}

/*  Deletes the cluster's rows if this node has no records of it. Returns STORE_OK or
 *  STORE_FAILED. */
static int s_dissolve (replica_t *self, bool *dissolved)
{
    int rc = metadata_store_is_empty (self->store, dissolved);
    if (rc != STORE_OK || !*dissolved)
        return rc;
    return s_forget (self,
                     self->ring != NULL ? ring_identity (self->ring)->cluster : self->dissolved);
}

/*  Whether a newer row of the slot is written down. */
static bool s_outdated (const replica_t *self, const slot_t *row)
{
    const slot_t *now = s_counterpart (self, row);
    return now != NULL && now->version > row->version && now->force >= row->force;
}

/*  Writes all of gossip's rows, except those that a fence has replaced. Returns STORE_OK or
 *  STORE_FAILED. */
static int s_write (replica_t *self, const persist_rows_t *persist)
{
    persist_rows_t rows = *persist;
    size_t fresh = 0;
    while (fresh < rows.slots.count && !s_outdated (self, &rows.slots.items[fresh]))
        fresh++;
    if (fresh == rows.slots.count)
        return metadata_store_persist (self->store, &rows);
    rows.slots.items = memory_new (persist->slots.count, sizeof *rows.slots.items);
    rows.slots.count = 0;
    for (size_t i = 0; i < persist->slots.count; i++)
        if (!s_outdated (self, &persist->slots.items[i]))
            rows.slots.items[rows.slots.count++] = persist->slots.items[i];
    int rc = metadata_store_persist (self->store, &rows);
    free (rows.slots.items);
    return rc;
}

/*  Persisted rows take effect in the same step, because this node is the authority on its own
 *  slots. */
void metadata_persist (replica_t *self, const message_t *message)
{
    const persist_rows_t *persist = &message->persist_rows;
    message_t *reply = message_new (MESSAGE_persist_rows_reply);
    reply->persist_rows_reply.request = persist->request;
    if (persist->identity.cluster == self->dissolved)
        self->dissolved = 0; /* it is in that cluster again */
    int rc;
    if (persist->dissolve)
        rc = s_dissolve (self, &reply->persist_rows_reply.dissolved);
    else {
        rc = s_replace (self, &persist->identity);
        if (rc == STORE_OK)
            rc = s_write (self, persist);
        if (rc == STORE_OK)
            rc = s_give (self, &persist->empty_moves, &reply->persist_rows_reply.empty_moves);
        if (self->ring != NULL) {
            ring_apply_rows (self->ring, &persist->slots);
            s_append (&self->persisted, &persist->slots);
            s_append (&self->persisted, &reply->persist_rows_reply.empty_moves);
        }
    }
    if (rc == STORE_OK && (persist->dissolve || persist->identity.node != 0 ||
                           persist->members.count > 0 || persist->users.count > 0))
        rc = summary_follow_members (&self->summary);
    self->rows_open = true;
    dual_writes_follow (self);
    if (rc != STORE_OK) {
        message_destroy (&reply);
        replica_halt (self);
        return;
    }
    /* Rows are on disk before they take effect on other nodes, in every durability. */
    commit_queue_add (&self->flushes, message->from, &reply, true);
}

/*  Whether the ring has an older row of the slot, or no place for it yet. */
static bool s_is_news (const replica_t *self, const slot_t *row)
{
    const slot_t *now = s_counterpart (self, row);
    return row_slot_valid (ring_identity (self->ring), row) &&
           (now == NULL || now->version < row->version);
}

/*  A snapshot can be older than the rows persisted here, and must not replace them. */
void metadata_snapshot (replica_t *self, const message_t *message)
{
    if (self->dissolved != 0 && message->snapshot.identity.cluster == self->dissolved)
        return;
    ring_follow (&self->ring, message, EFFECTS (self));
    if (self->ring == NULL)
        return;
    self->clocks = wall_clocks_read (self->ring, self->now_us);
    aging_follow (self);
    if (ring_identity (self->ring)->brand != 0) /* Other actors would only lengthen contexts. */
        self->minter.brand = self->hints.brand = ring_identity (self->ring)->brand;
    slot_list_t *persisted = &self->persisted;
    size_t kept = 0;
    for (size_t i = 0; i < persisted->count; i++) {
        if (s_is_news (self, &persisted->items[i]))
            persisted->items[kept++] = persisted->items[i];
    }
    persisted->count = kept;
    if (kept == 0) { /* it may have held the whole ring */
        free (persisted->items);
        persisted->items = NULL;
    }
    ring_apply_rows (self->ring, persisted);
    dual_writes_follow (self);
    folding_follow (self);
}

/*  Whether to take a fence's row: it is of that partition, newer, and of another node's slot. */
static bool s_fences (const replica_t *self, uint32_t partition, const slot_t *row)
{
    const slot_t *now = s_counterpart (self, row);
    uint64_t here = ring_self (self->ring);
    return s_is_news (self, row) && row->partition == partition &&
           (now == NULL || now->owner != here) && row->owner != here;
}

/*  Remembers a written row, in place of the older one of its slot. So a peer cannot make the list
 *  grow without end. */
static void s_note (replica_t *self, const slot_t *row)
{
    for (size_t i = 0; i < self->persisted.count; i++) {
        slot_t *noted = &self->persisted.items[i];
        if (noted->partition == row->partition && noted->slot == row->slot) {
            *noted = *row;
            return;
        }
    }
    slot_t copy = *row;
    const slot_list_t one = {.items = &copy, .count = 1};
    s_append (&self->persisted, &one);
}

int metadata_fence (replica_t *self, uint32_t partition, const slot_list_t *rows)
{
    for (size_t i = 0; self->ring != NULL && i < rows->count; i++) {
        slot_t row = rows->items[i];
        if (!s_fences (self, partition, &row))
            continue;
        const persist_rows_t persist = {.slots = {.items = &row, .count = 1}};
        if (metadata_store_persist (self->store, &persist) != STORE_OK)
            return STORE_FAILED;
        ring_apply_rows (self->ring, &persist.slots);
        self->rows_open = true;
        s_note (self, &row);
    }
    return STORE_OK;
}
