/*  recovery_check.h - checks before recovery that no database and no part of the log is missing.
 *
 *  Recovery notices none of these. It starts at the oldest log that it finds, stops at the first
 *  damaged record, and creates a missing database anew.
 */
#ifndef CARTWHEEL_RECOVERY_CHECK_H
#define CARTWHEEL_RECOVERY_CHECK_H

#include <stddef.h>

#include "control_file.h"

/*  `control_file` is a descriptor (control_file.h); `databases` names the required files. Returns
 *  0, an errno or an error of Berkeley DB; `said` (LIMIT_SENTENCE_BYTES) describes damage for
 *  diagnosis.h. An unreadable log is left for recovery to report. `end` gets the end of the log
 *  before recovery; file 0 if that is unknown. */
int recovery_check_folder (const char *folder, int control_file, const char *const *databases,
                           size_t count, lsn_t *end, char *said);

#endif
