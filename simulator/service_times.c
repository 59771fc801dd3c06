/*  service_times.c - see service_times.h. */
#include "service_times.h"

#define LIGHTER 6u /* Other actors than the replica are so many times faster. */
#define BLOCKS_ONE_IN 8u

void service_times_charge (sim_t *sim, node_t *node, role_id_t role, size_t count, bool committed)
{
    uint64_t busy_us = (uint64_t) sim->plan.service_us * count * (1 + node->slowdown);
    if (role != ROLE_REPLICA)
        busy_us /= LIGHTER;
    else if (sim->plan.sluggish_us > 0 && !sim->healed && committed &&
             rng_below (&sim->rng_nodes, BLOCKS_ONE_IN) == 0)
        busy_us += rng_below (&sim->rng_nodes, sim->plan.sluggish_us / 4);
    if (busy_us > 0)
        node->actors[role].stalled_until_us = sim->now_us + busy_us;
}
