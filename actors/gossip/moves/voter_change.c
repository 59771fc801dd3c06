/*  voter_change.c - see voter_change.h. */
#include "voter_change.h"

#include <stdlib.h>

#include "core/capabilities.h"
#include "actors/gossip/gossip_state.h"

/*  Returns a view of the partition's newest rows, which it copies to `rows`. */
static partition_view_t s_view (const gossip_t *self, uint32_t partition,
                                const member_list_t *members, slot_t rows[LIMIT_N])
{
    for (uint8_t slot = 0; slot < self->table.identity.n; slot++) {
        rows[slot] = *cluster_state_newest_slot (&self->table, partition, slot);
        if (rows[slot].owner != 0 && cluster_state_gone (&self->table, rows[slot].owner))
            rows[slot].owner = rows[slot].pending = 0;
    }
    return (partition_view_t){.rows = rows,
                              .count = self->table.identity.n,
                              .members = members->items,
                              .members_count = members->count};
}

/*  Writes the next row of an own slot, if the record is higher than its own. */
static void s_write (gossip_t *self, slot_t row, voters_t record)
{
    row.version++;
    if (voters_raise (&row, record) && row_slot_valid (&self->table.identity, &row) &&
        !transfers_gives (self, (slot_id_t){.partition = row.partition, .slot = row.slot}))
        cluster_state_offer_slot (&self->table, &row);
}

/*  Returns true if the region lacks a slot that one of its nodes could have. */
static bool s_grows (const partition_view_t *view, const replication_t *wanted, uint32_t region)
{
    size_t slots = 0, nodes = 0;
    for (uint8_t slot = 0; slot < view->count; slot++)
        slots += view->rows[slot].region == region && row_serves (&view->rows[slot]);
    for (size_t i = 0; i < view->members_count; i++)
        nodes += view->members[i].state <= MEMBER_UP && view->members[i].shard == 0 &&
                 region_id (view->members[i].region) == region;
    return slots < nodes && slots < replication_in (wanted, region);
}

static bool s_may_begin (const gossip_t *self, const partition_view_t *view,
                         const replication_t *wanted, voters_t next)
{
    if (voters_are_gone (view))
        return true;
    for (const slot_t *row = view->rows; row < view->rows + view->count; row++) {
        uint8_t needs = voters_include (next, row->region) ? REFUSES_WRITES : 0;
        if (row->owner != 0 && !gossip_is_able (self, row->owner, needs))
            return false;
    }
    for (uint8_t i = 0; i < voters_count (next); i++)
        if (s_grows (view, wanted, next.regions[i]))
            return false;
    return !self->transfers.paused && voters_is_still (view);
}

/*  Returns false if this node has to begin a change later. */
static bool s_follow (gossip_t *self, const partition_view_t *view, const replication_t *wanted)
{
    voters_t record = voters_of (view->rows, view->count), next;
    /* A new version would restart a move or a rebuild. */
    for (const slot_t *row = view->rows; row < view->rows + view->count; row++)
        if (row->owner == self->node && row_stage (row) == STAGE_OPEN && slot_is_whole (row) &&
            row->pending == 0)
            s_write (self, *row, record);
    const slot_t *author = voters_author (view);
    if (author == NULL || author->owner != self->node || author->pending != 0 ||
        !voters_are_due (view, wanted, self->table.identity.first_region, &next))
        return true;
    if (!s_may_begin (self, view, wanted, next))
        return false;
    s_write (self, *cluster_state_newest_slot (&self->table, author->partition, author->slot),
             next);
    return true;
}

bool voter_change_follow (gossip_t *self)
{
    if (!(self->used_capabilities & CAPABILITY_REGIONS) || gossip_has_left (self))
        return true;
    const replication_t wanted = cluster_state_replication (&self->table);
    member_list_t members = cluster_state_members (&self->table);
    bool all = true;
    for (uint32_t partition = 0; partition < self->table.identity.partitions; partition++) {
        slot_t rows[LIMIT_N];
        partition_view_t view = s_view (self, partition, &members, rows);
        all &= s_follow (self, &view, &wanted);
    }
    free (members.items);
    return all;
}

void voter_change_settle (gossip_t *self, const slot_t *row)
{
    slot_t rows[LIMIT_N];
    member_list_t members = cluster_state_members (&self->table);
    partition_view_t view = s_view (self, row->partition, &members, rows);
    voters_t record = voters_of (view.rows, view.count);
    record.term++;
    if (voters_may_settle (&view))
        s_write (self, *row, record);
    free (members.items);
}

bool voter_change_allows (const gossip_t *self, const slot_t *step)
{
    const slot_t *rows = cluster_state_newest_slot (&self->table, step->partition, 0);
    for (uint8_t slot = 0; slot < self->table.identity.n; slot++)
        if (slot != step->slot && rows[slot].region == step->region && row_serves (&rows[slot]))
            return true;
    voters_t record = voters_of (rows, self->table.identity.n);
    bool closes = step->owner != 0;
    return !voters_are_unsettled (record) &&
           !(closes && record.term != 0 && voters_include (record, step->region));
}
