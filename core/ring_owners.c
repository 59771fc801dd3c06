/*  ring_owners.c - the questions of ring.h and voters.h about the owners of one partition. */
#include "ring.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "capabilities.h"
#include "hash.h"
#include "machines.h"
#include "voters.h"

typedef struct {
    bool shares_zone;
    bool shares_machine;
    uint64_t score;
    uint64_t node;
} candidate_node_t;

uint64_t ring_score (uint32_t partition, uint64_t node)
{
    uint8_t data[12];
    bytes_write_number (data, partition, 4);
    bytes_write_number (data + 4, node, 8);
    return hash_bytes (bytes_view (data, sizeof data));
}

static int s_by_score (const void *a, const void *b)
{
    const candidate_node_t *one = a, *other = b;
    if (one->shares_machine != other->shares_machine)
        return one->shares_machine ? 1 : -1;
    if (one->shares_zone != other->shares_zone)
        return one->shares_zone ? 1 : -1;
    if (one->score != other->score)
        return one->score < other->score ? -1 : 1;
    return (one->node > other->node) - (one->node < other->node);
}

/*  Returns true if the member is in the zone of the owner of another slot than `slot`. It does not
 *  matter which owners this node reaches, so a read asks the fallback that a write has used. */
static bool s_shares_zone (const ring_t *self, uint32_t partition, uint8_t slot,
                           const member_t *member)
{
    for (uint8_t other = 0; other < ring_identity (self)->n; other++) {
        const member_t *owner = ring_member (self, ring_slot (self, partition, other)->owner);
        if (other != slot && owner != NULL && bytes_equal (owner->zone, member->zone) &&
            bytes_equal (owner->region, member->region))
            return true;
    }
    return false;
}

/*  Likewise for its ring_machine. */
static bool s_shares_machine (const ring_t *self, uint32_t partition, uint8_t slot, uint64_t node)
{
    uint64_t machine = ring_machine (self, node);
    for (uint8_t other = 0; other < ring_identity (self)->n && machine != 0; other++)
        if (other != slot &&
            ring_machine (self, ring_slot (self, partition, other)->owner) == machine)
            return true;
    return false;
}

size_t ring_fallbacks (const ring_t *self, uint32_t partition, uint8_t slot, uint32_t region,
                       uint64_t *nodes, size_t max)
{
    size_t known;
    const member_t *members = ring_members (self, &known);
    size_t count = 0;
    candidate_node_t *candidates = memory_new (known, sizeof *candidates);
    for (size_t i = 0; i < known; i++) {
        const member_t *member = &members[i];
        if (member->state > MEMBER_UP || region_id (member->region) != region ||
            machines_is_unchecked_shard (member, ring_refuses (self, member->node)) ||
            ring_slot_of (self, partition, member->node) >= 0)
            continue;
        candidates[count++] = (candidate_node_t){
            .shares_zone = s_shares_zone (self, partition, slot, member),
            .score = ring_score (partition, member->node),
            .node = member->node,
            .shares_machine = s_shares_machine (self, partition, slot, member->node)};
    }
    qsort (candidates, count, sizeof *candidates, s_by_score);
    if (count > max)
        count = max;
    for (size_t i = 0; i < count; i++)
        nodes[i] = candidates[i].node;
    free (candidates);
    return count;
}

bool ring_is_ahead (const ring_t *self, uint32_t partition, const slot_version_list_t *versions)
{
    for (uint8_t slot = 0; slot < ring_identity (self)->n && versions->count > 0; slot++)
        if (ring_slot (self, partition, slot)->version >
            (slot < versions->count ? versions->items[slot].version : 0))
            return true;
    return false;
}

/*  Returns true if the member, or another shard of its node, owns a slot of the partition. */
static bool s_holds (const ring_t *self, uint32_t partition, const member_t *first)
{
    for (uint8_t slot = 0; slot < ring_identity (self)->n; slot++) {
        const member_t *owner = ring_member (self, ring_slot (self, partition, slot)->owner);
        if (owner != NULL && machines_share_node (owner, first))
            return true;
    }
    return false;
}

bool ring_fillable (const ring_t *self, uint32_t partition, uint32_t region)
{
    size_t known;
    const member_t *members = ring_members (self, &known);
    for (size_t i = 0; i < known; i++) {
        const member_t *member = &members[i];
        if (member->state <= MEMBER_UP && region_id (member->region) == region &&
            member->shard == 0 && !s_holds (self, partition, member))
            return true;
    }
    return false;
}

uint64_t ring_first (const ring_t *self, uint32_t partition)
{
    for (uint8_t slot = 0; slot < ring_identity (self)->n; slot++)
        if (ring_slot (self, partition, slot)->owner != 0)
            return ring_slot (self, partition, slot)->owner;
    return 0;
}

int ring_slot_of (const ring_t *self, uint32_t partition, uint64_t node)
{
    int closing = -1;
    const slot_t *rows = ring_slot (self, partition, 0);
    for (uint8_t slot = 0; slot < ring_identity (self)->n; slot++)
        if (rows[slot].owner == node && row_serves (&rows[slot]))
            return slot;
        else if (rows[slot].owner == node)
            closing = slot;
    return closing;
}

bool ring_vacated (const ring_t *self, uint32_t partition)
{
    for (uint8_t slot = 0; slot < ring_identity (self)->n; slot++) {
        const slot_t *row = ring_slot (self, partition, slot);
        if (row->version != 0 && row->owner == 0 && row_stage (row) != STAGE_CLOSED)
            return true;
    }
    return false;
}

bool ring_calm (const ring_t *self, uint32_t partition)
{
    if (partition >= ring_identity (self)->partitions)
        return false;
    for (uint8_t slot = 0; slot < ring_identity (self)->n; slot++) {
        const slot_t *row = ring_slot (self, partition, slot);
        if (row->pending != 0 || row_changes (row))
            return false;
        if (row->owner == 0)
            continue;
        const member_t *owner = ring_member (self, row->owner);
        if (!slot_is_whole (row) || owner == NULL || owner->state > MEMBER_LEAVING)
            return false;
    }
    return !voters_are_unsettled (
        voters_of (ring_slot (self, partition, 0), ring_identity (self)->n));
}

uint32_t ring_local_region (const ring_t *self, uint32_t partition)
{
    const slot_t *rows = ring_slot (self, partition, 0), *first = NULL;
    for (uint8_t slot = 0; slot < ring_identity (self)->n; slot++) {
        if (row_stage (&rows[slot]) != STAGE_OPEN)
            continue;
        if (rows[slot].region == ring_region (self))
            return rows[slot].region;
        first = first != NULL && first->owner != 0 ? first : &rows[slot];
    }
    return first != NULL ? first->region : ring_region (self);
}

uint32_t ring_stages (const ring_t *self, uint32_t partition)
{
    return row_stages (ring_slot (self, partition, 0), ring_identity (self)->n);
}

uint8_t ring_owners (const ring_t *self, uint32_t partition)
{
    uint8_t count = 0;
    for (uint8_t slot = 0; slot < ring_identity (self)->n; slot++)
        if (ring_slot (self, partition, slot)->owner != 0)
            count++;
    return count;
}

bool ring_may_be_older (const ring_t *self, uint32_t partition)
{
    return ring_unconfirmed (self) && ring_owners (self, partition) != 1;
}

partition_view_t voters_view (const ring_t *ring, uint32_t partition)
{
    partition_view_t view = {.rows = ring_slot (ring, partition, 0),
                             .count = ring_identity (ring)->n};
    view.members = ring_members (ring, &view.members_count);
    return view;
}
