/*  list_keys.c - GET /keys: the keys of the cluster, or those with a prefix, page by page.
 *
 *  The cursor holds a partition and the node's position in it. The server keeps no state, so any
 *  `cartwheel http` can serve the next page. A slow page ends early, with fewer keys and a
 *  cursor.
 */
#include <stdlib.h>
#include <string.h>

#include "client/clock.h"
#include "gateway.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/base64.h"
#include "tools/common/print.h"

#define LISTING_KEYS 1000u             /* default size of a page */
constexpr uint64_t LISTING_MS = 1'000; /* time limit of a page */
/* The bytes of a cursor: the number of partitions, and the next one. */
constexpr uint64_t LISTING_HEAD_BYTES = 8;
#define LISTING_VARIANT sodium_base64_VARIANT_URLSAFE_NO_PADDING

/* ---- the cursor ---- */

static char *s_write_cursor (const listing_t *listing)
{
    size_t size = LISTING_HEAD_BYTES + listing->pager.after.size;
    uint8_t *bytes = memory_new (size, 1);
    bytes_write_number (bytes, listing->partitions, 4);
    bytes_write_number (bytes + 4, listing->pager.partition, 4);
    if (listing->pager.after.size)
        memcpy (bytes + LISTING_HEAD_BYTES, listing->pager.after.data, listing->pager.after.size);
    size_t max = sodium_base64_ENCODED_LEN (size, LISTING_VARIANT);
    char *text = memory_new (max, 1);
    sodium_bin2base64 (text, max, bytes, size, LISTING_VARIANT);
    free (bytes);
    return text;
}

static int s_read_cursor (listing_t *listing, bytes_t text)
{
    if (!text.size)
        return 0;
    bytes_t bytes;
    if (!base64_decode (text, LISTING_VARIANT, NULL, &bytes) && bytes.size >= LISTING_HEAD_BYTES) {
        listing->partitions = (uint32_t) bytes_read_number (bytes.data, 4);
        listing->pager.partition = (uint32_t) bytes_read_number (bytes.data + 4, 4);
        listing->pager.after =
            bytes_copy (bytes.data + LISTING_HEAD_BYTES, bytes.size - LISTING_HEAD_BYTES);
    }
    bytes_clear (&bytes);
    return listing->pager.partition < listing->partitions ? 0 : -1;
}

/* ---- building a page, in a worker thread ---- */

/*  Appends the keys of the store's next page. */
static cw_status_t s_list (listing_t *self, cw_client_t *client, key_prefetch_t *prefetch,
                           json_t *keys)
{
    key_pager_t *pager = &self->pager;
    cw_page_t page = {0};
    uint32_t partition = pager->partition;
    bool prefetched = key_pager_is_prefetched (pager, prefetch);
    pager->limit = (unsigned) MIN_OF (self->limit - json_array_size (keys), LISTING_KEYS);
    cw_status_t status = key_pager_next_ahead (pager, client, prefetch, self->partitions, &page);
    if (prefetched && page.count > pager->limit) { /* It was asked for when more room was left. */
        bytes_clear (&pager->after);
        *pager = (key_pager_t){.prefix = pager->prefix, .partition = partition};
        cw_page_clear (&page);
        key_prefetch_clear (prefetch);
    }
    for (size_t i = 0; i < page.count; i++)
        json_array_append_new (
            keys, print_json_bytes (bytes_view (page.keys[i].data, page.keys[i].size)));
    cw_page_clear (&page);
    return status;
}

static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *exchange = (exchange_t *) task;
    listing_t *self = &exchange->listing;
    if (exchange_is_abandoned (exchange)) {
        exchange_note_late (exchange);
        return;
    }
    key_prefetch_t prefetch = {0};
    json_t *keys = json_array ();
    uint64_t until_ms = clock_now_ms () + LISTING_MS;
    cw_status_t status = key_pager_count (client, &self->partitions);
    while (status == CW_OK && self->pager.partition < self->partitions &&
           json_array_size (keys) < self->limit &&
           (clock_now_ms () < until_ms || key_pager_is_prefetched (&self->pager, &prefetch)))
        status = s_list (self, client, &prefetch, keys);
    key_prefetch_clear (&prefetch);
    char *next = self->pager.partition < self->partitions ? s_write_cursor (self) : NULL;
    exchange_write_json (exchange, json_pack ("{s:o,s:s?}", "keys", keys, "next", next));
    free (next);
    exchange->order.call.status = status;
    multiplexer_keep_error (&exchange->order, client);
}

void listing_begin (exchange_t *self)
{
    listing_t *listing = &self->listing;
    listing->limit = (unsigned) input_number (&self->input, "limit", LISTING_KEYS);
    listing->pager.prefix = input_bytes (&self->input, "prefix");
    if (s_read_cursor (listing, input_bytes (&self->input, "after")))
        input_refuse (&self->input,
                      "after is not valid; send the value of `next` from the previous page");
    if (exchange_is_refused (self))
        return;
    exchange_submit (self, self->gateway->slow_workers,
                     (task_t){.run = s_run, .done = exchange_show_text});
}
