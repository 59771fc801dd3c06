/*  records.c - see records.h. */
#include "records.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/key/counter_fold.h"
#include "core/key/delete_grace.h"
#include "core/hash.h"
#include "core/key/key_expiry.h"
#include "core/key/object_codec.h"
#include "core/ring.h"
#include "store/walk.h"
#include "actors/replica/merkle/census.h"
#include "messages/minmax.h"

constexpr uint64_t LISTED_BYTES = 1 << 18; /* of the states that a slice of a listing reads */
/*  These bits are set in the date of a postponed key, and in few expiry times. If the clocks were
 *  ahead, that date is in the future. So a listing reads the state of each key with such a date. */
#define POSTPONED_BITS 0xffu
#define PURGED_COUNT (1u << 16)

place_t place_of (uint32_t partitions, bytes_t key)
{
    uint64_t hash = hash_bytes (key);
    return (place_t){.partition = ring_partition (partitions, hash), .hash = hash, .key = key};
}

void records_init (records_t *self, store_t *store, uint32_t partitions)
{
    memset (self, 0, sizeof *self);
    self->store = store;
    merkle_init (&self->merkle, partitions);
    due_init (&self->due, partitions);
    self->census = memory_new (partitions, sizeof *self->census);
    self->recount.hashes = memory_new (merkle_width (self->merkle.depth), sizeof (uint64_t));
    self->idle_max = LIMIT_IDLE_COUNT;
    self->shares_max = SIZE_MAX;
    buffer_init (&self->buffer, LIMIT_STATE_BYTES + RECORD_HEADER_BYTES);
}

void records_clear (records_t *self)
{
    bytes_clear (&self->cursor);
    while (self->nearly_full.count > 0)
        bytes_clear (&self->nearly_full.items[--self->nearly_full.count].bytes);
    free (self->nearly_full.items);
    self->nearly_full.items = NULL;
    buffer_clear (&self->buffer);
    merkle_clear (&self->merkle);
    due_clear (&self->due);
    change_log_clear (&self->changes);
    unflushed_clear (&self->unflushed);
    free (self->purged);
    self->purged = NULL;
    free (self->census);
    self->census = NULL;
    free (self->recount.hashes);
    self->recount.hashes = NULL;
}

int records_load (records_t *self, place_t place, stored_t *record)
{
    uint8_t data[RECORD_KEY_BYTES];
    bytes_t value;
    memset (record, 0, sizeof *record);
    unflushed_note_read (&self->unflushed, place.hash);
    int rc = store_get (self->store, STORE_DATA,
                        record_key (data, place.partition, place.hash, place.key), &value);
    if (rc != STORE_OK)
        return rc;
    return record_decode (value, record, NULL) == 0 ? STORE_OK : RECORDS_DAMAGED;
}

/*  Writes the record in the buffer to the open batch, replacing `before` (NULL: there was none). */
static int s_write (records_t *self, place_t place, const stored_t *record, const stored_t *before)
{
    uint8_t data[RECORD_KEY_BYTES];
    bytes_t key = record_key (data, place.partition, place.hash, place.key);
    int rc = store_put (self->store, STORE_DATA, key, buffer_view (&self->buffer));
    if (rc == STORE_OK)
        census_change (self, key, place, before, record);
    return rc;
}

/*  What a record's header needs of the siblings. Those of a large key exceed the processor's cache,
 *  so one pass finds out which further ones are needed. */
typedef struct {
    unsigned kinds;
    uint32_t live;
    bool expires; /* A sibling has an expiry time, or notes that of the key. */
} traits_t;

static traits_t s_find_traits (const object_t *object)
{
    traits_t traits = {0};
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        traits.kinds |= sibling_kind (sibling);
        traits.live += sibling_is (sibling, KINDS_LIVE);
        traits.expires |= sibling->note > 0 || (sibling->ends > 0 && sibling->ends < UINT64_MAX);
    }
    return traits;
}

