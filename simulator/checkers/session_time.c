/*  session_time.c - see session_time.h. */
#include "session_time.h"
#include "read_quorum.h"

#include "messages/minmax.h"
#include "simulator/clocks.h"

/*  Whether the replicas that answered had the put, and had not removed it: it is missing because
 *  it was hidden. */
static bool s_is_hidden (const sim_t *sim, const call_t *attempt, uint32_t event)
{
    const past_write_t *change = &sim->history.changes[event];
    return change->key == attempt->key && change->ttl_s > 0 && change->strict && attempt->strict &&
           history_is_promised (change) && !change->unnoticed &&
           change->acked_us < attempt->sent_us && read_quorum_overlaps (sim, attempt, change) &&
           !set_has (sim->history.touched, event) &&
           change->first_end_ms > clocks_passed_ms (sim) &&
           change->last_end_ms <=
               clocks_used_ms (sim, &sim->nodes[attempt->node], ROLE_COORDINATOR);
}

void session_time_check (sim_t *sim, uint32_t index, const uint64_t *values)
{
    call_t *attempt = &sim->history.attempts[index];
    uint64_t now_ms = clocks_used_ms (sim, &sim->nodes[attempt->node], ROLE_COORDINATOR);
    uint64_t reached_ms = attempt->floor ? clocks_reached_ms (sim) : 0;
    attempt->elapsed = (elapsed_t){.hidden_ms = attempt->before.hidden_ms,
                                   .passed_ms = MAX_OF (reached_ms, now_ms),
                                   .count = sim->history.changes_count};
    for (uint32_t i = 0; i < sim->history.changes_count; i++) {
        const past_write_t *change = &sim->history.changes[i];
        if (change->ttl_s == 0)
            continue;
        if (set_has (values, i) && change->last_end_ms <= attempt->before.hidden_ms)
            sim_fail (sim, "session-time",
                      "attempt %u, a get of key-%u, shows put %u, which had ended for the session "
                      "that its floor is from",
                      index + 1, attempt->key, i);
        if (!set_has (values, i) && s_is_hidden (sim, attempt, i) &&
            change->first_end_ms > attempt->elapsed.hidden_ms)
            attempt->elapsed.hidden_ms = change->first_end_ms;
    }
}
