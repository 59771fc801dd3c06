/*  double_removal.h - two machines die that hold both replicas of some partitions.
 *
 *  Two operators remove one each at the same moment, through two members, without allowing loss of
 *  data. The node that is not removed starts again with its disk.
 *
 *  Checker `last-replica`: exactly one is removed.
 */
#ifndef CARTWHEEL_SIM_DOUBLE_REMOVAL_H
#define CARTWHEEL_SIM_DOUBLE_REMOVAL_H

#include "sim_state.h"

/*  Kills both owners of a random partition. Returns false if they are not both running members. */
bool double_removal_begin (sim_t *sim);
/*  Each operator asks a member. */
void double_removal_send_commands (sim_t *sim);
/*  Whether one victim is removed, and the other one runs. */
bool double_removal_is_over (sim_t *sim);

#endif
