/*  placement.c - see placement.h. */
#include "placement.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/capabilities.h"
#include "core/machines.h"
#include "messages/minmax.h"

/*  A row that is written by force is this many versions ahead of the former one, and up to twice as
 *  many. */
#define FORCED (1u << 20)

/*  One partition in all regions. */
typedef struct {
    /* The partition's slots. One with owner 0 is vacant; if it has a version, its owner is gone for
     * good. */
    slot_t rows[LIMIT_N];
    bool changes[LIMIT_N]; /* For each of `rows`, whether a newer row waits to be on disk. */
    bool late;             /* For some slot, a newer row waits to be on disk. */
    bool served;           /* a slot is open, or opens */
    uint64_t first;        /* the first owner; 0: none */
    uint8_t copies;        /* The number of open slots that have an owner. */
    const slot_t *block;   /* the first row of a block whose slots are all closed; NULL: none */
    const replication_t *wanted;
    const uint64_t *target;
    /* The regions of `wanted`, and then the others that have slots. */
    uint32_t regions[LIMIT_REGIONS + LIMIT_N];
    uint8_t regions_count;
} survey_t;

/*  One partition in one region, as it is and as it should be. */
typedef struct {
    const survey_t *all;
    slot_t rows[LIMIT_N];  /* the slots that serve */
    bool changes[LIMIT_N]; /* For each of `rows`, whether a newer row waits to be on disk. */
    uint8_t count;
    slot_t closed; /* The next slot to open. Its number is LIMIT_N if there is none. */
    slot_t orphan; /* a closing slot that is vacant; version 0: none */
    const uint64_t *target;
    uint8_t n;                 /* The number of places in `target`. */
    uint64_t missing[LIMIT_N]; /* members that should own a slot and own none */
    uint8_t missing_count;
    /* For each of `rows`, the shard that gets it from its coshard, or 0 if none does. */
    uint64_t heirs[LIMIT_N];
    uint64_t decider; /* the member that assigns vacant slots; 0: none, as there is no owner */
    bool kept;        /* an owner is to stay */
    bool still;       /* No slot of the region moves, is rebuilt, opens or closes. */
    bool steps;       /* a slot opens or closes */
    bool owned;       /* The region has an owner. Otherwise `decider` is of another region. */
    bool waits;       /* a member that leaves may hold data of a slot that it gave up */
} share_t;

/*  The limits of a plan. */
typedef struct {
    uint64_t node; /* the planning node */
    bool empty_moves;
    bool leaves;
    bool clears; /* a member clears out (machines_clears_out) */
    slot_phase_t phase;
} wishes_t;

static bool s_owns (const slot_t *rows, size_t count, uint64_t node)
{
    for (size_t i = 0; i < count; i++)
        if (rows[i].owner == node)
            return true;
    return false;
}

static bool s_awaits (const slot_t *rows, uint8_t count, uint64_t node)
{
    for (uint8_t i = 0; i < count; i++)
        if (rows[i].pending == node)
            return true;
    return false;
}

static void s_note_region (survey_t *self, uint32_t region)
{
    for (uint8_t i = 0; i < self->regions_count; i++)
        if (self->regions[i] == region)
            return;
    self->regions[self->regions_count++] = region;
}

static void s_survey (survey_t *self, const cluster_state_t *table, uint32_t partition,
                      const replication_t *wanted, const uint64_t *target)
{
    *self = (survey_t){.wanted = wanted, .target = target + (size_t) partition * wanted->n};
    bool used[LIMIT_REGIONS] = {false};
    for (uint8_t i = 0; i < wanted->count; i++)
        s_note_region (self, wanted->regions[i].region);
    for (uint8_t i = 0; i < LIMIT_N; i++) {
        slot_t *row = &self->rows[i];
        bool known = i < table->identity.n;
        *row = known ? *cluster_state_slot (table, partition, i)
                     : row_blank (&table->identity, partition, i);
        self->changes[i] =
            known && cluster_state_newest_slot (table, partition, i)->version != row->version;
        self->late |= self->changes[i];
        if (row_stage (row) == STAGE_CLOSED)
            continue;
        if (cluster_state_gone (table, row->owner))
            row->owner = row->pending = 0;
        self->first = self->first != 0 ? self->first : row->owner;
        self->served |= row_serves (row);
        if (row_stage (row) == STAGE_OPEN && row->owner != 0)
            self->copies++;
        used[i / LIMIT_REGION_REPLICAS] = true;
        s_note_region (self, row->region);
    }
    for (size_t i = LIMIT_REGIONS; i-- > 0;)
        if (!used[i])
            self->block = &self->rows[i * LIMIT_REGION_REPLICAS];
}

