/*  stake.c - see stake.h. */
#include "stake.h"

#include "core/ring.h"

bool stake_precedes (uint64_t node, uint64_t other)
{
    return node < other;
}

/*  Whether it is a member, and is so after the removals that count. */
static bool s_stays (const gossip_t *self, uint64_t node, bool all)
{
    const entry_t *entry = cluster_state_find (&self->table, node);
    if (entry == NULL || entry->newest.state > MEMBER_LEAVING)
        return false;
    for (size_t i = 0; i < self->removals_count && all; i++)
        if (self->removals[i].node == node)
            return false;
    return true;
}

uint32_t stake_lost (const gossip_t *self, uint64_t node, uint64_t asker)
{
    const identity_t *identity = &self->table.identity;
    bool all = stake_precedes (self->node, asker);
    uint32_t lost = 0;
    for (uint32_t partition = 0; partition < identity->partitions; partition++) {
        bool held = false, kept = false;
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            const slot_t *row = cluster_state_newest_slot (&self->table, partition, slot);
            if (row->owner == 0 || row->phase == SLOT_REBUILD)
                continue;
            held |= row->owner == node;
            kept |= row->owner != node && s_stays (self, row->owner, all);
        }
        lost += held && !kept;
    }
    return s_stays (self, node, false) ? lost : 0;
}
