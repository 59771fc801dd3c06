/*  transfer_faults.h - kills nodes at the named steps of a slot's move, which their messages
 *  reveal.
 *
 *  With FAULT_STEP the giver, the taker or both die a few effects after the step is observed. The
 *  cause is a signal or a power cut.
 *
 *  With `lost_giver` only the taker gets the row that ends a move. Then the taker is cut off, and
 *  the giver loses its disk. So the other nodes tell the giver that it still owns the slot.
 */
#ifndef CARTWHEEL_SIM_TRANSFER_FAULTS_H
#define CARTWHEEL_SIM_TRANSFER_FAULTS_H

#include "sim_state.h"

const char *step_name (move_step_t step);

/*  A role of the node is about to take the message. */
void transfer_faults_taken (sim_t *sim, node_t *self, role_id_t role, const message_t *message);
/*  Call when a new row of a slot is on its writer's disk. */
void transfer_faults_written (sim_t *sim, const slot_t *former, const slot_t *now);

#endif