static void s_add_slot (share_t *self, const slot_t *row)
{
    if (self->decider == 0)
        self->decider = row->owner;
    self->steps |= row_changes (row);
    self->still &= row->pending == 0 && (row->owner == 0 || slot_is_whole (row)) && !self->steps;
    if (row_serves (row)) {
        self->changes[self->count] = self->all->changes[row->slot];
        self->rows[self->count++] = *row;
    } else if (row->owner == 0)
        self->orphan = *row;
}

/*  A region begins in a free block, and stays in it unless it needs more slots than that has. */
static slot_t s_next_closed (const share_t *self)
{
    const survey_t *all = self->all;
    if (self->count == 0 && all->block != NULL)
        return *all->block;
    for (unsigned i = 0; self->count > 0 && i < LIMIT_N; i++) {
        unsigned first = self->rows[0].slot - self->rows[0].slot % LIMIT_REGION_REPLICAS;
        if (row_stage (&all->rows[(first + i) % LIMIT_N]) == STAGE_CLOSED)
            return all->rows[(first + i) % LIMIT_N];
    }
    return (slot_t){.slot = LIMIT_N};
}

/*  The share of the region with that index in the survey. */
static void s_share (share_t *self, const survey_t *all, uint8_t index)
{
    const uint64_t *target = all->target;
    uint8_t n = replication_in (all->wanted, all->regions[index]);
    for (uint8_t i = 0; i < index && n > 0; i++)
        target += all->wanted->regions[i].n;
    *self = (share_t){.all = all, .still = true, .target = target, .n = n};
    for (uint8_t i = 0; i < LIMIT_N; i++)
        if (all->rows[i].region == all->regions[index] && row_stage (&all->rows[i]) != STAGE_CLOSED)
            s_add_slot (self, &all->rows[i]);
    self->owned = self->decider != 0;
    self->decider = self->owned ? self->decider : all->first;
    self->closed = s_next_closed (self);
    self->closed.region = all->regions[index];
    for (uint8_t i = 0; i < n; i++) {
        self->kept |= target[i] != 0 && s_owns (self->rows, self->count, target[i]);
        if (target[i] != 0 && !s_owns (self->rows, self->count, target[i]) &&
            !s_awaits (self->rows, self->count, target[i]))
            self->missing[self->missing_count++] = target[i];
    }
}

/*  Whether each of the n members of `target` owns an open, READY slot that does not move, and all
 *  other slots are closed. Such a partition needs no plan. */
static bool s_is_at_rest (const slot_t *rows, uint8_t width, const uint64_t *target, uint8_t n)
{
    uint8_t open = 0;
    for (uint8_t i = 0; i < width; i++) {
        if (rows[i].pending != 0 || rows[i].phase != SLOT_READY || row_changes (&rows[i]))
            return false;
        open += row_serves (&rows[i]);
    }
    for (uint8_t i = 0; i < n; i++)
        if (target[i] == 0 || !s_owns (rows, width, target[i]))
            return false;
    return open == n;
}

bool placement_is_vacated (const slot_t *row)
{
    return row->version != 0 && row->owner == 0 && row_stage (row) == STAGE_OPEN;
}

/*  Whether a slot of the region was given up, and a member there is leaving without a slot of the
 *  partition. That member may have the slot's only data (cleanup.h), so the slot is assigned or
 *  closed when it has left. */
static bool s_waits (const cluster_state_t *table, uint32_t partition, uint32_t region)
{
    uint8_t n = table->identity.n;
    bool vacated = false;
    for (uint8_t i = 0; i < n; i++) {
        const slot_t *row = cluster_state_slot (table, partition, i);
        vacated |= placement_is_vacated (row) && row->region == region;
    }
    for (size_t i = 0; vacated && i < table->members_count; i++) {
        const member_t *member = &table->members[i].now;
        if (member->node != 0 && region_id (member->region) == region &&
            member_gave_up (member, cluster_state_slot (table, partition, 0), n))
            return true;
    }
    return false;
}

