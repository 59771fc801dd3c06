/*  hints.c - see hints.h. */
#include "hints.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "actors/replica/write/minter.h"
#include "core/hash.h"
#include "messages/minmax.h"
#include "store/walk.h"

#define WALK_RECORDS 64u /* a slice: about a millisecond where they are not in the cache */
constexpr uint64_t SLOT_BYTES = 3; /* of a key: the partition and the slot */
#define ROOM_PART 8u               /* the limit counts as lifted when an eighth is free */

void hints_init (hints_t *self, store_t *store, uint64_t max_bytes)
{
    memset (self, 0, sizeof *self);
    self->store = store;
    self->max = max_bytes;
    self->oldest_ms = self->found_ms = UINT64_MAX;
    buffer_init (&self->buffer, LIMIT_STATE_BYTES + RECORD_HEADER_BYTES);
}

void hints_clear (hints_t *self)
{
    bytes_clear (&self->cursor);
    buffer_clear (&self->buffer);
    free (self->actors);
    self->actors = NULL;
    hint_tally_clear (&self->tally);
}

/* ---- counts ---- */

static uint64_t s_bytes (bytes_t key, const stored_t *record)
{
    return key.size + RECORD_HEADER_BYTES + record->bytes;
}

/*  Whether the census has passed the key. If so, each change must update the counts. */
static bool s_passed (const hints_t *self, bytes_t key)
{
    return self->counted || bytes_compare (key, self->cursor) <= 0;
}

/*  A hint's slot; any for a damaged key. */
static slot_id_t s_slot (bytes_t key)
{
    if (key.size < SLOT_BYTES)
        return (slot_id_t){0};
    return (slot_id_t){(uint32_t) bytes_read_number (key.data, SLOT_BYTES - 1),
                       key.data[SLOT_BYTES - 1] % LIMIT_N};
}

static unsigned s_block (bytes_t key)
{
    return s_slot (key).slot / LIMIT_REGION_REPLICAS;
}

static void s_note_slot (hints_t *self, bytes_t key)
{
    slot_id_t id = s_slot (key);
    self->slots[id.partition % HINTS_SLOT_SETS] |= (uint16_t) (1u << id.slot);
}

bool hints_may_have (const hints_t *self, uint32_t partition, uint8_t slot)
{
    return !self->counted ||
           (self->count > 0 && (self->slots[partition % HINTS_SLOT_SETS] >> slot & 1));
}

static void s_note_age (hints_t *self, uint64_t seen_ms)
{
    if (seen_ms < self->oldest_ms)
        self->oldest_ms = seen_ms;
    if (seen_ms < self->found_ms)
        self->found_ms = seen_ms;
}

static bool s_walk_one (void *argument, bytes_t key, bytes_t value)
{
    hints_t *self = argument;
    stored_t record;
    bool whole = record_decode_header (value, &record, NULL) == 0;
    s_note_slot (self, key);
    if (!self->counted) {
        self->count++;
        self->blocks[s_block (key)]++;
        self->bytes += s_bytes (key, &record);
        hint_tally_add (&self->tally, s_slot (key), record.seen_ms);
    }
    if (whole && record.seen_ms < self->found_ms)
        self->found_ms = record.seen_ms;
    return true;
}

uint64_t hints_due_us (const hints_t *self)
{
    return !self->counted || self->walking || self->oldest_gone ? 0 : UINT64_MAX;
}

int hints_walk (hints_t *self, budget_t *budget, uint64_t now_us)
{
    if (!self->walking) {
        bytes_clear (&self->cursor);
        self->walking = true;
        self->oldest_gone = false;
        self->found_ms = UINT64_MAX;
        self->walked_us = now_us;
    }
    bool ended;
    int rc = walk_slice (self->store, STORE_HINTS, &self->cursor, WALK_RECORDS, s_walk_one, self,
                         &ended);
    if (!ended)
        return rc;
    budget_spend (budget, ACCOUNT_HINTS, now_us - self->walked_us, now_us);
    self->walking = false;
    self->sole += !self->counted && self->count > 0;
    self->counted = true;
    self->oldest_ms = self->count > 0 ? self->found_ms : UINT64_MAX;
    return rc;
}

uint64_t hints_oldest_s (const hints_t *self, uint64_t wall_ms)
{
    return self->oldest_ms < wall_ms ? (wall_ms - self->oldest_ms) / 1000 : 0;
}

uint64_t hints_block_ms (const hints_t *self, unsigned block, uint64_t wall_ms)
{
    uint64_t since_ms = MAX_OF (self->block_ms[block], self->oldest_ms);
    if (self->counted && (self->blocks[block] == 0 || self->count == 0))
        return 0;
    return since_ms < wall_ms ? wall_ms - since_ms : 1;
}

