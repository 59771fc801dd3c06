/*  parking.c - see parking.h. */
#include "parking.h"

#include <stdlib.h>

#include "merged_read.h"
#include "messages/memory.h"
#include "read_answer.h"

#define BUCKETS_COUNT 1024u
constexpr uint64_t SWEEP_US = 1'000'000;
constexpr uint64_t STOOD_STILL_US = 3'000'000; /* between two sweeps */

typedef struct parked {
    struct parked *next;
    message_t *message; /* The parked message, which is owned. */
    uint64_t since_us;
    size_t bytes;
} parked_t;

/*  A lane stays until its read has ended, even if all its messages were dropped. */
typedef struct lane {
    struct lane *next;   /* The next lane in the same bucket. */
    struct lane *behind; /* The next lane in the queue of bulk lanes. */
    bool bulk;
    uint64_t read_id;
    parked_t *first;
    parked_t *last;
    unsigned tries; /* How often the lane's first message was tried. */
} lane_t;

/* ---- what a message reads ---- */

typedef struct {
    bytes_t key;
    uint8_t slot;
    bool hint;
    bool gathers;     /* The message reads all states of the key (merged_read.h). */
    size_t put_bytes; /* About how many bytes the message writes, or 0 if it writes nothing. */
    bool hot;         /* a client reads the record */
    bool digest;      /* The read accepts the record's hash in place of its state. */
    bool large;       /* The read's coordinator expects a large record. */
} need_t;

/*  Returns false for a message that is not about one key. */
static bool s_need (const message_t *message, need_t *need)
{
    const read_t *read = &message->read;
    const mint_t *mint = &message->mint;
    const dry_mint_t *dry = &message->dry_mint;
    const replicate_t *replicate = &message->replicate;
    if (message->type == MESSAGE_read)
        *need = (need_t){.key = read->key,
                         .slot = read->slot,
                         .hint = read->hint,
                         .gathers = read->whole,
                         .hot = !read->hint && !read->bulk,
                         .digest = read->digest,
                         .large = read->large};
    else if (message->type == MESSAGE_mint)
        *need = (need_t){.key = mint->key,
                         .slot = mint->slot,
                         .hint = mint->hint,
                         .gathers = true,
                         .put_bytes = mint->value.size + RECORD_VERSIONS_BYTES};
    else if (message->type == MESSAGE_dry_mint && dry->accept_until_us != 0)
        *need = (need_t){.key = dry->mint.key,
                         .slot = dry->mint.slot,
                         .put_bytes = 2 * dry->mint.found.size + dry->mint.value.size +
                                      RECORD_VERSIONS_BYTES};
    else if (message->type == MESSAGE_replicate)
        *need = (need_t){.key = replicate->key,
                         .slot = replicate->slot,
                         .hint = replicate->hint,
                         .put_bytes = replicate->state.size + RECORD_HEADER_BYTES};
    else
        return false;
    return true;
}

/*  Probes the state that the step reads first as the last one, so that its get needs no search. If
 *  the store has failed, the step finds that. */
static bool s_is_cold (replica_t *self, const need_t *need, place_t place)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    bool cold = false, gathers = need->gathers && merged_read_is_due (self, need->hint);
    self->probed_digest = 0;
    if ((self->headers_first || need->large) && need->digest && need->hot && !gathers) {
        int rc = read_answer_probe (self, place);
        if (rc == STORE_OK || rc == STORE_COLD)
            return rc == STORE_COLD;
    }
    for (uint8_t slot = 0; gathers && slot < ring_identity (self->ring)->n; slot++) {
        bytes_t key = record_hint_key (data, place.partition, slot, place.hash, place.key);
        if ((!need->hint || slot != need->slot) &&
            hints_may_have (&self->hints, place.partition, slot))
            cold = store_probe (self->store, STORE_HINTS, key) == STORE_COLD || cold;
    }
    if (gathers && need->hint)
        cold = records_probe (&self->records, place) == STORE_COLD || cold;
    bytes_t key = need->hint
                      ? record_hint_key (data, place.partition, need->slot, place.hash, place.key)
                      : record_key (data, place.partition, place.hash, place.key);
    if (need->hot)
        return store_probe_hot (self->store, key) == STORE_COLD || cold;
    store_database_t database = need->hint ? STORE_HINTS : STORE_DATA;
    return store_probe_put (self->store, database, key, need->put_bytes) == STORE_COLD || cold;
}

