/*  secure_option.h - `cartwheeld --secure`: makes the secret, or asks for it, and saves it.
 *
 *  Both functions return 0, or -1 with a sentence in `why` (LIMIT_SENTENCE_BYTES).
 */
#ifndef CARTWHEEL_SECURE_OPTION_H
#define CARTWHEEL_SECURE_OPTION_H

#include "actors/runtime/config/config.h"

/*  If the node has no secret, puts one into this process's environment, and returns 1. Only a node
 *  that founds a cluster, or is alone in one that is open, makes a new one. Any other asks on the
 *  terminal. */
int secure_option_obtain (const config_t *config, bool joins, char *why);
/*  Writes the environment's secret to security/secret. To be called after a member has accepted it,
 *  so that a wrong one is not kept. If that secret was `obtained`, it then leaves the environment,
 *  where a later change would outdate it. */
int secure_option_save (const config_t *config, bool obtained, char *why);

#endif
