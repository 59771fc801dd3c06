/*  assignment.h - carries out this node's part of the plan of placement.h. The node assigns, gives
 *  away and vacates slots after the membership has been quiet for a while.
 */
#ifndef CARTWHEEL_ASSIGNMENT_H
#define CARTWHEEL_ASSIGNMENT_H

#include "state.h"

/*  If a change or a timer calls for it, compares slots and target, and begins this node's moves. */
void assignment_make (gossip_t *self, effects_t *effects);
/*  Whether this node is to have no slots at the end: it leaves, or was removed. */
bool assignment_leaves (const gossip_t *self);

#endif
