/*  metadata.c - see metadata.h. */
#include "metadata.h"
#include "dual_writes.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/row.h"

void metadata_recall (replica_t *self, const message_t *message, effects_t *effects)
{
    message_t *reply = message_new (MESSAGE_recall_reply);
    int rc = metadata_store_recall (self->store, &reply->recall_reply);
    reply->recall_reply.mark = self->found;
    if (rc == STORE_OK) {
        effects_send (effects, message->from, &reply);
        return;
    }
    message_destroy (&reply);
    if (rc == METADATA_STORE_FORMER) {
        self->halted = true;
        effects_halt (effects, "version 0.2 of Cartwheel wrote this data folder, and this version "
                               "cannot read it: start that version again, or start this one with "
                               "an empty folder and write the keys anew");
    } else if (rc == METADATA_STORE_DAMAGED) {
        self->halted = true;
        effects_halt (effects, "the data folder's own records of the cluster are damaged: restore "
                               "it from a backup, or move it aside and start empty (`cartwheeld "
                               "--export` reads the keys in it)");
    } else
        replica_halt (self, effects);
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
    const charter_t *charter = self->ring != NULL ? ring_charter (self->ring) : NULL;
    if (charter == NULL || row->partition >= charter->partitions || row->slot >= charter->n)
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
    if (records_empty (&self->records, row->partition, &empty) != STORE_OK)
        return -1;
    return empty;
}

/*  Gives away the slots that can be given. Their reads and writes are refused from here on, so they
 *  stay empty. `given` gets the rows. Returns STORE_OK or STORE_FAILED. */
static int s_give (replica_t *self, const slot_list_t *gifts, slot_list_t *given)
{
    for (size_t i = 0; i < gifts->count; i++) {
        int may = s_may_give (self, &gifts->items[i]);
        if (may < 0)
            return STORE_FAILED;
        slot_list_t row = {.items = &gifts->items[i], .count = 1};
        if (may == 0)
            continue;
        ring_enact (self->ring, &row);
        s_append (given, &row);
    }
    const enact_t rows = {.slots = *given};
    return metadata_store_enact (self->store, &rows);
}

/*  Deletes the rows of a cluster that this node leaves. Returns STORE_OK or STORE_FAILED. */
static int s_forget (replica_t *self, uint64_t cluster)
{
    self->dissolved = cluster;
    ring_destroy (&self->ring);
    self->enacted.count = 0;
    return metadata_store_dissolve (self->store);
}

/*  Deletes another cluster's rows when the rows of this one replace them. It is one transaction, so
 *  after a crash the node is in one of the two. Returns STORE_OK or STORE_FAILED. */
static int s_replace (replica_t *self, const charter_t *charter)
{
    uint64_t former = 0;
    if (charter->cluster == 0)
        return STORE_OK;
    int rc = metadata_store_cluster (self->store, &former);
    if (rc != STORE_OK || former == 0 || former == charter->cluster)
        return rc == STORE_OK ? STORE_OK : STORE_FAILED;
    return s_forget (self, former);
}

/*  Deletes the cluster's rows if this node has no records of it. Returns STORE_OK or
 *  STORE_FAILED. */
static int s_dissolve (replica_t *self, bool *dissolved)
{
    bytes_t all = bytes_view (NULL, 0);
    int rc = store_empty (self->store, STORE_DATA, all, all, dissolved);
    if (rc == STORE_OK && *dissolved)
        rc = store_empty (self->store, STORE_HINTS, all, all, dissolved);
    if (rc != STORE_OK || !*dissolved)
        return rc;
    return s_forget (self,
                     self->ring != NULL ? ring_charter (self->ring)->cluster : self->dissolved);
}

/*  Whether a newer row of the slot is written down. */
static bool s_outdated (const replica_t *self, const slot_t *row)
{
    const slot_t *now = s_counterpart (self, row);
    return now != NULL && now->version > row->version && now->force >= row->force;
}

/*  Writes all enacted rows, except those that a fence has replaced. Returns STORE_OK or
 *  STORE_FAILED. */
