/*  tombstones.c - see tombstones.h. */
#include "tombstones.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "acceptor.h"
#include "census.h"
#include "core/capabilities.h"
#include "expiry.h"
#include "folding.h"
#include "reads.h"

#define KEPT_US 120000000u    /* marks are removed after so long without a purge step */
#define LOOK_US 1000000u      /* between two searches for such marks */
#define UNMARKED_COUNT 32u    /* records in a slice */
#define STEP_BYTES 512u       /* of log, for a tombstone */
#define SET_MS 1600000000000u /* September 2020: a clock that says less was never set */

/* ---- the steps ---- */

/*  Whether the step was sent before the newest PREPARE. It would remove marks, or tombstones that
 *  were just marked. This needs no doubled frame: purge.c repeats steps, and after a reconnect the
 *  new connection can overtake the old one. */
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

/*  Whether the partition is calm and the sender's ring is current, so that a step is allowed. */
static bool s_may (const replica_t *self, const purge_t *purge)
{
    if (self->ring == NULL || !self->records.counted || !ring_calm (self->ring, purge->partition))
        return false;
    if (self->tombstones.marks.walking && self->tombstones.marks.partition == purge->partition)
        return false; /* its marks are being taken away */
    return purge->versions.count >= row_first_n (ring_identity (self->ring)) &&
           !ring_is_ahead (self->ring, purge->partition, &purge->versions);
}

/*  Whether a CLEAR can be trusted: no copy that this process has forgotten may be in flight. */
static bool s_is_quiet (const replica_t *self, const purge_t *purge)
{
    const uint64_t wait_us = LIMIT_PURGE_WAIT_MS * 1000ull;
    const uint64_t *moved = self->tombstones.moved_us;
    uint64_t moved_us = moved != NULL ? moved[purge->partition] : 0;
    if (purge->members != ring_members_hash (self->ring))
        return false; /* a member that may have a hint is not asked */
    if (self->now_us - self->started_us < wait_us)
        return false; /* hints of a former process may be in flight */
    return moved_us == 0 || self->now_us - moved_us >= wait_us;
}

/*  Whether some of a record may be purged, or all of it, once it is old enough. */
static bool s_may_go (const stored_t *record)
{
    return record->live == 0 || (record->flags & RECORD_WIDE);
}

/*  Loads a record that is to be purged. STORE_OK if it is unchanged. Otherwise STORE_ABSENT, and
 *  `gone` says whether there is no record. STORE_FAILED if the store fails. */
static int s_load (replica_t *self, place_t place, uint8_t slot, uint64_t hash, stored_t *record,
                   bool *gone, effects_t *effects)
{
    int rc = reads_load (self, place, slot, false, record, effects);
    *gone = rc == STORE_ABSENT;
    if (rc == STORE_FAILED)
        return rc;
    return rc == STORE_OK && s_may_go (record) && record->hash == hash ? STORE_OK : STORE_ABSENT;
}

/*  Whether nothing of the key is here but its record in a slot of ours. */
static int s_clear (replica_t *self, place_t place, int slot, bool *clear)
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
 *  them. Returns as s_take_step. */
