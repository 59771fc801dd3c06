/*  listener.h - the address on which a gateway or `cartwheel web` serves, and its sockets.
 *
 *  systemd may pass the socket of --listen, as sd_listen_fds(3) describes. It then stays open
 *  during a restart, so new connections wait for the next process.
 *
 *  Clients differ in the address that they try for `localhost`. So that name and the default of
 *  --listen mean 127.0.0.1, and also ::1 if it can be bound.
 *
 *  A function with an exit status has printed the error, unless it returns COMMAND_DONE.
 */
#ifndef CARTWHEEL_LISTENER_H
#define CARTWHEEL_LISTENER_H

#include <netinet/in.h>
#include <sys/socket.h>

#include "messages/endpoint.h"
#include "tls_pair.h"

enum { LISTENER_MAIN, LISTENER_IPV6_LOOPBACK, LISTENER_SOCKETS_COUNT };

typedef struct listener {
    const char *option;
    char text[ENDPOINT_TEXT_BYTES]; /* ADDRESS:PORT */
    bool inherited;                 /* A socket from systemd listens there already. */
    endpoint_t endpoint;
    struct sockaddr_storage address;
    bool local;          /* only this machine can reach it */
    bool dual_stack;     /* [::] takes IPv4 too. The address `*` sets this. */
    bool both_loopbacks; /* It also serves ::1. */
    int ipv6_error;      /* why ::1 cannot be bound, until that is logged */
    uint64_t full_ms;    /* The next line about the limit comes no earlier. */
    tls_pair_t tls;
} listener_t;

/*  A server that stops accepts no more connections, but its clients cannot know that yet. So it
 *  still serves a connection for LISTENER_GRACE_MS, and awaits a request that is due for
 *  LISTENER_DUE_MS. */
constexpr uint64_t LISTENER_GRACE_MS = 500;
constexpr uint64_t LISTENER_DUE_MS = 2'000;

constexpr uint64_t LISTENER_PEER_BYTES = INET6_ADDRSTRLEN + sizeof "[]:65'535";

/*  Resolves the option's value `listen`, which is ADDRESS:PORT like `example`. */
command_exit_t listener_resolve (listener_t *self, const char *option, const char *listen,
                                 const char *example);
/*  Resolves --listen. If the process has inherited a socket, its address counts instead. */
command_exit_t listener_resolve_main (listener_t *self, const char *listen, const char *example,
                                      const options_t *options);
/*  Gives the caller the listening sockets, which do not block; one that is absent is -1. */
command_exit_t listener_open (listener_t *self, int sockets[LISTENER_SOCKETS_COUNT]);
/*  Logs what listener_open has left out, and tends the pair for TLS. Call it after the service's
 *  first line, once a second or more often. */
void listener_tend (listener_t *self);

/*  Lets TCP end an accepted connection whose other machine has died. */
void listener_keep_alive (int socket);
/*  Logs that a new connection has met the limit, at most once a minute. */
void listener_log_full (listener_t *self, size_t max_connections);

/*  Writes the host of an IP address, and returns its port. An IPv4 client of an IPv6 socket has
 *  its usual form. */
uint16_t listener_write_host (const struct sockaddr_storage *address, char host[INET6_ADDRSTRLEN]);
/*  Writes the address and port of a connection's other end, or "" if it has none. */
void listener_write_peer (int socket, char text[LISTENER_PEER_BYTES]);

/*  Raises the limit on open files. Returns for how many of these connections it suffices. */
size_t listener_make_room (size_t connections);

#endif
