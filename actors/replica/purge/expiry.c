/*  expiry.c - see expiry.h. */
#include "expiry.h"

#include "core/key/key_expiry.h"
#include "core/wall_clocks.h"
#include "actors/replica/reads.h"

constexpr uint64_t LOOK_US = 1'000'000; /* between two searches for partitions with ended values */
#define ENDED_COUNT 32u                 /* records that a slice changes */

typedef struct {
    replica_t *replica;
    uint64_t wall_ms;
} removal_t;

/*  Writes one record without the values that have ended. Returns as store_afford. */
static int s_expire (void *argument, place_t place, const stored_t *header)
{
    (void) header;
    const removal_t *removal = argument;
    replica_t *self = removal->replica;
    stored_t record;
    object_t object, left;
    int rc = reads_load_own (self, place, &record);
    if (rc != STORE_OK || object_decode (record.object, &object) != 0)
        return rc == STORE_FAILED ? rc : STORE_OK;
    object_expire (&object, self->expiry.until_ms, &left);
    rc = store_afford (self->store, record.bytes + object_value_bytes (&left));
    if (rc == STORE_OK) {
        rc = records_save (&self->records, place, &left, &record, removal->wall_ms, NULL);
        self->expiry.removed += object_live (&object) - object_live (&left);
    }
    object_clear (&left);
    object_clear (&object);
    return rc;
}

static due_span_t s_span (const expiry_t *expiry)
{
    return due_span (expiry->until_ms, UINT64_MAX);
}

/*  The next slice of the partition that is being swept. */
static int s_walk (replica_t *self, uint64_t wall_ms)
{
    removal_t removal = {.replica = self, .wall_ms = wall_ms};
    sweep_task_t task = {.kind = DUE_ENDS,
                         .span = s_span (&self->expiry),
                         .max = ENDED_COUNT,
                         .work = s_expire,
                         .argument = &removal};
    int rc = sweep_slice (&self->expiry.sweep, &self->records, &task);
    if (rc == STORE_FULL)
        self->expiry.look_us = self->now_us + LOOK_US; /* what is left stays due */
    return rc;
}

static uint64_t s_period_ms (const replica_t *self)
{
    return self->settings.expire_ms > 0 ? self->settings.expire_ms : EXPIRY_PERIOD_MS;
}

uint64_t expiry_keys_until_ms (const replica_t *self, uint64_t wall_ms)
{
    const member_t *slow;
    uint64_t slowest_ms = wall_clocks_slowest_ms (self->ring, wall_ms, self->now_us, &slow);
    return slowest_ms > LIMIT_PURGE_AGE_MS ? slowest_ms - LIMIT_PURGE_AGE_MS : 0;
}

int expiry_end_key (replica_t *self, const purge_task_t *task)
{
    object_t left;
    key_expiry_expire (&task->object, task->entry->wall_ms, &left);
    (void) store_afford (self->store, task->record.bytes); /* paces it, and refuses nothing */
    int rc = records_save (&self->records, task->place, &left, &task->record, task->wall_ms, NULL);
    self->expiry.removed += task->record.live - object_live (&left);
    object_clear (&left);
    return rc;
}

/*  The time up to which values are removed: the slowest clock, rounded down to a period. 0: a clock
 *  is unknown. */
static uint64_t s_until_ms (replica_t *self, uint64_t wall_ms)
{
    uint64_t period_ms = s_period_ms (self);
    const member_t *slow;
    uint64_t slowest_ms = wall_clocks_slowest_ms (self->ring, wall_ms, self->now_us, &slow);
    if (slowest_ms > 0 && wall_ms - slowest_ms > LIMIT_CLOCK_MS && replica_may_complain (self))
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "the clock of %.*s is %llu minutes behind this node's, so expired values stay "
                     "on disk that much longer: set the clocks (NTP)",
                     (int) slow->name.size, (const char *) slow->name.data,
                     (unsigned long long) ((wall_ms - slowest_ms) / 60000));
    return slowest_ms - slowest_ms % period_ms;
}

uint64_t expiry_due_us (const replica_t *self)
{
    if (self->ring == NULL || !self->records.counted || self->records.ending == 0)
        return UINT64_MAX;
    return self->expiry.sweep.walking ? 0 : self->expiry.look_us;
}