static int s_compact_step (replica_t *self, purge_step_t step, place_t place, int slot,
                           const dot_list_t *idle, bool *held, effects_t *effects)
{
    stored_t record;
    object_t object;
    int rc = reads_load (self, place, (uint8_t) slot, false, &record, effects);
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

/*  A step for one tombstone. `held` gets whether its purge may continue. STORE_OK or
 *  STORE_FAILED. */
static int s_take_step (replica_t *self, purge_step_t step, place_t place, int slot,
                        const purge_entry_t *entry, bool *held, effects_t *effects)
{
    stored_t record;
    bool gone;
    *held = false;
    if (step == PURGE_CLEAR)
        return s_clear (self, place, slot, held);
    if (entry->idle.count > 0)
        return s_compact_step (self, step, place, slot, &entry->idle, held, effects);
    int rc = s_load (self, place, (uint8_t) slot, entry->hash, &record, &gone, effects);
    if (rc == STORE_FAILED)
        return rc;
    bool stable = rc == STORE_OK && (record.flags & RECORD_STABLE);
    if (step == PURGE_LOOK) {
        *held = rc == STORE_OK;
        return stable ? records_mark (&self->records, place, &record, false) : STORE_OK;
    }
    if (step == PURGE_PREPARE) {
        *held = rc == STORE_OK;
        return *held && !stable ? records_mark (&self->records, place, &record, true) : STORE_OK;
    }
    *held = stable || gone;
    return stable ? records_purge (&self->records, place, &record) : STORE_OK;
}

/*  A step that leaves no mark, so the owners compare the key at CLEAR too: a hint may have reached
 *  one of them meanwhile. Returns as s_take_step. */
static int s_take_live_step (replica_t *self, purge_task_t *task, int slot, bool *held,
                             effects_t *effects)
{
    if (task->purge->step == PURGE_CLEAR) {
        int rc = s_clear (self, task->place, slot, held);
        if (rc != STORE_OK || !*held || slot < 0)
            return rc;
    }
    *held = false;
    int rc = reads_load (self, task->place, (uint8_t) slot, false, &task->record, effects);
    if (rc != STORE_OK || object_decode (task->record.object, &task->object) != 0)
        return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
    rc = task->entry->aim == PURGE_FOLDS ? folding_step (self, task, held)
                                         : expiry_end_key (self, task, held);
    object_clear (&task->object);
    *held = *held || task->purge->step == PURGE_REMOVE; /* a merge may have brought the result */
    return rc;
}

/*  A step for all keys of the message. False if the store failed. */
static bool s_take_steps (replica_t *self, const event_t *event, purge_reply_t *reply,
                          effects_t *effects)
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
        int rc = entry->aim == PURGE_FORGETS ? s_take_step (self, (purge_step_t) purge->step, place,
                                                            slot, entry, &fine, effects)
                                             : s_take_live_step (self, &task, slot, &fine, effects);
        if (rc != STORE_OK)
            return false;
        reply->held.data[i] = fine;
        if (reply->digests.count > 0)
            reply->digests.items[i].hash = task.digest;
    }
    if (self->records.census[purge->partition].stable == 0) /* saves visits of their leaves */
        due_put (&self->records.due, DUE_MARKS, purge->partition, NULL);
    return true;
}

/*  Probes what the step reads of one key. If the store has failed, the step finds that. */
static bool s_is_cold (replica_t *self, purge_step_t step, uint8_t aim, place_t place, int slot)
{
    bool clears = step == PURGE_CLEAR, cold = false;
    bool hints = clears && !(self->hints.counted && self->hints.count == 0);
    for (uint8_t i = 0; hints && i < ring_identity (self->ring)->n; i++) {
        uint8_t data[RECORD_HINT_KEY_BYTES];
        bytes_t key = record_hint_key (data, place.partition, i, place.hash, place.key);
        cold = store_probe (self->store, STORE_HINTS, key) == STORE_COLD || cold;
    }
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
        cold = s_is_cold (self, (purge_step_t) purge->step, purge->entries.items[i].aim, place,
                          slot) ||
               cold;
    }
    return cold;
}

int tombstones_purge (replica_t *self, const event_t *event, effects_t *effects)
{
    const message_t *message = event->message;
    const purge_t *purge = &message->purge;
    bool may = s_may (self, purge) && (purge->step != PURGE_CLEAR || s_is_quiet (self, purge));
    if (may && s_needs_disk (self, purge))
        return STORE_COLD;
    if (s_is_late (self, message))
        return STORE_OK;
    message_t *reply = message_new (MESSAGE_purge_reply);
    reply->purge_reply.request = purge->request;
    reply->purge_reply.result = RESULT_REFUSED;
    if (may && store_afford (self->store, purge->entries.count * STEP_BYTES) == STORE_OK) {
        uint8_t *held = memory_new (purge->entries.count, 1);
        reply->purge_reply.result = RESULT_STORED;
        reply->purge_reply.held = bytes_own (held, purge->entries.count);
        replica_note_time (self, &self->tombstones.step_us, purge->partition);
        if (!s_take_steps (self, event, &reply->purge_reply, effects)) {
            message_destroy (&reply);
            return STORE_FAILED;
        }
    }
    commit_queue_add (&self->flushes, message->from, &reply, true);
    return STORE_OK;
}

/* ---- the search ---- */

/*  A slice of the search for those that are old enough. */
typedef struct {
    replica_t *replica;
    uint64_t wall_ms;
    uint64_t before_ms;  /* those first seen by then are old enough */
    due_span_t span;     /* their leaves, and those of misdated records */
    uint64_t expired_ms; /* Keys that expired by this time may be purged. */
    due_span_t ended;    /* selects the leaves that have such keys */
    bytes_t busy;        /* of the request */
    purge_entry_list_t *entries;
    size_t dots; /* in them */
    effects_t *effects;
} search_t;

