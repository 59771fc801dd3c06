/*  clocks.c - see clocks.h. */
#include "clocks.h"

#include "actors/coordinator/coordinator_state.h"
#include "actors/replica/replica_state.h"

static uint64_t s_off (const sim_t *sim, int64_t off_ms)
{
    return (uint64_t) ((int64_t) (sim->wall_ms + sim->now_us / 1000) + off_ms);
}

uint64_t clocks_now_ms (const sim_t *sim, const node_t *node)
{
    return s_off (sim, node->clock_ms);
}

uint64_t clocks_used_ms (const sim_t *sim, const node_t *node, role_id_t role)
{
    const void *core = node->actors[role].core;
    if (core == NULL)
        return clocks_now_ms (sim, node);
    const wall_clocks_t *clocks = role == ROLE_REPLICA ? &((const replica_t *) core)->clocks
                                                       : &((const coordinator_t *) core)->clocks;
    return wall_clocks_time_ms (clocks, clocks_now_ms (sim, node), sim->now_us + node->ahead_us);
}

size_t clocks_wrong_count (const sim_t *sim)
{
    size_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        count += sim->nodes[i].clock_was_wrong && sim->nodes[i].first == i;
    return count;
}

void clocks_set (node_t *node, int64_t off_ms)
{
    node->clock_ms = off_ms;
    node->clock_was_wrong |= off_ms != 0;
    if (off_ms > node->clock_max_ms)
        node->clock_max_ms = off_ms;
}

uint64_t clocks_passed_ms (const sim_t *sim)
{
    uint64_t min_ms = clocks_reached_ms (sim);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        const node_t *node = &sim->nodes[i];
        bool counted = i < sim->plan.first_count && node->standing == STANDING_IN;
        if (counted && s_off (sim, node->clock_max_ms) < min_ms)
            min_ms = s_off (sim, node->clock_max_ms);
    }
    return min_ms;
}

uint64_t clocks_reached_ms (const sim_t *sim)
{
    int64_t max = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].clock_max_ms > max)
            max = sim->nodes[i].clock_max_ms;
    return s_off (sim, max);
}