static bool s_any_clears (const cluster_state_t *table, const member_list_t *members)
{
    size_t count = (size_t) table->identity.partitions * table->identity.n;
    for (size_t i = 0; i < members->count; i++)
        if (machines_clears_out (members, &members->items[i], table->slots, count))
            return true;
    return false;
}

/*  Whether all members that were ever up are gone for good. The other members were not told of any
 *  owner. */
static bool s_all_new (const cluster_state_t *table)
{
    bool gone = false;
    for (size_t i = 0; i < table->members_count; i++) {
        const member_t *member = &table->members[i].now;
        if (member->node != 0 && (member->state == MEMBER_UP || member->state == MEMBER_LEAVING))
            return false;
        gone = gone || (member->node != 0 && member->state >= MEMBER_LEFT);
    }
    return gone;
}

/*  Whether the partition had owners, and all of them are gone for good. */
static bool s_is_lost (const survey_t *self, bool all_new)
{
    bool had = all_new;
    for (uint8_t i = 0; i < LIMIT_N; i++)
        had |= self->rows[i].version != 0;
    return had && self->first == 0;
}

/*  The member that writes the rows of a lost partition: the first one in rendezvous order that
 *  could hold it. */
static uint64_t s_first (const cluster_state_t *table, uint32_t partition)
{
    uint64_t first = 0, min = 0;
    for (size_t i = 0; i < table->members_count; i++) {
        const member_t *member = &table->members[i].now;
        if (member->node == 0 || member->state > MEMBER_UP)
            continue;
        uint64_t score = ring_score (partition, member->node);
        if (first == 0 || score < min || (score == min && member->node < first)) {
            first = member->node;
            min = score;
        }
    }
    return first;
}

/*  Whether the slot's owner should not have it, or has another slot of the partition. */
static bool s_misplaced (const share_t *share, uint8_t slot)
{
    uint64_t owner = share->rows[slot].owner;
    if (owner == 0)
        return false;
    if (s_owns (share->rows, slot, owner))
        return true;
    for (uint8_t i = 0; i < share->n; i++)
        if (share->target[i] == owner)
            return false;
    return true;
}

bool placement_share_machine (const cluster_state_t *table, uint64_t node, uint64_t other)
{
    const member_t *one = cluster_state_member (table, node);
    const member_t *two = cluster_state_member (table, other);
    return one != NULL && two != NULL && machines_id (one) == machines_id (two);
}

/*  Returns a slot that a coshard of the member owns or is getting, or -1. */
static int s_find_coshard (const share_t *share, const cluster_state_t *table,
                           const member_list_t *members, uint64_t node)
{
    const member_t *member = cluster_state_member (table, node);
    for (uint8_t slot = 0; slot < share->count; slot++) {
        const slot_t *row = &share->rows[slot];
        if (machines_are_coshards (members, member, cluster_state_member (table, row->owner)) ||
            machines_are_coshards (members, member, cluster_state_member (table, row->pending)))
            return slot;
    }
    return -1;
}

/*  A node gets no second slot. So a shard whose coshard has one is not missing, but its heir. If
 *  that slot is moving, the heir waits for the outcome. */
static void s_find_heirs (share_t *share, const cluster_state_t *table,
                          const member_list_t *members)
{
    uint8_t count = share->missing_count;
    share->missing_count = 0;
    for (uint8_t i = 0; i < count; i++) {
        int slot = s_find_coshard (share, table, members, share->missing[i]);
        if (slot >= 0)
            share->heirs[slot] = share->missing[i];
        else
            share->missing[share->missing_count++] = share->missing[i];
    }
}

/*  The missing members get the vacant slots or one that opens, and then the misplaced ones. This
 *  orders them so that a slot stays on its machine if it can. Otherwise a machine could get one
 *  slot of the partition before it has given another away. */
