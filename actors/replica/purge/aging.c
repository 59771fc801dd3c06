/*  aging.c - see aging.h. */
#include "aging.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "core/capabilities.h"
#include "messages/minmax.h"

constexpr uint64_t WAIT_US = LIMIT_PURGE_WAIT_MS * 1'000;
/*  A clock may drift this far to either side, and an age still proves the wait. */
constexpr uint64_t DRIFT_MS = (LIMIT_PURGE_AGE_MS - LIMIT_PURGE_WAIT_MS) / 2;
#define MOVED_COUNT (1u << 18) /* Keys with the same low bits of their hashes wait together. */
constexpr uint64_t SET_MS = DUE_SET * 1'000ull;

void aging_follow (replica_t *self)
{
    aging_t *aging = &self->aging;
    const member_t *slow;
    aging->peers_ms = wall_clocks_slowest_ms (self->ring, UINT64_MAX, self->now_us, &slow);
    aging->peers_us = self->now_us;
    self->records.brief_ms = self->settings.grace_s * 1000;
}

/*  `offset_ms` is the clock's distance from the steady one after its last jump. */
static void s_watch (replica_t *self, uint64_t *offset_ms, uint64_t clock_ms, uint64_t steady_ms)
{
    if (clock_ms - steady_ms - *offset_ms + DRIFT_MS <= 2 * DRIFT_MS)
        return;
    *offset_ms = clock_ms - steady_ms;
    self->aging.jumped_us = self->now_us;
}

void aging_watch (replica_t *self, uint64_t wall_ms)
{
    aging_t *aging = &self->aging;
    uint64_t steady_ms = self->now_us / 1000, slowest_ms = aging->peers_ms;
    if (slowest_ms != 0 && slowest_ms != UINT64_MAX)
        slowest_ms += steady_ms - aging->peers_us / 1000;
    self->records.slowest_ms = MIN_OF (slowest_ms, wall_ms);
    aging->wall_ms = wall_ms;
    store_note_time (self->store, self->now_us);
    uint64_t checkpoint_us = store_checkpoint_us (self->store);
    if (checkpoint_us != aging->checkpoint_us)
        aging->checkpoint_took_us = self->now_us - checkpoint_us;
    aging->checkpoint_us = checkpoint_us;
    s_watch (self, &aging->wall_offset_ms, wall_ms, steady_ms);
    s_watch (self, &aging->slowest_offset_ms, self->records.slowest_ms, steady_ms);
}

/* ---- copies in flight ---- */

/*  Returns the whole seconds since the start, plus one. */
static uint32_t s_second (const replica_t *self)
{
    return (uint32_t) ((self->now_us - self->started_us) / 1000000) + 1;
}

void aging_hint_moved (replica_t *self, place_t place)
{
    aging_t *aging = &self->aging;
    replica_note_time (self, &aging->moved_us, place.partition);
    if (aging->key_moved_s == NULL)
        aging->key_moved_s = memory_new (MOVED_COUNT, sizeof *aging->key_moved_s);
    aging->key_moved_s[place.hash % MOVED_COUNT] = s_second (self);
}

void aging_records_left (replica_t *self, uint32_t partition)
{
    replica_note_time (self, &self->aging.moved_us, partition);
    replica_note_time (self, &self->aging.left_us, partition);
}

static bool s_has_waited (const replica_t *self, const uint64_t *times, uint32_t partition)
{
    return self->now_us - self->started_us >= WAIT_US &&
           (times == NULL || self->now_us - times[partition] >= WAIT_US);
}

bool aging_partition_is_quiet (const replica_t *self, uint32_t partition)
{
    return s_has_waited (self, self->aging.moved_us, partition);
}

bool aging_key_is_quiet (const replica_t *self, place_t place)
{
    const uint32_t *moved_s = self->aging.key_moved_s;
    return s_has_waited (self, self->aging.left_us, place.partition) &&
           (moved_s == NULL ||
            s_second (self) - moved_s[place.hash % MOVED_COUNT] > LIMIT_PURGE_WAIT_MS / 1000);
}

/* ---- ages ---- */

bool aging_may_vouch (replica_t *self)
{
    store_ask_checkpoint (self->store, WAIT_US / 2);
    uint64_t saved_us = store_checkpoint_us (self->store);
    return saved_us != 0 && self->now_us - saved_us < WAIT_US &&
           self->now_us - self->aging.jumped_us >= WAIT_US;
}

bool aging_checkpoints_are_slow (const replica_t *self)
{
    return self->aging.checkpoint_took_us > WAIT_US / 2;
}

int aging_save_watermarks (replica_t *self)
{
    aging_t *aging = &self->aging;
    if (!(ring_identity (self->ring)->used & CAPABILITY_BRIEF) ||
        (aging->watermarks_saved_us != 0 &&
         self->now_us - aging->watermarks_saved_us < WAIT_US / 2))
        return STORE_OK;
    aging->watermarks_saved_us = self->now_us;
    self->rows_open = true;
    int rc = metadata_store_save_watermarks (self->store, self->ring);
    return rc == STORE_OK ? summary_follow_members (&self->summary) : rc;
}

bool aging_is_old (const replica_t *self, const stored_t *header, uint64_t wall_ms)
{
    uint64_t clock_ms = header->flags & RECORD_KEY_ENDS ? self->records.slowest_ms : wall_ms;
    return header->seen_ms <= clock_ms && clock_ms - header->seen_ms >= LIMIT_PURGE_AGE_MS;
}

bool aging_is_misdated (const stored_t *header, uint64_t wall_ms)
{
    return !(header->flags & (RECORD_ENDS | RECORD_KEY_ENDS)) &&
           (header->seen_ms > wall_ms || (header->seen_ms < SET_MS && wall_ms >= SET_MS));
}

void aging_clear (aging_t *self)
{
    free (self->moved_us);
    free (self->left_us);
    free (self->key_moved_s);
    *self = (aging_t){0};
}
