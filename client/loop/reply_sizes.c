/*  reply_sizes.c - see reply_sizes.h. */
#include "reply_sizes.h"

#include <ctype.h>
#include <xxhash.h>

read_id_t reply_sizes_id (uint64_t kind, bytes_t key)
{
    uint64_t family = ~kind;
    size_t word = 0, letters = 0; /* where the present word begins, and its bytes before a digit */
    for (size_t i = 0; i < key.size; i++)
        if (ispunct (key.data[i])) {
            if (word + letters == i)
                family = XXH3_64bits_withSeed (key.data + word, letters, family);
            word = i + 1;
            letters = 0;
        } else
            letters += word + letters == i && !isdigit (key.data[i]);
    return (read_id_t){XXH3_64bits_withSeed (key.data, key.size, kind),
                       XXH3_64bits_withSeed (key.data, word == 0 ? letters : 0, family)};
}

static const struct reply_size *s_find (const reply_sizes_t *self, uint64_t hash)
{
    const struct reply_size *item = &self->items[hash % REPLY_SIZES_COUNT];
    return item->tag == hash >> 32 ? item : NULL;
}

static void s_store (reply_sizes_t *self, uint64_t hash, size_t bytes)
{
    self->items[hash % REPLY_SIZES_COUNT] =
        (struct reply_size){(uint32_t) (hash >> 32), (uint32_t) bytes};
}

uint32_t reply_sizes_guess (const reply_sizes_t *self, read_id_t id)
{
    const struct reply_size *key = s_find (self, id.key), *family = s_find (self, id.family);
    return key ? key->bytes : family ? family->bytes : 0;
}

void reply_sizes_note (reply_sizes_t *self, read_id_t id, size_t bytes)
{
    if (bytes < REPLY_SIZES_LARGE_BYTES && reply_sizes_guess (self, id) < REPLY_SIZES_LARGE_BYTES)
        return;
    const struct reply_size *family = s_find (self, id.family);
    if (!s_find (self, id.key))
        s_store (self, id.family, family ? (family->bytes + bytes) / 2 : bytes);
    s_store (self, id.key, bytes);
}
