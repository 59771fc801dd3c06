/*  service_times.h - the time that a thread needs for its messages.
 *
 *  In most stories a step takes no time, so no load can fill a queue. With `service_us`, a node has
 *  a capacity. The thread takes a batch at once, and then stands still for the batch's time.
 */
#ifndef CARTWHEEL_SIM_SERVICE_TIMES_H
#define CARTWHEEL_SIM_SERVICE_TIMES_H

#include "sim_state.h"

/*  Call after a batch of `count` messages. On a sluggish disk, some commits take time too. */
void service_times_charge (sim_t *sim, node_t *node, role_id_t role, size_t count, bool committed);

#endif
