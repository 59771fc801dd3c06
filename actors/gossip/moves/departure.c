/*  departure.c - see departure.h. */
#include "departure.h"

#include "actors/gossip/gossip_state.h"

constexpr uint64_t PATIENCE_US = 60'000'000; /* for all members to show their tables */
constexpr uint64_t REMOVAL_US = 10'000'000;  /* likewise, for new ones */

static bool s_is (const cluster_state_t *table, uint64_t node, member_state_t state)
{
    const member_t *member = cluster_state_member (table, node);
    return member != NULL && member->state == state;
}

/*  Whether a slot of the partition has an owner in that state. */
static bool s_has_owner (const cluster_state_t *table, uint32_t partition, member_state_t state)
{
    for (uint8_t slot = 0; slot < table->identity.n; slot++)
        if (s_is (table, cluster_state_slot (table, partition, slot)->owner, state))
            return true;
    return false;
}

static bool s_owns_any (const cluster_state_t *table, uint64_t node)
{
    for (size_t i = 0; i < (size_t) table->identity.partitions * table->identity.n; i++)
        if (table->slots[i].owner == node)
            return true;
    return false;
}

void departure_persisted (gossip_t *self, const persist_rows_t *persist, bool first)
{
    const cluster_state_t *table = &self->table;
    if (first || persist->members.count > 0)
        self->departure.removed_us = self->now_us + REMOVAL_US;
    bool found = false;
    for (uint32_t partition = 0; first && partition < table->identity.partitions; partition++)
        found = found || s_has_owner (table, partition, MEMBER_LEFT);
    for (size_t i = 0; i < persist->members.count; i++) {
        const member_t *row = &persist->members.items[i];
        found = found || (row->state == MEMBER_LEFT && s_owns_any (table, row->node));
    }
    for (size_t i = 0; i < persist->slots.count; i++)
        found = found || s_is (table, persist->slots.items[i].owner, MEMBER_LEFT);
    if (!found)
        return;
    failure_detector_unhear (&self->detector);
    self->departure.left_us = self->now_us + PATIENCE_US;
}

bool departure_withhold (gossip_t *self, slot_list_t *assigned)
{
    if (failure_detector_heard (&self->detector))
        self->departure.left_us = 0;
    bool left = self->now_us < self->departure.left_us;
    bool removed = self->now_us < self->departure.removed_us &&
                   !failure_detector_heard_living (&self->detector);
    size_t count = assigned->count;
    assigned->count = 0;
    for (size_t i = 0; i < count; i++) {
        uint32_t partition = assigned->items[i].partition;
        bool waits = (left && s_has_owner (&self->table, partition, MEMBER_LEFT)) ||
                     (removed && s_has_owner (&self->table, partition, MEMBER_REMOVED));
        if (!waits)
            assigned->items[assigned->count++] = assigned->items[i];
    }
    return assigned->count < count;
}
