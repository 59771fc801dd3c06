/*  placement_apply.h - carries out this node's part of the plan of placement.h. The node assigns,
 *  gives away and vacates slots after the membership has been quiet for a while.
 */
#ifndef CARTWHEEL_PLACEMENT_APPLY_H
#define CARTWHEEL_PLACEMENT_APPLY_H

#include "core/replication.h"
#include "core/effects.h"

typedef struct gossip gossip_t;

typedef struct {
    claim_t *claims[LIMIT_REGIONS];
    replication_t claimed; /* The replication factors for which `claims` were made. */
    /* The wanted owners (replication_target), or NULL if they are to be computed anew. */
    uint64_t *target;
    bool replan;         /* slots and target have to be compared again */
    uint64_t arrived_us; /* when the last new member became known */
    uint64_t quiet_us;   /* when the membership counts as quiet */
    uint64_t due_us;     /* when moves are to be made; UINT64_MAX: none are due */
    bool lost;           /* some partitions have lost all owners for good */
    bool withheld;       /* slots wait for a joining member to check its ports */
    bool settled;        /* no slot is vacant or misplaced */
} placement_apply_t;

/*  If a change or a timer calls for it, compares slots and target, and begins this node's moves. */
void placement_apply (gossip_t *self);
/*  Whether this node is to have no slots at the end: it leaves, or was removed. */
bool placement_apply_leaves (const gossip_t *self);

#endif
