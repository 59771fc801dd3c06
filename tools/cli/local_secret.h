/*  local_secret.h - finds the secret for the command, so that it works on a node's machine.
 */
#ifndef CARTWHEEL_LOCAL_SECRET_H
#define CARTWHEEL_LOCAL_SECRET_H

#include "messages/credentials.h"

/*  Reads $CARTWHEEL_SECRET; the word `open` there means no secret. If the variable is unset and
 *  `files` is true, reads the first readable secret file of a local node (cartwheel(1)). Returns 0,
 *  perhaps with SECRET_NONE, or prints the error and returns -1. */
int local_secret_find (secrets_t *secrets, bool files);

/*  Prints that a command needs the secret, and where local_secret_find has looked for it. */
void local_secret_say_missing (void);

/*  Returns the nodes' security/spare: $CARTWHEELD_SECURITY_SPARE, or the default. If that variable
 *  is invalid, prints the error and returns 0. */
uint16_t local_secret_spare (void);

#endif
