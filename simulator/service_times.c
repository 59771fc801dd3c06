/*  service_times.c - see service_times.h. */
#include "service_times.h"

#include "messages/minmax.h"

#define LIGHTER 6u /* Other actors than the replica are so many times faster. */
#define BLOCKS_ONE_IN 8u

/*  Returns the time for the bytes that the store has taken since `*written`, and advances that. */
static uint64_t s_bytes_us (const node_t *node, uint64_t *written, uint32_t rate)
{
    uint64_t before = *written;
    *written = store_written (node->store);
    return rate > 0 ? (*written - before) * 1000000 / rate : 0;
}

uint64_t service_times_flush_us (const sim_t *sim, node_t *node)
{
    return s_bytes_us (node, &node->flush_written, sim->plan.disk_bytes);
}

void service_times_charge (sim_t *sim, node_t *node, role_id_t role, size_t count, bool committed)
{
    uint64_t busy_us = (uint64_t) sim->plan.service_us * count * (1 + node->slowdown);
    if (role == ROLE_REPLICA)
        busy_us += s_bytes_us (node, &node->batch_written, sim->plan.cpu_bytes);
    if (role != ROLE_REPLICA)
        busy_us /= LIGHTER;
    else if (sim->plan.slow_disk_us > 0 && !sim->healed && committed &&
             rng_below (&sim->rng_nodes, BLOCKS_ONE_IN) == 0)
        busy_us += rng_below (&sim->rng_nodes, sim->plan.slow_disk_us / 4);
    if (busy_us > 0)
        node->actors[role].stalled_until_us = sim->now_us + busy_us;
}

bool service_times_end_late (const sim_t *sim, role_id_t role)
{
    return role == ROLE_REPLICA && sim->plan.cpu_bytes > 0;
}

uint64_t service_times_still_us (const node_t *node, const actor_t *actor)
{
    return MAX_OF (actor->stalled_until_us, node->paused_until_us);
}
