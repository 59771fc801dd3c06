/*  greeting.h - what a node tells its operator and systemd once it listens.
 *
 *  Each command that it suggests works as it is printed, in another terminal of the same user.
 */
#ifndef CARTWHEEL_GREETING_H
#define CARTWHEEL_GREETING_H

#include "actors/runtime/config/config.h"

/*  Prints the node's endpoint, its data folder and the next steps on standard error. `file` is the
 *  one of default_config.h. */
void greeting_print (const char *file, const config_t *config);
/*  Tells systemd that the start has ended, and whether the node serves or waits for a cluster. */
void greeting_tell_systemd (const config_t *config);

#endif
