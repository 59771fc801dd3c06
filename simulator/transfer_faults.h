/*  transfer_faults.h - deaths at the named steps of a slot's move: what the nodes tell each other gives the step away.
 *
 *  When FAULT_STEP is on, giver, taker or both die, by a signal or by a loss of power, some effects after the step was heard of.
 */
#ifndef CARTWHEEL_SIM_TRANSFER_FAULTS_H
#define CARTWHEEL_SIM_TRANSFER_FAULTS_H

#include "run.h"

const char *step_name (step_t step);

/*  A role of the node is about to take the message. */
void transfer_faults_taken (sim_t *sim, node_t *self, role_id_t role, const message_t *message);
/*  A slot of the node has that step behind it, on its disk. */
void transfer_faults_written (sim_t *sim, const slot_t *former, const slot_t *now);

#endif