static void s_pair (share_t *share, const cluster_state_t *table)
{
    uint64_t givers[LIMIT_N] = {0};
    bool paired[LIMIT_N] = {false};
    size_t count = 0;
    for (uint8_t slot = 0; slot < share->count && !share->waits; slot++)
        count += share->rows[slot].owner == 0;
    count += count == 0 && !share->waits && share->count < share->n;
    for (uint8_t slot = 0; slot < share->count; slot++)
        if (share->rows[slot].pending == 0 && share->heirs[slot] == 0 && s_misplaced (share, slot))
            givers[count++] = share->rows[slot].owner;
    for (uint8_t i = 0; i < count && i < share->missing_count; i++)
        for (uint8_t k = 0; k < share->missing_count && !paired[i]; k++) {
            uint64_t taker = share->missing[k];
            if (paired[k] || !placement_share_machine (table, givers[i], taker))
                continue;
            share->missing[k] = share->missing[i];
            share->missing[i] = taker;
            paired[i] = true;
        }
}

/*  Whether the slot is to be rebuilt at a node that has another slot of the partition. That happens
 *  if two owners that did not know of each other gave it one each. The node's store has the data of
 *  both, so one of them can go. */
static bool s_is_spare (const slot_t *rows, uint8_t n, uint8_t slot)
{
    for (uint8_t i = 0; i < n && rows[slot].phase != SLOT_READY; i++)
        if (i != slot && rows[i].owner == rows[slot].owner && rows[i].pending == 0 &&
            (i < slot || rows[i].phase == SLOT_READY))
            return true;
    return false;
}

static void s_append (slot_list_t *list, const slot_t *row, uint64_t owner, uint8_t phase)
{
    list->items = memory_grow (list->items, list->count, sizeof *row);
    list->items[list->count] = *row;
    list->items[list->count].version++;
    list->items[list->count].owner = owner;
    list->items[list->count++].phase = phase;
}

slot_t placement_force (const slot_t *row, uint64_t owner, uint64_t author, uint8_t phase)
{
    slot_t forced = *row;
    forced.version += 1 + FORCED + author % FORCED;
    forced.force++;
    forced.owner = owner;
    forced.pending = 0;
    forced.phase = phase;
    forced.copied &= owner == row->owner;
    return forced;
}

slot_t placement_stage (const slot_t *row, slot_stage_t stage, uint64_t owner, uint64_t author)
{
    bool lacks = stage == STAGE_OPENING || (owner != 0 && owner != row->owner);
    slot_t staged = placement_force (row, owner, author, lacks ? SLOT_REBUILD : SLOT_READY);
    while (row_stage (&staged) != stage)
        staged.stage++;
    return staged;
}

static void s_push (slot_list_t *list, slot_t row)
{
    list->items = memory_grow (list->items, list->count, sizeof row);
    list->items[list->count++] = row;
}

/*  Assigns vacant slots to members that lack one, unless the slots have to wait. Returns how many
 *  members are served. */
static uint8_t s_plan_vacant (placement_t *self, const share_t *share, uint64_t node, uint8_t phase)
{
    uint8_t next = 0;
    for (uint8_t i = 0; share->waits && i < share->missing_count; i++) {
        self->vacant++;
        self->coming += share->missing[i] == node;
    }
    for (uint8_t slot = 0; slot < share->count && next < share->missing_count && !share->waits;
         slot++) {
        if (share->rows[slot].owner != 0)
            continue;
        uint64_t to = share->missing[next++];
        self->vacant++;
        self->coming += to == node;
        if (share->decider == node && share->rows[slot].version == 0)
            s_append (&self->assigned, &share->rows[slot], to, phase);
        else if (share->decider == node)
            s_push (&self->assigned, placement_force (&share->rows[slot], to, node, SLOT_REBUILD));
    }
    return next;
}

/*  Has the decider close a vacant slot that is not wanted, or that opens without a member for it.
 *  A write may have its quorum only with that slot. So the decider takes it beside its own, merges
 *  from all owners, and hands the result to all. In a region without owners it just closes.
 *  An opening slot stops all moves, so it closes also while it waits for a member to leave. */
