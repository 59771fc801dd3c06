/*  ticket_holder.h - the ticket of a dispatcher's job, by the rules of counter.h.
 *
 *  While the job has no ticket, its tries fetch one. For a job that needs none, nothing happens.
 */
#ifndef CARTWHEEL_TICKET_HOLDER_H
#define CARTWHEEL_TICKET_HOLDER_H

#include "counter.h"

typedef struct {
    bytes_t ticket; /* owned; empty: none */
    bool needed;
    bool renewed; /* a ticket of this job was refused */
} ticket_holder_t;

/*  Gives the request its ticket, or turns it into a fetch. The first ticket may be a cached one. */
void ticket_holder_prepare (ticket_holder_t *self, cw_client_t *client, data_request_t *prepared);

/*  Takes the status and the ticket of the reply to that request. `doubtful`: a former try may have
 *  counted. Returns whether the job goes on at once, and the node has not failed. */
bool ticket_holder_take (ticket_holder_t *self, cw_client_t *client, data_request_t *prepared,
                         cw_status_t status, bytes_t ticket, bool doubtful);

#endif
