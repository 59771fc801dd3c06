/*  spread.h - begins to spread replicas over machines (core/machines.h).
 *
 *  The beginning is an entry of the membership log: a Lamport time in a member's row. Each member
 *  copies the earliest into its own row, and so also repeats its machine, which folders of 0.8.0
 *  may lack. From then on CAPABILITY_MACHINES is in use.
 *
 *  It begins for one of three causes: an operator's `spread`, the join of a further shard, or an
 *  empty cluster in which a region has enough machines for its replicas, one of them with several
 *  members.
 */
#ifndef CARTWHEEL_GOSSIP_SPREAD_H
#define CARTWHEEL_GOSSIP_SPREAD_H

#include "core/effects.h"

typedef struct gossip gossip_t;

typedef struct {
    bool waits; /* an operator's request waits until it is recorded */
    uint64_t request;
    bool wanted; /* The members' machines call for spreading, if the cluster is empty. */
    /* The cluster may seem empty, but reports are up to 2 s old. So all members are probed once
     * more, at this time. It is 0 if the cluster does not seem empty. */
    uint64_t probe_us;
    bool probed;
    bool holds; /* The members' answers are awaited, so the slots do not count as settled. */
    uint64_t displaced; /* the member whose endpoint this process has taken (relocation.h), or 0 */
} spread_t;

/*  Refuses the request, or writes the time into this node's row. The reply waits until the other
 *  members have copied it. */
void spread_ask (gossip_t *self, const admin_t *admin);

/*  Sets the time in the row of a member that this node admits. */
void spread_admit (gossip_t *self, member_t *row);

/*  Rows of members have taken effect. Copies the time into this node's row, and replies. */
void spread_follow (gossip_t *self);
/*  Begins in an empty cluster, as soon as all members have said that it is empty. */
void spread_tick (gossip_t *self);
/*  Returns when the next tick is due. */
uint64_t spread_wake (const gossip_t *self);

#endif
