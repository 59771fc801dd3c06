/*  listener.h - the address on which a gateway or `cartwheel web` serves, and its files for TLS.
 *
 *  systemd may pass the socket of --listen, as sd_listen_fds(3) describes. It then stays open
 *  during a restart, so new connections wait for the next process.
 *
 *  A function with an exit status has printed the error, unless it returns COMMAND_DONE.
 */
#ifndef CARTWHEEL_LISTENER_H
#define CARTWHEEL_LISTENER_H

#include <netinet/in.h>
#include <sys/socket.h>

#include "messages/endpoint.h"
#include "tools/cli/command.h"

#define LISTENER_INHERITED_SOCKET 3

typedef struct {
    const char *option;
    char text[ENDPOINT_TEXT_BYTES]; /* ADDRESS:PORT */
    bool inherited;                 /* LISTENER_INHERITED_SOCKET listens there already. */
    endpoint_t endpoint;
    struct sockaddr_storage address;
    bool local;              /* only this machine can reach it */
    char *certificate, *key; /* of TLS, as PEM; owned; NULL: no TLS */
} listener_t;

/*  A server that stops accepts no more connections, but its clients cannot know that yet. So it
 *  still serves a connection for the first time, and awaits a request that is due for the
 *  second. */
#define LISTENER_GRACE_MS 500u
#define LISTENER_DUE_MS 2000u

/*  The options that listener_read_tls reads. */
/* clang-format off */
#define LISTENER_TLS_OPTIONS(protocol)                                                             \
    {"--tls-certificate", "FILE", .help = "serve " protocol " with this certificate chain (PEM)"}, \
    {"--tls-key", "FILE", .help = "private key of that certificate (PEM, without a password)"}
/* clang-format on */

/*  Resolves the option's value `listen`, which is ADDRESS:PORT like `example`. */
command_exit_t listener_resolve (listener_t *self, const char *option, const char *listen,
                                 const char *example);
/*  The same for --listen. If the process has inherited a socket, its address counts instead. */
command_exit_t listener_resolve_main (listener_t *self, const char *listen, const char *example);
command_exit_t listener_read_tls (listener_t *self, const options_t *options);
void listener_clear (listener_t *self);

/*  These report that the address cannot be bound, and that the library refuses the two files. */
command_exit_t listener_fail (const listener_t *self, int error);
command_exit_t listener_fail_tls (void);

/*  Writes the host of an IP address, and returns its port. An IPv4 client of an IPv6 socket has
 *  its usual form. */
uint16_t listener_write_host (const struct sockaddr_storage *address, char host[INET6_ADDRSTRLEN]);

/*  Raises the limit on open files. Returns for how many of these connections it suffices. */
size_t listener_make_room (size_t connections);

#endif
