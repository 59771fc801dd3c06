/*  adoption.h - holds back writes of a newer kind until all members support them
 *  (core/capabilities.h). A member of the previous release would lose them.
 *
 *  The first such write of a cluster waits until this node's gossip has recorded them as in use.
 *  A write that only wants a capability is never refused for it, and waits only briefly.
 */
#ifndef CARTWHEEL_COORDINATOR_ADOPTION_H
#define CARTWHEEL_COORDINATOR_ADOPTION_H

#include "coordinator_state.h"

/*  Whether the operation needs a capability that a member lacks. The client then has its reply,
 *  which names that member. A `patient` operation waits for a member that may yet answer. */
bool adoption_refuses (coordinator_t *self, operation_t *operation, bool patient, uint64_t now_us,
                       effects_t *effects);

/*  Asks gossip to adopt the capabilities of the operation. Returns whether that waits for them. */
bool adoption_waits (coordinator_t *self, const operation_t *operation, uint64_t now_us,
                     effects_t *effects);

#endif
