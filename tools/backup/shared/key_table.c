/*  key_table.c - see key_table.h. The index uses linear probing. */
#include "key_table.h"

#include <assert.h>
#include <stdlib.h>

#include "core/hash.h"
#include "messages/memory.h"

static size_t s_words (size_t key_bytes)
{
    return (offsetof (key_row_t, key) + key_bytes + sizeof (uint64_t) - 1) / sizeof (uint64_t);
}

static key_row_t *s_row (const key_table_t *self, size_t position)
{
    return (key_row_t *) (self->words + position);
}

void key_table_clear (key_table_t *self)
{
    free (self->words);
    free (self->index);
    *self = (key_table_t){0};
}

bytes_t key_table_key (const key_row_t *row)
{
    return bytes_view (row->key, row->size);
}

key_row_t *key_table_next (const key_table_t *self, size_t *position)
{
    if (*position >= self->used)
        return NULL;
    key_row_t *row = s_row (self, *position);
    *position += s_words (row->size);
    return row;
}

/*  Returns the key's item of the index, or the free one that it would get. */
static uint32_t *s_probe (const key_table_t *self, bytes_t key)
{
    for (uint64_t at = hash_bytes (key);; at++) {
        uint32_t *item = &self->index[at & (self->width - 1)];
        if (*item == 0 || bytes_equal (key_table_key (s_row (self, *item - 1)), key))
            return item;
    }
}

static bool s_is_crowded (const key_table_t *self)
{
    return self->count >= self->width / 4 * 3;
}

static void s_reindex (key_table_t *self)
{
    for (self->width = 16; s_is_crowded (self);)
        self->width *= 2;
    free (self->index);
    self->index = memory_new (self->width, sizeof *self->index);
    for (size_t at = 0; at < self->used; key_table_next (self, &at))
        *s_probe (self, key_table_key (s_row (self, at))) = (uint32_t) at + 1;
}

key_row_t *key_table_find (const key_table_t *self, bytes_t key)
{
    uint32_t item = self->count > 0 ? *s_probe (self, key) : 0;
    return item > 0 ? s_row (self, item - 1) : NULL;
}

key_row_t *key_table_add (key_table_t *self, bytes_t key)
{
    assert (key.size <= KEY_TABLE_KEY_BYTES);
    if (s_is_crowded (self))
        s_reindex (self);
    uint32_t *item = s_probe (self, key);
    if (*item > 0)
        return s_row (self, *item - 1);
    size_t end = self->used + s_words (key.size);
    if (end > self->capacity || end >= UINT32_MAX) {
        self->capacity = end < UINT32_MAX ? end + end / 2 : SIZE_MAX;
        self->words = memory_resize (self->words, self->capacity, sizeof *self->words);
    }
    key_row_t *row = s_row (self, self->used);
    *row = (key_row_t){.size = (uint16_t) key.size};
    if (key.size > 0)
        memcpy (row->key, key.data, key.size);
    *item = (uint32_t) self->used + 1;
    self->used = end;
    self->count++;
    return row;
}

void key_table_retain (key_table_t *self, bool (*stays) (const key_row_t *row, void *argument),
                       void *argument)
{
    size_t position = 0, kept = 0;
    for (const key_row_t *row; (row = key_table_next (self, &position));) {
        size_t words = s_words (row->size);
        if (stays (row, argument)) {
            memmove (self->words + kept, row, words * sizeof *self->words);
            kept += words;
        } else
            self->count--;
    }
    if (kept == 0)
        key_table_clear (self);
    else if (kept < self->used) {
        self->used = kept;
        s_reindex (self);
    }
}
