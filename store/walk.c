/*  walk.c - see walk.h. */
#include "walk.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "record.h"

typedef struct {
    bytes_t *cursor;
    uint32_t left;
    store_visit_fn *visit;
    void *argument;
    bool more;
} slice_t;

static bool s_visit_one (void *argument, bytes_t key, bytes_t value)
{
    slice_t *slice = argument;
    if (bytes_equal (key, *slice->cursor))
        return true;
    if (slice->left == 0) {
        slice->more = true;
        return false;
    }
    slice->left--;
    bytes_clear (slice->cursor);
    *slice->cursor = bytes_copy (key.data, key.size);
    return slice->visit (slice->argument, key, value);
}

int walk_slice (store_t *store, store_database_t database, bytes_t *cursor, uint32_t max,
                store_visit_fn *visit, void *argument, bool *ended)
{
    slice_t slice = {.cursor = cursor, .left = max, .visit = visit, .argument = argument};
    bytes_t first = bytes_copy (cursor->data, cursor->size);
    int rc = store_try_scan (store, database, first, bytes_view (NULL, 0), RECORD_HEADER_BYTES,
                             s_visit_one, &slice);
    bytes_clear (&first);
    *ended = rc == STORE_OK && !slice.more;
    return rc == STORE_COLD && slice.left < max ? STORE_OK : rc;
}

/*  The keys that walk_probe has found. */
typedef struct {
    const walk_extent_t *extent;
    bytes_t *keys; /* owned */
    size_t count;
    size_t bytes;
} found_t;

static bool s_find_one (void *argument, bytes_t key, bytes_t value)
{
    found_t *found = argument;
    size_t shared = found->extent->shared_bytes;
    stored_t header;
    if (found->count > 0 &&
        (key.size < shared || !bytes_begin (found->keys[0], bytes_view (key.data, shared))))
        return false;
    found->keys[found->count++] = bytes_copy (key.data, key.size);
    found->bytes += record_decode_header (value, &header, NULL) == 0 ? header.bytes : 0;
    return found->count < found->extent->count && found->bytes < found->extent->bytes;
}

int walk_probe (store_t *store, store_database_t database, bytes_t first, bytes_t end,
                const walk_extent_t *extent)
{
    found_t found = {.extent = extent, .keys = memory_new (extent->count, sizeof (bytes_t))};
    int rc = store_try_scan (store, database, first, end, RECORD_HEADER_BYTES, s_find_one, &found);
    for (size_t i = 0; i < found.count; i++) {
        int probed = store_probe (store, database, found.keys[i]);
        rc = rc == STORE_FAILED || probed == STORE_OK ? rc : probed;
        bytes_clear (&found.keys[i]);
    }
    free (found.keys);
    return rc;
}
