/*  connection_limit.h - keeps new connections out while the process is short of file descriptors.
 *
 *  Without a limit, clients could take the last descriptor. The store could then open no log, and
 *  the node could reach no peer. After EMFILE, ZeroMQ accepts again at once and keeps a core busy.
 *  If the socket were unbound, the connections that exist would close.
 *
 *  libzmq notifies a thread of each connection. If few descriptors are left, this thread shuts the
 *  listening socket: the kernel drops new connections, and TCP repeats them until it opens again.
 *  No actor could do this in time, because a burst is over in a millisecond.
 *
 *  The kernel accepts more connections until the thread wakes. Each open socket therefore holds
 *  some descriptors in reserve. They are released when all sockets of the node are shut. A thread
 *  that wakes too late finds no descriptor free, and the store waits (store/file_limit.h). The
 *  thread then ends the connections that took the last descriptors, so that this wait ends.
 */
#ifndef CARTWHEEL_CONNECTION_LIMIT_H
#define CARTWHEEL_CONNECTION_LIMIT_H

#include <pthread.h>

#include "socket.h"

/*  The limit of one socket. It shuts the socket with a filter that drops all packets. Recent
 *  kernels allow that only with CAP_NET_ADMIN. The socket then demands a TTL of 255 (RFC 5082),
 *  which needs no privilege. Systems send with 64 or 128, and each router subtracts one. If a
 *  neighbour sends with 255, or the kernel refuses both ways, the thread still ends the
 *  connections that take the last descriptors. */
typedef struct connection_limit connection_limit_t;

/*  The limits of one node. A connection at one socket can shut all of them. */
typedef struct connection_limits {
    pthread_mutex_t mutex; /* for the list, and for what each limit has shut and holds */
    connection_limit_t *first;
    uint64_t memory_bytes; /* as in setup_t; constant */
} connection_limits_t;

#define CONNECTION_LIMITS_NONE ((connection_limits_t) {.mutex = PTHREAD_MUTEX_INITIALIZER})

/*  Peers may use descriptors that clients may not, so a crowd of clients keeps no peer out. */
typedef enum {
    CONNECTION_LIMIT_CLIENTS, /* leaves an eighth of the descriptors, 1000 at most, and 24 */
    CONNECTION_LIMIT_PEERS    /* leaves half of that */
} connection_limit_kind_t;

/*  `socket` is not bound yet, and will be bound at `listen`. */
connection_limit_t *connection_limit_new (void *socket, connection_limit_kind_t kind,
                                          listen_t listen);
/*  To be called before the socket is closed. */
void connection_limit_destroy (connection_limit_t **self_p);

/*  False if the thread of one of these sockets could not be started. */
bool connection_limits_are_watched (connection_limits_t *all);

/*  How often the socket was shut since the last call. */
unsigned connection_limit_news (connection_limit_t *self);
/*  If the kernel has refused all ways to shut the socket, this returns the errno once. Otherwise it
 *  returns 0. */
int connection_limit_refusal (connection_limit_t *self);

#endif