static int s_encode (const object_t *object, traits_t traits, const encoding_t *known,
                     buffer_t *buffer, stored_t *record)
{
    static const uint8_t room[RECORD_HEADER_BYTES];
    buffer->size = 0;
    if (buffer_append (buffer, room, sizeof room) != 0 ||
        object_codec_encode (object, known->data, buffer) != 0)
        return -1;
    bytes_t encoded = bytes_view (buffer->data + sizeof room, buffer->size - sizeof room);
    *record = (stored_t){
        .flags = (traits.expires && object_ends (object) < UINT64_MAX ? RECORD_ENDS : 0) |
                 (object_typed (object) ? RECORD_TYPED : 0),
        .live = traits.live,
        .hash = known->hash != 0 ? known->hash : hash_bytes (encoded),
        .bytes = (uint32_t) encoded.size,
        .object = encoded};
    return 0;
}

int records_encode (const object_t *object, buffer_t *buffer, stored_t *record)
{
    return s_encode (object, s_find_traits (object), &(encoding_t){0}, buffer, record);
}

bool records_is_wide (const records_t *self, const object_t *object)
{
    return object->context.scopes.count == 0 && object->context.vv.count > self->idle_max &&
           object_idle (object) > self->idle_max;
}

void records_set_time (stored_t *record, const object_t *object, uint64_t seen_ms)
{
    uint64_t key_ms =
        record->live > 0 && (record->flags & RECORD_TYPED) ? key_expiry_first (object) : UINT64_MAX;
    if (key_ms < UINT64_MAX && key_ms <= object_ends (object)) {
        record->flags |= RECORD_ENDS | RECORD_KEY_ENDS;
        record->seen_ms = key_ms;
    } else if (record->flags & RECORD_ENDS)
        record->seen_ms = object_ends (object);
    else if (record->live == 0 || record->flags & RECORD_WIDE)
        record->seen_ms = seen_ms;
}

/*  Returns the last expiry time of what a new tombstone replaces, or UINT64_MAX. */
static uint64_t s_lived_until_ms (records_t *self, place_t place, const stored_t *before,
                                  const stored_t *tombstone)
{
    if (before->object.size == 0) { /* Repair may bring it back just after its purge. */
        bool purged = self->purged != NULL && self->purged[place.hash % PURGED_COUNT] ==
                                                  merkle_key_hash (place.hash, tombstone->hash);
        return purged ? 0 : UINT64_MAX;
    }
    if (!(before->flags & (RECORD_ENDS | RECORD_KEY_ENDS)))
        return UINT64_MAX;
    if (before->live <= 1)
        return before->seen_ms;
    stored_t record;
    object_t object;
    if (records_load (self, place, &record) != STORE_OK ||
        object_decode (record.object, &object) != 0)
        return UINT64_MAX;
    uint64_t last_ms = key_expiry_last (&object, NULL);
    object_clear (&object);
    return last_ms;
}

/*  Dates a key that is dead already by the present time, since a purge needs an old state. */
static void s_postpone (const records_t *self, stored_t *record)
{
    record->postponed = (record->flags & RECORD_KEY_ENDS) && record->seen_ms < self->slowest_ms;
    if (record->postponed)
        record->seen_ms = self->slowest_ms | (record->live > 0 ? POSTPONED_BITS : 0);
}

/*  Makes a tombstone brief if it may be, and dates it or an expiring key by its last change. */
static void s_date_death (records_t *self, place_t place, const stored_t *before,
                          const object_t *object, uint64_t wall_ms, stored_t *record)
{
    uint64_t until_ms = record->live == 0 && self->brief_ms > 0
                            ? s_lived_until_ms (self, place, before, record)
                            : UINT64_MAX;
    uint64_t owed_ms =
        until_ms < UINT64_MAX ? delete_grace_until_ms (object, wall_ms + self->brief_ms) : 0;
    until_ms = MAX_OF (owed_ms, until_ms);
    if (until_ms <= wall_ms + self->brief_ms) {
        record->flags |= RECORD_KEY_ENDS;
        record->seen_ms = until_ms;
    }
    s_postpone (self, record);
}

