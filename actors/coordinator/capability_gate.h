/*  capability_gate.h - holds back writes of a newer kind until all members support them
 *  (core/capabilities.h). A member of the previous release would lose them.
 *
 *  The first such write of a cluster waits until this node's gossip has recorded them as in use.
 */
#ifndef CARTWHEEL_CAPABILITY_GATE_H
#define CARTWHEEL_CAPABILITY_GATE_H

#include "coordinator_state.h"

/*  Whether the operation needs a capability that a member lacks. The client then has its reply,
 *  which names that member. A `patient` operation waits for a member that may yet answer. */
bool capability_gate_refuses (coordinator_t *self, operation_t *operation, bool patient,
                              uint64_t now_us, effects_t *effects);

/*  Whether the operation needs a capability that is not in use yet. If so, asks gossip to adopt
 *  it. */
bool capability_gate_waits (const coordinator_t *self, const operation_t *operation,
                            effects_t *effects);

#endif
