/*  counter.h - requests that increment a counter (docs/reference/protocol.md, Counters).
 *
 *  The client gets a ticket, then sends the request with it until the outcome is known. If the
 *  ticket is void or its node is unreachable, the client gets a new one, unless a try is in doubt.
 *
 *  It caches the next ticket of its last 64 keys, which saves a busy counter a round trip. But only
 *  the node that issued a ticket can count the increment, and the other nodes need seconds to
 *  notice its death. Meanwhile the increment would end as `unknown`. So a cached ticket is used
 *  only within COUNTER_FRESH_MS of its reply. A busy program may read that reply late, so the
 *  request that got it must be younger than COUNTER_ASKED_MS too.
 */
#ifndef CARTWHEEL_CLIENT_COUNTER_H
#define CARTWHEEL_CLIENT_COUNTER_H

#include "data.h"

#define COUNTER_DOUBT \
    "the add was counted once or not at all, and no node can say which; do not add it again"
/*  If the fetch of a ticket ends as `unknown`, the caller gets CW_UNAVAILABLE with this message. */
#define COUNTER_NO_TICKET "no owner of this key answered in time; nothing was counted; try again"

/*  The message of CW_TIMEOUT if a job ends between its ticket and its increment. */
#define COUNTER_LATE "the time limit passed before the write was sent; nothing was changed"
/*  The clients for Python and Node.js have the same limits. */
constexpr uint64_t COUNTER_FRESH_MS = 50;
constexpr uint64_t COUNTER_ASKED_MS = 750;

struct link;

void counter_free_tickets (cw_client_t *client);

/*  The ticket of a dispatcher's job. While a needed ticket is missing, each try is a fetch. */
typedef struct {
    bytes_t ticket; /* owned; empty: none */
    bool needed;
    bool is_cached;    /* It is from the cache, and counter_drops_ticket has yet to see it. */
    uint64_t source;   /* the connection that a cached ticket came on */
    uint64_t until_ms; /* when a cached ticket is no longer fresh */
    bool refused;      /* a ticket of this job was refused */
} counter_t;

/*  Gives the request its ticket, or turns it into a fetch. The first ticket may be a cached one. */
void counter_prepare (counter_t *self, cw_client_t *client, data_request_t *prepared);

/*  Takes the link of a try. A cached ticket holds only on its own connection, while that node has
 *  not failed: the increment would end as `unknown`, or after a fork count once for two. It must
 *  also be fresh. Returns true if the ticket is dropped, and the request must be prepared again. */
bool counter_drops_ticket (counter_t *self, const struct link *link, uint64_t now_ms);
/*  Handles the reply to a request of counter_prepare, which was sent at `sent_ms`. `in_doubt` says
 *  that an earlier try may have been counted. Returns true if the job sends its next request at
 *  once, without blaming the node: after a ticket was fetched, or after the first `unavailable` for
 *  a ticket. */
bool counter_take (counter_t *self, cw_client_t *client, size_t link, data_request_t *prepared,
                   cw_status_t status, bytes_t ticket, bool in_doubt, uint64_t sent_ms);

#endif