/* ---- one hint ---- */

int hints_load (hints_t *self, place_t place, uint8_t slot, stored_t *record)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    bytes_t value;
    memset (record, 0, sizeof *record);
    int rc =
        store_get (self->store, STORE_HINTS,
                   record_hint_key (data, place.partition, slot, place.hash, place.key), &value);
    if (rc != STORE_OK)
        return rc;
    return record_decode (value, record, NULL) == 0 ? STORE_OK : RECORDS_DAMAGED;
}

int hints_has (hints_t *self, place_t place, uint8_t n, bool *has)
{
    int rc = STORE_ABSENT;
    for (uint8_t slot = 0; slot < n && rc == STORE_ABSENT; slot++) {
        stored_t record;
        if (hints_may_have (self, place.partition, slot))
            rc = hints_load (self, place, slot, &record);
    }
    *has = rc != STORE_ABSENT;
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

int hints_probe (hints_t *self, place_t place, uint8_t n)
{
    int rc = STORE_OK;
    for (uint8_t slot = 0; slot < n; slot++) {
        if (!hints_may_have (self, place.partition, slot))
            continue;
        uint8_t data[RECORD_HINT_KEY_BYTES];
        bytes_t key = record_hint_key (data, place.partition, slot, place.hash, place.key);
        if (store_probe (self->store, STORE_HINTS, key) == STORE_COLD)
            rc = STORE_COLD;
    }
    return rc;
}

/*  Whether enough is free that the next hints will probably fit. */
static bool s_has_room (const hints_t *self)
{
    return self->bytes <= self->max - self->max / ROOM_PART;
}

/*  Writes the record that is in the buffer, unless that would pass the limit. */
static int s_put (hints_t *self, bytes_t key, const stored_t *record, const stored_t *before)
{
    bool existed = before->object.size > 0;
    uint64_t now = s_bytes (key, record);
    uint64_t then = existed ? s_bytes (key, before) : 0;
    if (now > then && self->bytes + (now - then) > self->max) {
        self->refused = true;
        self->refusals++;
        return HINTS_FULL;
    }
    int rc = store_put (self->store, STORE_HINTS, key, buffer_view (&self->buffer));
    if (rc != STORE_OK)
        return rc;
    if (self->counted && self->count == 0)
        memset (self->slots, 0, sizeof self->slots);
    s_note_slot (self, key);
    if (s_passed (self, key)) {
        self->count += !existed;
        if (!existed && self->blocks[s_block (key)]++ == 0 && self->counted)
            self->block_ms[s_block (key)] = record->seen_ms;
        self->bytes += now - then;
        if (!existed)
            hint_tally_add (&self->tally, s_slot (key), record->seen_ms);
    }
    self->stored += !existed;
    s_note_age (self, record->seen_ms);
    return STORE_OK;
}

int hints_save (hints_t *self, place_t place, uint8_t slot, const object_t *object,
                const stored_t *before, uint64_t wall_ms, bytes_t *state)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    bytes_t key = record_hint_key (data, place.partition, slot, place.hash, place.key);
    stored_t record;
    if (records_encode (object, &self->buffer, &record) != 0)
        return STORE_FAILED;
    record.seen_ms = before->object.size > 0 ? before->seen_ms : wall_ms;
    record_head (&record, self->buffer.data);
    int rc = s_put (self, key, &record, before);
    if (rc == STORE_OK && state != NULL)
        *state = buffer_share (&self->buffer, RECORD_HEADER_BYTES);
    buffer_trim (&self->buffer);
    return rc;
}

bool hints_full (const hints_t *self)
{
    return self->refused && !s_has_room (self);
}

/* ---- actors ---- */

static hint_actor_t *s_bucket (hints_t *self, uint64_t hash, uint8_t slot)
{
    /* The top bits of a hash are the partition, so a multiplication mixes all bits (Knuth 6.4). */
    uint64_t spread = (hash ^ slot) * 0x9e3779b97f4a7c15u;
    return &self->actors[(spread >> 32) % HINTS_ACTOR_BUCKETS * HINTS_ACTOR_WAYS];
}

static hint_actor_t *s_find_actor (hint_actor_t *bucket, uint64_t hash, uint8_t slot)
{
    for (unsigned i = 0; i < HINTS_ACTOR_WAYS; i++)
        if (bucket[i].actor != 0 && bucket[i].hash == hash && bucket[i].slot == slot)
            return &bucket[i];
    return NULL;
}

