/*  permission.h - decides what a client's token or certificate allows (docs/security.md).
 *
 *  With CURVE, each request has the key of its connection. The main thread sends the accepted
 *  certificates, and gossip the tokens. A connection can outlive both, so each request is checked.
 *  Without CURVE, all operations are allowed. While a secret is only offered, the former way in
 *  stays open, but not for changes of users.
 */
#ifndef CARTWHEEL_PERMISSION_H
#define CARTWHEEL_PERMISSION_H

#include "core/user_table.h"
#include "messages/request.h"
#include "coordinator_state.h"

/*  The tokens that may send an op, besides those of operators. */
typedef enum {
    RULE_MISSING, /* none; test_permission.c fails for such an op */
    RULE_OPERATE, /* none */
    RULE_ANYONE,
    RULE_READ,  /* those that have its key */
    RULE_WRITE, /* likewise, unless they are read-only */
    RULE_LIST,  /* those that have any keys; the op must ask permission_shows */
    RULE_MONITOR
} permission_rule_t;

permission_rule_t permission_rule (op_t op);

/*  Both move the keys out of the message. */
void permission_learn (coordinator_t *self, allowed_keys_t *allowed_keys);
void permission_learn_access (coordinator_t *self, access_t *access);

/*  Whether the operation is allowed. If not, the client has its refusal. `user_p` gets the
 *  client's token, or NULL; it is valid during this step. */
bool permission_given (coordinator_t *self, op_t op, const request_t *request, const event_t *event,
                       const user_row_t **user_p, effects_t *effects);

/*  Adds how far a change of the secret has come. */
void permission_report (const coordinator_t *self, status_reply_t *status);

/*  Sets operation->user to a copy of that token, if the reply must hide keys from it. */
void permission_attach (operation_t *operation, const user_row_t *user);
/*  Whether the operation's reply may name this key. */
bool permission_shows (const operation_t *operation, bytes_t key);
/*  Turns the prefix of a listing into the one for the replicas, as a view: the longest that has all
 *  wanted keys of the user. Otherwise the end of a page would tell whether foreign keys begin with
 *  it. False: the user can have no such key. */
bool permission_narrow (const operation_t *operation, bytes_t *prefix);

#endif
