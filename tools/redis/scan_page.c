/*  scan_page.c - see scan_page.h. */
#include "scan_page.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "client/key_pager.h"
#include "core/hash.h"
#include "layout.h"
#include "messages/memory.h"
#include "pattern.h"

#define DROPPED_BITS 12u
#define CURSORS_COUNT (UINT64_C (1) << (64 - DROPPED_BITS))
#define PAGE_MS 1000u
#define ASKED_COUNT 1000u /* keys of one request */

static uint64_t s_cursor (const void *key, size_t size)
{
    return hash_bytes (bytes_view (key, size)) >> DROPPED_BITS;
}

static bool s_ends_at (const scan_page_t *self, uint64_t cursor)
{
    const bytes_t *last = self->count > 0 ? &self->keys[self->count - 1] : NULL;
    return last && s_cursor (last->data, last->size) == cursor;
}

/*  Takes the keys that match. Returns whether the page is full; the cursor is set then. */
static bool s_take (scan_page_t *self, pattern_t *pattern, const cw_page_t *listed)
{
    for (const cw_bytes_t *key = listed->keys; key < listed->keys + listed->count; key++) {
        unsigned database;
        bytes_t name;
        if (!layout_read_key (bytes_view (key->data, key->size), &database, &name) ||
            (database != self->database && !self->everywhere) || !pattern_test (pattern, name))
            continue;
        if (self->count >= self->wanted && !s_ends_at (self, s_cursor (key->data, key->size))) {
            self->cursor = s_cursor (key->data, key->size);
            return true;
        }
        self->keys = memory_grow (self->keys, self->count, sizeof (bytes_t));
        self->keys[self->count++] = bytes_copy (key->data, key->size);
    }
    return false;
}

static void s_walk (scan_page_t *self, cw_client_t *client)
{
    uint8_t room[LIMIT_KEY_BYTES];
    bytes_t prefix = layout_prefix (room, self->database, pattern_prefix (self->pattern));
    uint64_t width = CURSORS_COUNT / self->partitions, first = self->cursor;
    uint64_t until_ms = clock_now_ms () + PAGE_MS;
    key_pager_t pager = {prefix, first << DROPPED_BITS, .partition = (uint32_t) (first / width)};
    cw_page_t listed = {0};
    pattern_t pattern;
    pattern_init (&pattern, self->pattern);
    while (self->cursor < CURSORS_COUNT && (self->cursor == first || clock_now_ms () < until_ms)) {
        pager.limit =
            listed.next.size ? ASKED_COUNT : (unsigned) MIN (self->wanted + 1, ASKED_COUNT);
        self->status = key_pager_next (&pager, client, &listed);
        if (self->status != CW_OK || s_take (self, &pattern, &listed))
            break;
        self->cursor = listed.next.size ? MAX (first, s_cursor (listed.next.data, listed.next.size))
                                        : pager.partition * width;
    }
    pattern_clear (&pattern);
    bytes_clear (&pager.after);
    cw_page_clear (&listed);
    while (s_ends_at (self, self->cursor)) /* the next page has it */
        bytes_clear (&self->keys[--self->count]);
    if (self->cursor >= CURSORS_COUNT)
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
}

void scan_page_clear (scan_page_t *self)
{
    while (self->count > 0)
        bytes_clear (&self->keys[--self->count]);
    free (self->keys);
    self->keys = NULL;
}