static int s_write (replica_t *self, const enact_t *enact)
{
    enact_t rows = *enact;
    size_t fresh = 0;
    while (fresh < rows.slots.count && !s_outdated (self, &rows.slots.items[fresh]))
        fresh++;
    if (fresh == rows.slots.count)
        return metadata_store_enact (self->store, &rows);
    rows.slots.items = memory_new (enact->slots.count, sizeof *rows.slots.items);
    rows.slots.count = 0;
    for (size_t i = 0; i < enact->slots.count; i++)
        if (!s_outdated (self, &enact->slots.items[i]))
            rows.slots.items[rows.slots.count++] = enact->slots.items[i];
    int rc = metadata_store_enact (self->store, &rows);
    free (rows.slots.items);
    return rc;
}

/*  Enacted rows take effect in the same step, because this node is the authority on its own
 *  slots. */
void metadata_enact (replica_t *self, const message_t *message, effects_t *effects)
{
    const enact_t *enact = &message->enact;
    message_t *reply = message_new (MESSAGE_enact_reply);
    reply->enact_reply.request = enact->request;
    if (enact->charter.cluster == self->dissolved)
        self->dissolved = 0; /* it is in that cluster again */
    int rc;
    if (enact->dissolve)
        rc = s_dissolve (self, &reply->enact_reply.dissolved);
    else {
        rc = s_replace (self, &enact->charter);
        if (rc == STORE_OK)
            rc = s_write (self, enact);
        if (rc == STORE_OK)
            rc = s_give (self, &enact->gifts, &reply->enact_reply.gifts);
        if (self->ring != NULL) {
            ring_enact (self->ring, &enact->slots);
            s_append (&self->enacted, &enact->slots);
            s_append (&self->enacted, &reply->enact_reply.gifts);
        }
    }
    if (rc == STORE_OK && (enact->dissolve || enact->charter.node != 0 || enact->members.count > 0))
        rc = summary_follow_members (&self->summary);
    self->rows_open = true;
    dual_writes_follow (self);
    if (rc != STORE_OK) {
        message_destroy (&reply);
        replica_halt (self, effects);
        return;
    }
    /* Rows are on disk before they take effect on other nodes, in every durability. */
    commit_queue_add (&self->flushes, message->from, &reply, true);
}

/*  A snapshot can be older than the rows enacted here, and must not replace them. */
void metadata_snapshot (replica_t *self, const message_t *message, effects_t *effects)
{
    if (self->dissolved != 0 && message->snapshot.charter.cluster == self->dissolved)
        return;
    ring_follow (&self->ring, message, effects);
    if (self->ring == NULL)
        return;
    slot_list_t *enacted = &self->enacted;
    size_t kept = 0;
    for (size_t i = 0; i < enacted->count; i++) {
        const slot_t *shown = s_counterpart (self, &enacted->items[i]);
        if (shown != NULL && shown->version < enacted->items[i].version)
            enacted->items[kept++] = enacted->items[i];
    }
    enacted->count = kept;
    if (kept == 0) { /* it may have held the whole ring */
        free (enacted->items);
        enacted->items = NULL;
    }
    ring_enact (self->ring, enacted);
    dual_writes_follow (self);
}

/*  Whether to take a fence's row: it is of that partition, newer, and of another node's slot. */
static bool s_fences (const replica_t *self, uint32_t partition, const slot_t *row)
{
    const slot_t *now = s_counterpart (self, row);
    uint64_t here = ring_self (self->ring);
    return now != NULL && row_slot_valid (ring_charter (self->ring), row) &&
           row->partition == partition && row->version > now->version && now->owner != here &&
           row->owner != here;
}

/*  Remembers a written row, in place of the older one of its slot. So a peer cannot make the list
 *  grow without end. */
static void s_note (replica_t *self, const slot_t *row)
{
    for (size_t i = 0; i < self->enacted.count; i++) {
        slot_t *noted = &self->enacted.items[i];
        if (noted->partition == row->partition && noted->slot == row->slot) {
            *noted = *row;
            return;
        }
    }
    slot_t copy = *row;
    const slot_list_t one = {.items = &copy, .count = 1};
    s_append (&self->enacted, &one);
}

int metadata_fence (replica_t *self, uint32_t partition, const slot_list_t *rows)
{
    for (size_t i = 0; self->ring != NULL && i < rows->count; i++) {
        slot_t row = rows->items[i];
        if (!s_fences (self, partition, &row))
            continue;
        const enact_t enact = {.slots = {.items = &row, .count = 1}};
        if (metadata_store_enact (self->store, &enact) != STORE_OK)
            return STORE_FAILED;
        ring_enact (self->ring, &enact.slots);
        self->rows_open = true;
        s_note (self, &row);
    }
    return STORE_OK;
}
