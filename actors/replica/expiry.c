/*  expiry.c - see expiry.h. */
#include "expiry.h"

#include <stdlib.h>

#include "core/wall_clocks.h"
#include "messages/memory.h"

#define LOOK_US 1000000u  /* between two searches for partitions with ended values */
#define LOOKED_COUNT 256u /* records that a slice looks at: about a millisecond */
#define ENDED_COUNT 32u   /* that it changes */

/*  A walk over a partition, by the headers of its records. */
typedef struct {
    uint64_t until_ms;
    name_list_t ended; /* keys; owned */
    uint64_t first_ms; /* the first end of the others */
    uint32_t looked;
    uint64_t last; /* hash that was looked at */
    bool more;
} search_t;

static bool s_find_ended (void *argument, place_t place, const stored_t *header)
{
    search_t *search = argument;
    if (search->ended.count == ENDED_COUNT ||
        (search->looked >= LOOKED_COUNT && search->last != place.hash)) {
        search->more = true;
        return false;
    }
    search->looked++;
    search->last = place.hash;
    if (header == NULL || !(header->flags & RECORD_ENDS))
        return true;
    if (header->seen_ms <= search->until_ms)
        search->ended.items[search->ended.count++].bytes =
            bytes_copy (place.key.data, place.key.size);
    else if (header->seen_ms < search->first_ms)
        search->first_ms = header->seen_ms;
    return true;
}

/*  Writes one record without the values that have ended. Returns as store_afford. */
static int s_expire (replica_t *self, bytes_t key, uint64_t until_ms, uint64_t wall_ms)
{
    place_t place = place_of (self->settings.partitions, key);
    stored_t record;
    object_t object, left;
    int rc = records_load (&self->records, place, &record);
    if (rc != STORE_OK || object_decode (record.object, &object) != 0)
        return rc == STORE_FAILED ? rc : STORE_OK; /* the next read reports the damage */
    object_expire (&object, until_ms, &left);
    rc = store_afford (self->store, record.bytes + object_value_bytes (&left));
    if (rc == STORE_OK) {
        rc = records_save (&self->records, place, &left, &record, wall_ms, NULL);
        self->expiry.removed += object_live (&object) - object_live (&left);
    }
    object_clear (&left);
    object_clear (&object);
    return rc;
}

/*  The next slice of the partition that is being walked. */
static int s_walk (replica_t *self, uint64_t wall_ms)
{
    expiry_t *expiry = &self->expiry;
    const merkle_t *merkle = &self->records.merkle;
    census_t *census = &self->records.census[expiry->partition];
    uint64_t first = expiry->hash;
    if (first == 0)
        first = merkle_first (merkle->partitions, expiry->partition, 0, 0);
    search_t search = {.until_ms = expiry->until_ms,
                       .ended.items = memory_new (ENDED_COUNT, sizeof (name_t)),
                       .first_ms = UINT64_MAX,
                       .last = first};
    int rc = records_visit (&self->records, first,
                            merkle_first (merkle->partitions, expiry->partition, 0, 1) - 1,
                            s_find_ended, &search);
    for (size_t i = 0; i < search.ended.count; i++) {
        if (rc == STORE_OK)
            rc = s_expire (self, search.ended.items[i].bytes, expiry->until_ms, wall_ms);
        bytes_clear (&search.ended.items[i].bytes);
    }
    free (search.ended.items);
    if (search.first_ms < census->ends_ms)
        census->ends_ms = search.first_ms;
    expiry->hash = search.last;
    expiry->walking = search.more && rc != STORE_FULL;
    if (rc != STORE_FULL)
        return rc;
    census->ends_ms = expiry->until_ms; /* the next search comes back here */
    expiry->look_us = self->now_us + LOOK_US;
    return STORE_OK;
}

/*  The time up to which values are removed: the slowest clock, rounded down to a period. 0: a clock
 *  is unknown. */
