/*  security.h - a node's CURVE: its own certificate, the accepted ones, and the ZAP handler.
 *
 *  This module has all that security/curve = yes adds to a node. Without CURVE there is no
 *  security_t, and the functions from security_destroy to security_allowed_keys accept NULL.
 */
#ifndef CARTWHEEL_SECURITY_H
#define CARTWHEEL_SECURITY_H

#include "certificates.h"
#include "zap.h"

typedef struct security security_t;

/*  Reads the certificates. `config` and `log` stay the caller's, and outlive it. NULL with a
 *  sentence in `why` (LIMIT_SENTENCE_BYTES). */
security_t *security_new (const config_t *config, const log_t *log, char *why);
void security_destroy (security_t **self_p);

/*  Creates the context for sockets to other processes, and its ZAP handler. To be called before the
 *  roles start. 0, or -1 with a sentence in `why`. */
int security_begin (security_t *self, const prefix_t *prefix, char *why);
/*  Ends both, after the roles have closed their sockets. Waits until queued frames are sent or
 *  their linger time is over. */
void security_end (security_t *self);

/*  Between those two calls. */
const curve_t *security_curve (const security_t *self);
/*  The accepted certificates. */
const message_t *security_allowed_keys (const security_t *self);

/*  Reads the folders again, and tells the ZAP handler. `why` has a warning, or is empty. If they
 *  cannot be read, the result is -1 with a sentence in `why`, and the old certificates stay. */
int security_reload (security_t *self, char *why);

#endif
