/*  one_machine.h - checker `one-machine`, for plans with `machines_count`. While there are n
 *  machines, none holds two replicas of a partition, and a put that is acknowledged at w is on the
 *  disks of w machines (core/machines.h).
 */
#ifndef CARTWHEEL_SIM_ONE_MACHINE_H
#define CARTWHEEL_SIM_ONE_MACHINE_H

#include "simulator/sim_state.h"

/*  Returns true if both nodes name the same machine. */
bool one_machine_has_both (const node_t *one, const node_t *other);
/*  Returns true if members only join, so that the promises hold at each moment. While members go,
 *  a coordinator may know fewer than n machines. */
bool one_machine_is_strict (const sim_t *sim);
/*  Returns true if the node should spread its replicas unasked, and does not yet. */
bool one_machine_is_late (const sim_t *sim, const node_t *node);
bool one_machine_is_crowded (sim_t *sim, uint32_t partition);

/*  Checks the present owners of all partitions. */
void one_machine_check_replicas (sim_t *sim);
/*  Checks a put at its acknowledgement. `holding` has a bit for each node whose disk has it. */
void one_machine_check_acks (sim_t *sim, uint32_t index, uint32_t holding);

#endif
