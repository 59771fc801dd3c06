/*  scan_page.c - see scan_page.h. */
#include "scan_page.h"

#include <stdio.h>
#include <stdlib.h>

#include "client/key_pager.h"
#include "core/hash.h"
#include "core/sealed_key.h"
#include "tools/common/redis_layout.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store_error.h"
#include "tools/gateways/redis/commands/pattern.h"

#define DROPPED_BITS 12u
constexpr uint64_t PAGE_MS = 30; /* After this time, a page sends no further request. */
/* The same in a small store, so that one page can show all of it. */
constexpr uint64_t SMALL_PAGE_MS = 500;
#define ASKED_COUNT 1000u      /* keys of one request */
#define SMALL_COUNT 500u       /* max keys in a partition of a small store */
#define AHEAD_KEYS_COUNT 4000u /* max keys that the partitions of a prefetch should have */

/* ---- asking ahead ---- */

/*  A reply with a prefix does not tell how many keys the nodes have looked at. So this lists the
 *  beginning of a partition without one. */
static cw_status_t s_learn_width (scan_page_t *self, cw_client_t *client, uint32_t partition)
{
    cw_page_t sample = {0};
    cw_status_t status = cw_keys (client, partition, (cw_bytes_t){0}, SMALL_COUNT, &sample);
    self->width = sample.next.size > 0 ? 1 : MAX_OF (AHEAD_KEYS_COUNT / (sample.count + 1), 1);
    cw_page_clear (&sample);
    return status;
}

/*  Returns how many of the next partitions the page is likely to need, after `walked` of them. */
static size_t s_count_needed (const scan_page_t *self, uint32_t next, uint32_t walked)
{
    size_t room = self->wanted - MIN_OF (self->count, self->wanted);
    size_t needed = self->count > 0 ? room * walked / self->count : KEY_PREFETCH_COUNT;
    return MIN_OF (needed, MIN_OF (KEY_PREFETCH_COUNT, self->partitions - next));
}

/* ---- the walk ---- */

static uint64_t s_cursor (const void *key, size_t size)
{
    return hash_bytes (bytes_view (key, size)) >> DROPPED_BITS;
}

static bool s_ends_at (const scan_page_t *self, uint64_t cursor)
{
    uint8_t room[LIMIT_KEY_BYTES];
    unsigned database;
    bytes_t key;
    if (self->count == 0 || !redis_layout_read_key (self->keys[self->count - 1], &database, &key))
        return false;
    key = redis_layout_key (room, database, key);
    return s_cursor (key.data, key.size) == cursor;
}

/*  Returns a long key with its tail, as a view of `room`. If the tail is missing, the stored name
 *  serves, since it leads to the same key. */
static bytes_t s_complete (scan_page_t *self, cw_client_t *client, bytes_t stored, uint8_t *room)
{
    const cw_get_options_t with = {
        sizeof with, {REDIS_LAYOUT_TAIL_FIELD, strlen (REDIS_LAYOUT_TAIL_FIELD)}, .newest = true};
    cw_result_t tail = {0};
    cw_status_t status = cw_get_with (client, stored.data, stored.size, NULL, &with, &tail);
    self->status = status == CW_NOT_FOUND ? CW_OK : status;
    if (tail.count > 0)
        stored = redis_layout_complete (room, stored,
                                        bytes_view (tail.values[0].data, tail.values[0].size));
    cw_result_clear (&tail);
    return stored;
}

/*  Takes the keys that match. Returns whether the page has ended; the cursor is set then. */
static bool s_take (scan_page_t *self, cw_client_t *client, pattern_t *pattern,
                    const cw_page_t *listed, uint64_t until_ms)
{
    bool late = false;
    for (const cw_bytes_t *key = listed->keys; key < listed->keys + listed->count; key++) {
        uint8_t room[REDIS_LAYOUT_WHOLE_BYTES];
        unsigned database;
        bytes_t whole = bytes_view (key->data, key->size), name;
        if (!redis_layout_read_key (whole, &database, &name) ||
            (database != self->database && !self->everywhere))
            continue;
        bool lacks_tail = !self->everywhere && redis_layout_head (whole).size > 0;
        if (!lacks_tail && !pattern_test (pattern, name))
            continue;
        if ((late || self->count >= self->wanted) &&
            !s_ends_at (self, s_cursor (key->data, key->size))) {
            self->cursor = s_cursor (key->data, key->size);
            return true;
        }
        if (lacks_tail) {
            whole = s_complete (self, client, whole, room);
            late = clock_now_ms () >= until_ms;
            if (self->status != CW_OK)
                return true;
            if (!redis_layout_read_key (whole, &database, &name) || !pattern_test (pattern, name))
                continue;
        }
        self->keys = memory_grow (self->keys, self->count, sizeof (bytes_t));
        self->keys[self->count++] = bytes_copy (whole.data, whole.size);
    }
    return false;
}

