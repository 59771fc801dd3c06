/*  inspection.h - `inspect` of a key for a browser, whose connection is suspended until the
 *  reply. */
#ifndef CARTWHEEL_INSPECTION_H
#define CARTWHEEL_INSPECTION_H

#include <microhttpd.h>

#include "poller.h"

typedef struct {
    struct MHD_Connection *connection; /* NULL: this place is free */
    bool asleep;
    link_t link; /* separate, because the poller's link is busy */
    bytes_t key; /* owned */
    uint64_t deadline_ms;
    unsigned code; /* the HTTP status; 0 while the request is pending */
    char *text;    /* the response: JSON, or an error message */
} inspection_t;

typedef struct {
    inspection_t items[LIMIT_WEB_INSPECTIONS_COUNT];
    uint64_t id; /* of the last request */
} inspections_t;

/*  Sends `inspect` to the link's node, and suspends the connection. Returns NULL if too many are
 *  pending. */
inspection_t *inspection_begin (inspections_t *self, const link_t *node, bytes_t key,
                                struct MHD_Connection *connection);
/*  Call this when the HTTP request ends, for any reason. */
void inspection_end (inspection_t *inspection);

size_t inspections_poll (const inspections_t *self, struct pollfd *items);
/*  Resumes the connections with a reply or a time-out. `all` resumes every one, for shutdown. */
void inspections_work (inspections_t *self, bool all);

#endif
