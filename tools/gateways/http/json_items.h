/*  json_items.h - reads a JSON array item by item, so that its memory is bounded by its size.
 *
 *  A tree of jansson takes up to 80 times the bytes of its text. So one pass without allocations
 *  first counts the items, and the values in each. Then only one item at a time becomes a tree.
 *  That pass knows only quotes, brackets and commas; jansson checks all else.
 */
#ifndef CARTWHEEL_JSON_ITEMS_H
#define CARTWHEEL_JSON_ITEMS_H

#include <jansson.h>

#include "messages/bytes.h"

/*  An item may have so many values, at any depth. Their tree takes about 1 MB. */
#define JSON_ITEMS_VALUES_COUNT 4096u

typedef struct {
    size_t count;    /* of all items */
    size_t taken;    /* of the items that json_items_next has returned */
    bytes_t rest;    /* the text from the next item on; borrowed */
    char error[256]; /* why a call has failed; it may be empty */
} json_items_t;

/*  Counts the items. Returns -1 if the text is no array of `min` to `max` items, or if an item has
 *  too many values. */
int json_items_open (json_items_t *self, bytes_t text, size_t min, size_t max);
/*  Parses the next item, which the caller owns. Returns NULL if it is not valid JSON. Call it
 *  `count` times at most. */
json_t *json_items_next (json_items_t *self);

#endif
