/*  recovery_check.h - looks for the damage that recovery would pass over, before it runs.
 *
 *  Recovery starts at the oldest log that it finds, and stops at the first damaged record. It skips
 *  a database that is missing or has a damaged meta page. It then writes a checkpoint, after which
 *  no salvage can tell that changes are lost.
 */
#ifndef CARTWHEEL_RECOVERY_CHECK_H
#define CARTWHEEL_RECOVERY_CHECK_H

#include <stddef.h>

#include "store/bdb/log/control_file.h"

/*  `control_file` is a descriptor or -1; with one, the files `databases` must exist. Returns
 *  0, an errno or an error of Berkeley DB; `db_message` (LIMIT_SENTENCE_BYTES) describes damage for
 *  diagnosis.h. `end` is from environment_find_log_end. */
[[nodiscard]] int recovery_check_folder (const char *folder, int control_file,
                                         const char *const *databases, size_t count, lsn_t end,
                                         char *db_message);
/*  Checks the meta page of one database, and returns as recovery_check_folder does. An absent or
 *  empty file passes. Berkeley DB may abort the process if it opens a damaged meta page. */
[[nodiscard]] int recovery_check_meta (const char *folder, const char *name, char *db_message);

#endif
