/*  sick_node.c - see sick_node.h. */
#include "sick_node.h"

#include <assert.h>

#include "network.h"
#include "messages/minmax.h"

#define RESENDS_COUNT 4u /* Together they take less than the silence that breaks a connection. */

sickness_t sick_node_draw (rng_t *rng)
{
    if (rng_below (rng, 2) == 0)
        return (sickness_t){.loss = (uint32_t) scenario_between (rng, 100000, 200000)};
    uint32_t pause_us = (uint32_t) scenario_between (rng, 200000, 600000);
    /* Timers of a second never notice a stutter of the same period, or always. */
    return (sickness_t){.pause_us = pause_us,
                        .period_us = rng_below (rng, 2) == 0 ? 1000000 : 3 * pause_us};
}

void sick_node_set (sim_t *sim, const node_t *node, sickness_t sickness)
{
    assert (sickness.pause_us == 0 || sickness.pause_us < sickness.period_us);
    trace_say (&sim->trace, sim->now_us,
               "node%zu loses %u %% of its packets, and stands still for %u of %u ms",
               node->first + 1, sickness.loss / 10000, sickness.pause_us / 1000,
               sickness.period_us / 1000);
    for (node_t *shard = sim->nodes; shard < sim->nodes + sim->plan.nodes_count; shard++)
        if (shard->first == node->first) {
            shard->sickness = sickness;
            shard->stutter_us = sim->now_us;
            sick_node_stutter (sim, shard);
        }
}

uint64_t sick_node_delay_us (sim_t *sim, const node_t *node)
{
    unsigned resends = 0;
    while (node->sickness.loss > 0 && resends < RESENDS_COUNT &&
           scenario_chance (&sim->rng_network, node->sickness.loss))
        resends++;
    return (uint64_t) NETWORK_RETRANSMIT_US * ((1u << resends) - 1);
}

void sick_node_stutter (sim_t *sim, node_t *node)
{
    if (node->sickness.pause_us == 0 || node->stutter_us != sim->now_us)
        return;
    node->paused_until_us = MAX_OF (node->paused_until_us, sim->now_us + node->sickness.pause_us);
    node->resumed_us = MAX_OF (node->resumed_us, node->paused_until_us);
    node->stutter_us += node->sickness.period_us;
    sim->score.faults[FAULT_PAUSE]++;
    sim_after (sim, node->sickness.period_us,
               (action_t){.kind = ACTION_STUTTER, .who = (uint32_t) node->index});
}
