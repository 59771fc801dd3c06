/*  memory.h - allocation that never fails: without memory, the process ends here.
 *
 *  Continuing after a failed allocation would need a thousand proven error paths. Stopping is a
 *  crash, which the protocols survive anyway.
 */
#ifndef CARTWHEEL_MEMORY_H
#define CARTWHEEL_MEMORY_H

#include <stddef.h>
#include <stdint.h>

/*  Zeroed memory for `count` items of `size` bytes; the caller frees it with free (). Ends the
 *  process without memory, or if count * size overflows. A count of 0 gives a valid pointer. */
void *memory_new (size_t count, size_t size);

/*  As realloc, for `count` items of `size` bytes; new bytes are not zeroed. */
void *memory_resize (void *memory, size_t count, size_t size);

/*  Makes room for one more item after `count`. The list doubles when full, so it needs no capacity
 *  field. It must grow only by this function, and never shrink. */
void *memory_grow (void *memory, size_t count, size_t size);

/*  Zeroed memory for a table that is replaced now and then; only memory_table_free, with the same
 *  `bytes`, frees it. A large one returns to the kernel at once. From the heap it would stay with
 *  its thread, because malloc_trim leaves the end of a thread's arena. */
void *memory_table_new (size_t bytes);
void memory_table_free (void *table, size_t bytes);

/*  A copy of a string, or of `size` bytes with a NUL appended; the caller frees it. */
char *memory_string (const char *string);
char *memory_text (const void *data, size_t size);

constexpr uint64_t MEMORY_LINE_BYTES = 64; /* of a processor's cache */

/*  Begins to load bytes into the processor's cache, so that their misses overlap. They may reach
 *  beyond the allocation. */
static inline void memory_prefetch (const void *memory, size_t size)
{
    for (size_t offset = 0; offset < size; offset += MEMORY_LINE_BYTES)
        __builtin_prefetch ((const char *) memory + offset);
}

#endif
