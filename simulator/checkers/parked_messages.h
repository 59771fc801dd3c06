/*  parked_messages.h - checks the messages that wait for the disk (actors/replica/parking.h).
 *  Checkers:
 *
 *  - `parked-order`: the messages of one key are stepped in the order in which they came.
 *  - `parked-age`: none is stepped after LIMIT_PARKED_MS.
 */
#ifndef CARTWHEEL_SIM_PARKED_MESSAGES_H
#define CARTWHEEL_SIM_PARKED_MESSAGES_H

#include "simulator/sim_state.h"

/*  Call when a message reaches the replica, and again before its step. */
void parked_messages_offered (sim_t *sim, node_t *self, const message_t *message);
void parked_messages_stepped (sim_t *sim, node_t *self, const message_t *message);

#endif
