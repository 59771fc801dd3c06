/*  data_path.h - after a run, a member gets a fault that a third node's probes cannot detect.
 *  A peer port is closed, a disk hangs, or two members lose each other.
 *
 *  Checker `data-path`: within 15 s the `status` of that third node names the member.
 */
#ifndef CARTWHEEL_SIM_DATA_PATH_H
#define CARTWHEEL_SIM_DATA_PATH_H

#include "simulator/sim_state.h"

/*  Call at rest. One seed in eight has such a fault, if the cluster has three to ten members. */
void data_path_check (sim_t *sim);

#endif
