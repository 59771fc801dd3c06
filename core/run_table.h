/*  run_table.h - a hash map from byte strings to numbers. It finds the duplicates in a list in one
 *  pass: the siblings of one put, or equal values.
 *
 *  The map borrows its keys, and allocates one block for a fixed number of entries. The hash has no
 *  seed, so a client that sends colliding strings slows down requests for that key only.
 */
#ifndef CARTWHEEL_RUN_TABLE_H
#define CARTWHEEL_RUN_TABLE_H

#include "messages/bytes.h"

typedef struct {
    const uint8_t *data; /* NULL: the entry is free */
    uint32_t size;
    uint32_t number;
} run_entry_t;

typedef struct {
    run_entry_t *entries;
    size_t mask;
} run_table_t;

/*  Makes room for `most` entries. */
void run_table_init (run_table_t *self, size_t most);
void run_table_clear (run_table_t *self);

/*  Adds `run` with `number`, unless it is present. Returns its number, which the caller may change
 *  until the map is cleared. */
uint32_t *run_table_add (run_table_t *self, bytes_t run, size_t number);
bool run_table_has (const run_table_t *self, bytes_t run);

#endif
