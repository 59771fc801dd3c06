/*  census.c - see census.h. */
#include "census.h"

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

void census_account (records_t *self, place_t place, const stored_t *record, int by)
{
    census_t *census = &self->census[place.partition];
    self->key_bytes += (uint64_t) (int64_t) by * place.key.size;
    uint64_t bytes = RECORD_HEADER_BYTES + (uint64_t) record->bytes;
    if (by > 0)
        self->bytes += bytes;
    else
        self->bytes -= bytes < self->bytes ? bytes : self->bytes;
    if (by > 0)
        due_note (&self->due, place.partition, place.hash, record);
    if (record->live > 0)
        self->keys += (uint64_t) (int64_t) by;
    else {
        self->tombstones += (uint64_t) (int64_t) by;
        census->tombstones += (uint32_t) by;
    }
    if (record->flags & RECORD_ENDS) {
        self->ending += (uint64_t) (int64_t) by;
        census->ending += (uint32_t) by;
    }
    if (record->flags & RECORD_WIDE) {
        self->wide += (uint64_t) (int64_t) by;
        census->wide += (uint32_t) by;
    }
    if (record->flags & RECORD_STABLE) {
        self->stable += (uint64_t) (int64_t) by;
        census->stable += (uint32_t) by;
    } else
        merkle_toggle (&self->merkle, place.partition, place.hash, record->hash);
}

bool census_passed (const records_t *self, bytes_t key)
{
    return self->counted || bytes_compare (key, self->cursor) <= 0;
}

static bool s_count_one (void *argument, bytes_t key, bytes_t value)
{
    records_t *self = argument;
    stored_t record;
    place_t place;
    /* No request finds a record with an invalid key, or in the wrong partition. */
    bool found = census_place (key, &place) && place.partition < self->merkle.partitions &&
                 place.partition == ring_partition (self->merkle.partitions, place.hash);
    if (census_read_header (value, &record) && found)
        census_account (self, place, &record, +1);
    else {
        self->keys++;
        self->key_bytes += key.size;
        if (found)
            merkle_toggle (&self->merkle, place.partition, place.hash, record.hash);
    }
    return true;
}

int records_count (records_t *self)
{
    if (self->counted)
        return STORE_OK;
    return walk_slice (self->store, STORE_DATA, &self->cursor, CENSUS_RECORDS, s_count_one, self,
                       &self->counted);
}
