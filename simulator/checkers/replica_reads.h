/*  replica_reads.h - what a replica answers to a get, against what lies in its store.
 *
 *  Checker: `whole-answer` (a read that has reached a node sees all that the node holds of the key at that time, for whichever
 *  slot it holds it).
 */
#ifndef CARTWHEEL_SIM_REPLICA_READS_H
#define CARTWHEEL_SIM_REPLICA_READS_H

#include "simulator/run.h"

/*  The replica has taken a read; these are the effects. */
void replica_reads_check (sim_t *sim, const node_t *self, const message_t *message,
                          const effects_t *effects);

#endif
