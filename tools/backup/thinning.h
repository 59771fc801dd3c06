/*  thinning.h - merges the old files of a backup, so that it keeps fewer moments.
 *
 *  Each round stays for an hour, each minute for two days, and then each hour. The moments around a
 *  gap stay too. Once in each `keep_ms`, all that is older becomes one file. The sources of a merge
 *  are deleted an hour later, or after half of `keep_ms` if that is less, so that a running rsync
 *  still finds a whole chain.
 */
#ifndef CARTWHEEL_THINNING_H
#define CARTWHEEL_THINNING_H

#include <stdatomic.h>
#include <stdint.h>

enum { THINNING_BROKEN = -2 }; /* A file is missing or damaged, so later rounds are useless. */

/*  Does all that is due at `now_ms` since 1970, but merges nothing once `stop` is set. Rounds may
 *  be added meanwhile. Returns 0. Otherwise it returns -1 or THINNING_BROKEN, with the cause in
 *  `why` (LIMIT_SENTENCE_BYTES). */
int thinning_run (const char *path, uint64_t keep_ms, uint64_t now_ms, const atomic_bool *stop,
                  char *why);

#endif
