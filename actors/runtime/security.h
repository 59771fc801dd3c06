/*  security.h - a node's CURVE: its secret or certificates, and the ZAP handler.
 *
 *  During a change of the secret, the former way in is described as certificates: those of the
 *  folders, the two of the former secret, or none. Only the main thread calls these functions.
 */
#ifndef CARTWHEEL_SECURITY_H
#define CARTWHEEL_SECURITY_H

#include "certificates.h"
#include "zap.h"

typedef struct security security_t;

/*  Reads the credentials. `config` and `log` stay the caller's, and outlive it. NULL with a
 *  sentence in `why` (LIMIT_SENTENCE_BYTES). */
security_t *security_new (const config_t *config, const log_t *log, char *why);
void security_destroy (security_t **self_p);

/*  Creates the context for sockets to other processes, and its ZAP handler. To be called before the
 *  roles start. 0, or -1 with a sentence in `why`. */
int security_begin (security_t *self, const prefix_t *prefix, char *why);
/*  Ends both, after the roles have closed their sockets. Waits until queued frames are sent or
 *  their linger time is over. */
void security_end (security_t *self);

/*  Takes the stage from the store, before the roles start. -1 with a sentence if the node would be
 *  open, although its store was secure. */
int security_resume (security_t *self, store_t *store, char *why);

/*  Between security_begin and security_end: the keys of the ports; NULL: they are open. */
const curve_t *security_curve (const security_t *self);
/*  The keyring, or NULL without a secret. */
const message_t *security_access (const security_t *self);
/*  The accepted certificates, or NULL. */
const message_t *security_allowed_keys (const security_t *self);

/*  Reads the folders again, and tells the ZAP handler. `why` has a warning, or is empty. If they
 *  cannot be read, the result is -1 with a sentence in `why`, and the old certificates stay. */
int security_reload (security_t *self, char *why);
/*  Whether the node uses those folders. */
bool security_has_folders (const security_t *self);
/*  Reads the secret's file again. Returns 1 if the keyring has changed, 0 if not, -1 if the file
 *  is refused. `why` has a line for the log, or is empty if there is no secret. */
int security_reload_secret (security_t *self, char *why);

#endif
