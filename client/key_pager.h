/*  key_pager.h - pages through the keys of the partitions, from a cursor on. */
#ifndef CARTWHEEL_KEY_PAGER_H
#define CARTWHEEL_KEY_PAGER_H

#include "call.h"

/*  The fields are those of `keys` in protocol.md. One that is 0 or empty is left out. */
typedef struct {
    bytes_t prefix;
    uint64_t start;
    unsigned limit;
    uint32_t partition; /* advances after each partition's last page */
    bytes_t after;      /* the cursor, which the caller frees after the listing */
    cw_quorum_t quorum; /* as in cw_call_options_t */
    size_t width;       /* the partitions that key_pager_next_ahead asks at once; begins with 0 */
} key_pager_t;

#define KEY_PREFETCH_COUNT 32u /* max partitions that are asked at once */

/*  The first pages of consecutive partitions, which were asked for at once. Initialise with {0}. */
typedef struct {
    struct key_ask *asks;
    size_t count, taken; /* Those from `taken` on are the pager's next ones. */
} key_prefetch_t;

/*  Asks for the number of partitions, unless `partitions` has it already. */
cw_status_t key_pager_count (cw_client_t *client, uint32_t *partitions);
/*  Waits for the next page, which replaces `page`. */
cw_status_t key_pager_next (key_pager_t *self, cw_client_t *client, cw_page_t *page);

/*  Waits for the first pages of `count` partitions, from the pager's on. They replace what
 *  `prefetch` had. The pager must be at the beginning of a partition. */
void key_pager_prefetch (const key_pager_t *self, cw_client_t *client, key_prefetch_t *prefetch,
                         size_t count);
/*  Works like key_pager_next, but takes a partition's first page, or its failure, from `prefetch`
 *  while that lasts. Such a page is valid until `prefetch` is replaced or cleared. */
cw_status_t key_pager_next_from (key_pager_t *self, cw_client_t *client, key_prefetch_t *prefetch,
                                 cw_page_t *page);
/*  Works like key_pager_next_from, and prefetches more of the ring's `partitions` while pages are
 *  quick. If a prefetched page has failed, `page` is empty, and the next call asks for it alone. */
cw_status_t key_pager_next_ahead (key_pager_t *self, cw_client_t *client, key_prefetch_t *prefetch,
                                  uint32_t partitions, cw_page_t *page);
/*  Whether the next page is among the prefetched ones, and so needs no request. */
bool key_pager_is_prefetched (const key_pager_t *self, const key_prefetch_t *prefetch);
void key_prefetch_clear (key_prefetch_t *self);

/*  Returns the request for the next page. This function and the next one are the steps of
 *  key_pager_next, for a caller that sends the request itself. */
request_t key_pager_request (const key_pager_t *self);
/*  Fills an empty page with views of the reply, and advances the cursor. Returns -1 if the reply is
 *  malformed. */
int key_pager_take (key_pager_t *self, bytes_t reply, cw_page_t *page);

#endif
