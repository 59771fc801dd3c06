/*  connection.h - the sockets of clients: reads commands, starts jobs, and sends replies in order.
 *
 *  The callbacks of libevent only wake a connection. connections_work then does all that is due, so
 *  the replies of one pass share a system call.
 *
 *  While memory is short, a large request is read only if its connection has a *read permit*. So a
 *  few requests complete and free their memory, and the others wait in their sockets. Connections
 *  that have not logged in are counted apart, and are the first to lose their places.
 *
 *  A *pass* is one iteration of the event loop. The gateway has *stood still*, as a paused process
 *  does, if a pass begins a time-out after the last one. With --sentinel, JOB_FAILOVER_MS is
 *  enough, so the loop must never sleep that long.
 */
#ifndef CARTWHEEL_CONNECTION_H
#define CARTWHEEL_CONNECTION_H

#include <event2/event.h>
#include <openssl/ssl.h>

#include "tools/gateways/redis/jobs/job.h"
#include "tools/gateways/shared/queue_entry.h"

constexpr int64_t CONNECTION_TICK_MS = 500; /* the longest sleep of an idle event loop */

typedef struct connections {
    service_t *service;
    struct event_base *base;
    SSL_CTX *tls; /* NULL: none */
    size_t max;   /* connections */
    LIST_HEAD (, connection) all;
    connection_queue_t before_auth; /* open, and not logged in */
    connection_queue_t awaiting_permit, with_permit;
    uint64_t before_auth_bytes; /* in the buffers of all connections in `before_auth` */
    uint64_t pass_ms;           /* when this pass of the event loop began */
    uint64_t eviction_log_ms;   /* No eviction is logged before this time. */
} connections_t;

/*  Consumes the socket. */
void connections_accept (connections_t *self, int socket, bool on_sentinel_port);
/*  Gives each connection a new time slice (job.h), and wakes those that have used up their last
 *  one. */
void connections_begin_pass (connections_t *self);
/*  Serves the connections that were woken. */
void connections_work (connections_t *self);
/*  Ends the connections that are due to close: by `close_at_ms`, after a dismissal, or as the
 *  gateway stops. Reads more from clients that have stalled. Call it at each tick. */
void connections_tend (connections_t *self);
/*  Closes the connections of the Sentinel's port at once, and the others when their replies are
 *  sent, so that clients ask another Sentinel. A new one has a moment for PING or INFO. */
void connections_close_for_failover (connections_t *self);
/*  Ends the present connections of the data port as a stop does: after what they have begun. Those
 *  of the group's other gateways stay, as their end would mean that this one is down. */
void connections_dismiss (connections_t *self);
/*  Sends an event to the connections that have subscribed to it. */
void connections_publish (connections_t *self, const char *channel, const char *text);
/*  Closes all sockets. Each connection ends with its jobs. */
void connections_abort_all (connections_t *self);

#endif
