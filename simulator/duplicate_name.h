/*  duplicate_name.h - two machines are given one name, and join on two sides of a cut. When the sides meet the later one ends, as it
 *  should. What is left of it is a dead member that may own slots, beside a living one of its name: `remove` takes out the one
 *  and not the other.
 *
 *  Checker: `namesakes` (the dead one can be removed, and the living one stays).
 */
#ifndef CARTWHEEL_SIM_DUPLICATE_NAME_H
#define CARTWHEEL_SIM_DUPLICATE_NAME_H

#include "run.h"

/*  The nodes are on two sides, and on each starts one of the two. */
void duplicate_name_begin (sim_t *sim);
/*  Asks a member to remove the one that has ended. */
void duplicate_name_send_commands (sim_t *sim);
/*  Whether it is removed. */
bool duplicate_name_is_over (sim_t *sim);

/*  A node ends by itself: one of the two may, once the sides have met. */
void duplicate_name_halted (sim_t *sim, node_t *node);

#endif
