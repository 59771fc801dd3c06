/*  leaves.h - reads the entries of one B-tree from its leaves, whatever else is damaged.
 *
 *  One pass over the file finds the leaves, and sorts them by their first keys. So the meta page
 *  and the inner pages are not needed. The index takes 24 bytes of memory for each leaf. Leaves are
 *  chained: a break in the chain shows that a leaf is lost.
 *
 *  A leaf with a wrong checksum still gives the entries whose keys can be verified. Their values
 *  may be damaged or cut short, so each needs a checksum of its own (record.h).
 */
#ifndef CARTWHEEL_LEAVES_H
#define CARTWHEEL_LEAVES_H

#include "store/bdb/pages/page.h"
#include "store/store.h"

typedef struct {
    store_database_t database;
    uint32_t page_bytes;
    uint32_t partitions;
    /* The pages agree up to this position in the log (page_lsn); UINT64_MAX: all of them do. */
    uint64_t consistent;
} leaves_options_t;

typedef struct {
    uint64_t used;    /* pages with entries, or with parts of them */
    uint64_t damaged; /* pages that cannot be read, or have a wrong checksum */
    uint64_t gaps;    /* places where entries are lost with their keys; lost cells do not count */
} leaves_report_t;

typedef struct {
    bytes_t key;       /* owned, if it was in overflow pages */
    size_t key_offset; /* in the page */
    page_item_t value;
} leaves_entry_t;

/*  A position, and the leaf that it is in. Zeroed at first; it belongs to one leaves_t. */
typedef struct {
    uint8_t *page;
    uint32_t number; /* of that page; 0: none */
    bool sound;
    bool complete; /* `entries` has all keys of the page */
    leaves_entry_t *entries;
    size_t count;
    size_t leaf; /* in the index */
    size_t at;   /* in `entries` */
} leaves_cursor_t;

typedef struct leaves leaves_t;

/*  Reads the file of a shadow (overlay.h), and takes its descriptor. Never NULL. */
leaves_t *leaves_new (int file, const leaves_options_t *options, leaves_report_t *report);
void leaves_destroy (leaves_t **self_p);
/*  The errno of the first failed read, or 0. A page that fails with EIO is damaged instead. */
[[nodiscard]] int leaves_error (const leaves_t *self);

/*  Move to the first entry whose key is not below `key`, and to the next one. False at the end. */
bool leaves_seek (leaves_t *self, leaves_cursor_t *cursor, bytes_t key);
bool leaves_next (leaves_t *self, leaves_cursor_t *cursor);
/*  The entry's key: a view until the cursor moves. */
bytes_t leaves_key (const leaves_cursor_t *cursor);
/*  Appends as much of the entry's value as can be read, but no more than `max` bytes. */
void leaves_value (leaves_t *self, const leaves_cursor_t *cursor, size_t max, buffer_t *value);
void leaves_cursor_clear (leaves_cursor_t *cursor);

#endif
