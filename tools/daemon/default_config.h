/*  default_config.h - the default configuration of `cartwheeld`: one local node with n = 1.
 *
 *  The file is written to the user's data folder on the first start, and read on later starts. The
 *  user can then edit it instead of writing one from scratch.
 */
#ifndef CARTWHEEL_DEFAULT_CONFIG_H
#define CARTWHEEL_DEFAULT_CONFIG_H

#include "actors/runtime/config.h"

/*  Returns the configuration's path, which the caller frees, and writes the file if it is absent.
 *  The path is $XDG_DATA_HOME/cartwheel/node1.cfg or ~/.local/share/cartwheel/node1.cfg. On
 *  failure, returns NULL with the remedy in `why` (LIMIT_SENTENCE_BYTES). */
char *default_config_file (char *why);
/*  Prints the node's endpoint, its data folder and the next steps on standard error. */
void default_config_announce (const char *file, const config_t *config);

#endif
