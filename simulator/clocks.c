/*  clocks.c - see clocks.h. */
#include "clocks.h"

static uint64_t s_off (const sim_t *sim, int64_t off_ms)
{
    return (uint64_t) ((int64_t) (sim->wall_ms + sim->now_us / 1000) + off_ms);
}

uint64_t clocks_now_ms (const sim_t *sim, const node_t *node)
{
    return s_off (sim, node->clock_ms);
}

void clocks_set (node_t *node, int64_t off_ms)
{
    node->clock_ms = off_ms;
    if (off_ms > node->clock_most_ms)
        node->clock_most_ms = off_ms;
}

uint64_t clocks_passed_ms (const sim_t *sim)
{
    uint64_t least_ms = clocks_reached_ms (sim);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        const node_t *node = &sim->nodes[i];
        bool counted = i < sim->plan.first_count && node->standing == STANDING_IN;
        if (counted && s_off (sim, node->clock_most_ms) < least_ms)
            least_ms = s_off (sim, node->clock_most_ms);
    }
    return least_ms;
}

uint64_t clocks_reached_ms (const sim_t *sim)
{
    int64_t most = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].clock_most_ms > most)
            most = sim->nodes[i].clock_most_ms;
    return s_off (sim, most);
}
