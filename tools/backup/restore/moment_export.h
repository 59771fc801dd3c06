/*  moment_export.h - `import --at TIME --output FILE`: writes a moment of a backup as an export.
 *
 *  The file has what an export at that moment would have had, so values that have expired since are
 *  in it. Each function prints its errors.
 */
#ifndef CARTWHEEL_MOMENT_EXPORT_H
#define CARTWHEEL_MOMENT_EXPORT_H

#include "tools/backup/text/text_export.h"
#include "tools/cli/command.h"
#include "tools/common/archive.h"
#include "tools/common/atomic_file.h"

typedef struct {
    atomic_file_t output;
    archive_t archive;
    text_export_t text; /* It is used instead of the archive if its file is set. */
    uint64_t moment_ms;
} moment_export_t;

/*  Opens the file of --output, in the format that the options name. The caller closes `self` even
 *  on failure. */
command_exit_t moment_export_open (moment_export_t *self, const options_t *options,
                                   const char *cluster_id, uint64_t moment_ms);
command_exit_t moment_export_add (moment_export_t *self, bytes_t key, const object_t *object);
/*  Gives the file its name, and prints and returns the number of its keys. */
command_exit_t moment_export_finish (moment_export_t *self, uint64_t *keys);
/*  Discards a file that is not finished. */
void moment_export_close (moment_export_t *self);

#endif
