/*  cold_reads.c - see cold_reads.h. */
#include "cold_reads.h"

#include "simulator/checkers/parked_messages.h"

#define STUCK_EVERY 16u /* reads of a slow disk, of which one makes it hang */
constexpr uint64_t STUCK_US = (LIMIT_PARKED_MS + 2'000) * 1'000;

void cold_reads_start (sim_t *sim, node_t *self)
{
    uint64_t read_id;
    while (memory_store_reads (self->store) > 0)
        memory_store_end_read (self->store, 0);
    while (store_next_read (self->store, &read_id))
        continue;
    self->reads = 0;
    self->stuck_until_us = 0;
    self->parked.count = 0;
    rng_seed (&self->rng_reads, sim->plan.seed ^ self->life << 32 ^ self->index << 56);
    memory_store_set_cold_share (self->store, sim->plan.cold_share, rng_next (&self->rng_reads));
}

/*  An ACTION_READ ends any read, so one waits long only if all later ones do. */
void cold_reads_watch (sim_t *sim, node_t *self)
{
    for (; self->reads < memory_store_reads (self->store); self->reads++) {
        uint64_t length_us = scenario_between (&self->rng_reads, 1, sim->plan.read_us);
        if (self->slow_until_us > sim->now_us && rng_below (&self->rng_reads, STUCK_EVERY) == 0 &&
            self->stuck_until_us <= sim->now_us)
            self->stuck_until_us = sim->now_us + STUCK_US;
        if (self->stuck_until_us > sim->now_us)
            length_us += self->stuck_until_us - sim->now_us;
        sim_after (
            sim, length_us,
            (action_t){.kind = ACTION_READ, .who = (uint32_t) self->index, .life = self->life});
    }
}

void cold_reads_end (node_t *self)
{
    self->reads--;
    memory_store_end_read (self->store, rng_next (&self->rng_reads));
}

bool cold_reads_park (sim_t *sim, node_t *self, role_id_t role, message_t **message_p)
{
    const actor_t *actor = &self->actors[role];
    if (!actor->role->park || sim->plan.cold_share == 0)
        return false;
    const message_t *message = *message_p;
    parked_messages_offered (sim, self, message);
    actor->role->park (actor->core, message_p, sim->now_us + self->ahead_us);
    if (*message_p)
        parked_messages_stepped (sim, self, message);
    sim->score.parked += !*message_p;
    return !*message_p;
}

message_t *cold_reads_unpark (sim_t *sim, node_t *self, role_id_t role)
{
    const actor_t *actor = &self->actors[role];
    if (!actor->role->unpark || sim->plan.cold_share == 0)
        return NULL;
    message_t *message = actor->role->unpark (actor->core, sim->now_us + self->ahead_us);
    if (message)
        parked_messages_stepped (sim, self, message);
    return message;
}