int records_save_as (records_t *self, place_t place, const object_t *object, encoding_t *encoding,
                     const stored_t *before, uint64_t wall_ms, bytes_t *state)
{
    bool existed = before->object.size > 0;
    stored_t record;
    traits_t traits = s_find_traits (object);
    if (s_encode (object, traits, encoding, &self->buffer, &record) != 0)
        return STORE_FAILED;
    encoding->hash = record.hash;
    bool folds = (record.flags & RECORD_TYPED) && (traits.kinds & KINDS_OF_COUNTERS) &&
                 counter_fold_is_wanted (object, self->shares_max);
    if (record.live > 0 && (folds || records_is_wide (self, object)))
        record.flags |= RECORD_WIDE;
    /* The grace period starts with this exact state, so any change restarts it. */
    bool same = existed && before->seen_ms > 0 && before->hash == record.hash;
    bool may_expire = traits.expires || (traits.kinds & KIND_EXPIRY);
    records_set_time (&record, may_expire ? object : &(object_t){0},
                      same ? before->seen_ms : wall_ms);
    if (encoding->unchanged) {
        record.flags = before->flags & (uint8_t) ~RECORD_STABLE;
        record.live = before->live;
        record.seen_ms = before->seen_ms;
    }
    s_date_death (self, place, before, object, wall_ms, &record);
    record_head (&record, self->buffer.data);
    bool vote = encoding->unchanged || change_log_is_vote (&self->changes, before, object);
    int rc = s_write (self, place, &record, existed ? before : NULL);
    change_log_add (&self->changes, place.key, &record, vote);
    if (rc == STORE_OK && state != NULL)
        *state = buffer_share (&self->buffer, RECORD_HEADER_BYTES);
    buffer_trim (&self->buffer);
    return rc;
}

int records_save (records_t *self, place_t place, const object_t *object, const stored_t *before,
                  uint64_t wall_ms, bytes_t *state)
{
    return records_save_as (self, place, object, &(encoding_t){0}, before, wall_ms, state);
}

/*  Writes a whole record again, with another header. */
static int s_rewrite (records_t *self, place_t place, const stored_t *record,
                      const stored_t *before)
{
    self->buffer.size = 0;
    if (record_encode (record, &self->buffer) != 0)
        return STORE_FAILED;
    int rc = s_write (self, place, record, before);
    buffer_trim (&self->buffer);
    return rc;
}

int records_set_stable (records_t *self, place_t place, const stored_t *before, bool stable)
{
    stored_t record = *before;
    record.flags = (uint8_t) ((before->flags & ~RECORD_STABLE) | (stable ? RECORD_STABLE : 0));
    return s_rewrite (self, place, &record, before);
}

int records_date (records_t *self, place_t place, const stored_t *before, uint64_t seen_ms)
{
    stored_t record = *before;
    record.flags &= (uint8_t) ~RECORD_KEY_ENDS;
    record.seen_ms = seen_ms;
    return s_rewrite (self, place, &record, before);
}

int records_defer (records_t *self, place_t place, const stored_t *before)
{
    stored_t record = *before;
    record.seen_ms = self->slowest_ms;
    return s_rewrite (self, place, &record, before);
}

int records_date_expiry (records_t *self, place_t place, const stored_t *before)
{
    object_t object;
    if (object_decode (before->object, &object) != 0)
        return STORE_OK; /* the next read reports the damage */
    stored_t record = *before;
    record.seen_ms = key_expiry_first (&object);
    object_clear (&object);
    s_postpone (self, &record);
    return record.seen_ms < before->seen_ms ? s_rewrite (self, place, &record, before) : STORE_OK;
}