hint_actor_t *hints_actor (hints_t *self, place_t place, uint8_t slot, bool fresh, rng_t *rng)
{
    if (self->actors == NULL)
        self->actors = memory_new (HINTS_ACTOR_BUCKETS * HINTS_ACTOR_WAYS, sizeof *self->actors);
    hint_actor_t *bucket = s_bucket (self, place.hash, slot);
    hint_actor_t *found = s_find_actor (bucket, place.hash, slot);
    if (found != NULL && !fresh)
        return found;
    hint_actor_t *last = found != NULL ? found : &bucket[HINTS_ACTOR_WAYS - 1];
    memmove (bucket + 1, bucket, (size_t) (last - bucket) * sizeof *bucket);
    *bucket = (hint_actor_t){
        .hash = place.hash, .slot = slot, .actor = minter_brand (minter_draw (rng), self->brand)};
    return bucket;
}

static void s_forget_actor (hints_t *self, uint64_t hash, uint8_t slot)
{
    if (self->actors == NULL)
        return;
    hint_actor_t *found = s_find_actor (s_bucket (self, hash, slot), hash, slot);
    if (found != NULL)
        found->actor = 0;
}

/* ---- for the handoff ---- */

typedef struct {
    const hint_page_t *page;
    hint_list_t *hints;
    uint32_t limit;
    uint32_t partitions;
    size_t bytes;
    damaged_hints_t *damaged;
} paging_t;

bool hints_place (bytes_t key, uint32_t partitions, place_t *place, uint8_t *slot)
{
    uint32_t partition;
    if (record_hint_place (key, &partition, slot, &place->key) != 0)
        return false;
    *place = place_of (partitions, place->key);
    uint8_t data[RECORD_HINT_KEY_BYTES];
    return bytes_equal (key,
                        record_hint_key (data, place->partition, *slot, place->hash, place->key));
}

static void s_pass_over (damaged_hints_t *damaged, bytes_t key)
{
    if (damaged->count < HINTS_DAMAGED_COUNT)
        damaged->keys[damaged->count++] = bytes_copy (key.data, key.size);
}

static bool s_page_one (void *argument, bytes_t key, bytes_t value)
{
    paging_t *paging = argument;
    hint_list_t *hints = paging->hints;
    place_t place;
    uint8_t slot;
    stored_t record;
    if (!hints_place (key, paging->partitions, &place, &slot) ||
        record_decode (value, &record, NULL) != 0) {
        s_pass_over (paging->damaged, key);
        return true;
    }
    uint32_t partition = place.partition;
    bytes_t name = place.key;
    const hint_page_t *page = paging->page;
    if (partition == page->partition && slot == page->slot && bytes_equal (name, page->after))
        return true;
    const hint_id_t *first = &hints->items[0].id;
    if (hints->count > 0 && (first->partition != partition || first->slot != slot))
        return false;
    hints->items[hints->count++] =
        (hint_t){.id = {.partition = partition,
                        .slot = slot,
                        .key = bytes_copy (name.data, name.size),
                        .hash = record.hash},
                 .state = bytes_copy (record.object.data, record.object.size)};
    paging->bytes += record.object.size;
    return hints->count < paging->limit && paging->bytes < LIMIT_HINTS_BATCH_BYTES;
}

int hints_page (hints_t *self, uint32_t partitions, const hint_page_t *page,
                hint_page_reply_t *reply, damaged_hints_t *damaged)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    uint64_t hash = page->after.size > 0 ? hash_bytes (page->after) : 0;
    bytes_t first = record_hint_key (data, page->partition, page->slot, hash, page->after);
    if (page->after.size == 0)
        first.size = SLOT_BYTES;
    paging_t paging = {.page = page,
                       .hints = &reply->hints,
                       .limit = page->limit,
                       .partitions = partitions,
                       .damaged = damaged};
    if (paging.limit == 0 || paging.limit > LIMIT_HINTS_COUNT)
        paging.limit = LIMIT_HINTS_COUNT;
    reply->hints.items = memory_new (paging.limit, sizeof *reply->hints.items);
    bytes_t end = bytes_view (NULL, 0);
    int rc = store_try_scan (self->store, STORE_HINTS, first, end, 0, s_page_one, &paging);
    /* The scan has stopped at the first cold value, and the others can be read beside it. */
    const walk_extent_t extent = {paging.limit + 1, LIMIT_HINTS_BATCH_BYTES, SLOT_BYTES};
    if (rc == STORE_COLD &&
        walk_probe (self->store, STORE_HINTS, first, end, &extent) == STORE_FAILED)
        rc = STORE_FAILED;
    reply->left = self->count;
    return rc;
}

