/*  wrong_clock.c - see wrong_clock.h. */
#include "wrong_clock.h"

#include <stdlib.h>

#include "actors/coordinator/coordinator_state.h"
#include "messages/minmax.h"
#include "exemptions.h"
#include "simulator/clocks.h"

constexpr int64_t UNTIMED_MS = 5'000;
constexpr int64_t PROMISED_MS = 50; /* beside a round trip */
constexpr int64_t ROUNDING_MS = 4;

static int64_t s_error_ms (const sim_t *sim, const coordinator_t *coordinator)
{
    return (int64_t) (coordinator->time_ms - (sim->wall_ms + sim->now_us / 1000));
}

/*  Returns what stands for the round trip to a member that has not answered yet. No node can tell
 *  that member's late report from a slow clock, so a time may be behind by that report's delay. */
static int64_t s_untimed_ms (const node_t *node, uint64_t member, int64_t error_ms)
{
    const actor_t *coordinator = &node->actors[ROLE_COORDINATOR];
    const uint64_t *delays_us = node->actors[ROLE_GOSSIP].probe_delay_us;
    int64_t delay_ms = 0;
    for (size_t i = 0; i < coordinator->routes_count; i++)
        if (coordinator->routes[i].id == member)
            delay_ms = (int64_t) (delays_us[coordinator->routes[i].node] / 1000);
    return error_ms < 0 && delay_ms > UNTIMED_MS ? delay_ms : UNTIMED_MS;
}

/*  Returns the bit of the member's first shard, or 0 if the node has no route to the member. */
static uint32_t s_first_shard (const sim_t *sim, const node_t *node, uint64_t member)
{
    const actor_t *coordinator = &node->actors[ROLE_COORDINATOR];
    for (size_t i = 0; i < coordinator->routes_count; i++)
        if (coordinator->routes[i].id == member)
            return 1u << sim->nodes[coordinator->routes[i].node].first;
    return 0;
}

/*  Returns the largest error that docs/develop/consistency.md allows in the coordinator's time. */
static int64_t s_allowed_ms (const sim_t *sim, const node_t *node)
{
    const coordinator_t *coordinator = node->actors[ROLE_COORDINATOR].core;
    int64_t error_ms = s_error_ms (sim, coordinator);
    if (coordinator->ring == NULL)
        return INT64_MAX;
    size_t count, clocks = 1;
    uint32_t known = 1u << node->first;
    int64_t trip_ms = 0;
    const member_t *members = ring_members (coordinator->ring, &count);
    for (size_t i = 0; i < count; i++) {
        if (members[i].state > MEMBER_LEAVING ||
            ring_wall_ms (coordinator->ring, members[i].node, 0, coordinator->now_us) == 0)
            continue;
        int64_t trip_us = (int64_t) ring_distance_us (coordinator->ring, members[i].node);
        int64_t late_ms =
            trip_us > 0 ? trip_us / 1000 : s_untimed_ms (node, members[i].node, error_ms);
        trip_ms = MAX_OF (late_ms, trip_ms);
        clocks++;
        known |= s_first_shard (sim, node, members[i].node);
    }
    return 2 * clocks_wrong_count (sim) <
                   (sim->plan.sharded ? (size_t) __builtin_popcount (known) : clocks)
               ? PROMISED_MS + trip_ms + ROUNDING_MS
               : INT64_MAX;
}

void wrong_clock_check (sim_t *sim, const node_t *node)
{
    const coordinator_t *coordinator = node->actors[ROLE_COORDINATOR].core;
    int64_t error_ms = s_error_ms (sim, coordinator);
    int64_t allowed_ms = s_allowed_ms (sim, node);
    if (!exemptions_apply (sim, EXEMPT_FEW_RIGHT_CLOCKS, allowed_ms == INT64_MAX) &&
        llabs (error_ms) > allowed_ms)
        sim_fail (sim, "cluster-time",
                  "node%zu goes by a time that is %lld ms off, although most clocks are right",
                  node->index + 1, (long long) error_ms);
}

int64_t wrong_clock_excused_ms (const sim_t *sim, const node_t *node)
{
    if (clocks_wrong_count (sim) == 0)
        return 0;
    const coordinator_t *coordinator = node->actors[ROLE_COORDINATOR].core;
    int64_t error_ms = s_error_ms (sim, coordinator), allowed_ms = s_allowed_ms (sim, node);
    return error_ms > allowed_ms ? allowed_ms : MAX_OF (error_ms, -allowed_ms);
}
