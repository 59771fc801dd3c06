/*  aged_purge.c - see aged_purge.h. */
#include "aged_purge.h"

#include "messages/memory.h"
#include "actors/replica/write/acceptor.h"
#include "aging.h"
#include "expiry.h"
#include "actors/replica/reads.h"
#include "tombstones.h"

static bool s_is_brief (const stored_t *record)
{
    return record->live == 0 && (record->flags & RECORD_KEY_ENDS);
}

/*  Judges an owner's record. STORE_OK or STORE_FAILED. */
static int s_judge (replica_t *self, const purge_task_t *task, uint8_t *verdict)
{
    const stored_t *record = &task->record;
    if (record->hash != task->entry->hash) {
        *verdict = PURGE_DIFFERS;
        return STORE_OK;
    }
    if (aging_is_misdated (record, task->wall_ms))
        return records_date (&self->records, task->place, record, task->wall_ms);
    if (aging_is_old (self, record, task->wall_ms))
        *verdict = PURGE_AGREED;
    else if (s_is_brief (record) && record->seen_ms > task->wall_ms)
        *verdict = PURGE_NOT_DUE;
    return STORE_OK;
}

static int s_confirm (replica_t *self, purge_task_t *task, int slot, uint8_t *verdict)
{
    bool clear = aging_key_is_quiet (self, task->place);
    *verdict = PURGE_LATER;
    int rc = clear ? tombstones_has_no_copy (self, task->place, slot, &clear) : STORE_OK;
    if (rc != STORE_OK || !clear)
        return rc;
    rc = slot < 0 ? STORE_ABSENT
                  : reads_load (self, task->place, (uint8_t) slot, false, &task->record);
    if (rc == STORE_ABSENT)
        *verdict = PURGE_AGREED;
    return rc == STORE_OK ? s_judge (self, task, verdict) : rc == STORE_FAILED ? rc : STORE_OK;
}

static int s_drop (replica_t *self, purge_task_t *task, int slot, uint8_t *verdict)
{
    int rc = reads_load (self, task->place, (uint8_t) slot, false, &task->record);
    bool same = rc == STORE_OK && task->record.hash == task->entry->hash;
    self->tombstones.purged += same;
    *verdict = same || rc == STORE_ABSENT ? PURGE_AGREED : PURGE_LATER;
    if (!same)
        return rc == STORE_FAILED ? rc : STORE_OK;
    if (task->entry->aim == PURGE_FORGETS)
        return records_purge (&self->records, task->place, &task->record);
    if (object_decode (task->record.object, &task->object) != 0)
        return STORE_OK; /* the next read reports the damage */
    rc = expiry_end_key (self, task);
    object_clear (&task->object);
    return rc;
}

static int s_defer (replica_t *self, purge_task_t *task, int slot, uint8_t *verdict)
{
    stored_t *record = &task->record;
    int rc = reads_load (self, task->place, (uint8_t) slot, false, record);
    *verdict = PURGE_LATER;
    if (rc == STORE_OK && s_is_brief (record) && record->seen_ms < self->records.slowest_ms)
        return records_defer (&self->records, task->place, record);
    return rc == STORE_FAILED ? rc : STORE_OK;
}

static int s_take_step (replica_t *self, purge_task_t *task, int slot, uint8_t *verdict)
{
    if (task->purge->step == PURGE_CONFIRM)
        return s_confirm (self, task, slot, verdict);
    return (task->purge->step == PURGE_DROP ? s_drop : s_defer) (self, task, slot, verdict);
}

/*  Probes what the step reads of a key. */
static bool s_is_cold (replica_t *self, const purge_t *purge, place_t place)
{
    bool cold = purge->step == PURGE_CONFIRM &&
                hints_probe (&self->hints, place, ring_identity (self->ring)->n) == STORE_COLD;
    return records_probe (&self->records, place) == STORE_COLD || cold;
}

/*  Takes the step for the keys before `end`. A probe right before a read saves that read its
 *  search. After a miss, all other keys are probed, so that their reads overlap. */
static int s_take_steps (replica_t *self, task_t *task, size_t end, uint64_t wall_ms)
{
    const purge_t *purge = &task->message->purge;
    int slot = ring_slot_of (self->ring, purge->partition, ring_self (self->ring));
    bool cold = false;
    for (size_t i = task->examined; i < (cold ? purge->entries.count : end); i++) {
        const purge_entry_t *entry = &purge->entries.items[i];
        purge_task_t step = {.purge = purge,
                             .entry = entry,
                             .place = place_of (self->settings.partitions, entry->key),
                             .wall_ms = wall_ms};
        bool valid = step.place.partition == purge->partition && purge_entry_goes_by_age (entry);
        cold = (valid && s_is_cold (self, purge, step.place)) || cold;
        if (cold)
            continue;
        uint8_t *verdict = &task->reply->purge_reply.held.data[task->examined++];
        if (valid && s_take_step (self, &step, slot, verdict) != STORE_OK)
            return STORE_FAILED;
    }
    return cold ? STORE_COLD : STORE_OK;
}

static bool s_may (replica_t *self, const purge_t *purge)
{
    if (!tombstones_may_step (self, purge))
        return false;
    if (purge->step == PURGE_CONFIRM) /* A member that is not asked may have a hint. */
        return aging_may_vouch (self) && purge->members == ring_members_hash (self->ring);
    return ring_slot_of (self->ring, purge->partition, ring_self (self->ring)) >= 0 &&
           store_afford (self->store, BUDGET_PURGE_KEYS * TOMBSTONES_STEP_BYTES) == STORE_OK;
}

/*  Whether this node has nothing of the partition, and nothing of it may be in flight. */
static bool s_has_nothing (const replica_t *self, uint32_t partition)
{
    const census_t *census = &self->records.census[partition];
    return census->keys + census->tombstones == 0 && replica_has_left (self, partition) &&
           self->hints.counted && self->hints.count == 0 &&
           aging_partition_is_quiet (self, partition);
}

static int s_answer (replica_t *self, task_t *task, result_t result)
{
    const message_t *message = task->message;
    task->reply->purge_reply.result = result;
    if (message->purge.step != PURGE_CONFIRM)
        commit_queue_add (&self->commits, message->from, &task->reply, true);
    else if (replica_has_unflushed_rows (self))
        commit_queue_add (&self->flushes, message->from, &task->reply, true);
    else
        effects_send (EFFECTS (self), message->from, &task->reply);
    return STORE_OK;
}

int aged_purge_slice (replica_t *self, task_t *task, uint64_t wall_ms)
{
    const purge_t *purge = &task->message->purge;
    size_t count = purge->entries.count;
    if (task->reply == NULL) {
        task->reply = message_new (MESSAGE_purge_reply);
        task->reply->purge_reply.request = purge->request;
        task->reply->purge_reply.held = bytes_own (memory_new (count + 1, 1), count);
    }
    if (!s_may (self, purge))
        return s_answer (self, task, RESULT_REFUSED);
    if (acceptor_note_purged (self, purge->promise_us) != STORE_OK ||
        aging_save_watermarks (self) != STORE_OK)
        return STORE_FAILED;
    if (count == 0 && !s_has_nothing (self, purge->partition))
        return s_answer (self, task, RESULT_FOUND);
    bool whole = task->tries == PARKING_TRIES || count - task->examined <= BUDGET_PURGE_KEYS;
    int rc = s_take_steps (self, task, whole ? count : task->examined + BUDGET_PURGE_KEYS, wall_ms);
    if (rc != STORE_OK)
        return rc;
    return whole ? s_answer (self, task, RESULT_STORED) : BACKLOG_AGAIN;
}
