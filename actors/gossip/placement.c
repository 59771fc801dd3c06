/*  placement.c - see placement.h. */
#include "placement.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/ring.h"

/*  A row that is written by force is this many versions ahead of the former one, and up to twice as
 *  many. */
#define FORCED (1u << 20)

/*  One partition, as it is and as it should be. */
typedef struct {
    slot_t rows[LIMIT_N];      /* owner 0: vacant; with a version: the owner is gone for good */
    bool changes[LIMIT_N];     /* a newer row waits to be on disk */
    uint64_t missing[LIMIT_N]; /* members that should own a slot and own none */
    uint8_t missing_count;
    uint64_t decider; /* the member that assigns vacant slots; 0: none, as there is no owner */
    bool kept;        /* an owner is to stay */
    bool still;       /* none of its slots moves or is rebuilt */
    bool waits;       /* a member that leaves may hold data of a slot that it gave up */
} share_t;

/*  The limits of a plan. */
typedef struct {
    uint64_t node; /* the planning node */
    bool empty_moves;
    bool leaves;
    bool clears; /* a member that leaves owns no slot any more, and hands on its data */
    uint8_t phase;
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

static void s_share (share_t *self, const cluster_state_t *table, uint32_t partition,
                     const uint64_t *target)
{
    uint8_t n = table->identity.n;
    self->missing_count = 0; /* the arrays are not zeroed: this runs for each partition */
    self->decider = 0;
    self->kept = self->waits = false;
    self->still = true;
    for (uint8_t i = 0; i < n; i++) {
        slot_t *row = &self->rows[i];
        *row = *cluster_state_slot (table, partition, i);
        self->changes[i] = cluster_state_newest_slot (table, partition, i)->version != row->version;
        if (cluster_state_gone (table, row->owner))
            row->owner = row->pending = 0;
        if (self->decider == 0)
            self->decider = row->owner;
        self->still &= row->pending == 0 && (row->owner == 0 || row->phase == SLOT_READY);
    }
    for (uint8_t i = 0; i < n; i++) {
        self->kept |= target[i] != 0 && s_owns (self->rows, n, target[i]);
        if (target[i] != 0 && !s_owns (self->rows, n, target[i]) &&
            !s_awaits (self->rows, n, target[i]))
            self->missing[self->missing_count++] = target[i];
    }
}

/*  Whether each member of `target` owns a READY slot that does not move. Such a partition needs
 *  no plan. */
static bool s_is_at_rest (const slot_t *rows, const uint64_t *target, uint8_t n)
{
    for (uint8_t i = 0; i < n; i++)
        if (rows[i].pending != 0 || rows[i].phase != SLOT_READY || target[i] == 0 ||
            !s_owns (rows, n, target[i]))
            return false;
    return true;
}

/*  Whether a slot was given up while a member without slots is still leaving. That member may have
 *  the slot's only data (cleanup.h), so the slot is assigned when it has left. */
static bool s_waits (const cluster_state_t *table, uint32_t partition, const share_t *share)
{
    uint8_t n = table->identity.n;
    bool vacated = false;
    for (uint8_t i = 0; i < n; i++) {
        const slot_t *row = cluster_state_slot (table, partition, i);
        vacated |= row->version != 0 && row->owner == 0;
    }
    for (size_t i = 0; vacated && i < table->members_count; i++) {
        const member_t *member = &table->members[i].now;
        if (member->node != 0 && member_gave_up (member, share->rows, n))
            return true;
    }
    return false;
}

/*  Whether a member that leaves has given up all its slots. */
static bool s_any_clears (const cluster_state_t *table)
{
    size_t count = (size_t) table->identity.partitions * table->identity.n;
    for (size_t i = 0; i < table->members_count; i++) {
        const member_t *member = &table->members[i].now;
        if (member->node != 0 && member_gave_up (member, table->slots, count))
            return true;
    }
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
static bool s_is_lost (const share_t *self, uint8_t n, bool all_new)
{
    bool had = all_new;
    for (uint8_t i = 0; i < n; i++)
        had |= self->rows[i].version != 0;
    return had && self->decider == 0;
}

/*  The member that writes the rows of a lost partition: the first one in rendezvous order that
 *  could hold it. */
static uint64_t s_first (const cluster_state_t *table, uint32_t partition)
{
    uint64_t first = 0, least = 0;
    for (size_t i = 0; i < table->members_count; i++) {
        const member_t *member = &table->members[i].now;
        if (member->node == 0 || member->state > MEMBER_UP)
            continue;
        uint64_t score = ring_score (partition, member->node);
        if (first == 0 || score < least || (score == least && member->node < first)) {
            first = member->node;
            least = score;
        }
    }
    return first;
}

/*  Whether the slot's owner should not have it, or has another slot of the partition. */
static bool s_misplaced (const slot_t *rows, const uint64_t *target, uint8_t n, uint8_t slot)
{
    uint64_t owner = rows[slot].owner;
    if (owner == 0)
        return false;
    if (s_owns (rows, slot, owner))
        return true;
    for (uint8_t i = 0; i < n; i++)
        if (target[i] == owner)
            return false;
    return true;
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
    return forced;
}

static void s_append_forced (slot_list_t *list, const slot_t *row, uint64_t owner, uint64_t author,
                             uint8_t phase)
{
    s_append (list, row, owner, phase);
    list->items[list->count - 1] = placement_force (row, owner, author, phase);
}

/*  Assigns vacant slots to members that lack one, unless the slots have to wait. Returns how many
 *  members are served. */
static uint8_t s_plan_vacant (placement_t *self, const share_t *share, uint8_t n, uint64_t node,
                              uint8_t phase)
{
    uint8_t next = 0;
    for (uint8_t i = 0; share->waits && i < share->missing_count; i++) {
        self->vacant++;
        self->coming += share->missing[i] == node;
    }
    for (uint8_t slot = 0; slot < n && next < share->missing_count && !share->waits; slot++) {
        if (share->rows[slot].owner != 0)
            continue;
        uint64_t to = share->missing[next++];
        self->vacant++;
        self->coming += to == node;
        if (share->decider == node && share->rows[slot].version == 0)
            s_append (&self->assigned, &share->rows[slot], to, phase);
        else if (share->decider == node)
            s_append_forced (&self->assigned, &share->rows[slot], to, node, SLOT_REBUILD);
    }
    return next;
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
static void s_plan_filled (placement_t *self, const share_t *share, const uint64_t *target,
                           uint8_t n, const wishes_t *wishes, uint8_t next)
{
    bool filling = next > 0; /* the rebuild there may need this node's data */
    for (uint8_t slot = 0; slot < n; slot++) {
        const slot_t *row = &share->rows[slot];
        if (row->pending != 0) {
            self->moving += row->owner == wishes->node;
            self->coming += row->pending == wishes->node;
            continue;
        }
        bool ours = row->owner == wishes->node;
        bool taken =
            wishes->empty_moves && next < share->missing_count; /* another owner gives it away */
        if (ours && !taken && s_is_spare (share->rows, n, slot))
            s_append (&self->vacated, row, 0, SLOT_READY);
        if (!s_misplaced (share->rows, target, n, slot))
            continue;
        if (next == share->missing_count) {
            if (ours && wishes->leaves && share->still && share->kept && !filling &&
                !(share->waits && wishes->clears))
                s_append (&self->vacated, row, 0, SLOT_READY);
            continue;
        }
        uint64_t to = share->missing[next++];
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
    const wishes_t wishes = {.node = node,
                             .empty_moves = empty_moves,
                             .leaves = leaves,
                             .clears = leaves && s_any_clears (table),
                             .phase = phase};
    memset (self, 0, sizeof *self);
    self->whole = true;
    uint8_t n = table->identity.n;
    bool all_new = s_all_new (table);
    for (uint32_t partition = 0; partition < table->identity.partitions; partition++) {
        const uint64_t *wanted = target + (size_t) partition * n;
        if (s_is_at_rest (table->slots + (size_t) partition * n, wanted, n))
            continue;
        share_t share;
        s_share (&share, table, partition, wanted);
        share.waits = !empty_moves && s_waits (table, partition, &share);
        self->whole &= share.decider != 0;
        self->lost += s_is_lost (&share, n, all_new);
        uint8_t next = s_plan_vacant (self, &share, n, node, phase);
        s_plan_filled (self, &share, wanted, n, &wishes, next);
    }
}

size_t placement_give_up (placement_t *self, const cluster_state_t *table, const uint64_t *target,
                          uint64_t node, uint32_t *partitions)
{
    size_t count = 0;
    uint8_t n = table->identity.n;
    bool all_new = s_all_new (table);
    for (uint32_t partition = 0; partition < table->identity.partitions; partition++) {
        const uint64_t *wanted = target + (size_t) partition * n;
        share_t share;
        s_share (&share, table, partition, wanted);
        if (!s_is_lost (&share, n, all_new) || s_first (table, partition) != node)
            continue;
        for (uint8_t i = 0; i < share.missing_count; i++)
            s_append_forced (&self->assigned, &share.rows[i], share.missing[i], node, SLOT_READY);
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
    memset (self, 0, sizeof *self);
}
