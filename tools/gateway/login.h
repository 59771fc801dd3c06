/*  login.h - a user's token in a gateway with --users. Only the gateway's main thread uses it.
 */
#ifndef CARTWHEEL_LOGIN_H
#define CARTWHEEL_LOGIN_H

#include "tools/cli/connect.h"

#define LOGINS_COUNT 80u     /* of one gateway */
#define LOGIN_NODES_COUNT 8u /* of the gateway's, that a login connects to */
#define LOGIN_IDLE_COUNT 4u

typedef struct login {
    const options_t *options;
    credentials_t token;
    size_t slot;     /* below LOGINS_COUNT */
    uint64_t serial; /* differs for each token that has had the slot; from 1 */
    size_t holders;  /* while there is one, it keeps its slot */
    bool proven;     /* a node has accepted it, and none has refused it since */
    cw_client_t *idle[LOGIN_IDLE_COUNT];
    size_t idle_count;
} login_t;

/*  Makes `*place` a holder of this login instead of its former one. Either may be NULL. */
void login_hold (login_t **place, login_t *login);
/*  A client for blocking calls; and its return, so that its connections are used again. */
cw_client_t *login_take_client (login_t *self);
void login_return_client (login_t *self, cw_client_t **client_p);

#endif
