/*  environment.h - Berkeley DB's environment and the databases in it: settings, opening, closing.
 *
 *  The functions return 0 or an error of Berkeley DB. Each open ends with settings_check.h.
 */
#ifndef CARTWHEEL_ENVIRONMENT_H
#define CARTWHEEL_ENVIRONMENT_H

#include <db.h>

#include "store/bdb/log/control_file.h"
#include "store/store.h"

/*  The names of the databases' files. */
extern const char *const environment_files[STORE_DATABASES];

/*  Finds the end of the log, at which recovery will append. Its file is 0 if there is no log, or if
 *  that cannot be read: recovery reports why. `db_message` (LIMIT_SENTENCE_BYTES) gets the message
 *  of an error. */
[[nodiscard]] int environment_find_log_end (const char *folder, lsn_t *end, char *db_message);

/*  Cuts the log at that end, and syncs all files and their names. Berkeley DB takes all that it can
 *  read for durable, but a killed process leaves its writes in the kernel's cache. Recovery would
 *  write pages ahead of the log on disk, and its checkpoint would skip those that look current. */
[[nodiscard]] int environment_prepare (const char *folder, lsn_t end);

/*  Opens a new handle on the folder of `options`, and runs recovery. Sets `recovery_us`. */
[[nodiscard]] int environment_open (DB_ENV *env, store_options_t *options);

/*  Opens or creates a database. `page_bytes` is for a new one; 0: the default. */
[[nodiscard]] int environment_open_database (DB_ENV *env, DB **databases, store_database_t database,
                                             uint32_t page_bytes);
/*  Opens a database anew. Its cached pages are never written or used again. */
[[nodiscard]] int environment_reopen_database (DB_ENV *env, DB **databases,
                                               store_database_t database);

/*  Closes all that is open, and writes no page. `env` may be NULL. */
void environment_close (DB_ENV *env, DB **databases, bool failed);

#endif
