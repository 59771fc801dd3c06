/*  wrong_clock.c - see wrong_clock.h. */
#include "wrong_clock.h"

#include "actors/coordinator/coordinator_state.h"
#include "excuses.h"
#include "simulator/clocks.h"

#define LATE_MS 10000u  /* The first report of a clock may have been delayed this long. */
#define PROMISED_MS 50u /* beside a round trip */
#define ROUNDING_MS 4u

void wrong_clock_check (sim_t *sim, const node_t *node)
{
    const coordinator_t *coordinator = node->actors[ROLE_COORDINATOR].core;
    excuses_note_time (sim, coordinator->time_ms);
    if (coordinator->ring == NULL || clocks_wrong_count (sim) > 1)
        return;
    size_t count, heard = 0;
    uint64_t trip_ms = 0;
    const member_t *members = ring_members (coordinator->ring, &count);
    for (size_t i = 0; i < count; i++) {
        if (members[i].state > MEMBER_LEAVING ||
            ring_wall_ms (coordinator->ring, members[i].node, 0, coordinator->stepped_us) == 0)
            continue;
        uint64_t trip_us = ring_distance_us (coordinator->ring, members[i].node);
        uint64_t late_ms = trip_us > 0 ? trip_us / 1000 : LATE_MS;
        trip_ms = late_ms > trip_ms ? late_ms : trip_ms;
        heard++;
    }
    uint64_t true_ms = sim->wall_ms + sim->now_us / 1000, its_ms = coordinator->time_ms;
    uint64_t off_ms = its_ms > true_ms ? its_ms - true_ms : true_ms - its_ms;
    if (heard >= 2 && off_ms > PROMISED_MS + trip_ms + ROUNDING_MS)
        sim_fail (sim, "cluster-time",
                  "node%zu goes by a time that is %lld ms off, with at most one wrong clock",
                  node->index + 1, (long long) (its_ms - true_ms));
}
