/*  scan_page.h - lists some keys of the whole cluster from a cursor on, in a worker thread.
 *
 *  Keys lie in the order of their hashes. A cursor is the top 52 bits of the next key's hash, so it
 *  fits a number of JavaScript, and any gateway can go on from it. No key is listed twice.
 *
 *  In a small store, most of a listing's time is round trips. So there a page asks several
 *  partitions at once, and takes their replies in order. In a large store one request is as much
 *  work for the nodes as all those, and more would delay other clients.
 */
#ifndef CARTWHEEL_SCAN_PAGE_H
#define CARTWHEEL_SCAN_PAGE_H

#include "client/cartwheel.h"
#include "messages/bytes.h"

#define SCAN_PAGE_CURSORS_COUNT (UINT64_C (1) << 52)

typedef struct {
    /* Set by the caller: */
    unsigned database;
    bool everywhere; /* in all databases */
    bytes_t pattern;
    size_t wanted;       /* keys; a slow page has fewer */
    uint32_t partitions; /* 0: not known */
    uint64_t cursor;     /* in and out; 0 is the beginning and the end */
    /* Results: */
    bytes_t
        *keys; /* stored names; long ones have their tails (redis_layout.h), unless `everywhere` */
    size_t count;
    cw_status_t status;
    char why[512];
    size_t width; /* So many partitions may be asked at once; 0: not known. Later pages keep it. */
} scan_page_t;

/*  The page must have no keys. */
void scan_page_fill (scan_page_t *self, cw_client_t *client);
/*  Frees the keys. */
void scan_page_clear (scan_page_t *self);

#endif