/*  Writes a live record without the context entries that its siblings do not need. */
static int s_compact (records_t *self, place_t place, const stored_t *before)
{
    object_t object, compact;
    if (object_decode (before->object, &object) != 0)
        return STORE_OK; /* the next read reports the damage */
    object_compact (&object, &compact);
    int rc = records_save (self, place, &compact, before, 0, NULL);
    object_clear (&compact);
    object_clear (&object);
    return rc;
}

int records_purge (records_t *self, place_t place, const stored_t *before)
{
    if (before->live > 0)
        return s_compact (self, place, before);
    if (self->purged == NULL)
        self->purged = memory_new (PURGED_COUNT, sizeof *self->purged);
    self->purged[place.hash % PURGED_COUNT] = merkle_key_hash (place.hash, before->hash);
    uint8_t data[RECORD_KEY_BYTES];
    bytes_t key = record_key (data, place.partition, place.hash, place.key);
    int rc = store_delete (self->store, STORE_DATA, key);
    if (rc == STORE_OK)
        census_change (self, key, place, before, NULL);
    return rc;
}

/*  Walks over the headers of records with such hashes, all of one partition. */
static int s_scan (records_t *self, uint64_t first_hash, uint64_t last_hash, bool waits,
                   store_visit_fn *visit, void *argument)
{
    uint32_t partitions = self->merkle.partitions;
    uint8_t first_data[RECORD_KEY_BYTES], end_data[RECORD_KEY_BYTES];
    bytes_t nothing = bytes_view (NULL, 0), end = nothing;
    bytes_t first =
        record_key (first_data, ring_partition (partitions, first_hash), first_hash, nothing);
    if (last_hash != UINT64_MAX)
        end = record_key (end_data, ring_partition (partitions, last_hash + 1), last_hash + 1,
                          nothing);
    return (waits ? store_scan : store_try_scan) (self->store, STORE_DATA, first, end,
                                                  RECORD_HEADER_BYTES, visit, argument);
}

/*  A walk over the leaf that a record is in. */
typedef struct {
    const records_t *records;
    uint64_t hash;
} leaf_sum_t;

static bool s_sum_one (void *argument, bytes_t key, bytes_t value)
{
    leaf_sum_t *sum = argument;
    stored_t record;
    place_t place;
    census_read_header (value, &record);
    if (census_passed (sum->records, key) && census_place (key, &place) &&
        !(record.flags & RECORD_STABLE))
        sum->hash ^= merkle_key_hash (place.hash, record.hash);
    return true;
}

/*  Computes the hash of a record's leaf from the store, because a damaged header does not show the
 *  hash that is in the tree. */
static int s_sum_leaf (records_t *self, place_t place, leaf_sum_t *sum)
{
    uint32_t partitions = self->merkle.partitions;
    unsigned depth = self->merkle.depth;
    uint64_t leaf = merkle_node (partitions, depth, place.hash);
    return s_scan (self, merkle_first (partitions, place.partition, depth, leaf),
                   merkle_first (partitions, place.partition, depth, leaf + 1) - 1, true, s_sum_one,
                   sum);
}

int records_drop (records_t *self, place_t place)
{
    uint8_t data[RECORD_KEY_BYTES];
    bytes_t key = record_key (data, place.partition, place.hash, place.key);
    bytes_t value;
    int rc = store_get (self->store, STORE_DATA, key, &value);
    if (rc != STORE_OK)
        return rc == STORE_ABSENT ? STORE_OK : rc;
    stored_t record;
    census_read_header (value, &record);
    leaf_sum_t sum = {.records = self};
    rc = store_delete (self->store, STORE_DATA, key);
    if (rc == STORE_OK)
        rc = s_sum_leaf (self, place, &sum);
    if (rc == STORE_OK)
        census_drop (self, key, place, &record, sum.hash);
    return rc;
}

