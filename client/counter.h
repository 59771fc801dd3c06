/*  counter.h - requests that add to a count (docs/protocol.md, Counters).
 *
 *  The client gets a ticket, then sends the request with it until the outcome is known. If the
 *  ticket is void or its node is unreachable, the client gets a new one, unless a try is in doubt.
 */
#ifndef CARTWHEEL_CLIENT_COUNTER_H
#define CARTWHEEL_CLIENT_COUNTER_H

#include "data.h"

#define COUNTER_DOUBT \
    "the add was counted once or not at all, and no node can say which; do not add it again"
/*  With CW_UNAVAILABLE, in place of `unknown` for the request that fetches a ticket. */
#define COUNTER_NO_TICKET "no owner of this key answered in time; nothing was counted; try again"

/*  Whether the request has no ticket, and must not be sent twice without one. */
bool counter_needs_ticket (const request_t *request);

/*  The ticket of a dispatcher's job. While the job needs one, its tries fetch one. */
typedef struct {
    bytes_t ticket; /* owned; empty: none */
    bool needed;
    bool renewed; /* a ticket of this job was refused */
} counter_t;

/*  Gives the request its ticket, or turns it into a fetch. The first ticket may be a cached one. */
void counter_prepare (counter_t *self, cw_client_t *client, data_request_t *prepared);

/*  Takes the status and the ticket of the reply to that request. `doubtful`: a former try may have
 *  counted. Returns whether the job goes on at once, and the node has not failed. */
bool counter_take (counter_t *self, cw_client_t *client, size_t link, data_request_t *prepared,
                   cw_status_t status, bytes_t ticket, bool doubtful);

#endif
