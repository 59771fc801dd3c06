/*  placement_apply.c - see placement_apply.h. */
#include "placement_apply.h"

#include <stdlib.h>

#include "actors/gossip/gossip_state.h"
#include "messages/memory.h"
#include "placement.h"
#include "actors/gossip/removal.h"
#include "messages/minmax.h"
#include "replication_factor.h"
#include "voter_change.h"

#define MANY_PARTITIONS 1024u /* a ring with more is meant for a large cluster */
/* The wait for a further member, while a large cluster is founded. */
constexpr uint64_t ARRIVAL_US = 1'500'000;
constexpr uint64_t STATS_US = 10'000'000; /* for new members to report whether they hold a record */
constexpr uint64_t STATS_MANY_US = 60'000'000; /* likewise, with such a ring */

/*  Whether the cluster is being founded: no member is known to have restarted, lost a folder or
 *  stored a record. */
static bool s_founding (const gossip_t *self)
{
    return !self->persist.resumed && !self->table.identity.adopted && !gossip_own_data (self) &&
           failure_detector_empty (&self->detector);
}

/*  When slots may be given. While a large cluster is founded, some member usually has not come,
 *  answered or checked its ports yet. Waiting for it is cheaper than giving thousands of empty
 *  slots away piece by piece, or rebuilding them. */
static uint64_t s_quiet_us (const gossip_t *self)
{
    const placement_apply_t *placement = &self->placement;
    bool many = self->table.identity.partitions > MANY_PARTITIONS;
    bool large = failure_detector_large (&self->detector) || (many && self->detector.count > 0);
    if (!large || self->persist.resumed || self->table.identity.adopted || gossip_data (self))
        return placement->quiet_us;
    if (!failure_detector_empty (&self->detector) || placement->withheld)
        return placement->quiet_us + (many ? STATS_MANY_US : STATS_US);
    uint64_t complete_us = placement->arrived_us + ARRIVAL_US;
    return MAX_OF (complete_us, placement->quiet_us);
}

bool placement_apply_leaves (const gossip_t *self)
{
    const member_t *own = cluster_state_member (&self->table, self->node);
    return own != NULL && own->state > MEMBER_UP;
}

/*  Sets this node's row to UP when the node has all its slots. */
static void s_come_up (gossip_t *self, const placement_t *plan)
{
    const entry_t *own = cluster_state_find (&self->table, self->node);
    if (own == NULL || own->newest.state != MEMBER_JOINING || !plan->whole || plan->coming > 0)
        return;
    gossip_set_state (self, MEMBER_UP);
}

/*  Has the plan made again at this time, at the latest. */
static void s_plan_by (gossip_t *self, uint64_t due_us)
{
    if (due_us < self->placement.due_us)
        self->placement.due_us = due_us;
}

static void s_claim (gossip_t *self)
{
    placement_apply_t *placement = &self->placement;
    replication_t wanted = cluster_state_replication (&self->table);
    member_list_t members = cluster_state_members (&self->table);
    if (wanted.time > 0 && replication_compare (&wanted, &placement->claimed) != 0)
        replication_forget (placement->claims);
    placement->claimed = wanted;
    placement->target =
        replication_target (&wanted, self->table.identity.partitions, &members, placement->claims);
    free (members.items);
}

/*  Returns true if the member joins, and has not checked its ports. A further shard that never
 *  answers counts too: its siblings can keep its slots. */
static bool s_is_unchecked (const gossip_t *self, uint64_t node)
{
    const watched_peer_t *peer = failure_detector_find (&self->detector, node);
    const member_t *member = cluster_state_member (&self->table, node);
    return peer != NULL && member != NULL && member->state == MEMBER_JOINING &&
           (peer->reachable || !peer->settled || member->shard > 0) &&
           (!peer->data_reported || (peer->refuses & REFUSES_UNCHECKED));
}

static bool s_is_beside (const gossip_t *self, uint64_t node, const member_t *shard)
{
    return node != shard->node && placement_share_machine (&self->table, node, shard->node);
}

/*  Returns the first shard that can hold the slot for a further one, or 0. It can if no other
 *  member of the machine has another slot of the partition, or is to get one. */
