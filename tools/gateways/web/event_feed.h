/*  event_feed.h - subscribes to the monitor streams of all nodes, and keeps the latest events.
 *
 *  Figures (`stats`) and the progress of transfers are not kept: poller.h polls them. Routine
 *  events, such as finished transfers, come by the thousand. They are kept apart from the others,
 *  so that they push out no failure.
 */
#ifndef CARTWHEEL_EVENT_FEED_H
#define CARTWHEEL_EVENT_FEED_H

#include "tools/commands/status/stream_set.h"
#include "poller.h"

typedef struct {
    uint64_t number; /* among all events; the first is 0 */
    char *line;      /* JSON without a newline; NULL: this place is free */
} kept_event_t;

typedef struct {
    kept_event_t events[LIMIT_WEB_EVENTS_COUNT];
    size_t next; /* the place to overwrite */
} event_ring_t;

typedef struct {
    const char *monitor; /* the one stream to follow; NULL: that of each node */
    stream_set_t streams;
    uint64_t due_ms;       /* when to update the list of streams */
    event_ring_t rings[2]; /* by whether their events are routine */
    uint64_t next;         /* the number of the next event */
} event_feed_t;

/*  If `monitor` is invalid, prints the error and returns -1. Always call event_feed_end. */
int event_feed_begin (event_feed_t *self, const char *monitor, const options_t *options);
void event_feed_end (event_feed_t *self);

/*  Writes a poll item for each stream, and returns their number: LIMIT_WEB_NODES_COUNT at
 *  most. */
size_t event_feed_poll (const event_feed_t *self, struct pollfd *items);

/*  Receives pending events, and updates the streams to match the polled nodes. */
void event_feed_work (event_feed_t *self, poller_t *poller);

/*  Returns the oldest kept event that has this number or a higher one, or NULL. */
const kept_event_t *event_feed_find (const event_feed_t *self, uint64_t number);

#endif