static uint64_t s_until_ms (replica_t *self, uint64_t wall_ms, effects_t *effects)
{
    uint64_t period_ms = self->settings.expire_ms > 0 ? self->settings.expire_ms : EXPIRY_PERIOD_MS;
    const member_t *slow;
    uint64_t slowest_ms = wall_clocks_slowest_ms (self->ring, wall_ms, self->now_us, &slow);
    if (slowest_ms > 0 && wall_ms - slowest_ms > LIMIT_CLOCK_MS && replica_may_complain (self))
        effects_log (effects, LEVEL_WARNING,
                     "the clock of %.*s is %llu minutes behind this node's, and values that have "
                     "expired take room until it has passed their end: set the clocks (NTP)",
                     (int) slow->name.size, (const char *) slow->name.data,
                     (unsigned long long) ((wall_ms - slowest_ms) / 60000));
    return slowest_ms - slowest_ms % period_ms;
}

bool expiry_due (const replica_t *self, uint64_t *wake_us)
{
    const expiry_t *expiry = &self->expiry;
    if (self->ring == NULL || !self->records.counted || self->records.ending == 0)
        return false;
    if (!expiry->walking && self->now_us < expiry->look_us && expiry->look_us < *wake_us)
        *wake_us = expiry->look_us;
    return expiry->walking || self->now_us >= expiry->look_us;
}

/*  Whether the member has a slot of the partition, or is to get one. */
static bool s_holds (const ring_t *ring, uint32_t partition, uint64_t node)
{
    for (uint8_t slot = 0; slot < ring_charter (ring)->n; slot++) {
        const slot_t *row = ring_slot (ring, partition, slot);
        if (row->owner == node || row->pending == node)
            return true;
    }
    return false;
}

/*  Whether ended values stay because of a member that is away: its clock is unknown or was far
 *  behind, or a move or a rebuild of their partition waits for it. */
static bool s_delays (const replica_t *self, uint64_t node, uint64_t wall_ms)
{
    uint64_t its_ms = ring_wall_ms (self->ring, node, wall_ms, self->now_us);
    for (uint32_t partition = 0; partition < self->records.merkle.partitions; partition++) {
        uint64_t ends_ms = self->records.census[partition].ends_ms;
        if (ends_ms > wall_ms)
            continue;
        if ((its_ms < ends_ms && its_ms + LIMIT_CLOCK_MS < wall_ms) ||
            (!ring_calm (self->ring, partition) && s_holds (self->ring, partition, node)))
            return true;
    }
    return false;
}

/*  Notes the first such member, and logs it once. */
static void s_note_awaited (replica_t *self, uint64_t wall_ms, effects_t *effects)
{
    size_t count;
    const member_t *members = ring_members (self->ring, &count), *away = NULL;
    for (size_t i = 0; i < count && away == NULL; i++)
        if (members[i].state <= MEMBER_LEAVING && !members[i].reachable &&
            s_delays (self, members[i].node, wall_ms))
            away = &members[i];
    if (away != NULL && away->node != self->expiry.awaited)
        effects_log (effects, LEVEL_WARNING,
                     "expired values stay on disk while %.*s is away: start it, or `cartwheel "
                     "remove` it if it is gone for good",
                     (int) away->name.size, (const char *) away->name.data);
    self->expiry.awaited = away != NULL ? away->node : 0;
}

int expiry_walk (replica_t *self, uint64_t wall_ms, effects_t *effects)
{
    expiry_t *expiry = &self->expiry;
    if (!expiry->walking) {
        uint32_t partition = 0, partitions = self->records.merkle.partitions;
        expiry->until_ms = s_until_ms (self, wall_ms, effects);
        while (partition < partitions &&
               (self->records.census[partition].ends_ms > expiry->until_ms ||
                !ring_calm (self->ring, partition)))
            partition++;
        expiry->walking = partition < partitions;
        expiry->partition = partition;
        expiry->hash = 0;
        if (expiry->walking)
            self->records.census[partition].ends_ms = UINT64_MAX;
        else {
            expiry->look_us = self->now_us + LOOK_US;
            s_note_awaited (self, wall_ms, effects);
        }
    }
    return expiry->walking ? s_walk (self, wall_ms) : STORE_OK;
}
