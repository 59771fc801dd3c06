/*  presence.h - notices that the files of an open store were deleted, moved or replaced.
 *
 *  Writes and syncs of an open file succeed after it has lost its name, and are gone with the
 *  process. Only a definite absence counts here; a failing disk is found by the writes.
 */
#ifndef CARTWHEEL_PRESENCE_H
#define CARTWHEEL_PRESENCE_H

#include <stdbool.h>

#include "store/folder_pin.h"
#include "store/bdb/log/watermark.h"

/*  Returns true if the folder is in its place, and has a control file. `pin` may be NULL. */
bool presence_of_folder (const char *folder, const folder_pin_t *pin);
/*  Returns true if the names of the control file and of the databases lead to the open files. The
 *  caller of this and the next function has claimed the files (checkpoint.h). */
bool presence_of_files (const char *folder, const watermark_t *watermark, DB *const *databases);
/*  Returns true if the folder has the files of the log that a recovery would read. */
bool presence_of_log (const char *folder, const watermark_t *watermark);

#endif
