/*  tls_pair.h - a service's certificate and key for TLS: their renewal, and their expiry.
 *
 *  The two files are read by their names every two seconds, and compared by content. So a rewrite,
 *  a rename and a switched link all count. A new pair is tried once two readings in a row agree,
 *  because a chain that is half written may look whole.
 *
 *  The old pair stays in use while the new one is bad, or while only the old one is valid now.
 *  Only the certificates that a client needs count for that: those on the path from the first one
 *  to a root of the file or of this machine. Open connections keep the pair with which they began.
 */
#ifndef CARTWHEEL_TLS_PAIR_H
#define CARTWHEEL_TLS_PAIR_H

#include <openssl/x509.h>

#include "tools/cli/command.h"

/*  The options that tls_pair_open reads. */
/* clang-format off */
#define TLS_PAIR_OPTIONS(protocol)                                                                 \
    {"--tls-certificate", "FILE", .help = "serve " protocol " with this certificate chain (PEM)"}, \
    {"--tls-key", "FILE", .help = "private key for --tls-certificate (PEM, without a password)"}
/* clang-format on */

typedef struct {
    bytes_t certificate, key; /* PEM */
    STACK_OF (X509) * chain;  /* of `certificate`; it has at least one */
} tls_files_t;

/*  Gives new connections this pair. If the server's library refuses it, returns false and changes
 *  nothing. The files are only lent. */
typedef bool tls_pair_install_fn (void *argument, const tls_files_t *files);

/*  A zeroed pair stands for a service without TLS. */
typedef struct tls_pair {
    bool enabled;
    uint64_t expiry_ms; /* since 1970; the earliest on the path that is in use */
    const options_t *options;
    tls_pair_install_fn *install;
    void *argument;
    uint64_t used, seen, refused; /* hashes of the files: in use, last read, last logged as bad */
    uint64_t read_ms;             /* when the next reading is due */
    uint64_t warn_ms;             /* when the next warning of the expiry is due */
    bool expired;                 /* at the last warning */
    bool once;                    /* A file is a pipe or terminal: a second read would block. */
} tls_pair_t;

/*  Installs the first pair, if the options name one. Prints any error. */
command_exit_t tls_pair_open (tls_pair_t *self, const options_t *options,
                              tls_pair_install_fn *install, void *argument);
/*  Installs a renewed pair, and warns of the expiry. Call it once a second or more often. */
void tls_pair_tend (tls_pair_t *self);

#endif
