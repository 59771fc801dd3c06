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
/*  Returns true if the role takes its messages one by one, and ends a batch only after their time.
 *  That time then counts as work of the CPU, and not as a commit. */
bool service_times_end_late (const sim_t *sim, role_id_t role);
/*  Returns when the actor runs again, after a pause of its process or of its thread. */
uint64_t service_times_still_us (const node_t *node, const actor_t *actor);
/*  Call when a flush begins. Returns the time that its bytes add to it. */
uint64_t service_times_flush_us (const sim_t *sim, node_t *node);

#endif
