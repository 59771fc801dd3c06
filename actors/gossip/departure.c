/*  departure.c - see departure.h. */
#include "departure.h"

#define PATIENCE_US 60000000u /* for all members to show their tables */

static bool s_left (const cluster_state_t *table, uint64_t node)
{
    const member_t *member = cluster_state_member (table, node);
    return member != NULL && member->state == MEMBER_LEFT;
}

/*  Whether a slot of the partition has an owner that has left. */
static bool s_abandoned (const cluster_state_t *table, uint32_t partition)
{
    for (uint8_t slot = 0; slot < table->charter.n; slot++)
        if (s_left (table, cluster_state_slot (table, partition, slot)->owner))
            return true;
    return false;
}

static bool s_owns_any (const cluster_state_t *table, uint64_t node)
{
    for (size_t i = 0; i < (size_t) table->charter.partitions * table->charter.n; i++)
        if (table->slots[i].owner == node)
            return true;
    return false;
}

void departure_enacted (gossip_t *self, const enact_t *enact, bool first)
{
    const cluster_state_t *table = &self->table;
    bool found = false;
    for (uint32_t partition = 0; first && partition < table->charter.partitions; partition++)
        found = found || s_abandoned (table, partition);
    for (size_t i = 0; i < enact->members.count; i++) {
        const member_t *row = &enact->members.items[i];
        found = found || (row->state == MEMBER_LEFT && s_owns_any (table, row->node));
    }
    for (size_t i = 0; i < enact->slots.count; i++)
        found = found || s_left (table, enact->slots.items[i].owner);
    if (!found)
        return;
    failure_detector_unhear (&self->detector);
    self->departure_us = self->now_us + PATIENCE_US;
}

bool departure_withhold (gossip_t *self, slot_list_t *assigned)
{
    if (failure_detector_heard (&self->detector))
        self->departure_us = 0;
    if (self->now_us >= self->departure_us)
        return false;
    size_t count = assigned->count;
    assigned->count = 0;
    for (size_t i = 0; i < count; i++)
        if (!s_abandoned (&self->table, assigned->items[i].partition))
            assigned->items[assigned->count++] = assigned->items[i];
    return assigned->count < count;
}
