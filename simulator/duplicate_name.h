/*  duplicate_name.h - two machines with the same name join on two sides of a partition. When the
 *  sides meet, the later one halts. It remains as a dead member that may own slots, beside a
 *  running member of its name.
 *
 *  Checker `duplicate-name`: `remove` takes out the dead member, and the running one stays.
 */
#ifndef CARTWHEEL_SIM_DUPLICATE_NAME_H
#define CARTWHEEL_SIM_DUPLICATE_NAME_H

#include "sim_state.h"

/*  Splits the nodes into two sides, and starts one of the two machines on each. */
void duplicate_name_begin (sim_t *sim);
/*  Asks a member to remove the node that has halted. */
void duplicate_name_send_commands (sim_t *sim);
/*  Whether the node that has halted is removed. */
bool duplicate_name_is_over (sim_t *sim);

/*  Call when a node halts. One of the two may halt after the sides have met. */
void duplicate_name_halted (sim_t *sim, node_t *node);

#endif
