/*  turn_clients.h - gateways that take turns to increment one key, through any node.
 *
 *  Some die while they hold the turn. First the links lose all messages for short times. Then each
 *  node freezes once, and one gateway writes without turns. Checkers:
 *
 *  - `one-turn`: while no node is frozen, no two living gateways hold the turn.
 *  - `turn-comes`: each ask is granted before its time-out.
 *  - `turn-is-advice`: whoever holds a turn, no two increments get the same number.
 */
#ifndef CARTWHEEL_SIM_TURN_CLIENTS_H
#define CARTWHEEL_SIM_TURN_CLIENTS_H

#include "simulator/sim_state.h"

/*  Directs the story `turns`. */
bool turn_clients_direct (scenario_t *plan);

#endif