static uint64_t s_until_ms (const scan_page_t *self, uint64_t began_ms)
{
    return began_ms + (self->width > 1 ? SMALL_PAGE_MS : PAGE_MS);
}

/*  Takes a page that has begun, and has used up its prefetch. Returns false if it ends here. */
static bool s_go_on (scan_page_t *self, cw_client_t *client, key_prefetch_t *prefetch,
                     const key_pager_t *pager, uint64_t began_ms)
{
    uint32_t first =
        (uint32_t) ((pager->start >> DROPPED_BITS) / (SCAN_PAGE_CURSORS_COUNT / self->partitions));
    size_t needed = pager->after.size > 0
                        ? 1
                        : s_count_needed (self, pager->partition, pager->partition - first);
    if (needed > 1 && self->width == 0)
        self->status = s_learn_width (self, client, pager->partition);
    if (self->status != CW_OK || clock_now_ms () >= s_until_ms (self, began_ms))
        return false;
    if (needed > 1 && self->width > 1)
        key_pager_prefetch (pager, client, prefetch, MIN_OF (needed, self->width));
    return true;
}

static void s_walk (scan_page_t *self, cw_client_t *client)
{
    uint8_t room[LIMIT_KEY_BYTES];
    bytes_t prefix = redis_layout_prefix (room, self->database, pattern_prefix (self->pattern));
    uint64_t width = SCAN_PAGE_CURSORS_COUNT / self->partitions, first = self->cursor;
    uint64_t began_ms = clock_now_ms ();
    key_prefetch_t prefetch = {0};
    key_pager_t pager = {prefix, first << DROPPED_BITS, .partition = (uint32_t) (first / width)};
    cw_page_t listed = {0};
    pattern_t pattern;
    pattern_init (&pattern, self->pattern);
    while (self->cursor < SCAN_PAGE_CURSORS_COUNT) {
        pager.limit =
            listed.next.size ? ASKED_COUNT : (unsigned) MIN_OF (self->wanted + 1, ASKED_COUNT);
        if (self->cursor != first && prefetch.taken == prefetch.count &&
            !s_go_on (self, client, &prefetch, &pager, began_ms))
            break;
        self->status = key_pager_next_from (&pager, client, &prefetch, &listed);
        if (self->status != CW_OK ||
            s_take (self, client, &pattern, &listed, s_until_ms (self, began_ms)))
            break;
        self->cursor = listed.next.size
                           ? MAX_OF (first, sealed_key_hash (pager.after) >> DROPPED_BITS)
                           : pager.partition * width;
    }
    pattern_clear (&pattern);
    bytes_clear (&pager.after);
    cw_page_clear (&listed);
    key_prefetch_clear (&prefetch);
    while (s_ends_at (self, self->cursor)) /* the next page has it */
        bytes_clear (&self->keys[--self->count]);
    if (self->cursor >= SCAN_PAGE_CURSORS_COUNT)
        self->cursor = 0;
}

void scan_page_fill (scan_page_t *self, cw_client_t *client)
{
    self->status = key_pager_count (client, &self->partitions);
    if (self->partitions)
        s_walk (self, client);
    else if (self->status == CW_OK)
        self->status = CW_UNAVAILABLE;
    snprintf (self->why, sizeof self->why, "the keys cannot be listed: %s", cw_error (client));
    store_error_reword (self->status, self->why, sizeof self->why);
}

void scan_page_clear (scan_page_t *self)
{
    while (self->count > 0)
        bytes_clear (&self->keys[--self->count]);
    free (self->keys);
    self->keys = NULL;
}
