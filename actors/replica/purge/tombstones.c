/*  tombstones.c - see tombstones.h. */
#include "tombstones.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "aging.h"
#include "actors/replica/merkle/census.h"
#include "folding.h"
#include "actors/replica/reads.h"
#include "messages/minmax.h"

#define FIXUPS_COUNT 32u /* records in a slice */

/* ---- the steps ---- */

/*  Whether the step was sent before the newest PREPARE. It belongs to an earlier try. This
 *  needs no doubled frame: purge.c repeats steps, and after a reconnect the new connection can
 *  overtake the old one. */
static bool s_is_late (replica_t *self, const message_t *message)
{
    const purge_t *purge = &message->purge;
    const origin_t *origin = &message->origin;
    if (origin->nonce == 0 || purge->partition >= self->records.merkle.partitions)
        return false;
    if (self->tombstones.prepared == NULL)
        self->tombstones.prepared =
            memory_new (self->records.merkle.partitions, sizeof *self->tombstones.prepared);
    stamp_t *newest = &self->tombstones.prepared[purge->partition];
    bool prepares = purge->step == PURGE_PREPARE;
    if (newest->nonce == origin->nonce && origin->clock_ms < newest->clock_ms + !prepares)
        return true;
    if (prepares)
        *newest = (stamp_t){.nonce = origin->nonce, .clock_ms = origin->clock_ms};
    return false;
}

bool tombstones_may_step (const replica_t *self, const purge_t *purge)
{
    if (self->ring == NULL || !self->records.counted || !ring_calm (self->ring, purge->partition))
        return false;
    return purge->versions.count >= row_first_n (ring_identity (self->ring)) &&
           !ring_is_ahead (self->ring, purge->partition, &purge->versions);
}

/*  Whether a CLEAR can be trusted: no copy that this process has forgotten may be in flight. */
static bool s_is_quiet (const replica_t *self, const purge_t *purge)
{
    /* A member that is not asked may have a hint. */
    return purge->members == ring_members_hash (self->ring) &&
           aging_partition_is_quiet (self, purge->partition);
}

