/*  ring_links.c - the part of ring.h about distant nodes and remote slots. */
#include "ring.h"

#define DISTANT_US 10000u

bool ring_is_distant (const ring_t *self, uint64_t node)
{
    if (ring_distance_us (self, node) >= DISTANT_US)
        return true;
    const member_t *member = ring_has_regions (self) ? ring_member (self, node) : NULL;
    return member != NULL && region_id (member->region) != ring_region (self);
}

bool ring_keeps_hints (const ring_t *self, uint64_t node)
{
    const member_t *member = ring_member (self, node);
    return member != NULL && member->state <= MEMBER_UP &&
           !(ring_refuses (self, node) & (REFUSES_WRITES | REFUSES_HINTS));
}

unsigned ring_outbox_slots (const ring_t *self, uint32_t partition, uint8_t slot)
{
    const identity_t *identity = ring_identity (self);
    if (!ring_has_regions (self) || partition >= identity->partitions || slot >= identity->n)
        return 0;
    unsigned slots = 0, first = slot - slot % LIMIT_REGION_REPLICAS;
    const slot_t *rows = ring_slot (self, partition, 0);
    for (unsigned i = first; i < first + LIMIT_REGION_REPLICAS && i < identity->n; i++)
        if (row_serves (&rows[i]) && rows[i].region == rows[slot].region)
            slots |= 1u << i;
    return rows[slot].region != ring_region (self) ? slots : 0;
}
