/*  last_write_wins.c - see last_write_wins.h. */
#include "last_write_wins.h"
#include "exemptions.h"
#include "ttl.h"

uint32_t last_write_wins_change (const sim_t *sim, const mint_t *mint)
{
    const history_t *history = &sim->history;
    if (!mint->remove)
        return history_put (history, mint->value);
    for (uint32_t i = 0; history->latest && i < history->changes_count; i++)
        if (history->changes[i].remove &&
            bytes_equal (mint->put_id, bytes_view (history->changes[i].put_id,
                                                   sizeof history->changes[i].put_id)))
            return i;
    return NO_CHANGE;
}

/*  The change that won at rest: the put of the key's value, else the newest possible delete or
 *  expired put. NO_CHANGE if there is none. */
static uint32_t s_winner (const sim_t *sim, uint32_t key, const uint64_t *values)
{
    const history_t *history = &sim->history;
    uint32_t winner = NO_CHANGE;
    for (uint32_t i = 0; i < history->changes_count; i++) {
        const past_write_t *change = &history->changes[i];
        if (set_has (values, i))
            return i;
        if (change->key == key && (change->remove || ttl_is_gone (sim, change)) &&
            change->last.hlc > 0 &&
            (winner == NO_CHANGE || history_precedes (history->changes[winner].last, change->last)))
            winner = i;
    }
    return winner;
}

/*  Whether a purge may have removed all traces of the write, which is a delete or was deleted. */
static bool s_may_be_purged (const sim_t *sim, const past_write_t *change)
{
    const history_t *history = &sim->history;
    bool deleted = change->remove;
    for (uint32_t i = 0; i < history->changes_count && !deleted; i++)
        deleted = history->changes[i].key == change->key && history->changes[i].remove &&
                  history_precedes (change->first, history->changes[i].last);
    return deleted && sim->promises.purged[change->key].vv.count > 0;
}

void last_write_wins_check (sim_t *sim, uint32_t key, const uint64_t *values)
{
    const history_t *history = &sim->history;
    uint32_t winner = s_winner (sim, key, values);
    const past_write_t *won = winner == NO_CHANGE ? NULL : &history->changes[winner];
    for (uint32_t i = 0; i < history->changes_count; i++) {
        const past_write_t *change = &history->changes[i];
        const char *what = change->remove ? "delete" : "put";
        if (change->key != key || i == winner || exemptions_of_change (sim, change))
            continue;
        if (!won)
            sim_fail (sim, "newest", "%s %u of key-%u was acknowledged, and the key is not there",
                      what, i, key);
        else if (set_has (change->shown, winner) &&
                 !exemptions_apply (sim, EXEMPT_LATEST_TWIN, won->doubled))
            sim_fail (sim, "overtaken",
                      "%s %u of key-%u wins over the acknowledged %s %u, which had seen it",
                      won->remove ? "delete" : "put", winner, key, what, i);
        else if (history_precedes (won->last, change->first) &&
                 !exemptions_apply (sim, EXEMPT_PURGED_WINNER, s_may_be_purged (sim, change)))
            sim_fail (sim, "newest",
                      "%s %u of key-%u wins over the acknowledged %s %u, which is newer by %.3f s "
                      "and %d",
                      won->remove ? "delete" : "put", winner, key, what, i,
                      (double) ((change->first.hlc >> 16) - (won->last.hlc >> 16)) / 1e3,
                      (int) (change->first.hlc & 0xffff) - (int) (won->last.hlc & 0xffff));
    }
}