int tombstones_has_no_copy (replica_t *self, place_t place, int slot, bool *clear)
{
    bool has;
    int rc = hints_has (&self->hints, place, ring_identity (self->ring)->n, &has);
    *clear = !has;
    if (rc != STORE_OK || has || slot >= 0)
        return rc;
    stored_t record;
    rc = records_load (&self->records, place, &record);
    *clear = rc == STORE_ABSENT;
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

/*  A step for context entries (pruning.h): checks that none of their events can return, or drops
 *  them. `held` gets whether the purge may continue. STORE_OK or STORE_FAILED. */
static int s_compact_step (replica_t *self, purge_step_t step, place_t place, int slot,
                           const dot_list_t *idle, bool *held)
{
    stored_t record;
    object_t object;
    int rc = reads_load (self, place, (uint8_t) slot, false, &record);
    if (rc != STORE_OK || object_decode (record.object, &object) != 0)
        return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
    *held = true;
    for (size_t i = 0; i < idle->count && step != PURGE_REMOVE; i++)
        *held = *held && object_outlives (&object, idle->items[i]);
    if (step == PURGE_REMOVE) {
        size_t entries = object.context.vv.count;
        pruning_drop (&self->pruning, place, idle, self->now_us);
        pruning_trim (&self->pruning, place, false, self->now_us, &object, NULL);
        if (object.context.vv.count < entries)
            rc = records_save (&self->records, place, &object, &record, 0, NULL);
    }
    object_clear (&object);
    return rc;
}

/*  A step for a fold. The owners compare the key at CLEAR too, because a hint may have reached one
 *  of them meanwhile. Returns as s_compact_step. */
static int s_fold_step (replica_t *self, purge_task_t *task, int slot, bool *held)
{
    if (task->purge->step == PURGE_CLEAR) {
        int rc = tombstones_has_no_copy (self, task->place, slot, held);
        if (rc != STORE_OK || !*held || slot < 0)
            return rc;
    }
    *held = false;
    int rc = reads_load (self, task->place, (uint8_t) slot, false, &task->record);
    if (rc != STORE_OK || object_decode (task->record.object, &task->object) != 0)
        return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
    rc = folding_step (self, task, held);
    object_clear (&task->object);
    *held = *held || task->purge->step == PURGE_REMOVE; /* a merge may have brought the result */
    return rc;
}

/*  A step for one key. Returns as s_compact_step. */
static int s_take_step (replica_t *self, purge_task_t *task, int slot, bool *held)
{
    purge_step_t step = task->purge->step;
    if (purge_entry_goes_by_age (task->entry)) /* Those have other steps (aged_purge.h). */
        return STORE_OK;
    if (task->entry->aim == PURGE_FOLDS)
        return s_fold_step (self, task, slot, held);
    if (step == PURGE_CLEAR)
        return tombstones_has_no_copy (self, task->place, slot, held);
    return s_compact_step (self, step, task->place, slot, &task->entry->idle, held);
}

/*  A step for all keys of the message. False if the store failed. */
static bool s_take_steps (replica_t *self, const event_t *event, purge_reply_t *reply)
{
    const purge_t *purge = &event->message->purge;
    reply->actor = minter_actor (&self->minter, purge->partition);
    if (purge->step == PURGE_PREPARE)
        reply->digests =
            (hash_list_t){memory_new (purge->entries.count, sizeof (hash_t)), purge->entries.count};
    int slot = ring_slot_of (self->ring, purge->partition, ring_self (self->ring));
    for (size_t i = 0; i < purge->entries.count; i++) {
        const purge_entry_t *entry = &purge->entries.items[i];
        place_t place = place_of (self->settings.partitions, entry->key);
        bool fine = false;
        if (place.partition != purge->partition || (slot < 0 && purge->step != PURGE_CLEAR))
            continue;
        purge_task_t task = {
            .purge = purge, .entry = entry, .place = place, .wall_ms = event->wall_ms};
        if (s_take_step (self, &task, slot, &fine) != STORE_OK)
            return false;
        reply->held.data[i] = fine;
        if (reply->digests.count > 0)
            reply->digests.items[i].hash = task.digest;
    }
    return true;
}

/*  Probes what the step reads of one key. If the store has failed, the step finds that. */
static bool s_is_cold (replica_t *self, purge_step_t step, uint8_t aim, place_t place, int slot)
{
    bool clears = step == PURGE_CLEAR;
    bool cold =
        clears && hints_probe (&self->hints, place, ring_identity (self->ring)->n) == STORE_COLD;
    bool loads = clears ? slot < 0 || aim != PURGE_FORGETS : slot >= 0;
    return (loads && records_probe (&self->records, place) == STORE_COLD) || cold;
}

/*  Probes all keys of the message, so that their reads overlap. */
static bool s_needs_disk (replica_t *self, const purge_t *purge)
{
    int slot = ring_slot_of (self->ring, purge->partition, ring_self (self->ring));
    bool cold = false;
    for (size_t i = 0; i < purge->entries.count; i++) {
        place_t place = place_of (self->settings.partitions, purge->entries.items[i].key);
        cold = s_is_cold (self, purge->step, purge->entries.items[i].aim, place, slot) || cold;
    }
    return cold;
}

int tombstones_purge (replica_t *self, const event_t *event)
{
    const message_t *message = event->message;
    const purge_t *purge = &message->purge;
    bool may = tombstones_may_step (self, purge) &&
               (purge->step != PURGE_CLEAR || s_is_quiet (self, purge));
    if (may && s_needs_disk (self, purge))
        return STORE_COLD;
    if (s_is_late (self, message))
        return STORE_OK;
    message_t *reply = message_new (MESSAGE_purge_reply);
    reply->purge_reply.request = purge->request;
    reply->purge_reply.result = RESULT_REFUSED;
    if (may &&
        store_afford (self->store, purge->entries.count * TOMBSTONES_STEP_BYTES) == STORE_OK) {
        uint8_t *held = memory_new (purge->entries.count, 1);
        reply->purge_reply.result = RESULT_STORED;
        reply->purge_reply.held = bytes_own (held, purge->entries.count);
        if (!s_take_steps (self, event, &reply->purge_reply)) {
            message_destroy (&reply);
            return STORE_FAILED;
        }
    }
    commit_queue_add (&self->flushes, message->from, &reply, true);
    return STORE_OK;
}

/* ---- STABLE flags in folders before 0.8.0, and dates of wrong clocks ---- */

bool tombstones_hidden (const replica_t *self, uint32_t partition)
{
    return self->records.census[partition].stable > 0 && !ring_calm (self->ring, partition);
}

/*  Selects STABLE records, and dead keys whose date is more than the grace ahead. This node's clock
 *  may be the wrong one, so the cluster's time must be known, and agree. */
static due_span_t s_span (const replica_t *self)
{
    uint64_t wall_ms = self->aging.wall_ms;
    uint64_t time_ms = wall_clocks_time_ms (&self->clocks, wall_ms, self->now_us);
    uint64_t ahead_ms = self->settings.grace_s * 1000 + LIMIT_PURGE_AGE_MS;
    uint32_t until = due_reversed (MAX_OF (time_ms, wall_ms) + ahead_ms);
    return (due_span_t){.until = self->records.slowest_ms > 0 ? until : DUE_AT_ONCE,
                        .beyond = UINT32_MAX};
}

static int s_fix_up (void *argument, place_t place, const stored_t *header)
{
    replica_t *self = argument;
    records_t *records = &self->records;
    stored_t record;
    int rc = records_load (records, place, &record);
    if (rc != STORE_OK) /* the next purge reports a damaged record */
        return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
    if (header->flags & RECORD_STABLE)
        rc = records_set_stable (records, place, &record, false);
    else if (header->live > 0)
        rc = records_date_expiry (records, place, &record);
    else
        rc = records_date (records, place, &record, self->aging.wall_ms);
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

/*  The next slice of the partition that is being swept. */
static int s_fix_up_some (replica_t *self)
{
    sweep_t *sweep = &self->tombstones.fixups;
    sweep_task_t task = {.kind = DUE_FIXUPS,
                         .span = s_span (self),
                         .max = FIXUPS_COUNT,
                         .work = s_fix_up,
                         .argument = self};
    int rc = sweep_slice (sweep, &self->records, &task);
    if (sweep->walking || rc != STORE_OK)
        return rc;
    delta_t left = {.partition = sweep->partition}; /* flags of records that cannot be read */
    left.stable = 0 - self->records.census[sweep->partition].stable;
    census_enter (&self->records, left);
    return rc;
}

uint64_t tombstones_due_us (const replica_t *self)
{
    const records_t *records = &self->records;
    uint32_t min = records->due.min[DUE_FIXUPS];
    bool finds = self->ring != NULL && records->counted &&
                 (records->stable > 0 || (min != DUE_NEVER && due_is (min, s_span (self))));
    return finds || self->tombstones.fixups.walking ? 0 : UINT64_MAX;
}

int tombstones_walk (replica_t *self, uint64_t wall_ms)
{
    (void) wall_ms;
    tombstones_t *purges = &self->tombstones;
    uint32_t partitions = self->records.merkle.partitions;
    due_span_t span = s_span (self);
    for (uint32_t i = 1; i <= partitions && !purges->fixups.walking; i++) { /* round-robin */
        uint32_t partition = (purges->fixups.partition + i) % partitions;
        if (self->records.census[partition].stable > 0 ||
            due_any (&self->records.due, DUE_FIXUPS, partition, span))
            sweep_begin (&purges->fixups, partition);
    }
    if (!purges->fixups.walking)
        due_gather (&self->records.due, DUE_FIXUPS);
    return purges->fixups.walking ? s_fix_up_some (self) : STORE_OK;
}

void tombstones_clear (tombstones_t *self)
{
    sweep_end (&self->search);
    sweep_end (&self->fixups);
    free (self->prepared);
    *self = (tombstones_t){0};
}
