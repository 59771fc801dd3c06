/*  counter.h - requests that add to a count (docs/protocol.md, Counts).
 *
 *  The client gets a ticket, then sends the request with it until the outcome is known. If the
 *  ticket is void or its node is unreachable, the client gets a new one, unless a try is in doubt.
 */
#ifndef CARTWHEEL_CLIENT_COUNTER_H
#define CARTWHEEL_CLIENT_COUNTER_H

#include "data.h"

#define COUNTER_DOUBT \
    "the add was counted once or not at all, and no node can say which; do not add it again"
/*  With CW_UNAVAILABLE, in place of `unknown` for the request of counter_ask_ticket. */
#define COUNTER_NO_TICKET "no owner of this key answered in time; nothing was counted; try again"

/*  Whether the request has no ticket, and must not be sent twice without one. */
bool counter_needs_ticket (const request_t *request);
/*  Turns such a request into the one that fetches its ticket, and counts nothing. */
void counter_ask_ticket (data_request_t *prepared);

/*  Like call_run, for such a request. */
cw_status_t counter_run (cw_client_t *client, data_request_t *prepared);

#endif
