/*  feed.h - streams events to browsers as server-sent events.
 *
 *  A stream begins with all kept events. A slow reader misses events, and holds only one line of
 *  memory. An idle connection is suspended, and resumed for a heartbeat that detects a closed
 *  browser.
 */
#ifndef CARTWHEEL_FEED_H
#define CARTWHEEL_FEED_H

#include <microhttpd.h>

#include "event_feed.h"

typedef struct feed feed_t;

typedef struct {
    feed_t *feed;
    struct MHD_Connection *connection; /* NULL: this place is free */
    bool suspended;
    uint64_t woken_ms;
    uint64_t next; /* event to be sent */
    char *text;    /* what is being sent now, or NULL */
    size_t size;
    size_t sent;
} reader_t;

struct feed {
    const event_feed_t *events;
    reader_t readers[LIMIT_WEB_STREAMS_COUNT];
};

/*  The response that streams to this connection, or NULL when there are too many. */
struct MHD_Response *feed_open (feed_t *self, struct MHD_Connection *connection);
/*  Resumes the connections that have something to send. `all` resumes every one, for shutdown. */
void feed_wake (feed_t *self, bool all);

#endif
