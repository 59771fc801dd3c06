/*  salvage.h - `cartwheeld --export FILE --config F`: exports the data folder of a stopped node.
 *
 *  Each key's own record is merged with its hints, so a value that any of them has replaced stays
 *  gone. The export has only this node's share, as of its stop: other members may have newer
 *  data.
 */
#ifndef CARTWHEEL_SALVAGE_H
#define CARTWHEEL_SALVAGE_H

#include "actors/runtime/config.h"

/*  Writes the file atomically, in the format of `cartwheel export`. If keys are damaged, names them
 *  on standard error, writes the other keys to FILE.part, and fails. Returns 0 or -1. `sentence`
 *  (LIMIT_SENTENCE_BYTES) receives a summary or the error. */
int salvage (const config_t *config, const char *file, char *sentence);

#endif