static void s_propose (search_t *search, place_t place, purge_entry_t entry)
{
    entry.key = bytes_copy (place.key.data, place.key.size);
    search->entries->items[search->entries->count++] = entry;
}

/*  Returns true if a conditional write keeps the record from its purge. The purge goes by the hash
 *  of this state, so the other owners need no such test. */
static bool s_is_held (const search_t *search, place_t place, const stored_t *header)
{
    stored_t record;
    return (header->flags & RECORD_TYPED) &&
           records_load (&search->replica->records, place, &record) == STORE_OK &&
           !acceptor_allows_purge (search->replica, place.key, record.object, search->wall_ms,
                                   search->effects);
}

static void s_keep_due (search_t *search, due_kind_t kind, place_t place, uint64_t wall_ms)
{
    due_t *due = &search->replica->records.due;
    due_lower (due, kind, place.partition, merkle_node (due->partitions, due->depth, place.hash),
               due_time (wall_ms));
}

/*  Whether the clock was wrong when the record was first seen. The record would otherwise be purged
 *  too late, or at once. */
static bool s_is_misdated (const stored_t *header, uint64_t wall_ms)
{
    return header->seen_ms > wall_ms || (header->seen_ms < SET_MS && wall_ms >= SET_MS);
}

/*  Lowers the start of a grace period to so long ago. */
static void s_lower (const search_t *search, uint64_t *since_ms, uint64_t age_ms)
{
    if (search->wall_ms - *since_ms < age_ms)
        *since_ms = search->wall_ms > age_ms ? search->wall_ms - age_ms : 0;
}

/*  Finds the context entries of a busy key that may be dropped, and returns whether there are any.
 *  Lowers `since_ms` to the start of their grace period. */
static bool s_look_at_changing (search_t *search, place_t place, const object_t *object,
                                purge_entry_t *entry, uint64_t *since_ms)
{
    replica_t *self = search->replica;
    if (search->dots >= LIMIT_IDLE_ROUND) {
        *since_ms = 0; /* it is left to the next search */
        return false;
    }
    uint64_t age_us = pruning_look (&self->pruning, place, object, self->settings.grace_s * 1000000,
                                    self->now_us, &entry->idle);
    s_lower (search, since_ms, age_us / 1000);
    search->dots += entry->idle.count;
    return entry->idle.count > 0;
}

/*  Proposes to compact the context of a WIDE record, or else to fold its counts. `old`: it has not
 *  changed for the grace period. STORE_OK or STORE_FAILED. */
static int s_look_at_wide (search_t *search, place_t place, bool old, uint64_t *since_ms)
{
    replica_t *self = search->replica;
    stored_t record;
    object_t object;
    int rc = reads_load_own (self, place, &record, search->effects);
    if (rc != STORE_OK || object_decode (record.object, &object) != 0)
        return rc == STORE_FAILED ? rc : STORE_OK;
    purge_entry_t entry = {.hash = old ? record.hash : 0};
    uint64_t grace_ms = self->settings.grace_s * 1000, wait_ms = grace_ms;
    bool wide = records_is_wide (&self->records, &object);
    if (!wide)
        *since_ms = search->wall_ms;
    if ((wide && (old || s_look_at_changing (search, place, &object, &entry, since_ms))) ||
        folding_look (self, &object, search->wall_ms, &entry, &wait_ms, search->effects))
        s_propose (search, place, entry);
    s_lower (search, since_ms, grace_ms - wait_ms);
    object_clear (&object);
    return STORE_OK;
}

