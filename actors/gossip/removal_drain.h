/*  removal_drain.h - if a node is removed while it runs, it hands over its data before it ends:
 *  writes that it alone had acknowledged are on no other disk.
 *
 *  The node joins once more, under a new id, as a member that leaves. So it gets no slot, and its
 *  records go to their owners (cleanup.h). Then it ends.
 *
 *  Purges of tombstones do not wait for removed members (purge.h). If the node was out of reach for
 *  `delete/grace`, it may hold values that were deleted since. Then it hands nothing over, and the
 *  folder keeps its records. It counts as in reach when all members were in reach for two
 *  `repair/interval`, in which each replica was compared.
 *
 *  Brief tombstones get no such grace (replica/records.h). Once they are purged, the node leaves
 *  out its records' versions from before those two intervals, which the other owners have had.
 */
#ifndef CARTWHEEL_REMOVAL_DRAIN_H
#define CARTWHEEL_REMOVAL_DRAIN_H

#include "core/effects.h"

typedef struct gossip gossip_t;

/*  A node that is removed while it runs. */
typedef struct {
    uint64_t checked_us;
    uint64_t reached_us; /* Since when this node has reached all members, or 0 if it does not. */
    /* All versions from before this time of the wall clock have been compared. */
    uint64_t cutoff_ms;
    /* When this node had last reached all members for long enough, or 0 if it never has. */
    uint64_t whole_us;
    bool draining;     /* This node was removed, and hands over its data. */
    uint64_t until_us; /* When the process ends, or 0 if that is not set yet. */
} removal_drain_t;

/*  If this node's row says that it was removed: begins to hand over the data, if that is possible.
 *  Returns whether the node goes on for that. */
bool removal_drain_begin (gossip_t *self);
/*  A member welcomes this node under the removed id, because it does not know of the removal. That
 *  member may be removed itself, and the data with it. Returns whether the welcome is declined;
 *  another member is asked a second later. */
bool removal_drain_declines (gossip_t *self, const welcome_t *welcome);
/*  The node is admitted again: its row says that it leaves. */
void removal_drain_enter (gossip_t *self);
/*  A member refuses the node for good. Returns whether it was handing over data; then the node
 *  ends. */
bool removal_drain_refused (gossip_t *self);
/*  The work of each second. */
void removal_drain_beat (gossip_t *self);

#endif
