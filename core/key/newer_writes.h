/*  newer_writes.h - finds the writes of a key that a restore has to leave alone.
 *
 *  A restore reads each key twice: in a *survey* before it names its moment, and just before it
 *  writes. Versions show what a client has done in between, deletes too, without any clock. Only
 *  their times can show the writes between the command's start and the survey.
 *
 *  A field that a client has written stays as it is, and so does a new expiry time of the key. The
 *  key's own value counts as a field. Increments after the survey add to the restored count. A
 *  deleted key stays deleted, unless its traces (counter_mark.h) name removed fields.
 */
#ifndef CARTWHEEL_NEWER_WRITES_H
#define CARTWHEEL_NEWER_WRITES_H

#include "object.h"

/*  Times are ms since 1970, by the cluster's clock. */
typedef struct {
    const object_t *surveyed, *present;
    /* A surveyed version from this span is newer than the restore. A later one has a wrong date. */
    uint64_t began_ms, surveyed_ms;
    uint64_t now_ms;
} newer_writes_t;

/*  Returns false if no client has written the key. Otherwise it returns the arguments for
 *  contents_replace, without the written fields. They borrow, and the caller clears them. Both are
 *  empty if a client has deleted the key. */
bool newer_writes_spare (const newer_writes_t *self, const object_t *wanted, object_t *replaced,
                         object_t *restored);

/*  Prepares the merge of a backup's state `filed`. The result, which borrows, lacks the fields that
 *  have a value in `present` of which the backup does not know. Counts of both sides add up. A
 *  newer count displaces a value, unless that is a number: readers add those two. The result also
 *  lacks what was deleted since the survey, and without `revives` all that a tombstone shows. */
void newer_writes_exclude (const newer_writes_t *self, const object_t *filed, bool revives,
                           object_t *result);

#endif
