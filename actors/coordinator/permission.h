/*  permission.h - decides what a client's token or certificate allows (docs/operate/security.md).
 *
 *  With CURVE, each request has the key of its connection. The main thread sends the accepted
 *  certificates, and gossip the tokens. A connection can outlive both, so each request is checked.
 *  Without CURVE, all operations are allowed. While a secret is only offered, the old credentials
 *  still work, but not for changes of users.
 */
#ifndef CARTWHEEL_PERMISSION_H
#define CARTWHEEL_PERMISSION_H

#include "core/user_table.h"
#include "messages/request.h"
#include "coordinator_state.h"

/*  Both move the keys out of the message. */
void permission_learn (coordinator_t *self, allowed_keys_t *allowed_keys);
void permission_learn_access (coordinator_t *self, access_t *access);

/*  Refuses the request unless it is allowed. `user_p` gets the client's token or NULL, which is
 *  valid during this step. */
step_t permission_check (coordinator_t *self, op_t op, const request_t *request,
                         const event_t *event, const user_row_t **user_p);

/*  Adds how clients are admitted, and the stage of a change of the secret, to a `status` reply. */
void permission_report (const coordinator_t *self, status_reply_t *status);

/*  Copies `user` into the operation, if the reply depends on the keys that the token may see. A
 *  `script`, `ping` or `status` always gets it. Also sets `asker`, which is equal for all tokens of
 *  one user. Without a user it is a hash of the client's `key`, which is empty in an open cluster.
 */
void permission_attach (operation_t *operation, const user_row_t *user, bytes_t key);
/*  Returns true if the operation's reply may name this key. */
bool permission_shows (const operation_t *operation, bytes_t key);
/*  Leaves out the keys that the client may not see. */
void permission_conceal (const operation_t *operation, slow_request_list_t *requests);
/*  Replaces a listing's prefix by a view of the longest one that covers all matching keys of the
 *  user. Otherwise the end of a page would reveal whether other users' keys match. Returns false if
 *  no key of the user can match. */
bool permission_narrow (const operation_t *operation, bytes_t *prefix);

#endif