/*  Whether the member has a slot of the partition, or is to get one. */
static bool s_holds (const ring_t *ring, uint32_t partition, uint64_t node)
{
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        const slot_t *row = ring_slot (ring, partition, slot);
        if (row->owner == node || row->pending == node)
            return true;
    }
    return false;
}

/*  Whether ended values stay because of a member that is away: its clock is unknown or was far
 *  behind, or a move or a rebuild of their partition waits for it. An ended key waits for every
 *  member. */
static bool s_delays (const replica_t *self, uint64_t node, uint64_t wall_ms)
{
    uint64_t its_ms = ring_wall_ms (self->ring, node, wall_ms, self->now_us);
    due_span_t keys =
        due_span (wall_ms > s_period_ms (self) ? wall_ms - s_period_ms (self) : 0, UINT64_MAX);
    for (uint32_t partition = 0; partition < self->records.merkle.partitions; partition++) {
        if (ring_first (self->ring, partition) == ring_self (self->ring) &&
            self->records.census[partition].ending > 0 &&
            due_any (&self->records.due, DUE_KEYS, partition, keys))
            return true;
        uint64_t ends_ms = due_first (&self->records.due, DUE_ENDS, partition) * 1000ull;
        if (ends_ms == DUE_NEVER || ends_ms > wall_ms)
            continue;
        if ((its_ms < ends_ms && its_ms + LIMIT_CLOCK_MS < wall_ms) ||
            (!ring_calm (self->ring, partition) && s_holds (self->ring, partition, node)))
            return true;
    }
    return false;
}

/*  Notes the first such member, and logs it once. A first shard is preferred: it names its node. */
static void s_note_awaited (replica_t *self, uint64_t wall_ms)
{
    size_t count;
    const member_t *members = ring_members (self->ring, &count), *away = NULL;
    for (size_t i = 0; i < count; i++)
        if (members[i].state <= MEMBER_LEAVING && !members[i].reachable &&
            (away == NULL || members[i].shard < away->shard) &&
            s_delays (self, members[i].node, wall_ms))
            away = &members[i];
    if (away != NULL && away->node != self->expiry.awaited)
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "expired values stay on disk while %.*s is down: start it, or `cartwheel "
                     "remove` it if it will never return",
                     (int) away->name.size, (const char *) away->name.data);
    self->expiry.awaited = away != NULL ? away->node : 0;
}

/*  Begins to sweep the next partition that is due. The order is round-robin, since one may be due
 *  again before the last is reached. False: there is none. */
static bool s_begin (replica_t *self)
{
    expiry_t *expiry = &self->expiry;
    due_span_t span = s_span (expiry);
    uint32_t partitions = self->records.merkle.partitions;
    for (uint32_t i = 1; i <= partitions && !expiry->sweep.walking; i++) {
        uint32_t partition = (expiry->sweep.partition + i) % partitions;
        if (due_any (&self->records.due, DUE_ENDS, partition, span) &&
            ring_calm (self->ring, partition))
            sweep_begin (&expiry->sweep, partition);
    }
    return expiry->sweep.walking;
}

int expiry_walk (replica_t *self, uint64_t wall_ms)
{
    expiry_t *expiry = &self->expiry;
    if (self->now_us - expiry->walked_us >= LOOK_US) /* It has rested, so it is not behind. */
        expiry->served = self->served;
    if (!expiry->sweep.walking) {
        expiry->until_ms = s_until_ms (self, wall_ms);
        if (!s_begin (self)) {
            expiry->look_us = self->now_us + LOOK_US;
            s_note_awaited (self, wall_ms);
            return STORE_OK;
        }
    }
    /* Each request since the last slice may have stored a value that ends. */
    uint64_t slices = 1 + 2 * (self->served - expiry->served) / ENDED_COUNT;
    int rc = STORE_OK;
    expiry->served = self->served;
    expiry->walked_us = self->now_us;
    while (rc == STORE_OK && slices-- > 0 && (expiry->sweep.walking || s_begin (self)))
        rc = s_walk (self, wall_ms);
    return rc == STORE_FULL ? STORE_OK : rc;
}
