/*  connection.h - the sockets of clients: reads commands, starts jobs, and sends replies in order.
 *
 *  The callbacks of libevent only wake a connection. connections_work then does all that is due, so
 *  the replies of one pass share a system call.
 */
#ifndef CARTWHEEL_CONNECTION_H
#define CARTWHEEL_CONNECTION_H

#include <event2/event.h>
#include <openssl/ssl.h>

#include "job.h"

typedef struct {
    service_t *service;
    struct event_base *base;
    SSL_CTX *tls; /* NULL: none */
    size_t most;  /* connections */
    LIST_HEAD (, connection) all;
} connections_t;

/*  Consumes the socket. */
void connections_accept (connections_t *self, int socket);
/*  Serves the connections that were woken. */
void connections_work (connections_t *self);
/*  Reads no more commands. Each connection closes when its replies are sent, or with `abandon` when
 *  its jobs have ended. */
void connections_close (connections_t *self, bool abandon);

#endif
