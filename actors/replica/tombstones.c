/*  tombstones.c - see tombstones.h. */
#include "tombstones.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/hash.h"
#include "reads.h"

#define KEPT_US 120000000u    /* marks are removed after so long without a purge step */
#define LOOK_US 1000000u      /* between two searches for such marks */
#define AGED_RECORDS 256u     /* that one answer looks at: about a millisecond */
#define UNMARKED_COUNT 32u    /* records in a slice */
#define DATED_COUNT 32u       /* records that one search looks into, of a kind */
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
    if (self->tombstones.walking && self->tombstones.walked == purge->partition)
        return false; /* its marks are being taken away */
    return purge->versions.count == ring_charter (self->ring)->n &&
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
    int rc = hints_has (&self->hints, place, ring_charter (self->ring)->n, &has);
    *clear = !has;
    if (rc != STORE_OK || has || slot >= 0)
        return rc;
    stored_t record;
    rc = records_load (&self->records, place, &record);
    *clear = rc == STORE_ABSENT;
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

/*  A step for context entries (compaction.h): checks that none of their events can return, or drops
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
        compaction_drop (&self->compaction, place, idle, self->now_us);
        compaction_trim (&self->compaction, place, false, self->now_us, &object, NULL);
        if (object.context.vv.count < entries)
            rc = records_save (&self->records, place, &object, &record, 0, NULL);
    }
    object_clear (&object);
    return rc;
}

/*  A step for one tombstone. `held` gets whether its purge may continue. STORE_OK or
 *  STORE_FAILED. */
