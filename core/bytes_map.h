/*  bytes_map.h - a hash map from byte strings to numbers. It finds the duplicates in a list in one
 *  pass: the siblings of one put, or equal values.
 *
 *  The map borrows its keys, and allocates one block for a fixed number of entries. The hash has no
 *  seed, so a client that sends colliding strings slows down requests for that key only.
 */
#ifndef CARTWHEEL_BYTES_MAP_H
#define CARTWHEEL_BYTES_MAP_H

#include "messages/bytes.h"

typedef struct {
    const uint8_t *data; /* NULL: the entry is free */
    uint32_t size;
    uint32_t number;
} bytes_map_entry_t;

typedef struct {
    bytes_map_entry_t *entries;
    size_t mask;
} bytes_map_t;

/*  Makes room for `max` entries. */
void bytes_map_init (bytes_map_t *self, size_t max);
void bytes_map_clear (bytes_map_t *self);

/*  Adds `key` with `number`, unless it is present. Returns its number, which the caller may change
 *  until the map is cleared. */
uint32_t *bytes_map_add (bytes_map_t *self, bytes_t key, size_t number);
bool bytes_map_has (const bytes_map_t *self, bytes_t key);

#endif
