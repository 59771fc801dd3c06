/*  window.h - how many requests a client has in flight, so that a busy cluster does not drown.
 *
 *  As in TCP (Jacobson 1988), the window is halved once for each round trip with a failure, and
 *  grows with each reply. It grows fast while replies come well within their time. It begins wide
 *  open, so it costs nothing before the first failure. The module reads no clock.
 *  client/python/cartwheel/turns.py and client/node/turns.js follow these rules. After a time-out,
 *  they keep room for one large write more, because their small writes do not pass it.
 *  They also keep half of a large write's time free of queues. A gateway has a shorter `limit_ms`.
 *
 *  The window bounds bytes too: a request takes a *place* for each 16 KB, and one at least.
 */
#ifndef CARTWHEEL_CLIENT_WINDOW_H
#define CARTWHEEL_CLIENT_WINDOW_H

#include <stddef.h>
#include <stdint.h>

constexpr uint64_t WINDOW_PLACE_BYTES = 16'384;

typedef struct {
    double size, max;     /* in places */
    uint64_t shrunk_ms;   /* Requests that began until then say nothing about the present size. */
    uint64_t quick_ms[2]; /* the time of a read and a write without a queue, plus 1; 0: unknown */
} window_t;

/*  A request that has just ended. */
typedef struct {
    uint64_t began_ms, ended_ms;
    uint64_t limit_ms; /* the time that it was given */
    size_t flying;     /* window_places of the requests in flight, including this one */
    uint64_t bytes;    /* of this one */
    bool write;
} window_sample_t;

void window_init (window_t *self, size_t max);
/*  Returns the places that so many requests take, with so many bytes in all. */
size_t window_places (size_t count, uint64_t bytes);
/*  The last request that begins may exceed the window. */
bool window_has_room (const window_t *self, size_t flying);

typedef enum {
    /* A large write that has waited long counts as a failure. Otherwise the next ones would use up
     * the link or the disk, only to be too late. */
    WINDOW_SUCCESS,
    WINDOW_DELAY, /* of work that yields: a reply that has waited in a queue counts as a failure */
    WINDOW_REFUSAL, /* `overloaded`, or a broken connection */
    WINDOW_TIMEOUT, /* A slow disk causes them at any size, so they leave more than refusals do. */
} window_outcome_t;
void window_take (window_t *self, window_outcome_t outcome, const window_sample_t *sample);

#endif
