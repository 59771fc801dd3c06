/*  replay.h - recovery of a store that may be damaged, in its shadow (overlay.h).
 *
 *  Berkeley DB's recovery fails at a damaged page, and at a damaged log record even if it does not
 *  need that record. So the shadow is prepared first:
 *
 *  - The log before the last checkpoint becomes one record, which nothing reads.
 *  - The log ends at its first damaged record. Later changes build on that one, and are lost.
 *  - A damaged or missing meta page is made anew, with the file's id from the log.
 *  - Recovery reads a damaged page as zeros, and skips the changes to it. The content of such a
 *    page is outdated, so it is erased in the shadow. A page that is younger than the checkpoint
 *    comes back whole.
 */
#ifndef CARTWHEEL_REPLAY_H
#define CARTWHEEL_REPLAY_H

#include "store/store.h"

typedef struct {
    uint32_t page_bytes;
    /* The position in the log (page_lsn) behind which changes are lost; UINT64_MAX: none is. */
    uint64_t consistent;
    uint64_t checkpoint_s;          /* the last checkpoint, in s since 1970; 0: not known */
    bool new_meta[STORE_DATABASES]; /* the meta page was damaged */
} replay_t;

/*  Afterwards the shadow has a file for each database. Returns 0, or an errno if the shadow cannot
 *  be written. */
[[nodiscard]] int replay_shadow (const char *shadow, uint64_t cache_bytes, replay_t *result);

#endif
