/*  import_plan.h - compares a key of an export with the cluster's state, and decides what to send.
 *
 *  The versions are merged as replicas merge them. Versions that the cluster has not seen are
 *  added; versions that it has replaced or deleted stay gone. With `revive`, those old values are
 *  put as new siblings. With last-write-wins a key has one value, so only a key without a value is
 *  revived.
 */
#ifndef CARTWHEEL_IMPORT_PLAN_H
#define CARTWHEEL_IMPORT_PLAN_H

#include "archive.h"

typedef struct {
    bytes_t *states; /* to restore in order, each with at most one value; owned */
    size_t states_count;
    bool *put;       /* for each value of the file: whether to put it anew; owned */
    uint64_t gained; /* values that the states add */
    bool newer;      /* the cluster has replaced a value of the file, which stays gone */
    bool deletes;    /* the file records the deletion of the key's current values */
} import_plan_t;

/*  `present` is the cluster's state from `get`, or empty. Returns -1 if it is malformed. Always
 *  clear the result afterwards. */
int import_plan_make (const archived_t *archived, bytes_t present, bool revive,
                      import_plan_t *result);
/*  For a key that the cluster cannot read: only a put replaces a damaged record. */
void import_plan_replace (const archived_t *archived, import_plan_t *result);
void import_plan_clear (import_plan_t *self);

#endif
