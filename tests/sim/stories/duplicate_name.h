/*  duplicate_name.h - two machines with the same name join on two sides of a partition. When the
 *  sides meet, the later one halts. It remains as a dead member that may own slots, beside a
 *  running member of its name.
 *
 *  Checker `duplicate-name`: `remove` takes out the dead member, and the running one stays.
 */
#ifndef CARTWHEEL_SIM_DUPLICATE_NAME_H
#define CARTWHEEL_SIM_DUPLICATE_NAME_H

#include "simulator/sim_state.h"

/*  Directs the story `duplicate-name`. */
bool duplicate_name_direct (scenario_t *plan);

#endif
