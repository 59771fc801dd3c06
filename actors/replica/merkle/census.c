/*  census.c - see census.h. */
#include "census.h"

#include "core/key/counter_fold.h"
#include "messages/memory.h"

#include <string.h>

#include "core/ring.h"
#include "store/walk.h"

#define CENSUS_RECORDS 200u /* a slice: under 1 ms, or 2 if values have their own pages */

/*  Stands in the trees for the hash of a record with a damaged header. */
#define HASH_UNKNOWN 0x64616d6167656421u

bool census_read_header (bytes_t value, stored_t *record)
{
    bool whole = record_decode_header (value, record, NULL) == 0;
    if (!whole)
        *record = (stored_t){.live = 1, .hash = HASH_UNKNOWN};
    return whole;
}

bool census_place (bytes_t key, place_t *place)
{
    if (key.size <= RECORD_KEY_PREFIX_BYTES || key.size > RECORD_KEY_BYTES)
        return false;
    place->partition = (uint32_t) bytes_read_number (key.data, 2);
    place->hash = bytes_read_number (key.data + 2, 8);
    place->key =
        bytes_view (key.data + RECORD_KEY_PREFIX_BYTES, key.size - RECORD_KEY_PREFIX_BYTES);
    return true;
}

/* ---- deltas ---- */

/*  Takes a record out of a delta (`by` is -1), or puts it in (+1). */
static void s_account (delta_t *delta, place_t place, const stored_t *record, int by)
{
    uint64_t one = (uint64_t) (int64_t) by;
    delta->key_bytes += one * place.key.size;
    delta->bytes += one * (RECORD_HEADER_BYTES + (uint64_t) record->bytes);
    *(record->live > 0 ? &delta->keys : &delta->tombstones) += one;
    delta->ending += record->flags & RECORD_ENDS ? one : 0;
    delta->wide += record->flags & RECORD_WIDE ? one : 0;
    if (record->flags & RECORD_STABLE)
        delta->stable += one;
    else
        delta->hash ^= merkle_key_hash (place.hash, record->hash);
    for (due_kind_t kind = 0; kind < DUE_KINDS && by > 0; kind++)
        delta->due[kind] = due_time_of (kind, record);
}

static delta_t s_delta (const records_t *self, place_t place)
{
    const merkle_t *merkle = &self->merkle;
    return (delta_t){.partition = place.partition,
                     .leaf = merkle_node (merkle->partitions, merkle->depth, place.hash)};
}

static void s_empty (records_t *self, uint32_t partition)
{
    for (unsigned i = 0; i < DELTA_COUNTS; i++) {
        self->counts[i] -= self->census[partition].counts[i];
        self->census[partition].counts[i] = 0;
    }
    merkle_empty (&self->merkle, partition);
    for (due_kind_t kind = 0; kind < DUE_KINDS; kind++)
        due_put (&self->due, kind, partition, NULL);
}

void census_apply (records_t *self, const delta_t *delta)
{
    for (uint32_t i = 0; i < delta->emptied; i++)
        s_empty (self, delta->partition + i);
    census_t *census = &self->census[delta->partition];
    for (unsigned i = 0; i < DELTA_COUNTS; i++) {
        self->counts[i] += delta->counts[i];
        census->counts[i] += delta->counts[i];
    }
    if (delta->hash != 0)
        merkle_change (&self->merkle, delta->partition, delta->leaf, delta->hash);
    for (due_kind_t kind = 0; kind < DUE_KINDS; kind++)
        if (delta->due[kind] != DUE_NEVER)
            due_lower (&self->due, kind, delta->partition, delta->leaf, delta->due[kind]);
}

void census_enter (records_t *self, delta_t delta)
{
    const census_t *census = &self->census[delta.partition];
    for (unsigned i = 0; i < DELTA_COUNTS; i++)
        if ((int64_t) (census->counts[i] + delta.counts[i]) < 0)
            delta.counts[i] = 0 - census->counts[i];
    census_apply (self, &delta);
    if (self->journal != NULL)
        delta_write (self->journal, merkle_leaf_bits (&self->merkle), &delta);
}

bool census_is_empty (const records_t *self, uint32_t partition)
{
    const census_t *census = &self->census[partition];
    return census->keys + census->tombstones == 0 &&
           merkle_hash (&self->merkle, partition, 0, 0) == 0;
}