static void s_plan_unwanted (placement_t *self, const share_t *share, uint64_t node)
{
    const slot_t *vacant = NULL;
    bool open = false, surplus = share->count > share->n && !share->steps && !share->waits;
    for (uint8_t i = 0; i < share->count; i++) {
        const slot_t *row = &share->rows[i];
        open |= row->owner == node && row_stage (row) == STAGE_OPEN;
        if (row->owner == 0 && (row_changes (row) || surplus))
            vacant = row;
    }
    if ((!open && share->owned) || (share->missing_count > 0 && !share->waits))
        vacant = NULL;
    if (share->orphan.version != 0)
        vacant = &share->orphan;
    if (vacant != NULL && share->decider == node && !share->all->late)
        s_push (&self->assigned, share->owned ? placement_stage (vacant, STAGE_CLOSING, node, node)
                                              : placement_stage (vacant, STAGE_CLOSED, 0, node));
}

/*  Whether the region gives a slot up. While replicas move to another region, the partition keeps
 *  three copies, or as many as it is to have. */
static bool s_shrinks (const share_t *share)
{
    const survey_t *all = share->all;
    unsigned min = MIN_OF (all->wanted->n, LIMIT_REGION_REPLICAS);
    return share->count > share->n && all->copies > (all->block != NULL ? min : 1);
}

/*  The owner of the region's last slot takes one step toward n, while all its slots are filled and
 *  still. The first owner opens a region's first slot. Returns whether a step is due or under way:
 *  moves wait then. */
static bool s_plan_step (placement_t *self, const share_t *share, uint64_t node)
{
    /* No slot opens or closes while a vacated one waits for a member to leave. Moves go on, so that
     * two leaving members do not wait for each other. */
    if (share->waits && s_owns (share->rows, share->count, 0))
        return share->steps;
    bool opens =
        share->count < share->n && share->missing_count > 0 && share->closed.slot < LIMIT_N;
    if (!opens && !s_shrinks (share))
        return share->steps;
    uint64_t decider = share->count > 0 ? share->rows[share->count - 1].owner : share->decider;
    if (decider == node && share->still && !share->all->late &&
        !s_owns (share->rows, share->count, 0)) {
        slot_t step = opens ? share->closed : share->rows[share->count - 1];
        step.pending = opens ? share->missing[0] : node;
        s_push (&self->steps, step);
    }
    return true;
}

/*  Lists this node's opening slots that are no longer wanted. They need not be filled first,
 *  because the open slots hold a quorum of each write. s_plan_unwanted closes them once vacated. */
static void s_plan_surplus (placement_t *self, const share_t *share, uint64_t node)
{
    if (share->count <= share->n || share->all->copies == 0 || share->all->late)
        return;
    for (uint8_t i = 0; i < share->count; i++)
        if (share->rows[i].owner == node && row_stage (&share->rows[i]) == STAGE_OPENING &&
            s_misplaced (share, i))
            s_append (&self->surplus, &share->rows[i], 0, SLOT_READY);
}

/*  Under rival factors, two regions may each close their last slot. Then the owners open anew. */
static void s_plan_unserved (placement_t *self, const survey_t *all, uint64_t node)
{
    for (uint8_t i = 0; i < LIMIT_N && !all->served && !all->late; i++)
        if (all->rows[i].owner == node)
            s_push (&self->assigned, placement_stage (&all->rows[i], STAGE_OPENING, node, node));
}

/*  An own slot that moves to `to` by transfers.h. */
static void s_move (placement_t *self, const slot_t *row, uint64_t to)
{
    slot_list_t *list = &self->moves;
    list->items = memory_grow (list->items, list->count, sizeof *row);
    list->items[list->count] = *row;
    list->items[list->count++].pending = to;
}

/*  Gives slots of misplaced owners to the members that lack one, from `next` on. */
static void s_plan_filled (placement_t *self, const share_t *share, const wishes_t *wishes,
                           uint8_t next, bool stepping)
{
    uint8_t n = share->count;
    bool filling = next > 0; /* the rebuild there may need this node's data */
    for (uint8_t slot = 0; slot < n; slot++) {
        const slot_t *row = &share->rows[slot];
        uint64_t heir = share->heirs[slot];
        if (row->pending != 0) {
            self->moving += row->owner == wishes->node;
            self->coming += row->pending == wishes->node || heir == wishes->node;
            continue;
        }
        bool ours = row->owner == wishes->node;
        /* another owner gives it away */
        bool taken = wishes->empty_moves && (heir != 0 || next < share->missing_count) && !stepping;
        if (ours && !taken && s_is_spare (share->rows, n, slot))
            s_append (&self->vacated, row, 0, SLOT_READY);
        if (stepping || !s_misplaced (share, slot))
            continue;
        if (heir == 0 && next == share->missing_count) {
            if (ours && wishes->leaves && share->still && share->kept && !filling &&
                !(share->waits && wishes->clears))
                s_append (&self->vacated, row, 0, SLOT_READY);
            continue;
        }
        uint64_t to = heir != 0 ? heir : share->missing[next++];
        self->misplaced += wishes->empty_moves;
        self->coming += to == wishes->node;
        /* otherwise one version could have two owners */
        if (ours && wishes->empty_moves && !share->changes[slot])
            s_append (&self->empty_moves, row, to,
                      row->phase == SLOT_READY ? wishes->phase : SLOT_REBUILD);
        else if (ours && !wishes->empty_moves && share->still)
            s_move (self, row, to);
    }
}