int records_set_damaged (records_t *self, place_t place, dot_t dot)
{
    uint8_t data[RECORD_KEY_BYTES];
    bytes_t value;
    int rc = store_get (self->store, STORE_DATA,
                        record_key (data, place.partition, place.hash, place.key), &value);
    if (rc != STORE_OK)
        return rc == STORE_ABSENT ? STORE_OK : rc;
    static const stored_t none = {.live = 0};
    bytes_t left = bytes_copy (value.data, value.size);
    object_t damaged;
    object_make_damaged (left, dot, &damaged);
    rc = records_drop (self, place);
    if (rc == STORE_OK)
        rc = records_save (self, place, &damaged, &none, 0, NULL);
    object_clear (&damaged);
    bytes_clear (&left);
    return rc;
}

typedef struct {
    records_visit_fn *visit;
    void *argument;
    uint32_t partition;
} visiting_t;

static bool s_visit_one (void *argument, bytes_t key, bytes_t value)
{
    const visiting_t *visiting = argument;
    place_t place;
    stored_t record;
    if (!census_place (key, &place) || place.partition != visiting->partition)
        return true;
    bool whole = census_read_header (value, &record);
    return visiting->visit (visiting->argument, place, whole ? &record : NULL);
}

int records_try_visit (records_t *self, uint64_t first_hash, uint64_t last_hash,
                       records_visit_fn *visit, void *argument)
{
    visiting_t visiting = {.visit = visit,
                           .argument = argument,
                           .partition = ring_partition (self->merkle.partitions, first_hash)};
    return s_scan (self, first_hash, last_hash, false, s_visit_one, &visiting);
}

int records_probe (records_t *self, place_t place)
{
    uint8_t data[RECORD_KEY_BYTES];
    return store_probe (self->store, STORE_DATA,
                        record_key (data, place.partition, place.hash, place.key));
}

typedef struct {
    listing_t *listing;
    unflushed_t *unflushed;
    buffer_t last;   /* the key that was looked at last */
    size_t *unclear; /* listed keys whose values may have ended, as indexes; owned */
    size_t unclear_count;
    size_t unclear_bytes; /* The size of the states of the keys in `unclear`. */
} lister_t;

static bool s_list_one (void *argument, bytes_t key, bytes_t value)
{
    lister_t *lister = argument;
    listing_t *listing = lister->listing;
    bytes_t name =
        bytes_view (key.data + RECORD_KEY_PREFIX_BYTES,
                    key.size > RECORD_KEY_PREFIX_BYTES ? key.size - RECORD_KEY_PREFIX_BYTES : 0);
    if (listing->after.size > 0 && bytes_equal (name, listing->after))
        return true;
    if (name.size > LIMIT_KEY_BYTES) /* damaged: no request finds it */
        return true;
    if (listing->keys->count == listing->limit || listing->examined == listing->max ||
        lister->unclear_bytes >= LISTED_BYTES) {
        listing->more = true;
        return false;
    }
    listing->examined++;
    lister->last.size = 0;
    buffer_append (&lister->last, name.data, name.size);
    if (!bytes_begin (name, listing->prefix))
        return true;
    if (lister->unflushed->newest != 0)
        unflushed_note_read (lister->unflushed, hash_bytes (name));
    stored_t record;
    /* A damaged header is listed: the key exists, and a get of it says what is wrong. */
    bool intact = census_read_header (value, &record);
    bool ended = (record.flags & RECORD_ENDS) && record.seen_ms <= listing->wall_ms;
    if (record.live == 0 || (ended && record.live == 1 && !(record.flags & RECORD_KEY_ENDS)))
        return true;
    bool may_be_postponed =
        (record.flags & RECORD_KEY_ENDS) && (record.seen_ms & POSTPONED_BITS) == POSTPONED_BITS;
    if (ended || may_be_postponed) {
        lister->unclear = memory_grow (lister->unclear, lister->unclear_count, sizeof (size_t));
        lister->unclear[lister->unclear_count++] = listing->keys->count;
        lister->unclear_bytes += record.bytes;
    }
    if (listing->digests != NULL)
        listing->digests->items[listing->keys->count].hash = intact ? record.hash : 0;
    listing->keys->items[listing->keys->count++].bytes = bytes_copy (name.data, name.size);
    return true;
}

