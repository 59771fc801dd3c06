/*  placement_apply.h - carries out this node's part of the plan of placement.h. The node assigns,
 *  gives away and vacates slots after the membership has been quiet for a while.
 */
#ifndef CARTWHEEL_PLACEMENT_APPLY_H
#define CARTWHEEL_PLACEMENT_APPLY_H

#include "gossip_state.h"

/*  If a change or a timer calls for it, compares slots and target, and begins this node's moves. */
void placement_apply (gossip_t *self, effects_t *effects);
/*  Whether this node is to have no slots at the end: it leaves, or was removed. */
bool placement_apply_leaves (const gossip_t *self);

#endif
