/*  thinning.h - merges the old files of a backup, so that it keeps fewer moments.
 *
 *  Each round stays for an hour, each minute for two days, and then each hour. The moments around a
 *  gap stay too. The sources of a merge are deleted an hour later, or after half of `keep_ms` if
 *  that is less, so that a running rsync still finds a whole chain. Files of other histories are
 *  never touched.
 *
 *  Once a day, a follower writes a *daily root* if that halves what a restore reads, as Litestream
 *  makes snapshots. Its sources stay for their moments, and go when it is older than `keep_ms`. If
 *  no root gets that old for `keep_ms`, all older files are merged into one.
 */
#ifndef CARTWHEEL_THINNING_H
#define CARTWHEEL_THINNING_H

#include "backup_folder.h"

enum {
    THINNING_BROKEN = -2, /* A file is missing or damaged, so later rounds are useless. */
    THINNING_FULL = -3    /* The disk has no room for a merge. */
};

/*  The caller sets the fields up to `is_copy`, and zeroes the others. */
typedef struct {
    const char *path;
    uint64_t history;
    uint64_t keep_ms;
    uint64_t now_ms; /* since 1970 */
    bool urgent;     /* All that is older than `keep_ms` is merged now, and sources go at once. */
    const atomic_bool *stop; /* Nothing is merged once it is true. It may be NULL. */
    /* No daily root was worth writing at this time. A run updates it. 0: it writes none. */
    uint64_t weighed_ms;
    bool is_copy; /* The folder is a copy, so it loses only what its follower has deleted by now. */

    uint64_t deleted;     /* files */
    uint64_t chain_bytes; /* of the files that the last round needs */
    bool damaged;         /* A damaged merge was deleted, whose sources were still there. */
    char why[LIMIT_SENTENCE_BYTES];
} thinning_t;

/*  Does all that is due. Rounds may be added meanwhile. Returns 0. Otherwise it returns -1,
 *  THINNING_BROKEN or THINNING_FULL, with the cause in `why`. */
int thinning_run (thinning_t *self);
/*  Deletes each merge with known damage whose sources are still there, so that a later run repeats
 *  it. Returns false if there is none. */
bool thinning_delete_damaged (const backup_folder_t *folder);

#endif
