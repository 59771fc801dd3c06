/*  listener.h - the address on which a gateway or `cartwheel web` serves, and its files for TLS.
 *
 *  A function with an exit status has printed the error, unless it returns COMMAND_DONE.
 */
#ifndef CARTWHEEL_LISTENER_H
#define CARTWHEEL_LISTENER_H

#include <sys/socket.h>

#include "messages/endpoint.h"
#include "tools/cli/command.h"

typedef struct {
    const char *option, *text; /* as on the command line */
    endpoint_t endpoint;
    struct sockaddr_storage address;
    bool local;              /* only this machine can reach it */
    char *certificate, *key; /* of TLS, as PEM; owned; NULL: no TLS */
} listener_t;

/*  The options that listener_read_tls reads. */
/* clang-format off */
#define LISTENER_TLS_OPTIONS(protocol)                                                             \
    {"--tls-certificate", "FILE", .help = "serve " protocol " with this certificate chain (PEM)"}, \
    {"--tls-key", "FILE", .help = "private key of that certificate (PEM, without a password)"}
/* clang-format on */

/*  Resolves the option's value `listen`, which is ADDRESS:PORT like `example`. */
command_exit_t listener_resolve (listener_t *self, const char *option, const char *listen,
                                 const char *example);
command_exit_t listener_read_tls (listener_t *self, const options_t *options);
void listener_clear (listener_t *self);

/*  These report that the address cannot be bound, and that the library refuses the two files. */
command_exit_t listener_fail (const listener_t *self, int error);
command_exit_t listener_fail_tls (void);

/*  Raises the limit on open files. Returns for how many of these connections it suffices. */
size_t listener_make_room (size_t connections);

#endif
