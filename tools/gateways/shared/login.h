/*  login.h - a user's token in a gateway with --users. Only the gateway's main thread uses it.
 */
#ifndef CARTWHEEL_LOGIN_H
#define CARTWHEEL_LOGIN_H

#include "tools/cli/connect.h"

#define LOGINS_COUNT 80u /* max tokens that one gateway keeps */
#define LOGIN_IDLE_COUNT 4u

typedef struct login {
    const options_t *options;
    credentials_t token;
    size_t slot;       /* below LOGINS_COUNT */
    uint64_t serial;   /* differs for each token that has had the slot; from 1 */
    uint64_t user;     /* a hash of its user's name; of the token, if no node has told that */
    size_t references; /* The slot can be reused only at 0. */
    bool proven;       /* A node has accepted the token, and none has refused it since. */
    ping_reply_t pong; /* the reply that has proved the token, with its `prefixes`; owned */
    cw_client_t *idle[LOGIN_IDLE_COUNT];
    size_t idle_count;
} login_t;

/*  Makes `*place` a reference to this login instead of its former one. Either may be NULL. */
void login_hold (login_t **place, login_t *login);
/*  Returns true unless the `prefixes` in a token's reply to `ping` exclude this stored key. */
bool login_allows (const ping_reply_t *pong, bytes_t key);
/*  Lends a client for blocking calls. The caller returns it, so that its connections are reused. */
cw_client_t *login_take_client (login_t *self);
void login_return_client (login_t *self, cw_client_t **client_p);

#endif