/*  Empties the name if all values of its key have ended. STORE_OK or STORE_FAILED. */
static int s_unlist_ended (records_t *self, bytes_t *name, uint64_t wall_ms)
{
    stored_t record;
    object_t object;
    int rc = records_load (self, place_of (self->merkle.partitions, *name), &record);
    if (rc != STORE_OK || object_decode (record.object, &object) != 0)
        return rc == STORE_FAILED ? rc : STORE_OK;
    if (key_expiry_last (&object, NULL) <= wall_ms)
        bytes_clear (name);
    object_clear (&object);
    return STORE_OK;
}

/*  Decides on the unclear keys. If one needs the disk, the slice is taken back: that is the keys
 *  from `first` on. */
static int s_clarify (records_t *self, const lister_t *lister, size_t first)
{
    listing_t *listing = lister->listing;
    key_name_t *keys = listing->keys->items;
    int rc = STORE_OK;
    for (size_t i = 0; i < lister->unclear_count && rc != STORE_FAILED; i++) {
        int its = records_probe (
            self, place_of (self->merkle.partitions, keys[lister->unclear[i]].bytes));
        rc = its != STORE_OK ? its : rc;
    }
    for (size_t i = 0; i < lister->unclear_count && rc == STORE_OK; i++)
        rc = s_unlist_ended (self, &keys[lister->unclear[i]].bytes, listing->wall_ms);
    size_t kept = first;
    for (size_t i = first; i < listing->keys->count; i++)
        if (rc == STORE_OK && keys[i].bytes.size > 0) {
            if (listing->digests != NULL)
                listing->digests->items[kept] = listing->digests->items[i];
            keys[kept++] = keys[i];
        } else
            bytes_clear (&keys[i].bytes);
    listing->keys->count = kept;
    if (rc != STORE_OK)
        listing->examined = 0;
    return rc;
}

/*  The ends of a partition's range of keys: the first two bytes each. */
static void s_range (const records_t *self, uint32_t partition, uint8_t *first_data,
                     uint8_t *end_data, bytes_t *first, bytes_t *end)
{
    bytes_t nothing = bytes_view (NULL, 0);
    *first = record_key (first_data, partition, 0, nothing);
    first->size = 2;
    *end = nothing;
    if (partition + 1 < self->merkle.partitions) {
        *end = record_key (end_data, partition + 1, 0, nothing);
        end->size = 2;
    }
}

int records_empty (records_t *self, uint32_t partition, bool wait, bool *empty)
{
    *empty = true;
    if (self->counted && self->keys + self->tombstones == 0)
        return STORE_OK;
    uint8_t first_data[RECORD_KEY_BYTES], end_data[RECORD_KEY_BYTES];
    bytes_t first, end;
    s_range (self, partition, first_data, end_data, &first, &end);
    return store_empty (self->store, STORE_DATA, first, end, wait, empty);
}

int records_probe_first (records_t *self, uint32_t partition, uint32_t count)
{
    uint8_t first_data[RECORD_KEY_BYTES], end_data[RECORD_KEY_BYTES];
    bytes_t first, end;
    s_range (self, partition, first_data, end_data, &first, &end);
    const walk_extent_t extent = {.count = count, .bytes = LIMIT_COPIES_BYTES};
    return walk_probe (self->store, STORE_DATA, first, end, &extent);
}

/*  The first records of a partition. */
typedef struct {
    bytes_t keys[LIMIT_DISCARD_RECORDS]; /* The keys of the batch's records. They are owned. */
    stored_t headers[LIMIT_DISCARD_RECORDS];
    bool whole[LIMIT_DISCARD_RECORDS];
    size_t count;
    size_t limit;
    bool more;
} batch_t;