/*  Sets the time at which a record was first seen. STORE_OK or STORE_FAILED. */
static int s_date (const search_t *search, place_t place)
{
    stored_t record;
    int rc = reads_load_own (search->replica, place, &record, search->effects);
    if (rc == STORE_OK)
        rc = records_date (&search->replica->records, place, &record, search->wall_ms);
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

/*  Takes a tombstone that is old or misdated, or a WIDE record. Its leaf stays due until what is
 *  found here is gone. */
static int s_search_one (void *argument, place_t place, const stored_t *header)
{
    search_t *search = argument;
    bool dated = !(header->flags & RECORD_ENDS); /* else its time is an end */
    bool misdated = dated && s_is_misdated (header, search->wall_ms);
    uint64_t since_ms = dated && !misdated ? header->seen_ms : search->wall_ms;
    int rc = misdated ? s_date (search, place) : STORE_OK;
    bool old =
        dated && !misdated && since_ms <= search->before_ms && !s_is_held (search, place, header);
    if (old && header->live == 0)
        s_propose (search, place, (purge_entry_t){.hash = header->hash});
    else if (rc == STORE_OK && header->live > 0)
        rc = s_look_at_wide (search, place, old, &since_ms);
    s_keep_due (search, DUE_AGED, place, since_ms);
    return rc;
}

/*  Likewise takes an ended key. */
static int s_search_ended (void *argument, place_t place, const stored_t *header)
{
    search_t *search = argument;
    /* `used` is current: each member has reported it with its clock since the key expired. */
    bool has_ballots = ring_identity (search->replica->ring)->used & CAPABILITY_PAXOS;
    if (!has_ballots || !s_is_held (search, place, header))
        s_propose (search, place,
                   (purge_entry_t){
                       .aim = PURGE_ENDS, .hash = header->hash, .wall_ms = search->expired_ms});
    s_keep_due (search, DUE_KEYS, place, header->seen_ms);
    return STORE_OK;
}

static bool s_may_find (const search_t *search, due_kind_t kind, uint32_t partition)
{
    const records_t *records = &search->replica->records;
    const census_t *census = &records->census[partition];
    if (kind == DUE_KEYS)
        return due_any (&records->due, kind, partition, search->ended);
    return census->tombstones + census->wide > 0 &&
           due_any (&records->due, kind, partition, search->span);
}

/*  Whether this node purges the partition, is not at it already, and may find something. */
static bool s_is_due (const search_t *search, uint32_t partition)
{
    const replica_t *self = search->replica;
    if (partition / 8 < search->busy.size && search->busy.data[partition / 8] >> partition % 8 & 1)
        return false;
    return (s_may_find (search, DUE_KEYS, partition) || s_may_find (search, DUE_AGED, partition)) &&
           ring_first (self->ring, partition) == ring_self (self->ring) &&
           ring_calm (self->ring, partition);
}

/*  The next such partition from this one on; at least the number of partitions if there is none. */
static uint32_t s_next (const search_t *search, uint32_t partition)
{
    while (partition < search->replica->records.merkle.partitions && !s_is_due (search, partition))
        partition++;
    return partition;
}

/*  Searches on in a partition, and says where to go on. Returns as sweep_slice. */
static int s_search (search_t *search, uint32_t partition, bytes_t after,
                     list_tombstones_reply_t *reply)
{
    replica_t *self = search->replica;
    sweep_t *sweep = &self->tombstones.search;
    if (!sweep->walking || sweep->partition != partition ||
        !bytes_equal (sweep->after.key, after)) {
        sweep_begin (sweep, partition);
        self->tombstones.sought = s_may_find (search, DUE_KEYS, partition) ? DUE_KEYS : DUE_AGED;
    }
    bool ends = self->tombstones.sought == DUE_KEYS;
    sweep_task_t task = {.kind = self->tombstones.sought,
                         .span = ends ? search->ended : search->span,
                         .most = LIMIT_PURGE_COUNT,
                         .work = ends ? s_search_ended : s_search_one,
                         .argument = search};
    reply->entries.items = memory_new (LIMIT_PURGE_COUNT, sizeof *reply->entries.items);
    uint64_t looked = sweep->looked;
    int rc = sweep_slice (sweep, &self->records, &task);
    if (ends && !sweep->walking && s_may_find (search, DUE_AGED, partition)) {
        sweep_begin (sweep, partition);
        self->tombstones.sought = DUE_AGED;
    }
    uint32_t next = sweep->walking ? partition : s_next (search, partition + 1);
    reply->looked = (uint32_t) (sweep->looked - looked);
    reply->partition = partition;
    reply->ended = next == self->records.merkle.partitions;
    reply->next = reply->ended ? 0 : next;
    reply->after = bytes_copy (sweep->after.key.data, sweep->after.key.size);
    return rc;
}

int tombstones_list (replica_t *self, const event_t *event, effects_t *effects)
{
    const list_tombstones_t *query = &event->message->list_tombstones;
    message_t *message = message_new (MESSAGE_list_tombstones_reply);
    list_tombstones_reply_t *reply = &message->list_tombstones_reply;
    reply->request = query->request;
    reply->ended = true;
    uint64_t grace_ms = self->settings.grace_s * 1000;
    search_t search = {.replica = self,
                       .wall_ms = event->wall_ms,
                       .before_ms = event->wall_ms > grace_ms ? event->wall_ms - grace_ms : 0,
                       .busy = query->busy,
                       .entries = &reply->entries,
                       .effects = effects};
    /* DUE_AT_ONCE is due even if the clock says less than the grace period. */
    search.span = due_span (search.before_ms > 1000 ? search.before_ms : 1000, search.wall_ms);
    bool ready = self->ring != NULL && self->records.counted &&
                 self->records.tombstones + self->records.wide + self->records.ending > 0;
    search.expired_ms = ready ? expiry_keys_until_ms (self, event->wall_ms) : 0;
    search.ended = due_span (search.expired_ms, UINT64_MAX);
    uint32_t at = ready ? s_next (&search, query->partition) : UINT32_MAX;
    int rc = STORE_OK;
    if (at < self->records.merkle.partitions)
        rc = s_search (&search, at, query->after, reply);
    if (rc == STORE_OK)
        effects_send (effects, event->message->from, &message);
    message_destroy (&message);
    return rc;
}

/* ---- removal of marks ---- */

bool tombstones_hidden (const replica_t *self, uint32_t partition)
{
    return self->records.census[partition].stable > 0 && !ring_calm (self->ring, partition);
}

/*  Whether the partition's marks must go: no step came for long, or a rebuild or move needs the
 *  tombstones. */
static bool s_is_over (const replica_t *self, uint32_t partition)
{
    if (self->records.census[partition].stable == 0)
        return false;
    uint64_t step_us = self->started_us;
    if (self->tombstones.step_us != NULL && self->tombstones.step_us[partition] > step_us)
        step_us = self->tombstones.step_us[partition];
    return self->now_us - step_us >= KEPT_US || !ring_calm (self->ring, partition);
}

static int s_unmark (void *argument, place_t place, const stored_t *header)
{
    (void) header;
    records_t *records = &((replica_t *) argument)->records;
    stored_t record;
    int rc = records_load (records, place, &record);
    if (rc == STORE_OK) /* the next purge reports a damaged record */
        rc = records_mark (records, place, &record, false);
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

/*  The next slice of the partition that is being swept. */
static int s_unmark_some (replica_t *self)
{
    sweep_t *sweep = &self->tombstones.marks;
    sweep_task_t task = {.kind = DUE_MARKS,
                         .span = {.until = DUE_AT_ONCE, .beyond = UINT32_MAX},
                         .most = UNMARKED_COUNT,
                         .work = s_unmark,
                         .argument = self};
    int rc = sweep_slice (sweep, &self->records, &task);
    if (sweep->walking || rc != STORE_OK)
        return rc;
    delta_t left = {.partition = sweep->partition}; /* marks of records that cannot be read */
    left.stable = 0 - self->records.census[sweep->partition].stable;
    census_enter (&self->records, left);
    return rc;
}

uint64_t tombstones_due_us (const replica_t *self)
{
    if (self->tombstones.marks.walking) /* also behind the last mark: s_may waits for its end */
        return 0;
    if (self->ring == NULL || !self->records.counted || self->records.stable == 0)
        return UINT64_MAX;
    return self->tombstones.look_us;
}

int tombstones_walk (replica_t *self, uint64_t wall_ms, effects_t *effects)
{
    (void) wall_ms, (void) effects;
    tombstones_t *purges = &self->tombstones;
    uint32_t partitions = self->records.merkle.partitions;
    for (uint32_t i = 1; i <= partitions && !purges->marks.walking; i++) { /* they take turns */
        uint32_t partition = (purges->marks.partition + i) % partitions;
        if (s_is_over (self, partition))
            sweep_begin (&purges->marks, partition);
    }
    if (purges->marks.walking)
        return s_unmark_some (self);
    purges->look_us = self->now_us + LOOK_US;
    return STORE_OK;
}

void tombstones_clear (tombstones_t *self)
{
    sweep_end (&self->search);
    sweep_end (&self->marks);
    free (self->step_us);
    free (self->moved_us);
    free (self->prepared);
    *self = (tombstones_t){0};
}
