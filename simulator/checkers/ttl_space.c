/*  ttl_space.c - see ttl_space.h. */
#include "ttl_space.h"

#include "core/key/object.h"
#include "membership.h"
#include "simulator/clocks.h"
#include "store/record.h"

#define PERIODS 3u
/* Later expiries, of a long ttl or a fast clock, are not awaited. */
constexpr uint64_t SOON_MS = 1'000'000;

typedef struct {
    uint64_t until_ms; /* values that expired by then must be gone */
    uint32_t count;
} search_t;

static bool s_look (void *argument, bytes_t key, bytes_t value)
{
    search_t *search = argument;
    stored_t record;
    object_t object;
    (void) key;
    if (record_decode (value, &record, NULL) != 0 || object_decode (record.object, &object) != 0)
        return true;
    search->count += object_ends (&object) <= search->until_ms;
    object_clear (&object);
    return true;
}

void ttl_space_check (sim_t *sim)
{
    if (!sim->plan.expires)
        return;
    uint64_t last_ms = 0, now_ms = sim->wall_ms + sim->now_us / 1000;
    for (uint32_t i = 0; i < sim->history.changes_count; i++) {
        const past_write_t *change = &sim->history.changes[i];
        if (change->last_end_ms < now_ms + SOON_MS && change->last_end_ms > last_ms)
            last_ms = change->last_end_ms;
    }
    uint64_t wait_ms =
        PERIODS * sim->plan.settings.expire_ms + (last_ms > now_ms ? last_ms - now_ms : 0);
    sim_pass (sim, sim->now_us + wait_ms * 1000, false);
    for (size_t i = 0; i < sim->plan.nodes_count && !sim->failed; i++) {
        search_t search = {.until_ms = last_ms};
        if (!membership_has (&sim->nodes[i]))
            continue;
        (void) store_scan (sim->nodes[i].store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_look,
                           &search);
        if (search.count > 0)
            sim_fail (sim, "space", "node%zu holds %u records with values that ended long ago",
                      i + 1, search.count);
    }
}
