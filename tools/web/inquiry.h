/*  inquiry.h - `inspect` of a key for a browser, whose connection is suspended until the reply. */
#ifndef CARTWHEEL_INQUIRY_H
#define CARTWHEEL_INQUIRY_H

#include <microhttpd.h>

#include "watch.h"

typedef struct {
    struct MHD_Connection *connection; /* NULL: this place is free */
    bool asleep;
    link_t link; /* separate, because the poller's link is busy */
    bytes_t key; /* owned */
    uint64_t deadline_ms;
    unsigned code; /* the HTTP status; 0 while the request is pending */
    char *text;    /* the response: JSON, or an error message */
} inquiry_t;

typedef struct {
    inquiry_t items[LIMIT_WEB_INQUIRIES_COUNT];
    uint64_t id; /* of the last request */
} inquiries_t;

/*  Sends `inspect` to the link's node, and suspends the connection. Returns NULL if too many are
 *  pending. */
inquiry_t *inquiry_begin (inquiries_t *self, const link_t *node, bytes_t key,
                          struct MHD_Connection *connection);
/*  Call this when the HTTP request ends, for any reason. */
void inquiry_end (inquiry_t *inquiry);

size_t inquiries_poll (const inquiries_t *self, struct pollfd *items);
/*  Resumes the connections with a reply or a time-out. `all` resumes every one, for shutdown. */
void inquiries_work (inquiries_t *self, bool all);

#endif
