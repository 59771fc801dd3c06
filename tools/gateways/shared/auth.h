/*  auth.h - reads the password that a gateway's clients must give. */
#ifndef CARTWHEEL_AUTH_H
#define CARTWHEEL_AUTH_H

#include "listener.h"

/*  A kind of secret. */
typedef struct {
    const char *option;   /* that names its file */
    const char *variable; /* of the environment, which has it if there is no file */
    bool in_header;       /* it has only characters that an HTTP header can carry */
} secret_t;
extern const secret_t auth_token; /* the password of `http` and `web`, whose option is --token */

#define AUTH_NO_PASSWORD_OPTION                                                             \
    {"--no-password", .help = "in a secure cluster, serve every user of this machine with " \
                              "the gateway's rights, as in a sidecar"}

/*  Reads a secret. The caller frees `text`, which is NULL if there is none. Unless `listener` is
 *  NULL or --users is given, the secret is required if other machines can reach the listener, and
 *  if the gateway has credentials but no --no-password. Prints any error, and returns -1 then. */
int auth_read_secret (const secret_t *secret, const options_t *options, const listener_t *listener,
                      char **text);
/*  Reads the password of a Redis gateway, as auth_read_secret does. */
int auth_read_password (const options_t *options, const listener_t *listener, char **text);

#endif
