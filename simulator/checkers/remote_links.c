/*  remote_links.c - see remote_links.h. */
#include "remote_links.h"

#include "exemptions.h"
#include "membership.h"
#include "simulator/names.h"

/* The time from CLEAR to REMOVE, with repeats and a paused thread. */
constexpr uint64_t CLEARED_US = 100'000'000;
constexpr uint64_t LOCAL_FLOOR_US = 1'000'000; /* beside a round trip */

static void s_check_purge (sim_t *sim, const node_t *self, const node_t *to, const purge_t *purge)
{
    uint64_t *cleared_us = sim->regions.cleared_us[purge->partition];
    bool removes = purge->step == PURGE_REMOVE || purge->step == PURGE_DROP;
    if (purge->step == PURGE_CLEAR || purge->step == PURGE_CONFIRM)
        cleared_us[to->index] = sim->now_us;
    for (size_t i = 0; removes && i < sim->plan.first_count; i++)
        if (membership_has (&sim->nodes[i]) && cleared_us[i] + CLEARED_US < sim->now_us)
            sim_fail (sim, "far-purge", "node%zu purges in partition %u, and has not asked node%zu",
                      self->index + 1, purge->partition, i + 1);
}

void remote_links_sent (sim_t *sim, const node_t *self, const node_t *to, const message_t *message)
{
    if (sim->plan.regions_count > 0 && message->type == MESSAGE_purge)
        s_check_purge (sim, self, to, &message->purge);
    if (self->site == to->site || sim->regions.begun_us == 0)
        return;
    /* Repairs and hints have no versions. */
    sim->regions.crossings += message->type == MESSAGE_replicate &&
                              message->replicate.versions.count > 0 &&
                              !names_is_aside (message->replicate.key);
    sim->regions.patches_without_base += message->type == MESSAGE_replicate_reply &&
                                         message->replicate_reply.status == STATUS_NOT_FOUND;
    if (sim->plan.plot == PLOT_REPLACE && message->type == MESSAGE_branches &&
        message->branches.rows.count > 0)
        sim_fail (sim, "near-rebuild", "node%zu rebuilds partition %u from node%zu, which is far",
                  self->index + 1, message->branches.id.partition, to->index + 1);
}

grade_t remote_links_grade (const sim_t *sim, uint64_t took_us)
{
    uint64_t trip_us = 2ull * sim->plan.remote_delay_us;
    return checker_class_grade_cost (took_us, trip_us - 1, trip_us + LOCAL_FLOOR_US);
}

void remote_links_answered (sim_t *sim, uint32_t index, status_t status)
{
    const call_t *attempt = &sim->history.attempts[index];
    bool writes = history_is_write (attempt->op);
    uint64_t took_us = sim->now_us - attempt->sent_us;
    if (writes && status == STATUS_OK) {
        sim->regions.writes++;
        sim->regions.written_us = sim->now_us;
    }
    if ((sim->plan.plot != PLOT_CUTS && sim->plan.plot != PLOT_BACKLOG) || attempt->scope.each ||
        !(writes || attempt->op == OP_GET || attempt->op == OP_KEYS) ||
        exemptions_apply (sim, EXEMPT_FLOOR_OR_TICKET, attempt->floor || attempt->ticket))
        return;
    if (sim->plan.distant_zone && !writes) /* The last reads ask all owners, so none is local. */
        return;
    if (status != STATUS_OK && status != STATUS_NOT_FOUND && status != STATUS_TOO_MANY_SIBLINGS)
        sim_fail (sim, "available", "attempt %u, a local %s, was answered %s", index + 1,
                  op_name (attempt->op), status_name (status));
    sim_measure (sim, "local", remote_links_grade (sim, took_us),
                 "attempt %u, a local %s, took %.3f s", index + 1, op_name (attempt->op),
                 (double) took_us / 1e6);
}

void remote_links_check (sim_t *sim)
{
    uint32_t min = sim->regions.writes * (sim->plan.regions_count - 1u);
    uint32_t max = 13 * min / 10 + sim->regions.patches_without_base;
    if (sim->plan.plot == PLOT_CUTS && scenario_calm (&sim->plan))
        sim_measure (
            sim, "crosses-once", checker_class_grade_cost (sim->regions.crossings, max, 2 * max),
            "%u states crossed the links, and %u were needed", sim->regions.crossings, min);
}
