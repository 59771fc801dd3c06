/*  fake_replica.h - for tests of anti-entropy: a model of a replica, with a sorted list of keys and
 *  states, and their trees. antientropy_rig.h makes its answers.
 */
#ifndef CARTWHEEL_TEST_FAKE_REPLICA_H
#define CARTWHEEL_TEST_FAKE_REPLICA_H

#include <stdio.h>

#include "core/merkle.h"
#include "tests/core/drive.h"

#define FAKE_VALUE 40u

typedef struct {
    bytes_t key;   /* owned, as is the state */
    uint64_t hash; /* of the key */
    bytes_t state;
} item_t;

typedef struct {
    item_t *items; /* by hash */
    size_t count;
    size_t capacity;
    merkle_t merkle;
    bool refuses;        /* all requests about slots */
    bool loses;          /* all requests */
    bool holds;          /* it answers replicates when it is told to */
    bool writes;         /* its disk is busy: a request with rows gets no answer */
    size_t loses_one_in; /* 0: none */
    size_t covers;       /* leaves and keys that it covers in one answer; 0: all */
    size_t replicates;   /* that it has stored */
    size_t asked[MESSAGE_COUNT];
    slot_list_t rows;                 /* that the fence has told it; owned */
    void (*before_fetch) (void *rig); /* called once, before it answers the next fetch */
} fake_t;

static inline void fake_init (fake_t *self, uint32_t partitions)
{
    merkle_init (&self->merkle, partitions);
}

static inline void fake_clear (fake_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        bytes_clear (&self->items[i].key);
        bytes_clear (&self->items[i].state);
    }
    free (self->items);
    free (self->rows.items);
    merkle_clear (&self->merkle);
}

/* ---- what it has ---- */

/*  The first item whose key's hash is at least this. */
static inline size_t fake_first (const fake_t *self, uint64_t hash)
{
    size_t low = 0, high = self->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (self->items[middle].hash < hash)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static inline size_t fake_seek (const fake_t *self, bytes_t key)
{
    uint64_t hash = hash_bytes (key);
    size_t at = fake_first (self, hash);
    while (at < self->count && self->items[at].hash == hash &&
           bytes_compare (self->items[at].key, key) < 0)
        at++;
    return at;
}

static inline item_t *fake_find (const fake_t *self, bytes_t key)
{
    size_t at = fake_seek (self, key);
    return at < self->count && bytes_equal (self->items[at].key, key) ? &self->items[at] : NULL;
}

static inline bool fake_equal (const fake_t *self, const fake_t *other)
{
    bool equal = self->count == other->count;
    for (size_t i = 0; equal && i < self->count; i++)
        equal = bytes_equal (self->items[i].key, other->items[i].key) &&
                bytes_equal (self->items[i].state, other->items[i].state);
    return equal;
}

/* ---- what it is given ---- */

static inline void fake_toggle (fake_t *self, const item_t *item)
{
    merkle_toggle (&self->merkle, ring_partition (self->merkle.partitions, item->hash), item->hash,
                   hash_bytes (item->state));
}

/*  Sets a key's state, which is taken. */
static inline void fake_set (fake_t *self, bytes_t key, bytes_t state)
{
    size_t at = fake_seek (self, key);
    if (at < self->count && bytes_equal (self->items[at].key, key)) {
        fake_toggle (self, &self->items[at]);
        bytes_clear (&self->items[at].state);
    } else {
        if (self->count == self->capacity) {
            self->capacity = self->capacity * 2 + 64;
            self->items = memory_resize (self->items, self->capacity, sizeof *self->items);
        }
        memmove (self->items + at + 1, self->items + at, (self->count - at) * sizeof *self->items);
        self->count++;
        self->items[at] =
            (item_t) {.key = bytes_copy (key.data, key.size), .hash = hash_bytes (key)};
    }
    self->items[at].state = state;
    fake_toggle (self, &self->items[at]);
}

/*  Merges a state that is lent into a key's. */
static inline void fake_merge (fake_t *self, bytes_t key, bytes_t state)
{
    object_t ours = {0}, theirs, merged;
    const item_t *item = fake_find (self, key);
    if (item != NULL)
        cr_assert_eq (object_decode (item->state, &ours), 0);
    cr_assert_eq (object_decode (state, &theirs), 0);
    object_merge (&ours, &theirs, &merged);
    bytes_t together = object_encode (&merged);
    object_clear (&merged);
    object_clear (&ours);
    object_clear (&theirs);
    fake_set (self, key, together);
}

/*  Writes the name of key `index` to `text`. Its state, which is owned, has a sibling of each actor
 *  whose bit is set. */
static inline bytes_t fake_key (unsigned index, char text[32])
{
    snprintf (text, 32, "key%u", index);
    return bytes_text (text);
}

static inline bytes_t fake_state (unsigned index, unsigned actors)
{
    uint8_t value[FAKE_VALUE] = {(uint8_t) index};
    uint64_t list[8];
    size_t count = 0;
    for (unsigned actor = 0; actor < 8; actor++)
        if (actors >> actor & 1)
            list[count++] = actor + 1;
    return drive_state (list, count, bytes_view (value, sizeof value));
}

static inline void fake_write (fake_t *self, unsigned index, unsigned actors)
{
    char text[32];
    fake_set (self, fake_key (index, text), fake_state (index, actors));
}

static inline int fake_by_hash (const void *a, const void *b)
{
    const item_t *one = a, *other = b;
    if (one->hash != other->hash)
        return one->hash < other->hash ? -1 : 1;
    return bytes_compare (one->key, other->key);
}

/*  Gives an empty replica `count` keys of actor 0, in less time than one by one. */
static inline void fake_fill (fake_t *self, unsigned count)
{
    self->capacity = self->count = count;
    self->items = memory_new (count, sizeof *self->items);
    for (unsigned i = 0; i < count; i++) {
        char text[32];
        bytes_t key = fake_key (i, text);
        self->items[i] = (item_t) {.key = bytes_copy (key.data, key.size),
                                   .hash = hash_bytes (key),
                                   .state = fake_state (i, 1)};
        fake_toggle (self, &self->items[i]);
    }
    qsort (self->items, count, sizeof *self->items, fake_by_hash);
}

#endif