static uint64_t s_find_stand_in (const gossip_t *self, const slot_t *slot, const member_t *shard)
{
    uint32_t partition = slot->partition;
    const member_t *first = shard->shard > 0 ? shard_duty_first (self, shard->shard_of) : NULL;
    if (first == NULL || first->state != MEMBER_UP)
        return 0;
    for (uint8_t i = 0; i < self->table.identity.n; i++) {
        const slot_t *row = cluster_state_newest_slot (&self->table, partition, i);
        if (i != slot->slot &&
            (s_is_beside (self, row->owner, shard) || s_is_beside (self, row->pending, shard)))
            return 0;
    }
    for (size_t i = 0, n = self->placement.claimed.n; i < n; i++)
        if (s_is_beside (self, self->placement.target[partition * n + i], shard))
            return 0;
    return first->node;
}

/*  Removes the rows that would give a slot to an unchecked member. With `urgent`, the slots cannot
 *  stay as they are, so they go to a stand-in if there is one. */
static void s_withhold (gossip_t *self, slot_list_t *rows, bool urgent)
{
    size_t count = rows->count;
    rows->count = 0;
    for (size_t i = 0; i < count; i++) {
        slot_t row = rows->items[i];
        uint64_t *taker = row.pending != 0 ? &row.pending : &row.owner;
        if (s_is_unchecked (self, *taker)) {
            const member_t *member = cluster_state_member (&self->table, *taker);
            self->placement.withheld = true;
            *taker = urgent ? s_find_stand_in (self, &row, member) : 0;
            if (*taker == 0)
                continue;
        }
        rows->items[rows->count++] = row;
    }
}

void placement_apply (gossip_t *self)
{
    bool due = self->now_us >= self->placement.due_us && self->persist.in_flight == NULL;
    if (gossip_cluster (self) == 0 || (!self->placement.replan && !due))
        return;
    if (self->placement.target == NULL)
        s_claim (self);
    bool voters_wait = !voter_change_follow (self);
    placement_t plan;
    placement_make (&plan, &self->table, self->placement.target, self->node, !gossip_data (self),
                    placement_apply_leaves (self), s_founding (self) ? SLOT_READY : SLOT_REBUILD);
    bool settled = plan.vacant + plan.misplaced == 0 && !self->spread.holds;
    self->announce.ring_due |= settled != self->placement.settled;
    self->placement.settled = settled;
    s_come_up (self, &plan);
    removal_give_up (self, &plan);
    self->placement.replan = false;
    self->placement.due_us = UINT64_MAX;
    self->placement.withheld = false;
    s_withhold (self, &plan.assigned, true);
    s_withhold (self, &plan.empty_moves, placement_apply_leaves (self));
    s_withhold (self, &plan.moves, placement_apply_leaves (self));
    s_withhold (self, &plan.steps, true);
    if (departure_withhold (self, &plan.assigned) || self->placement.withheld || voters_wait)
        s_plan_by (self, self->now_us + GOSSIP_SECOND_US);
    transfers_consider (self, &plan.moves, plan.moving);
    if (self->transfers.wanted && self->now_us < self->transfers.offer_us)
        s_plan_by (self, self->transfers.offer_us);
    for (size_t i = 0; i < plan.surplus.count && (self->store.refuses & REFUSES_COPIES); i++)
        cluster_state_offer_slot (&self->table, &plan.surplus.items[i]);
    if (plan.assigned.count + plan.empty_moves.count + plan.vacated.count + plan.steps.count > 0) {
        if (self->now_us < s_quiet_us (self) || self->persist.in_flight != NULL)
            s_plan_by (self, s_quiet_us (self));
        else {
            for (size_t i = 0; i < plan.assigned.count; i++)
                cluster_state_offer_slot (&self->table, &plan.assigned.items[i]);
            for (size_t i = 0; i < plan.vacated.count; i++)
                cluster_state_offer_slot (&self->table, &plan.vacated.items[i]);
            if (!replication_factor_step (self, &plan.steps))
                s_plan_by (self, self->now_us + GOSSIP_SECOND_US);
            free (self->persist.empty_moves.items);
            self->persist.empty_moves = plan.empty_moves;
            plan.empty_moves = (slot_list_t){0};
        }
    }
    placement_clear (&plan);
}