void placement_make (placement_t *self, const cluster_state_t *table, const uint64_t *target,
                     uint64_t node, bool empty_moves, bool leaves, uint8_t phase)
{
    member_list_t members = cluster_state_members (table);
    const wishes_t wishes = {.node = node,
                             .empty_moves = empty_moves,
                             .leaves = leaves,
                             .clears = s_any_clears (table, &members),
                             .phase = phase};
    memset (self, 0, sizeof *self);
    self->whole = true;
    const replication_t wanted = cluster_state_replication (table);
    bool all_new = s_all_new (table);
    for (uint32_t partition = 0; partition < table->identity.partitions; partition++) {
        if (s_is_at_rest (cluster_state_slot (table, partition, 0), table->identity.n,
                          target + (size_t) partition * wanted.n, wanted.n))
            continue;
        survey_t all;
        s_survey (&all, table, partition, &wanted, target);
        self->whole &= all.first != 0;
        self->lost += s_is_lost (&all, all_new);
        s_plan_unserved (self, &all, node);
        for (uint8_t i = 0; i < all.regions_count; i++) {
            share_t share;
            s_share (&share, &all, i);
            s_find_heirs (&share, table, &members);
            /* In a region without replicas, a leave waits until the slots have closed. */
            share.waits = !empty_moves && (share.n > 0 || wishes.clears) &&
                          s_waits (table, partition, all.regions[i]);
            if (table->identity.used & CAPABILITY_MACHINES)
                s_pair (&share, table);
            uint8_t next = s_plan_vacant (self, &share, node, phase);
            s_plan_unwanted (self, &share, node);
            s_plan_surplus (self, &share, node);
            s_plan_filled (self, &share, &wishes, next, s_plan_step (self, &share, node));
        }
    }
    free (members.items);
}

/*  Gives a lost partition empty slots in the first region that has members for them. */
static void s_begin_anew (placement_t *self, const survey_t *all, uint64_t node)
{
    size_t before = self->assigned.count;
    for (uint8_t index = 0; index < all->regions_count && self->assigned.count == before; index++) {
        share_t share;
        s_share (&share, all, index);
        if (share.count == 0 && share.closed.slot < LIMIT_N)
            share.rows[share.count++] = share.closed;
        for (uint8_t i = 0; i < share.missing_count && i < share.count; i++) {
            slot_t row = placement_stage (&share.rows[i], STAGE_OPEN, share.missing[i], node);
            row.phase = SLOT_READY;
            s_push (&self->assigned, row);
        }
    }
}

size_t placement_give_up (placement_t *self, const cluster_state_t *table, const uint64_t *target,
                          uint64_t node, uint32_t *partitions)
{
    size_t count = 0;
    const replication_t wanted = cluster_state_replication (table);
    bool all_new = s_all_new (table);
    for (uint32_t partition = 0; partition < table->identity.partitions; partition++) {
        survey_t all;
        s_survey (&all, table, partition, &wanted, target);
        if (!s_is_lost (&all, all_new) || s_first (table, partition) != node)
            continue;
        s_begin_anew (self, &all, node);
        partitions[count++] = partition;
    }
    return count;
}

void placement_clear (placement_t *self)
{
    free (self->assigned.items);
    free (self->empty_moves.items);
    free (self->moves.items);
    free (self->vacated.items);
    free (self->steps.items);
    free (self->surplus.items);
    memset (self, 0, sizeof *self);
}
