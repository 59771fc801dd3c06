/*  folder_export.h - `cartwheeld --export FILE --config F`: exports the data folder of a stopped
 *  node, which may be damaged (store/salvage/salvage.h).
 *
 *  A key's records and hints in all shards are merged, so a value that any of them has replaced
 *  stays gone. The export has only this node's share, as of its stop: other members may have newer
 *  data. The file bears the time of the folder's newest write, by which an import judges its age.
 */
#ifndef CARTWHEEL_FOLDER_EXPORT_H
#define CARTWHEEL_FOLDER_EXPORT_H

#include "actors/runtime/config/config.h"

typedef enum { FOLDER_EXPORT_WHOLE, FOLDER_EXPORT_DAMAGED, FOLDER_EXPORT_FAILED } folder_export_t;

/*  Writes the file atomically, in the format of `cartwheel export`. If the folder is damaged, says
 *  on standard error what is missing, and writes the whole keys to FILE.part. `sentence`
 *  (LIMIT_SENTENCE_BYTES) receives a summary or the error. */
folder_export_t folder_export (const config_t *config, const char *file, char *sentence);

#endif