/*  Deletes a hint. `record` is its header, or empty if that is damaged. */
static int s_delete (hints_t *self, bytes_t key, const stored_t *record)
{
    int rc = store_delete (self->store, STORE_HINTS, key);
    if (rc != STORE_OK)
        return rc;
    if (s_passed (self, key)) {
        uint64_t bytes = s_bytes (key, record);
        self->count -= self->count > 0;
        self->blocks[s_block (key)] -= self->blocks[s_block (key)] > 0;
        self->bytes -= MIN_OF (bytes, self->bytes);
        self->refused = self->refused && !s_has_room (self);
        hint_tally_remove (&self->tally, s_slot (key), record->seen_ms);
    }
    if (record->seen_ms <= self->oldest_ms || (self->walking && record->seen_ms <= self->found_ms))
        self->oldest_gone = true;
    if (self->counted && self->count == 0) {
        self->oldest_gone = false;
        self->oldest_ms = UINT64_MAX;
        hint_tally_clear (&self->tally);
    }
    return STORE_OK;
}

int hints_discard (hints_t *self, bytes_t key)
{
    bytes_t value;
    int rc = store_get (self->store, STORE_HINTS, key, &value);
    if (rc != STORE_OK)
        return rc == STORE_ABSENT ? STORE_OK : rc;
    stored_t record;
    /* A hint with a damaged header is deleted too. */
    (void) record_decode_header (value, &record, NULL);
    self->sole++;
    return s_delete (self, key, &record);
}

int hints_remake (hints_t *self, records_t *records, place_t place, uint8_t slot)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    /* The hint's age is lost, so it gets that of the oldest hint, or else of its last write. */
    uint64_t seen_ms = self->oldest_ms;
    int rc =
        hints_discard (self, record_hint_key (data, place.partition, slot, place.hash, place.key));
    if (rc != STORE_OK)
        return rc;
    s_forget_actor (self, place.hash, slot);
    bytes_t all = {0};
    for (uint8_t other = 0; other < LIMIT_N && rc != STORE_FAILED; other++) {
        stored_t copy;
        rc = other == slot ? records_load (records, place, &copy)
                           : hints_load (self, place, other, &copy);
        bytes_t more = rc == STORE_OK ? object_merge_states (all, copy.object) : (bytes_t){0};
        if (more.size > 0) {
            bytes_clear (&all);
            all = more;
        }
    }
    object_t object = {0};
    if (rc != STORE_FAILED && all.size > 0 && object_decode (all, &object) == 0)
        rc = hints_save (self, place, slot, &object, &(stored_t){0},
                         seen_ms < UINT64_MAX ? seen_ms : object_hlc (&object) >> 16, NULL);
    object_clear (&object);
    bytes_clear (&all);
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

int hints_set_damaged (hints_t *self, place_t place, uint8_t slot, rng_t *rng)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    bytes_t key = record_hint_key (data, place.partition, slot, place.hash, place.key), value;
    int rc = store_get (self->store, STORE_HINTS, key, &value);
    if (rc != STORE_OK)
        return rc == STORE_ABSENT ? STORE_OK : rc;
    static const stored_t none = {.live = 0};
    uint64_t seen_ms = self->oldest_ms;
    hint_actor_t *own = hints_actor (self, place, slot, true, rng);
    bytes_t left = bytes_copy (value.data, value.size);
    object_t damaged;
    object_make_damaged (left, (dot_t){.actor = own->actor, .counter = ++own->counter}, &damaged);
    rc = hints_discard (self, key);
    uint64_t max = self->max;
    self->max = UINT64_MAX; /* it replaces a hint, so the limit does not apply */
    if (rc == STORE_OK)
        rc = hints_save (self, place, slot, &damaged, &none, seen_ms, NULL);
    self->max = max;
    object_clear (&damaged);
    bytes_clear (&left);
    return rc;
}

int hints_drop (hints_t *self, place_t place, const hint_id_t *id)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    bytes_t key = record_hint_key (data, place.partition, id->slot, place.hash, id->key);
    bytes_t value;
    int rc = store_get (self->store, STORE_HINTS, key, &value);
    if (rc != STORE_OK)
        return rc == STORE_ABSENT ? STORE_OK : rc;
    stored_t record;
    if (record_decode_header (value, &record, NULL) != 0 || record.hash != id->hash)
        return STORE_OK;
    rc = store_afford (self->store, record.bytes);
    if (rc != STORE_OK)
        return rc == STORE_FULL ? STORE_OK : rc; /* it is delivered again */
    rc = s_delete (self, key, &record);
    if (rc != STORE_OK)
        return rc;
    s_forget_actor (self, place.hash, id->slot);
    self->delivered++;
    return STORE_OK;
}
