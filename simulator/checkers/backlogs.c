/*  backlogs.c - see backlogs.h. */
#include "backlogs.h"

#include "actors/replica/replica_state.h"

#define RECENT_US 4000000u

void backlogs_sent (sim_t *sim, const message_t *message)
{
    sim->regions.states += message->type == MESSAGE_replicate;
    if (message->type == MESSAGE_fetch_reply)
        sim->regions.states += (uint32_t) message->fetch_reply.copies.count;
}

void backlogs_check (sim_t *sim)
{
    uint64_t links = sim->plan.distant_zone ? 1 : sim->plan.regions_count - 1u;
    uint64_t needed = sim->regions.writes * links, hints = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        const replica_t *replica = sim->nodes[i].actors[ROLE_REPLICA].core;
        hints += replica != NULL ? replica->hints.count : 0;
    }
    uint64_t missed = needed * BACKLOGS_AWAY_US / BACKLOGS_LOAD_US;
    uint64_t recent = needed * RECENT_US / BACKLOGS_LOAD_US, max = needed + missed / 2;
    sim_measure (sim, "catches-up", checker_class_grade_cost (hints, recent, missed),
                 "%u hints are left of %u writes", (unsigned) hints, sim->regions.writes);
    sim_measure (sim, "crosses-once", checker_class_grade_cost (sim->regions.states, max, 2 * max),
                 "%u states crossed the links; %u were needed, and %u missed", sim->regions.states,
                 (unsigned) needed, (unsigned) missed);
}
