/*  double_removal.h - two machines die that hold both replicas of some partitions.
 *
 *  Two operators remove one each at the same moment, through two members, without allowing loss of
 *  data. The node that is not removed starts again with its disk.
 *
 *  Checker `last-replica`: exactly one is removed.
 */
#ifndef CARTWHEEL_SIM_DOUBLE_REMOVAL_H
#define CARTWHEEL_SIM_DOUBLE_REMOVAL_H

#include "simulator/sim_state.h"

/*  Directs the story `double-removal`. */
bool double_removal_direct (scenario_t *plan);

#endif
