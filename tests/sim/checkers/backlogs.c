/*  backlogs.c - see backlogs.h. */
#include "backlogs.h"

#include "actors/replica/replica_state.h"
#include "simulator/checkers/hooks.h"

constexpr uint64_t RECENT_US = 4'000'000;

typedef struct {
    uint32_t states; /* the number of states that any actor has sent over a narrow link */
} backlogs_t;

static const hooks_t s_hooks;

static void s_sent (sim_t *sim, node_t *from, const node_t *to, const effect_t *effect)
{
    backlogs_t *self = hooks_state (sim, &s_hooks);
    const message_t *message = effect->message;
    if (from->site == to->site || sim->regions.begun_us == 0)
        return;
    self->states += message->type == MESSAGE_replicate;
    if (message->type == MESSAGE_fetch_reply)
        self->states += (uint32_t) message->fetch_reply.copies.count;
}

static const hooks_t s_hooks = {.sent = s_sent};

void backlogs_begin (sim_t *sim)
{
    hooks_add (sim, &s_hooks, sizeof (backlogs_t));
}

void backlogs_check (sim_t *sim)
{
    const backlogs_t *self = hooks_state (sim, &s_hooks);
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
    sim_measure (sim, "crosses-once", checker_class_grade_cost (self->states, max, 2 * max),
                 "%u states crossed the links; %u were needed, and %u missed", self->states,
                 (unsigned) needed, (unsigned) missed);
}
