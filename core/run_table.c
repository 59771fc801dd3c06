/*  run_table.c - see run_table.h. Open addressing, at most half full. */
#include "run_table.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "hash.h"

void run_table_init (run_table_t *self, size_t most)
{
    size_t size = 2;
    while (size < 2 * most)
        size *= 2;
    self->entries = memory_new (size, sizeof *self->entries);
    self->mask = size - 1;
}

void run_table_clear (run_table_t *self)
{
    free (self->entries);
    *self = (run_table_t){.entries = NULL};
}

/*  The entry of `run`, or the free entry where it belongs. */
static run_entry_t *s_entry (const run_table_t *self, bytes_t run)
{
    size_t at = hash_bytes (run) & self->mask;
    for (;; at = (at + 1) & self->mask) {
        run_entry_t *entry = &self->entries[at];
        if (entry->data == NULL || bytes_equal (bytes_view (entry->data, entry->size), run))
            return entry;
    }
}

uint32_t *run_table_add (run_table_t *self, bytes_t run, size_t number)
{
    run_entry_t *entry = s_entry (self, run);
    if (entry->data == NULL)
        *entry = (run_entry_t){.data = run.size > 0 ? run.data : (const uint8_t *) "",
                               .size = (uint32_t) run.size,
                               .number = (uint32_t) number};
    return &entry->number;
}

bool run_table_has (const run_table_t *self, bytes_t run)
{
    return s_entry (self, run)->data != NULL;
}
