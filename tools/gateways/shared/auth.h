/*  auth.h - reads the password that a gateway's clients must give. */
#ifndef CARTWHEEL_AUTH_H
#define CARTWHEEL_AUTH_H

#include "listener.h"

/*  A kind of secret. */
typedef struct {
    const char *option;   /* that names its file, without the dashes */
    const char *variable; /* of the environment, which has it if there is no file */
    bool in_header;       /* it has only characters that an HTTP header can carry */
} secret_t;
extern const secret_t auth_token; /* the password of `http` and `web`, whose option is --token */

/*  Reads a secret. The caller frees `text`, which is NULL if there is none. It is required if other
 *  machines can reach `listener`, which may be NULL. Prints any error, and returns -1 then. */
int auth_read_secret (const secret_t *secret, const char *file, const listener_t *listener,
                      char **text);
/*  Reads the password of a Redis gateway, as auth_read_secret does. */
int auth_read_password (const char *file, bool may_be_short, const listener_t *listener,
                        char **text);

#endif
