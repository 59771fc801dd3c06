/*  capability_gate.h - holds back writes of a newer kind until all members support them
 *  (core/capabilities.h). A member of the previous release would lose them.
 *
 *  The first such write of a cluster waits until this node's gossip has recorded them as in use.
 */
#ifndef CARTWHEEL_CAPABILITY_GATE_H
#define CARTWHEEL_CAPABILITY_GATE_H

#include "coordinator_state.h"

/*  Refuses an operation that needs a capability that a member lacks, and names that member. A
 *  `patient` operation waits for a member that may yet answer. */
step_t capability_gate_check (coordinator_t *self, operation_t *operation, bool patient,
                              uint64_t now_us, effects_t *effects);

/*  Asks gossip to adopt the capabilities that the operation needs. Returns false, and does not
 *  ask, if all of them are in use. */
bool capability_gate_request (const coordinator_t *self, const operation_t *operation,
                              effects_t *effects);

#endif
