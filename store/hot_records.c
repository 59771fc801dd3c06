/*  hot_records.c - see hot_records.h. */
#include "hot_records.h"

#include <stdlib.h>
#include <string.h>
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "messages/memory.h"
#include "messages/minmax.h"

#define WAYS 8u /* places that a key can have; no two of them have the same tag */
constexpr uint64_t PLACE_BYTES = 256; /* of the ring, for each place */
#define ADMISSION_BITS 4u             /* one miss in 16 is copied */
#define RENEWAL_SHARE 4u /* of the ring: its oldest part, in which a copy that is read moves */
#define NOWHERE SIZE_MAX

typedef struct {
    uint32_t hits;
    uint16_t key_bytes;
    uint16_t value_bytes;
    uint8_t data[]; /* the key, then the value */
} copy_t;

/*  A position counts the bytes that were ever written to the ring. */
struct hot_records {
    uint16_t *tags;      /* by place; 0: empty. A write of a key touches nothing else. */
    uint64_t *positions; /* by place */
    size_t places;
    copy_t *ring;
    size_t ring_bytes;
    uint64_t end; /* the position behind the newest copy */
    uint64_t random;
    const copy_t *found; /* by the last hot_records_find; or NULL */
};

typedef struct {
    size_t first; /* of the key's places */
    size_t place; /* with its tag, which another key may share; or NOWHERE */
    uint16_t tag;
} spot_t;

static spot_t s_spot (const hot_records_t *self, bytes_t key)
{
    uint64_t hash = XXH3_64bits (key.data, key.size);
    spot_t spot = {.first = (size_t) ((hash >> 32) * (self->places / WAYS) >> 32) * WAYS,
                   .place = NOWHERE,
                   .tag = (uint16_t) (hash | 1)};
    for (size_t i = spot.first; i < spot.first + WAYS; i++)
        if (self->tags[i] == spot.tag)
            spot.place = i;
    return spot;
}

/*  Bytes from the place's copy to the end. With more than the ring has, there is no copy. */
static uint64_t s_age (const hot_records_t *self, size_t place)
{
    return place != NOWHERE && self->tags[place] != 0 ? self->end - self->positions[place]
                                                      : UINT64_MAX;
}

static copy_t *s_copy (const hot_records_t *self, size_t place)
{
    return self->ring + self->positions[place] % self->ring_bytes / sizeof (copy_t);
}

static bool s_is_of (const copy_t *copy, bytes_t key)
{
    return copy && bytes_equal (key, bytes_view (copy->data, copy->key_bytes));
}

/*  Gives the place room for a copy with so many bytes of data. No copy wraps around. */
static copy_t *s_append (hot_records_t *self, size_t place, size_t data_bytes)
{
    size_t bytes = (data_bytes / sizeof (copy_t) + 2) * sizeof (copy_t);
    size_t left = self->ring_bytes - self->end % self->ring_bytes;
    self->positions[place] = self->end + (bytes > left ? left : 0);
    self->end = self->positions[place] + bytes;
    return s_copy (self, place);
}

hot_records_t *hot_records_new (uint64_t cache_bytes)
{
    hot_records_t *self = memory_new (1, sizeof *self);
    uint64_t bytes = cache_bytes / HOT_RECORDS_SHARE;
    bytes = MIN_OF (bytes, HOT_RECORDS_BYTES_MAX);
    bytes = MAX_OF (bytes, HOT_RECORDS_BYTES_MIN);
    self->places = (size_t) bytes / PLACE_BYTES / WAYS * WAYS;
    self->ring_bytes = self->places * PLACE_BYTES;
    self->ring = memory_resize (NULL, self->ring_bytes, 1);
    self->tags = memory_new (self->places, sizeof *self->tags);
    self->positions = memory_new (self->places, sizeof *self->positions);
    return self;
}

void hot_records_destroy (hot_records_t **self_p)
{
    hot_records_t *self = *self_p;
    if (!self)
        return;
    free (self->ring);
    free (self->tags);
    free (self->positions);
    free (self);
    *self_p = NULL;
}

uint64_t hot_records_find (hot_records_t *self, bytes_t key)
{
    size_t place = s_spot (self, key).place;
    uint64_t age = s_age (self, place);
    copy_t *copy = age <= self->ring_bytes ? s_copy (self, place) : NULL;
    self->found = NULL;
    if (!s_is_of (copy, key))
        return 0;
    size_t data_bytes = key.size + copy->value_bytes;
    if (age > self->ring_bytes - self->ring_bytes / RENEWAL_SHARE)
        copy = memmove (s_append (self, place, data_bytes), copy, sizeof *copy + data_bytes);
    self->found = copy;
    return (uint64_t) copy->hits++ + 1;
}

bool hot_records_get (hot_records_t *self, bytes_t key, bytes_t *value)
{
    const copy_t *copy = self->found;
    self->found = NULL;
    if (!s_is_of (copy, key))
        return false;
    *value = bytes_view (copy->data + copy->key_bytes, copy->value_bytes);
    return true;
}

bool hot_records_admits (hot_records_t *self)
{
    self->random = self->random * 6364136223846793005u + 1; /* the multiplier of Knuth's MMIX */
    return self->random >> (64 - ADMISSION_BITS) == 0;
}

void hot_records_offer (hot_records_t *self, bytes_t key, bytes_t value)
{
    if (value.size == 0 || key.size + value.size > HOT_RECORDS_RECORD_BYTES)
        return;
    spot_t spot = s_spot (self, key);
    size_t place = spot.place != NOWHERE ? spot.place : spot.first;
    for (size_t i = spot.first; i < spot.first + WAYS && spot.place == NOWHERE; i++)
        if (s_age (self, i) > s_age (self, place))
            place = i;
    copy_t *copy = s_append (self, place, key.size + value.size);
    *copy = (copy_t){.key_bytes = (uint16_t) key.size, .value_bytes = (uint16_t) value.size};
    memcpy (copy->data, key.data, key.size);
    memcpy (copy->data + key.size, value.data, value.size);
    self->tags[place] = spot.tag;
    self->found = NULL;
}

void hot_records_forget (hot_records_t *self, bytes_t key)
{
    spot_t spot = s_spot (self, key);
    self->found = NULL;
    if (spot.place != NOWHERE)
        self->tags[spot.place] = 0;
}