void census_describe (const records_t *self, uint32_t partition, deltas_t *deltas)
{
    unsigned bits = merkle_leaf_bits (&self->merkle);
    delta_t delta = {.partition = partition};
    memcpy (delta.counts, self->census[partition].counts, sizeof delta.counts);
    delta_write (deltas, bits, &delta);
    const uint64_t *hashes = merkle_leaves (&self->merkle, partition);
    const uint32_t *times[DUE_KINDS], *kept[DUE_KINDS];
    unsigned timed = 0; /* The first so many of `kept` are the `times` that exist. */
    for (due_kind_t kind = 0; kind < DUE_KINDS; kind++)
        if ((times[kind] = due_read (&self->due, kind, partition)) != NULL)
            kept[timed++] = times[kind];
    for (uint32_t leaf = 0; (hashes != NULL || timed > 0) && leaf < 1u << bits; leaf++) {
        bool used = hashes != NULL && hashes[leaf] != 0;
        for (unsigned i = 0; i < timed; i++)
            used |= kept[i][leaf] != DUE_NEVER;
        if (!used)
            continue;
        delta = (delta_t){.partition = partition, .leaf = leaf, .hash = hashes ? hashes[leaf] : 0};
        for (due_kind_t kind = 0; kind < DUE_KINDS; kind++)
            delta.due[kind] = times[kind] != NULL ? times[kind][leaf] : DUE_NEVER;
        delta_write (deltas, bits, &delta);
    }
}

/* ---- the check ---- */

static void s_recount (census_check_t *recount, const delta_t *delta)
{
    for (unsigned i = 0; i < DELTA_COUNTS; i++)
        recount->counts[i] += delta->counts[i];
    recount->hashes[delta->leaf] ^= delta->hash;
    recount->begun = true;
}

static void s_recount_anew (records_t *self)
{
    census_check_t *recount = &self->recount;
    if (recount->begun)
        memset (recount->hashes, 0, sizeof *recount->hashes << merkle_leaf_bits (&self->merkle));
    memset (recount->counts, 0, sizeof recount->counts);
    recount->begun = recount->late = false;
}

/*  Makes the census of the partition what was counted, and goes on to the next one. */
static void s_correct (records_t *self)
{
    census_check_t *recount = &self->recount;
    uint32_t partition = recount->partition++;
    delta_t delta = {.partition = partition};
    bool wrong = recount->late;
    for (unsigned i = 0; i < DELTA_COUNTS; i++) {
        delta.counts[i] = recount->counts[i] - self->census[partition].counts[i];
        wrong |= delta.counts[i] != 0;
    }
    census_enter (self, delta);
    const uint64_t *hashes = merkle_leaves (&self->merkle, partition);
    uint32_t leaves = hashes != NULL || recount->begun ? 1u << merkle_leaf_bits (&self->merkle) : 0;
    for (uint32_t leaf = 0; leaf < leaves; leaf++) {
        uint64_t change = recount->hashes[leaf] ^ (hashes != NULL ? hashes[leaf] : 0);
        if (change != 0)
            census_enter (self, (delta_t){.partition = partition, .leaf = leaf, .hash = change});
        wrong |= change != 0;
    }
    recount->wrong += wrong;
    s_recount_anew (self);
}

static void s_check_one (records_t *self, const delta_t *delta)
{
    census_check_t *recount = &self->recount;
    while (recount->partition < delta->partition)
        s_correct (self);
    s_recount (recount, delta);
    for (due_kind_t kind = 0; kind < DUE_KINDS; kind++) {
        const uint32_t *times = due_read (&self->due, kind, delta->partition);
        uint32_t time = times != NULL ? times[delta->leaf] : DUE_NEVER;
        /* A search may have given a WIDE record a later time than its header does. */
        bool raised = kind == DUE_AGED && delta->wide > 0;
        if (delta->due[kind] == DUE_NEVER ||
            (time != DUE_NEVER && (time <= delta->due[kind] || raised)))
            continue;
        delta_t lowering = {.partition = delta->partition, .leaf = delta->leaf};
        lowering.due[kind] = delta->due[kind];
        census_enter (self, lowering);
        /* In folders of 0.7.0, the summary lacks the reversed dates. */
        recount->late |= kind != DUE_FIXUPS || delta->stable > 0;
    }
}

static bool s_is_checking (const records_t *self, uint32_t partition)
{
    return self->counted && !self->walked && self->recount.partition == partition;
}

/* ---- changes ---- */

bool census_passed (const records_t *self, bytes_t key)
{
    return self->counted || bytes_compare (key, self->cursor) <= 0;
}

