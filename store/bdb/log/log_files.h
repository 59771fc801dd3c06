/*  log_files.h - the names, the rotation and the removal of log files.
 *
 *  If a record does not fit, Berkeley DB flushes the log file and starts a new one, in the writer's
 *  thread. All replicas take the same writes and reach that point together. On a busy disk all
 *  clients would wait, so the syncer rotates the log earlier.
 */
#ifndef CARTWHEEL_LOG_FILES_H
#define CARTWHEEL_LOG_FILES_H

#include <db.h>
#include <stdint.h>

#include "control_file.h"

constexpr uint64_t LOG_FILES_BYTES = 32 * 1024 * 1024;

typedef struct {
    char text[16];
} log_name_t;

/*  The name of a file of the log. */
log_name_t log_files_name (uint32_t number);
/*  The number in such a name; 0 if it is the name of another file. */
uint32_t log_files_number (const char *name);
/*  The highest number of a file in the folder; 0 if there is none, or the folder is unreadable. */
uint32_t log_files_last (const char *folder);

/*  Removes all that lies behind `end`, and syncs the rest. After a power cut, valid records can
 *  follow a hole. If a new record ended exactly where one of those begins, the next recovery would
 *  replay it. The log must not be open. Returns 0 or an errno. */
[[nodiscard]] int log_files_settle (const char *folder, lsn_t end);

/*  Starts the next file if the current one is nearly full. Call it after each flush, from a thread
 *  that may block. `before` and `position` are the ends of the previous flush and of this one, in
 *  the form of store_watermark. Returns 0 or an error. */
[[nodiscard]] int log_files_roll (DB_ENV *env, uint64_t before, uint64_t position);

/*  The bytes of all log files, and of those before the current one. Returns 0 or an error. */
[[nodiscard]] int log_files_measure (DB_ENV *env, const char *folder, uint64_t *bytes,
                                     uint64_t *older);

/*  Removes the log files that recovery does not need. `gently` frees each in steps over a few
 *  hundred ms, because freed blocks keep a disk busy under the mount option `discard`. Berkeley
 *  DB's own removal ignores errors and needs the working directory, which may be gone. Returns 0 or
 *  an error. */
[[nodiscard]] int log_files_drop (DB_ENV *env, const char *folder, bool gently);

#endif
