/*  zap.h - the ZAP handler (ZeroMQ RFC 27) of a node with CURVE, which accepts keys it knows.
 *
 *  libzmq asks it about each connection to a socket with CURVE, once the other side has proved that
 *  it has the secret key. CZMQ's handler, zauth, has one list for all sockets. This one has a list
 *  for each kind of socket, and tells them apart by the ZAP domain, the socket's name in the
 *  configuration. `nodes` may connect to listen/peer and listen/gossip, `clients` and `operators`
 *  to listen/client and listen/monitor. A token may connect to listen/client, and with the right
 *  role to listen/monitor. Once the ports have the keys of a secret, the lists count no longer.
 *
 *  It has a thread of its own. A context has one handler, and while it is busy, libzmq accepts no
 *  connection. Refused connections are logged with their address, one line in 10 s for each kind.
 */
#ifndef CARTWHEEL_ZAP_H
#define CARTWHEEL_ZAP_H

#include "actors/runtime/system/log.h"
#include "mailbox.h"
#include "socket.h"

typedef struct zap zap_t;

/*  To be called before a socket is bound in the context of `curve`. `allowed_keys` is copied. `log`
 *  must outlive the handler. NULL if no thread can be started. */
zap_t *zap_new (const curve_t *curve, const prefix_t *prefix, const log_t *log,
                const message_t *allowed_keys);
/*  To be called after the last socket is closed. */
void zap_destroy (zap_t **self_p);

/*  Replaces the certificates, from the next connection on. The actors end existing ones. */
void zap_learn (zap_t *self, const message_t *allowed_keys);

/*  Gives a new keyring and tokens to the handler that the keyring's curve_t names. They apply from
 *  the next connection on. Any thread may call it. */
void zap_tell (const access_t *access);
/*  Returns the stage in the last keyring that the handler has taken. */
key_stage_t zap_stage (const zap_t *self);

#define ZAP_SPARE "security/spare" /* the domain of the spare port */

/*  Whose certificates a socket takes, by its name in the configuration. */
typedef enum { ZAP_NODES, ZAP_CLIENTS } zap_kind_t;
zap_kind_t zap_kind (const char *setting);

/*  A refused connection. failed_handshakes.c sends it to a PULL socket in the same context. */
#define ZAP_REFUSED "inproc://refused"
constexpr uint64_t ZAP_ADDRESS_BYTES = 46;
typedef struct {
    char setting[32];
    char address[ZAP_ADDRESS_BYTES]; /* empty: the connection was closed before it could be read */
} zap_refused_t;

#endif