void census_change (records_t *self, bytes_t key, place_t place, const stored_t *before,
                    const stored_t *after)
{
    if (!census_passed (self, key))
        return;
    delta_t delta = s_delta (self, place);
    if (before != NULL)
        s_account (&delta, place, before, -1);
    if (after != NULL)
        s_account (&delta, place, after, +1);
    census_enter (self, delta);
    if (s_is_checking (self, place.partition) && bytes_compare (key, self->cursor) <= 0)
        s_recount (&self->recount, &delta);
}

void census_drop (records_t *self, bytes_t key, place_t place, const stored_t *header,
                  uint64_t leaf_hash)
{
    if (!census_passed (self, key))
        return;
    const census_t *census = &self->census[place.partition];
    stored_t counted = *header;
    counted.live = census->tombstones == 0 || (header->live > 0 && census->keys > 0);
    delta_t delta = s_delta (self, place);
    s_account (&delta, place, &counted, -1);
    delta.hash =
        leaf_hash ^ merkle_hash (&self->merkle, place.partition, self->merkle.depth, delta.leaf);
    census_enter (self, delta);
    if (s_is_checking (self, place.partition) && bytes_compare (key, self->cursor) <= 0) {
        s_recount_anew (self);
        bytes_clear (&self->cursor);
        self->cursor = bytes_copy (key.data, RECORD_KEY_PREFIX_BYTES);
        memset (self->cursor.data + 2, 0, RECORD_KEY_PREFIX_BYTES - 2); /* the partition's start */
    }
}

void census_vacate (records_t *self, uint32_t partition)
{
    delta_t delta = {.partition = partition};
    for (unsigned i = 0; i < DELTA_COUNTS; i++)
        delta.counts[i] = 0 - self->census[partition].counts[i];
    census_enter (self, delta);
    const merkle_t *merkle = &self->merkle;
    uint32_t leaves = 1u << merkle_leaf_bits (merkle);
    for (uint32_t leaf = 0; leaf < leaves && merkle_hash (merkle, partition, 0, 0) != 0; leaf++) {
        uint64_t hash = merkle_hash (merkle, partition, merkle->depth, leaf);
        if (hash != 0)
            census_enter (self, (delta_t){.partition = partition, .leaf = leaf, .hash = hash});
    }
}

/* ---- the walk ---- */

static void s_note_if_nearly_full (records_t *self, place_t place, const stored_t *header)
{
    key_name_list_t *keys = &self->nearly_full;
    if (header->live <= COUNTER_FOLD_NEARLY_FULL_COUNT || (header->flags & RECORD_WIDE))
        return;
    keys->items = memory_resize (keys->items, keys->count + 1, sizeof *keys->items);
    keys->items[keys->count++] = (key_name_t){.bytes = bytes_copy (place.key.data, place.key.size)};
}

static bool s_walk_one (void *argument, bytes_t key, bytes_t value)
{
    records_t *self = argument;
    uint32_t partitions = self->merkle.partitions;
    stored_t record;
    place_t place;
    delta_t delta;
    census_read_header (value, &record);
    if (census_place (key, &place) && place.partition == ring_partition (partitions, place.hash)) {
        delta = s_delta (self, place);
        s_account (&delta, place, &record, +1);
        s_note_if_nearly_full (self, place, &record);
    } else { /* no request finds it; it counts as a key of the partition in which it lies */
        uint32_t partition = (uint32_t) key.data[0] << 8 | (key.size > 1 ? key.data[1] : 0);
        delta = (delta_t){.partition = partition < partitions ? partition : partitions - 1};
        delta.keys = 1;
        delta.key_bytes = key.size;
    }
    if (self->counted)
        s_check_one (self, &delta);
    else
        census_apply (self, &delta);
    return true;
}

int census_walk (records_t *self)
{
    if (self->walked)
        return STORE_OK;
    int rc = walk_slice (self->store, STORE_DATA, &self->cursor, CENSUS_RECORDS, s_walk_one, self,
                         &self->walked);
    while (self->walked && self->counted && self->recount.partition < self->merkle.partitions)
        s_correct (self);
    self->counted |= self->walked;
    return rc;
}

uint8_t census_percent (const records_t *self)
{
    if (self->cursor.size < RECORD_KEY_PREFIX_BYTES)
        return 0;
    return (uint8_t) (bytes_read_number (self->cursor.data + 2, 2) * 100 >> 16); /* of its hash */
}