/*  Loads what the step reads beside the record into the processor's cache, while the probe runs. */
static void s_prefetch (const replica_t *self, const need_t *need, place_t place)
{
    uint32_t partition = place.partition;
    unflushed_prefetch (&self->records.unflushed, place.hash);
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++)
        __builtin_prefetch (&ring_slot (self->ring, partition, slot)->version);
    if (need->put_bytes == 0)
        return;
    __builtin_prefetch (&self->records.census[partition].counts[0], 1);
    __builtin_prefetch (&self->records.census[partition].counts[DELTA_COUNTS - 1], 1);
    due_prefetch (&self->records.due, partition, place.hash);
}

/* ---- lanes ---- */

/*  The link to the lane with that read id; if there is none, the end of its bucket. */
static lane_t **s_link (const parking_t *self, uint64_t read_id)
{
    lane_t **link = &self->buckets[read_id % BUCKETS_COUNT];
    while (*link != NULL && (*link)->read_id != read_id)
        link = &(*link)->next;
    return link;
}

static lane_t *s_lane_new (parking_t *self, uint64_t read_id)
{
    if (self->buckets == NULL)
        self->buckets = memory_new (BUCKETS_COUNT, sizeof (lane_t *));
    lane_t *lane = *s_link (self, read_id) = memory_new (1, sizeof *lane);
    lane->read_id = read_id;
    self->lanes++;
    return lane;
}

static void s_lane_destroy (parking_t *self, lane_t *lane)
{
    *s_link (self, lane->read_id) = lane->next;
    self->lanes--;
    free (lane);
}

static void s_queue (parking_t *self, lane_t *lane)
{
    *(self->queued != NULL ? &self->last_queued->behind : &self->queued) = lane;
    self->last_queued = lane;
}

/*  Whether the queue waits for this lane alone. */
static bool s_leads_queue (const parking_t *self, const lane_t *lane)
{
    return lane->bulk && self->bulk_lanes == 1;
}

/*  Destroys the open lane. If it led the queue, the next lane of that is opened. */
static void s_close (parking_t *self)
{
    bool bulk = self->open->bulk, led = s_leads_queue (self, self->open);
    s_lane_destroy (self, self->open);
    self->open = led ? self->queued : NULL;
    if (self->open != NULL)
        self->queued = self->open->behind;
    else
        self->bulk_lanes -= bulk;
}

static message_t *s_take (parking_t *self, lane_t *lane)
{
    parked_t *parked = lane->first;
    message_t *message = parked->message;
    lane->first = parked->next;
    lane->tries = 0;
    self->count--;
    self->bytes -= parked->bytes;
    free (parked);
    return message;
}

/*  Drops the lane's messages that came before `before_us`. */
static void s_drop (parking_t *self, lane_t *lane, uint64_t before_us)
{
    while (lane->first != NULL && lane->first->since_us < before_us) {
        message_t *message = s_take (self, lane);
        message_destroy (&message);
        self->lost++;
    }
}

static uint64_t s_overdue_us (const replica_t *replica)
{
    const uint64_t max_us = LIMIT_PARKED_MS * 1000ull;
    return replica->now_us > max_us ? replica->now_us - max_us : 0;
}

void parking_clear (parking_t *self)
{
    for (size_t i = 0; i < BUCKETS_COUNT && self->lanes > 0; i++)
        for (lane_t *lane = self->buckets[i], *next; lane != NULL; lane = next) {
            next = lane->next;
            s_drop (self, lane, UINT64_MAX);
            s_lane_destroy (self, lane);
        }
    free (self->buckets);
    *self = (parking_t){0};
}

/* ---- messages ---- */

/*  Whether a new bulk lane has to wait in the queue. */
static bool s_must_queue (const replica_t *replica)
{
    const parking_t *self = &replica->parking;
    return self->queued != NULL ||
           (self->bulk_lanes > 0 && budget_has_clients (&replica->budget, replica->now_us));
}

