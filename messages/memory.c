/*  memory.c - see memory.h. It calls abort, not exit: a core file shows the caller, and no exit
 *  handler runs that would need memory.
 */
#include "memory.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

constexpr uint64_t MAPPED_BYTES_MIN = 128 * 1024; /* of a table */

constexpr uint64_t CACHED_BYTES = 1024; /* glibc caches blocks up to this size for each thread */

[[noreturn]] static void s_exhausted (void)
{
    fputs ("out of memory: give this process more, or lower limits/in_flight and store/cache\n",
           stderr);
    abort ();
}

void *memory_new (size_t count, size_t size)
{
    /* The calloc of glibc takes no block from the thread's own cache, and locks the heap. The
     * compiler would turn malloc and memset into calloc. */
    if (count <= CACHED_BYTES && size <= CACHED_BYTES && count * size <= CACHED_BYTES) {
        void *small = memory_resize (NULL, count, size);
        explicit_bzero (small, count * size);
        return small;
    }
    /* calloc checks the product; one byte for nothing, so that the pointer is always valid. */
    void *memory = count == 0 || size == 0 ? calloc (1, 1) : calloc (count, size);
    if (memory == NULL)
        s_exhausted ();
    return memory;
}

void *memory_resize (void *memory, size_t count, size_t size)
{
    if (size != 0 && count > SIZE_MAX / size)
        s_exhausted ();
    size_t bytes = count * size == 0 ? 1 : count * size;
    void *resized = memory == NULL ? malloc (bytes) : realloc (memory, bytes);
    if (resized == NULL)
        s_exhausted ();
    return resized;
}

void *memory_grow (void *memory, size_t count, size_t size)
{
    bool full = (count & (count - 1)) == 0;
    return full ? memory_resize (memory, count > 0 ? count * 2 : 1, size) : memory;
}

void *memory_table_new (size_t bytes)
{
    if (bytes < MAPPED_BYTES_MIN)
        return memory_new (bytes, 1);
    void *table = mmap (NULL, bytes, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
    if (table == MAP_FAILED)
        s_exhausted ();
    return table;
}

void memory_table_free (void *table, size_t bytes)
{
    if (bytes < MAPPED_BYTES_MIN)
        free (table);
    else
        munmap (table, bytes);
}

char *memory_string (const char *string)
{
    return memory_text (string, strlen (string));
}

char *memory_text (const void *data, size_t size)
{
    if (size == SIZE_MAX)
        s_exhausted ();
    char *text = memory_new (size + 1, 1);
    if (size > 0)
        memcpy (text, data, size);
    return text;
}