static int s_take_step (replica_t *self, purge_step_t step, place_t place, int slot,
                        const tomb_t *tomb, bool *held, effects_t *effects)
{
    stored_t record;
    bool gone;
    *held = false;
    if (step == PURGE_CLEAR)
        return s_clear (self, place, slot, held);
    if (tomb->idle.count > 0)
        return s_compact_step (self, step, place, slot, &tomb->idle, held, effects);
    int rc = s_load (self, place, (uint8_t) slot, tomb->hash, &record, &gone, effects);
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

/*  A step for all tombstones of the message. False if the store failed. */
static bool s_take_steps (replica_t *self, const purge_t *purge, uint8_t *held, effects_t *effects)
{
    int slot = ring_slot_of (self->ring, purge->partition, ring_self (self->ring));
    for (size_t i = 0; i < purge->tombs.count; i++) {
        const tomb_t *tomb = &purge->tombs.items[i];
        place_t place = place_of (self->settings.partitions, tomb->key);
        bool fine = false;
        if (place.partition == purge->partition && (slot >= 0 || purge->step == PURGE_CLEAR) &&
            s_take_step (self, (purge_step_t) purge->step, place, slot, tomb, &fine, effects) !=
                STORE_OK)
            return false;
        held[i] = fine;
    }
    return true;
}

void tombstones_purge (replica_t *self, const message_t *message, effects_t *effects)
{
    const purge_t *purge = &message->purge;
    if (s_is_late (self, message))
        return;
    message_t *reply = message_new (MESSAGE_purge_reply);
    reply->purge_reply.request = purge->request;
    reply->purge_reply.result = RESULT_REFUSED;
    if (s_may (self, purge) && (purge->step != PURGE_CLEAR || s_is_quiet (self, purge)) &&
        store_afford (self->store, purge->tombs.count * STEP_BYTES) == STORE_OK) {
        uint8_t *held = memory_new (purge->tombs.count, 1);
        reply->purge_reply.result = RESULT_STORED;
        reply->purge_reply.held = bytes_own (held, purge->tombs.count);
        replica_note_time (self, &self->tombstones.step_us, purge->partition);
        if (!s_take_steps (self, purge, held, effects)) {
            message_destroy (&reply);
            replica_halt (self, effects);
            return;
        }
    }
    commit_queue_add (&self->flushes, message->from, &reply, true);
}

/* ---- the search ---- */

/*  A walk over a partition for those that are old enough. */
typedef struct {
    bytes_t after;      /* it begins behind this key, unless it is empty */
    uint64_t before_ms; /* wall clock: those first seen by then are old enough */
    uint64_t wall_ms;
    tomb_list_t *tombs;
    uint64_t oldest_ms;   /* of the others */
    name_list_t misdated; /* keys; owned */
    name_list_t changing; /* likewise: RECORD_WIDE keys that changed after before_ms */
    uint32_t looked;
    bytes_t last; /* that was looked at; owned */
    bool more;
} search_t;

/*  Whether the clock was wrong when the record was first seen. The record would otherwise be purged
 *  too late, or at once. */
static bool s_is_misdated (const stored_t *header, uint64_t wall_ms)
{
    return header->seen_ms > wall_ms || (header->seen_ms < SET_MS && wall_ms >= SET_MS);
}

static bool s_search_one (void *argument, place_t place, const stored_t *header)
{
    search_t *search = argument;
    if (search->after.size > 0 && bytes_equal (place.key, search->after))
        return true;
    if (search->looked == AGED_RECORDS || search->tombs->count == LIMIT_TOMBS_COUNT ||
        search->misdated.count == DATED_COUNT || search->changing.count == DATED_COUNT) {
        search->more = true;
        return false;
    }
    search->looked++;
    bytes_clear (&search->last);
    search->last = bytes_copy (place.key.data, place.key.size);
    if (header == NULL || !s_may_go (header))
        return true;
    bool misdated = s_is_misdated (header, search->wall_ms);
    if (misdated)
        search->misdated.items[search->misdated.count++].bytes =
            bytes_copy (place.key.data, place.key.size);
    if (misdated || header->seen_ms > search->before_ms) {
        uint64_t seen_ms = misdated ? search->wall_ms : header->seen_ms;
        if (header->live > 0)
            search->changing.items[search->changing.count++].bytes =
                bytes_copy (place.key.data, place.key.size);
        if (seen_ms < search->oldest_ms)
            search->oldest_ms = seen_ms;
        return true;
    }
    search->tombs->items[search->tombs->count++] =
        (tomb_t){.key = bytes_copy (place.key.data, place.key.size), .hash = header->hash};
    return true;
}

/*  Sets the first-seen time of these records to `wall_ms`; if that is 0, removes their marks. Frees
 *  the list. STORE_OK or STORE_FAILED. */
static int s_write_anew (replica_t *self, name_list_t *keys, uint64_t wall_ms)
{
    int rc = STORE_OK;
    for (size_t i = 0; i < keys->count; i++) {
        stored_t record;
        place_t place = place_of (self->settings.partitions, keys->items[i].bytes);
        if (rc != STORE_FAILED)
            rc = records_load (&self->records, place, &record);
        if (rc == STORE_OK) /* the next read reports a damaged record */
            rc = wall_ms > 0 ? records_date (&self->records, place, &record, wall_ms)
                             : records_mark (&self->records, place, &record, false);
        bytes_clear (&keys->items[i].bytes);
    }
    free (keys->items);
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

/*  Finds the context entries of busy keys that may be dropped. STORE_OK or STORE_FAILED. */
static int s_look_at_changing (replica_t *self, search_t *search)
{
    int rc = STORE_OK;
    size_t dots = 0;
    for (size_t i = 0; i < search->changing.count; i++) {
        stored_t record;
        object_t object = {.siblings = {NULL, 0}};
        bytes_t key = search->changing.items[i].bytes;
        place_t place = place_of (self->settings.partitions, key);
        if (rc != STORE_FAILED)
            rc = records_load (&self->records, place, &record);
        if (rc == STORE_OK && dots < LIMIT_IDLE_ROUND && search->tombs->count < LIMIT_TOMBS_COUNT &&
            object_decode (record.object, &object) == 0) {
            tomb_t tomb = {.hash = 0};
            uint64_t age_ms =
                compaction_look (&self->compaction, place, &object,
                                 self->settings.grace_s * 1000000, self->now_us, &tomb.idle) /
                1000;
            if (search->wall_ms - age_ms < search->oldest_ms)
                search->oldest_ms = search->wall_ms - age_ms;
            dots += tomb.idle.count;
            if (tomb.idle.count > 0) {
                tomb.key = bytes_copy (key.data, key.size);
                search->tombs->items[search->tombs->count++] = tomb;
            }
        }
        object_clear (&object);
        bytes_clear (&search->changing.items[i].bytes);
    }
    free (search->changing.items);
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

/*  Whether this node purges the partition, and tombstones may be old enough. A due time beyond the
 *  grace period comes from a clock that was ahead, and is ignored. */
static bool s_is_due (const replica_t *self, uint32_t partition, uint64_t wall_ms)
{
    const census_t *census = &self->records.census[partition];
    bool old_enough =
        census->due_ms <= wall_ms || census->due_ms - wall_ms > self->settings.grace_s * 1000;
    return census->tombstones + census->wide > 0 && old_enough &&
           ring_first (self->ring, partition) == ring_self (self->ring) &&
           ring_calm (self->ring, partition);
}

/*  The next partition from this one on with any; the number of partitions when there is none. */
static uint32_t s_next (const replica_t *self, uint32_t partition, uint64_t wall_ms)
{
    uint32_t partitions = self->records.merkle.partitions;
    while (partition < partitions && !s_is_due (self, partition, wall_ms))
        partition++;
    return partition;
}

/*  Searches on in a partition, and says where to go on. STORE_OK or STORE_FAILED. */
static int s_search (replica_t *self, uint32_t partition, bytes_t after, uint64_t wall_ms,
                     aged_reply_t *reply)
{
    const merkle_t *merkle = &self->records.merkle;
    uint64_t grace_ms = self->settings.grace_s * 1000;
    search_t search = {.after = after,
                       .before_ms = wall_ms > grace_ms ? wall_ms - grace_ms : 0,
                       .wall_ms = wall_ms,
                       .misdated.items = memory_new (DATED_COUNT, sizeof (name_t)),
                       .changing.items = memory_new (DATED_COUNT, sizeof (name_t)),
                       .tombs = &reply->tombs,
                       .oldest_ms = after.size > 0 ? self->tombstones.oldest_ms : UINT64_MAX};
    reply->partition = partition;
    reply->tombs.items = memory_new (LIMIT_TOMBS_COUNT, sizeof *reply->tombs.items);
    int rc = records_visit (
        &self->records,
        after.size > 0 ? hash_bytes (after) : merkle_first (merkle->partitions, partition, 0, 0),
        merkle_first (merkle->partitions, partition, 0, 1) - 1, s_search_one, &search);
    if (s_write_anew (self, &search.misdated, wall_ms) != STORE_OK ||
        s_look_at_changing (self, &search) != STORE_OK)
        rc = STORE_FAILED;
    if (reply->tombs.count > 0)
        search.oldest_ms = 0; /* the search stays due until they are gone */
    self->tombstones.oldest_ms = search.oldest_ms;
    reply->looked = search.looked;
    reply->next = partition;
    if (search.more) {
        reply->after = search.last;
        return rc;
    }
    bytes_clear (&search.last);
    bool later = search.oldest_ms > 0 && search.oldest_ms < UINT64_MAX;
    self->records.census[partition].due_ms = later ? search.oldest_ms + grace_ms : 0;
    uint32_t next = s_next (self, partition + 1, wall_ms);
    reply->ended = next == merkle->partitions;
    reply->next = reply->ended ? 0 : next;
    return rc;
}

void tombstones_aged (replica_t *self, const event_t *event, effects_t *effects)
{
    const aged_t *aged = &event->message->aged;
    message_t *message = message_new (MESSAGE_aged_reply);
    aged_reply_t *reply = &message->aged_reply;
    reply->request = aged->request;
    reply->ended = true;
    bool ready = self->ring != NULL && self->records.counted &&
                 self->records.tombstones + self->records.wide > 0;
    uint32_t at =
        ready ? s_next (self, aged->partition, event->wall_ms) : self->records.merkle.partitions;
    if (at < self->records.merkle.partitions) {
        bytes_t after = at == aged->partition ? aged->after : bytes_view (NULL, 0);
        reply->ended = false;
        if (s_search (self, at, after, event->wall_ms, reply) != STORE_OK) {
            message_destroy (&message);
            replica_halt (self, effects);
            return;
        }
    }
    effects_send (effects, event->message->from, &message);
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

typedef struct {
    name_list_t keys; /* with the mark; owned */
    uint32_t looked;
    uint64_t last; /* hash that was looked at */
    bool more;
} marked_t;

static bool s_find_marked (void *argument, place_t place, const stored_t *header)
{
    marked_t *marked = argument;
    if (marked->keys.count == UNMARKED_COUNT ||
        (marked->looked >= AGED_RECORDS && marked->last != place.hash)) {
        marked->more = true;
        return false;
    }
    marked->looked++;
    marked->last = place.hash;
    if (header != NULL && (header->flags & RECORD_STABLE))
        marked->keys.items[marked->keys.count++].bytes =
            bytes_copy (place.key.data, place.key.size);
    return true;
}

/*  The next slice of the partition that is being walked. */
static int s_unmark_some (replica_t *self)
{
    tombstones_t *purges = &self->tombstones;
    const merkle_t *merkle = &self->records.merkle;
    uint64_t first = purges->walked_hash;
    if (first == 0)
        first = merkle_first (merkle->partitions, purges->walked, 0, 0);
    marked_t marked = {.keys.items = memory_new (UNMARKED_COUNT, sizeof *marked.keys.items),
                       .last = first};
    int found = records_visit (&self->records, first,
                               merkle_first (merkle->partitions, purges->walked, 0, 1) - 1,
                               s_find_marked, &marked);
    int rc = s_write_anew (self, &marked.keys, 0);
    rc = found == STORE_OK ? rc : found;
    purges->walked_hash = marked.last;
    if (marked.more || rc != STORE_OK)
        return rc;
    census_t *census = &self->records.census[purges->walked];
    self->records.stable -= census->stable; /* of records that are damaged, and cannot be read */
    census->stable = 0;
    purges->walking = false;
    return rc;
}

bool tombstones_due (const replica_t *self, uint64_t *wake_us)
{
    const tombstones_t *purges = &self->tombstones;
    if (self->ring == NULL || !self->records.counted || self->records.stable == 0)
        return false;
    if (!purges->walking && self->now_us < purges->look_us && purges->look_us < *wake_us)
        *wake_us = purges->look_us;
    return purges->walking || self->now_us >= purges->look_us;
}

int tombstones_walk (replica_t *self)
{
    tombstones_t *purges = &self->tombstones;
    if (!purges->walking) {
        uint32_t partition = 0, partitions = self->records.merkle.partitions;
        while (partition < partitions && !s_is_over (self, partition))
            partition++;
        purges->walking = partition < partitions;
        purges->walked = partition;
        purges->walked_hash = 0;
        if (!purges->walking)
            purges->look_us = self->now_us + LOOK_US;
    }
    return purges->walking ? s_unmark_some (self) : STORE_OK;
}

void tombstones_clear (tombstones_t *self)
{
    free (self->step_us);
    free (self->moved_us);
    free (self->prepared);
    *self = (tombstones_t){0};
}
