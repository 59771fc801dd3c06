/*  early_states.h - watches the writes of the short path (actors/coordinator/paxos/short_path.h).
 *
 *  Checker `shown-early`: no message takes such a write out of its node before its flush. A power
 *  cut at that moment could make the owners choose two values, but seeds seldom draw one.
 */
#ifndef CARTWHEEL_SIM_EARLY_STATES_H
#define CARTWHEEL_SIM_EARLY_STATES_H

#include "simulator/sim_state.h"

/*  Call before and after the replica's step with a message, and pass the first result on. */
uint64_t early_states_before (const sim_t *sim, const node_t *self, const message_t *message);
void early_states_after (sim_t *sim, node_t *self, const message_t *message, uint64_t before);

/*  Call when a role sends a message. */
void early_states_sent (sim_t *sim, const node_t *self, const message_t *message);

/*  Forgets the writes up to this commit: they are flushed, or their process has ended. */
void early_states_forget (node_t *self, uint64_t sequence);

#endif
