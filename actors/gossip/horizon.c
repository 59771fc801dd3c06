/*  horizon.c - see horizon.h. */
#include "horizon.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "core/ring.h"
#include "messages/minmax.h"

#define CROWDED (LIMIT_MEMBERS_COUNT / 16 * 15) /* rows from which on some are forgotten */

/*  The horizon of all rows; 0 while a member's row has none, as in folders of 0.3.0. */
static uint64_t s_highest (const cluster_state_t *table)
{
    uint64_t highest = HORIZON_NONE;
    for (size_t i = 0; i < table->members_count; i++) {
        const member_t *row = &table->members[i].newest;
        if (row->state <= MEMBER_LEAVING && row->forgets == 0)
            return 0;
        highest = MAX_OF (row->forgets, highest);
    }
    return highest;
}

/*  Lowers the horizon until the row is either forgotten whole, or kept whole. */
static void s_spare (const member_t *row, bool needed, uint64_t *horizon)
{
    uint64_t first = cluster_state_went (row), last = first;
    for (size_t i = 0; i < row->exclusions.count; i++) {
        uint64_t time = row->exclusions.items[i].time;
        first = MIN_OF (time, first);
    }
    if (row->state >= MEMBER_LEFT && *horizon >= first && (needed || *horizon < last))
        *horizon = first - 1;
}

/*  Marks the members that a slot names. */
static void s_note_needed (const cluster_state_t *table, const slot_t *slots, bool *needed)
{
    for (size_t i = 0; i < (size_t) table->identity.partitions * table->identity.n; i++) {
        const uint64_t named[] = {slots[i].owner, slots[i].pending};
        for (size_t k = 0; k < 2; k++) {
            const entry_t *entry = named[k] != 0 ? cluster_state_find (table, named[k]) : NULL;
            if (entry != NULL)
                needed[entry - table->members] = true;
        }
    }
}

static int s_order (const void *a, const void *b)
{
    uint64_t one = *(const uint64_t *) a, other = *(const uint64_t *) b;
    return (one > other) - (one < other);
}

/*  A horizon that hides at most half of the former members. */
static uint64_t s_raise (const cluster_state_t *table)
{
    uint64_t *times = memory_new (table->members_count, sizeof *times);
    bool *needed = memory_new (table->members_count, sizeof *needed);
    size_t count = 0;
    for (size_t i = 0; i < table->members_count; i++)
        if (table->members[i].newest.state >= MEMBER_LEFT)
            times[count++] = cluster_state_went (&table->members[i].newest);
    if (count > 1)
        qsort (times, count, sizeof *times, s_order);
    uint64_t horizon = count > 0 ? times[count / 2] : 0, before;
    s_note_needed (table, table->slots, needed);
    s_note_needed (table, table->newest, needed);
    do {
        before = horizon;
        for (size_t i = 0; i < table->members_count; i++)
            s_spare (&table->members[i].newest, needed[i], &horizon);
    } while (horizon < before);
    free (times);
    free (needed);
    return horizon;
}

void horizon_tick (gossip_t *self)
{
    cluster_state_t *table = &self->table;
    const entry_t *own = cluster_state_find (table, self->node);
    uint64_t horizon = s_highest (table);
    bool agreed = horizon != 0 && self->persist.in_flight == NULL && !cluster_state_waits (table) &&
                  failure_detector_all_reachable (&self->detector) &&
                  failure_detector_heard (&self->detector);
    if (agreed && table->members_count >= CROWDED) {
        uint64_t raised = s_raise (table);
        horizon = MAX_OF (raised, horizon);
    }
    if (horizon <= HORIZON_NONE || horizon <= table->horizon || own->newest.state >= MEMBER_LEFT)
        return;
    if (own->newest.forgets < horizon) {
        member_t row;
        codec_copy (&member_schema, &own->newest, &row);
        row.forgets = horizon;
        row.version++;
        cluster_state_offer_member (table, &row);
        codec_clear (&member_schema, &row);
    }
    cluster_state_forget (table, horizon);
}

bool horizon_hides (const gossip_t *self, uint64_t joined)
{
    return joined > 0 && joined <= self->table.horizon;
}
