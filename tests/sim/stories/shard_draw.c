/*  shard_draw.c - see shard_draw.h. */
#include "shard_draw.h"

#define EVERY_SEEDS 4u

bool shard_draw_is_due (uint64_t seed)
{
    rng_t rng; /* Stories choose their variants by the seed's remainders, so this does not. */
    rng_seed (&rng, seed ^ 0x647565);
    return rng_below (&rng, EVERY_SEEDS) == 0;
}

void shard_draw_add (scenario_t *plan, uint32_t node)
{
    if (plan->shards_count == PLAN_SHARDS || plan->nodes_count == TRIAL_NODES)
        return;
    plan->sharded = true;
    plan->shard_of[plan->shards_count++] = (uint8_t) node;
    plan->first_count++;
    plan->nodes_count++;
}

void shard_draw (scenario_t *plan)
{
    if (plan->machines_count > 0 || plan->scene != NULL)
        return;
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x66757274686572);
    uint32_t nodes = plan->first_count, largest = (uint32_t) rng_below (&rng, nodes);
    if (rng_below (&rng, 4) == 0) {
        for (uint32_t node = 0; node < nodes; node++)
            shard_draw_add (plan, node);
        return;
    }
    /* One node gets most, so that its shards often outnumber all other members. */
    for (uint64_t left = scenario_between (&rng, 1, 3); left > 0; left--)
        shard_draw_add (plan, largest);
    if (rng_below (&rng, 2))
        shard_draw_add (plan, (uint32_t) rng_below (&rng, nodes));
}
