/*  auth.h - access control of `cartwheel http`: the origin checks and the token. */
#ifndef CARTWHEEL_AUTH_H
#define CARTWHEEL_AUTH_H

#include "gateway.h"

/*  Reads the token from the file of --token, or from $CARTWHEEL_HTTP_TOKEN. The caller frees
 *  `token`, which is NULL if there is none. On failure, prints the error and returns -1. */
int auth_read_token (const char *file, char **token);

/*  Whether the request may be served. If not, it has received an error response. */
bool auth_admits (exchange_t *self);

#endif
