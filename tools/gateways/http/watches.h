/*  watches.h - GET /watch: the lines of `cartwheel watch` as server-sent events.
 *
 *  Each watch has a thread, which writes to one end of a socket pair. The main loop copies from
 *  the other end. So a slow client only holds up its own thread, and later gets a gap.
 */
#ifndef CARTWHEEL_WATCHES_H
#define CARTWHEEL_WATCHES_H

#include <poll.h>

#include "exchange.h"

#define WATCHES_COUNT 32u /* Each watch connects to every member, and keeps a table of keys. */

/*  A zeroed struct has no watches. */
typedef struct {
    struct watch *items[WATCHES_COUNT];
    size_t count;
} watches_t;

/*  Starts a watch for the request, or responds with `overloaded` if there are too many. */
void watches_begin (exchange_t *exchange);

/*  Writes a poll item for each watch, and returns their number. */
size_t watches_poll (const watches_t *self, struct pollfd *items);
/*  Takes the results of a poll of the items of watches_poll, before the server runs. With `stops`,
 *  all responses end. */
void watches_work (watches_t *self, const struct pollfd *items, bool stops);
/*  Waits for the threads, after the server has stopped. */
void watches_clear (watches_t *self);

#endif