/*  Probes for the lane's first message. */
static bool s_lane_is_cold (replica_t *replica, const lane_t *lane)
{
    need_t need;
    return replica->ring != NULL && lane->first != NULL && s_need (lane->first->message, &need) &&
           s_is_cold (replica, &need, place_of (replica->settings.partitions, need.key));
}

static bool s_add_size (void *bytes, place_t place, const stored_t *header)
{
    (void) place;
    *(size_t *) bytes += header != NULL ? header->bytes : 0;
    return false;
}

/*  Adds the size of the lane's record to `bytes`. If the record's header is not in memory, it notes
 *  the header's page and returns false. */
static bool s_measure (replica_t *replica, const lane_t *lane, size_t *bytes)
{
    need_t need;
    if (lane->first == NULL || !s_need (lane->first->message, &need))
        return false;
    uint64_t hash = place_of (replica->settings.partitions, need.key).hash;
    return records_try_visit (&replica->records, hash, hash, s_add_size, bytes) == STORE_OK;
}

/*  Notes the pages of the lanes that wait behind the open one. A value is only read once its header
 *  has shown that it fits into the budget. */
static void s_look_ahead (replica_t *replica)
{
    size_t bytes = 0;
    s_measure (replica, replica->parking.open, &bytes);
    const lane_t *lane = replica->parking.queued;
    for (unsigned i = 1; i < BUDGET_EXPORT_RECORDS && bytes < BUDGET_EXPORT_BYTES && lane != NULL;
         i++, lane = lane->behind)
        if (s_measure (replica, lane, &bytes) && bytes <= BUDGET_EXPORT_BYTES)
            s_lane_is_cold (replica, lane);
}

void parking_put (replica_t *replica, message_t **message_p)
{
    parking_t *self = &replica->parking;
    need_t need;
    if (replica->ring == NULL || !s_need (*message_p, &need))
        return;
    place_t place = place_of (replica->settings.partitions, need.key);
    uint64_t read_id = place.hash | READ_ID_LANE;
    lane_t *lane = self->lanes > 0 ? *s_link (self, read_id) : NULL;
    s_prefetch (replica, &need, place);
    bool bulk = (*message_p)->type == MESSAGE_read && (*message_p)->read.bulk;
    bool queues = bulk && s_must_queue (replica);
    if (lane == NULL && !queues && !s_is_cold (replica, &need, place))
        return;
    size_t bytes = (*message_p)->frame.size + ((*message_p)->frame.size == 0) * need.put_bytes;
    if (self->count == LIMIT_PARKED_COUNT || self->lanes == LIMIT_PARKED_COUNT ||
        (self->count > 0 && self->bytes + bytes > LIMIT_PARKED_BYTES)) {
        store_forget_noted (replica->store);
        message_destroy (message_p);
        self->lost++;
        return;
    }
    if (lane == NULL) {
        lane = s_lane_new (self, read_id);
        lane->bulk = bulk;
        self->bulk_lanes += bulk && !queues;
        if (queues)
            s_queue (self, lane);
        else
            store_read_ahead (replica->store, read_id);
    }
    parked_t *parked = memory_new (1, sizeof *parked);
    *parked = (parked_t){.message = *message_p, .since_us = replica->now_us, .bytes = bytes};
    *message_p = NULL;
    *(lane->first != NULL ? &lane->last->next : &lane->first) = parked;
    lane->last = parked;
    self->count++;
    self->bytes += bytes;
}

void parking_open (parking_t *self, uint64_t read_id)
{
    self->open = self->lanes > 0 ? *s_link (self, read_id) : NULL;
}

message_t *parking_next (replica_t *replica)
{
    parking_t *self = &replica->parking;
    for (; self->open != NULL; s_close (self)) {
        s_drop (self, self->open, s_overdue_us (replica));
        if (self->open->first != NULL)
            break;
    }
    lane_t *lane = self->open;
    if (lane == NULL)
        return NULL;
    if (++lane->tries == PARKING_TRIES) {
        self->forced++;
        replica->probed_digest = 0;
    } else if (s_lane_is_cold (replica, lane)) {
        if (s_leads_queue (self, lane))
            s_look_ahead (replica);
        self->open = NULL;
        store_read_ahead (replica->store, lane->read_id);
        return NULL;
    }
    self->waited++;
    histogram_add (&self->waits, replica->now_us - lane->first->since_us);
    return s_take (self, lane);
}

