/*  security.h - a node's CURVE: its secret or certificates, and the ZAP handler.
 *
 *  During a change of the secret, `allowed_keys` has the keys that were accepted before: those in
 *  the folders, or the node's and the operator's key of the former secret. Only the main thread
 *  calls these functions.
 */
#ifndef CARTWHEEL_SECURITY_H
#define CARTWHEEL_SECURITY_H

#include "actors/runtime/config/certificate_files.h"
#include "actors/runtime/net/zap.h"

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

/*  Reads from the folder how far a change of the secret has come. Call it before the roles start.
 *  Returns 0, or -1 with a sentence in `why` if secure_folder_check refuses the start. */
int security_resume (security_t *self, store_t *store, char *why);

/*  Returns the ports' keys, or NULL if they are open. The keys are valid until security_end. */
const curve_t *security_curve (const security_t *self);
/*  Returns the `access` message with the keyring, or NULL without a secret. */
const message_t *security_access (const security_t *self);
/*  The accepted certificates, or NULL. */
const message_t *security_allowed_keys (const security_t *self);

/*  Reads the folders again, and tells the ZAP handler. `why` has a warning, or is empty. If they
 *  cannot be read, the result is -1 with a sentence in `why`, and the old certificates stay. */
int security_reload (security_t *self, char *why);
/*  Returns true if the node uses the folders of certificates. */
bool security_has_folders (const security_t *self);
/*  Reads the secret's file again. Returns 1 if the keyring has changed, 0 if not, -1 if the file
 *  is refused. `why` has a line for the log, or is empty if there is no secret. */
int security_reload_secret (security_t *self, char *why);

#endif
