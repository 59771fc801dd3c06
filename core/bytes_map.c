/*  bytes_map.c - see bytes_map.h. Open addressing, at most half full. */
#include "bytes_map.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "hash.h"

void bytes_map_init (bytes_map_t *self, size_t max)
{
    size_t size = 2;
    while (size < 2 * max)
        size *= 2;
    self->entries = memory_new (size, sizeof *self->entries);
    self->mask = size - 1;
}

void bytes_map_clear (bytes_map_t *self)
{
    free (self->entries);
    *self = (bytes_map_t){.entries = NULL};
}

/*  The entry of `key`, or the free entry where it belongs. */
static bytes_map_entry_t *s_entry (const bytes_map_t *self, bytes_t key)
{
    size_t at = hash_bytes (key) & self->mask;
    for (;; at = (at + 1) & self->mask) {
        bytes_map_entry_t *entry = &self->entries[at];
        if (entry->data == NULL || bytes_equal (bytes_view (entry->data, entry->size), key))
            return entry;
    }
}

uint32_t *bytes_map_add (bytes_map_t *self, bytes_t key, size_t number)
{
    bytes_map_entry_t *entry = s_entry (self, key);
    if (entry->data == NULL)
        *entry = (bytes_map_entry_t){.data = key.size > 0 ? key.data : (const uint8_t *) "",
                                     .size = (uint32_t) key.size,
                                     .number = (uint32_t) number};
    return &entry->number;
}

bool bytes_map_has (const bytes_map_t *self, bytes_t key)
{
    return s_entry (self, key)->data != NULL;
}