void parking_visit (const parking_t *self, parking_visit_fn *visit, void *argument)
{
    for (size_t i = 0; self->count > 0 && i < BUCKETS_COUNT; i++)
        for (const lane_t *lane = self->buckets[i]; lane != NULL; lane = lane->next)
            for (const parked_t *parked = lane->first; parked != NULL; parked = parked->next)
                visit (argument, parked->message, parked->since_us);
}

/* ---- losses ---- */

static void s_tell_losses (parking_t *self, effects_t *effects)
{
    unsigned long long count = self->lost - self->logged;
    self->logged = self->lost;
    if (self->cause == PARKING_STARVED)
        effects_log (effects, LEVEL_WARNING,
                     "the store lacks CPU time for reads, and %llu requests were dropped: stop "
                     "other programs on this machine, or raise the node's CPU limit",
                     count);
    else if (self->cause == PARKING_STOOD_STILL)
        effects_log (effects, LEVEL_WARNING,
                     "the store stood still for seconds, and %llu requests were dropped: find out "
                     "whether the process or its machine was paused, or a write has hung",
                     count);
    else
        effects_log (effects, LEVEL_WARNING,
                     "the disk does not keep up with reads, and %llu requests that waited for it "
                     "were dropped: check the disk, give the node more memory, or add nodes",
                     count);
}

/*  Returns the cause of the losses between two sweeps. */
static parking_cause_t s_find_cause (const parking_sweep_t *before, const parking_sweep_t *now)
{
    uint64_t passed_us = now->at_us - before->at_us;
    if (now->cpu_wait_us > before->cpu_wait_us + passed_us / 2)
        return PARKING_STARVED;
    return passed_us > STOOD_STILL_US ? PARKING_STOOD_STILL : PARKING_SLOW_DISK;
}

static void s_sweep (replica_t *replica)
{
    parking_t *self = &replica->parking;
    for (size_t i = 0; i < BUCKETS_COUNT; i++)
        for (lane_t *lane = self->buckets[i]; lane != NULL; lane = lane->next)
            s_drop (self, lane, s_overdue_us (replica));
    const parking_sweep_t before = self->swept;
    self->swept.at_us = replica->now_us;
    self->swept.cpu_wait_us = self->cpu_wait_us != NULL ? self->cpu_wait_us () : 0;
    if (!before.awaited) /* The thread may have been idle since, so the next sweep judges. */
        return;
    self->swept.lost = self->lost;
    if (self->lost > before.lost)
        self->cause = s_find_cause (&before, &self->swept);
    if (self->lost > self->logged && replica_may_complain (replica))
        s_tell_losses (self, EFFECTS (replica));
}

static bool s_needs_sweeps (const parking_t *self)
{
    return self->count > 0 || self->lost > self->logged;
}

void parking_sweep (replica_t *replica)
{
    parking_t *self = &replica->parking;
    if (s_needs_sweeps (self) && replica->now_us >= self->swept.at_us + SWEEP_US)
        s_sweep (replica);
    self->swept.awaited = s_needs_sweeps (self);
    if (self->swept.awaited)
        effects_wake (EFFECTS (replica), self->swept.at_us + SWEEP_US);
}

void parking_stats (parking_t *self, bool interval_ended, store_stats_reply_t *reply)
{
    if (interval_ended) {
        self->p50_us = histogram_percentile (&self->waits, 50);
        self->p99_us = histogram_percentile (&self->waits, 99);
        self->p999_us = histogram_percentile (&self->waits, 99.9);
        histogram_clear (&self->waits);
    }
    reply->disk_waits = self->waited;
    reply->disk_waiting = self->count;
    reply->disk_stalls = self->forced;
    reply->disk_p50 = self->p50_us;
    reply->disk_p99 = self->p99_us;
    reply->disk_p999 = self->p999_us;
}