static bool s_gather_one (void *argument, bytes_t key, bytes_t value)
{
    batch_t *batch = argument;
    batch->more = batch->count == batch->limit;
    if (batch->more)
        return false;
    batch->keys[batch->count] = bytes_copy (key.data, key.size);
    batch->whole[batch->count] = census_read_header (value, &batch->headers[batch->count]);
    batch->count++;
    return true;
}

/*  Deletes one of them, whose place in the tree its header tells. */
static int s_discard_one (records_t *self, const batch_t *batch, size_t index)
{
    place_t place;
    bytes_t key = batch->keys[index];
    if (!census_place (key, &place) || !batch->whole[index])
        return census_place (key, &place) ? records_drop (self, place)
                                          : store_delete (self->store, STORE_DATA, key);
    (void) store_afford (self->store,
                         batch->headers[index].bytes); /* paces it, and refuses nothing */
    int rc = store_delete (self->store, STORE_DATA, key);
    if (rc == STORE_OK)
        census_change (self, key, place, &batch->headers[index], NULL);
    return rc;
}

int records_discard (records_t *self, uint32_t partition, uint32_t limit, discard_reply_t *reply)
{
    uint8_t first_data[RECORD_KEY_BYTES], end_data[RECORD_KEY_BYTES];
    bytes_t first, end;
    s_range (self, partition, first_data, end_data, &first, &end);
    batch_t *batch = memory_new (1, sizeof *batch);
    batch->limit = limit > 0 && limit < LIMIT_DISCARD_RECORDS ? limit : LIMIT_DISCARD_RECORDS;
    int rc =
        store_scan (self->store, STORE_DATA, first, end, RECORD_HEADER_BYTES, s_gather_one, batch);
    reply->bytes = 0;
    for (size_t i = 0; i < batch->count; i++) {
        if (rc == STORE_OK)
            rc = s_discard_one (self, batch, i);
        reply->bytes += batch->whole[i] ? RECORD_HEADER_BYTES + batch->headers[i].bytes : 0;
        bytes_clear (&batch->keys[i]);
    }
    reply->deleted = (uint32_t) batch->count;
    reply->done = !batch->more;
    free (batch);
    return rc;
}

int records_list (records_t *self, uint32_t partition, listing_t *listing)
{
    uint8_t first_data[RECORD_KEY_BYTES], end_data[RECORD_KEY_BYTES];
    bytes_t first, end;
    s_range (self, partition, first_data, end_data, &first, &end);
    if (listing->after.size > 0 && hash_bytes (listing->after) >= listing->start)
        first = record_key (first_data, partition, hash_bytes (listing->after), listing->after);
    else if (listing->start > 0)
        first = record_key (first_data, partition, listing->start, bytes_view (NULL, 0));
    lister_t lister = {.listing = listing, .unflushed = &self->unflushed};
    buffer_init (&lister.last, LIMIT_KEY_BYTES);
    if (listing->keys->items == NULL)
        listing->keys->items = memory_new (listing->limit, sizeof *listing->keys->items);
    if (listing->digests != NULL && listing->digests->items == NULL)
        listing->digests->items = memory_new (listing->limit, sizeof (hash_t));
    size_t before = listing->keys->count;
    int rc = store_try_scan (self->store, STORE_DATA, first, end, RECORD_HEADER_BYTES, s_list_one,
                             &lister);
    if (rc != STORE_FAILED && lister.unclear_count > 0) {
        int clarified = s_clarify (self, &lister, before);
        rc = clarified != STORE_OK ? clarified : rc;
    }
    free (lister.unclear);
    if (listing->digests != NULL)
        listing->digests->count = listing->keys->count;
    if (listing->examined > 0 && (listing->more || rc == STORE_COLD))
        listing->next = buffer_take (&lister.last);
    buffer_clear (&lister.last);
    return rc;
}
