/*  placement.h - the changes of owners that bring the slots to what the claim wants.
 *
 *  The owner of a partition's first filled slot assigns the vacant slots, and the owner of a slot
 *  gives it away. Only the set of a partition's owners counts, not their order, so two nodes never
 *  wait for each other to swap. A node gets no second slot, unless it is lone (core/machines.h).
 *
 *  While no node holds a record, slots are given away at once. Later they move by the steps of
 *  transfers.h, one slot of a partition at a time. An assigned slot is rebuilt before it answers
 *  reads, unless the cluster is just being founded. The slot of a removed member is assigned by
 *  force, after members that leave have handed on what they held (cleanup.h). The assignment may
 *  take up to 10 s after a join or a restart, and waits while the assigning owner is down.
 *  Meanwhile a write with `w = n` may be `unavailable`.
 *
 *  A partition without any owner is lost until it is given up; then it begins anew, empty.
 */
#ifndef CARTWHEEL_PLACEMENT_H
#define CARTWHEEL_PLACEMENT_H

#include "actors/gossip/cluster_state.h"

/*  Empty moves exist beside transfers because an owner gives all its slots with one flush, but
 *  moves at most 64 at a time. Without them, 40 new nodes with 4,096 partitions take three times as
 *  long to become even. On two cores, 100 are not even after 200 s. */
typedef struct {
    slot_list_t assigned;    /* new rows of vacant slots that this node assigns */
    slot_list_t empty_moves; /* new rows of own slots that other members should have */
    slot_list_t moves;       /* own slots to be moved; `pending` is the next owner */
    slot_list_t vacated;     /* own slots that no other member can have, or that are one too many */
    slot_list_t steps;   /* slots that this node opens or closes; `pending` is their owner then */
    slot_list_t surplus; /* own opening slots that may be vacated, because n was lowered */
    size_t moving;       /* The number of this node's slots that are on their way. */
    /* The number of vacant slots that a member could hold, whichever node assigns them. */
    size_t vacant;
    /* The number of slots that another member should have, whichever node gives them. */
    size_t misplaced;
    /* How many of the vacant slots, the misplaced ones and those on their way are for the planning
     * node. */
    size_t coming;
    size_t lost; /* The number of partitions whose owners are all gone for good. */
    bool whole;  /* each partition has an owner, by this node's table */
} placement_t;

/*  Compares the slots in effect with `target` (partition * n + slot, with the n of
 *  cluster_state_replication; 0: no owner). `empty_moves`:
 *  filled slots are given away at once. `leaves`: this node is to have no slot at the end. Vacant
 *  slots are assigned in `phase` (slot_phase_t). The caller frees the lists with
 *  placement_clear.
 *
 *  If a partition has another n than the cluster is to have, the owner of its last slot opens the
 *  lowest closed slot, or closes its own. One slot changes at a time, and moves wait meanwhile.
 *
 *  All this holds in each region alone. A region has a block of three slot numbers, so regions need
 *  no agreement. For a region without an owner, the partition's first owner decides. */
void placement_make (placement_t *self, const cluster_state_t *table, const uint64_t *target,
                     uint64_t node, bool empty_moves, bool leaves, uint8_t phase);
/*  Adds new rows, all ready, of the lost partitions that `node` has to give up. `partitions` has
 *  room for all, and gets their numbers. Returns how many there are. All members must be in reach
 *  and have shown their tables, so that none can know of another owner. */
size_t placement_give_up (placement_t *self, const cluster_state_t *table, const uint64_t *target,
                          uint64_t node, uint32_t *partitions);
void placement_clear (placement_t *self);

/*  Returns true if both are members, and run on one machine. */
bool placement_share_machine (const cluster_state_t *table, uint64_t node, uint64_t other);

/*  Returns true if the owner of an open slot has given it up. */
bool placement_is_vacated (const slot_t *row);

/*  A row that replaces the row of an owner that is gone for good. Its version is far above what
 *  that owner may have written last, or what another `author` writes at the same time. */
slot_t placement_force (const slot_t *row, uint64_t owner, uint64_t author, uint8_t phase);

/*  The row in that stage, in REBUILD if the owner is a new one. It is forced too, so that no row of
 *  an owner that has lost its disk brings an earlier stage back. */
slot_t placement_stage (const slot_t *row, slot_stage_t stage, uint64_t owner, uint64_t author);

#endif
