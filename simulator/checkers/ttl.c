/*  ttl.c - see ttl.h. */
#include "ttl.h"

#include "simulator/clocks.h"
#include "simulator/workload.h"

static void s_note (past_write_t *change, uint64_t ends_ms)
{
    if (change->first_end_ms == 0 || ends_ms < change->first_end_ms)
        change->first_end_ms = ends_ms;
    if (ends_ms > change->last_end_ms)
        change->last_end_ms = ends_ms;
}

void ttl_sent (const sim_t *sim, const node_t *node, past_write_t *change)
{
    if (change->ttl_s > 0)
        s_note (change, clocks_used_ms (sim, node, ROLE_COORDINATOR) + change->ttl_s * 1000ull);
}

void ttl_minted (sim_t *sim, const mint_t *mint)
{
    if (!workload_keeps_history (sim) || mint->ends == 0 || clocks_wrong_count (sim) == 0)
        return;
    uint32_t put = history_put (&sim->history, mint->value);
    if (put != NO_CHANGE)
        s_note (&sim->history.changes[put], mint->ends);
}

bool ttl_is_gone (const sim_t *sim, const past_write_t *change)
{
    return change->ttl_s > 0 && change->first_end_ms <= clocks_passed_ms (sim);
}

bool ttl_may_lack (const sim_t *sim, const call_t *attempt, const past_write_t *change)
{
    uint64_t now_ms = clocks_used_ms (sim, &sim->nodes[attempt->node], ROLE_COORDINATOR);
    uint64_t passed_ms = attempt->floor ? clocks_reached_ms (sim) : clocks_passed_ms (sim);
    return change->ttl_s > 0 &&
           (change->first_end_ms <= now_ms || change->first_end_ms <= passed_ms);
}

void ttl_check (sim_t *sim, uint32_t index, const uint64_t *values)
{
    const call_t *attempt = &sim->history.attempts[index];
    uint64_t now_ms = clocks_used_ms (sim, &sim->nodes[attempt->node], ROLE_COORDINATOR);
    for (uint32_t i = 0; i < sim->history.changes_count; i++) {
        const past_write_t *change = &sim->history.changes[i];
        if (change->ttl_s > 0 && set_has (values, i) && change->last_end_ms <= now_ms)
            sim_fail (sim, "ended",
                      "attempt %u, a get of key-%u, shows put %u, which ended %.3f s before by the "
                      "clock of node%u",
                      index + 1, attempt->key, i, (double) (now_ms - change->last_end_ms) / 1e3,
                      attempt->node + 1);
    }
}
