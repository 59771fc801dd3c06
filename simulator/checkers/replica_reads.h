/*  replica_reads.h - compares a replica's reply to a get with its store.
 *
 *  Checker `whole-answer`: the reply has all that the node holds of the key, for any slot.
 */
#ifndef CARTWHEEL_SIM_REPLICA_READS_H
#define CARTWHEEL_SIM_REPLICA_READS_H

#include "simulator/sim_state.h"

/*  Call after the replica's step with a read, with the effects of that step. */
void replica_reads_check (sim_t *sim, const node_t *self, const message_t *message,
                          const effects_t *effects);

#endif
