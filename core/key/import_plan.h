/*  import_plan.h - compares a key of an export with the cluster's state, and decides what to send.
 *  docs/operate/backups.md, The merge rules of an import, has the rules.
 *
 *  The two states are merged as replicas merge them. The merge may drop a value or count of the
 *  file. That one gets a new version with `revive`, and in any case if both sides hold it.
 *  counter_span.h tells which adds of a count are missing, and import_expiry.h decides on the key's
 *  end.
 *
 *  A version that only gives a value its later end is an *extension*. Its put_id is the dot of the
 *  version that it extends. It goes when an import removes that one, so the files of
 *  several nodes may still come in any order.
 */
#ifndef CARTWHEEL_IMPORT_PLAN_H
#define CARTWHEEL_IMPORT_PLAN_H

#include "state_draft.h"

typedef struct {
    bool revive; /* replaced and deleted values come back */
    uint64_t wall_ms;
    state_draft_limits_t limits;
} import_rules_t;

/*  A value or count of the file that cannot be restored. */
typedef struct {
    bytes_t field;   /* owned */
    const char *why; /* a sentence */
    status_t status; /* with which a node would refuse it; STATUS_OK: it is no matter of limits */
} import_loss_t;

typedef struct {
    state_draft_parts_t parts;
    import_loss_t *losses; /* owned */
    size_t losses_count;
    uint64_t gained; /* values and counts that are new, or last longer */
    bool newer;      /* the cluster has replaced a value or count of the file, which stays gone */
    bool deletes;    /* the file records the deletion of the key's current values */
} import_plan_t;

/*  `state` is the key's encoded state in the file. If it is empty, the file has only `values`, as
 *  an export of 0.3.0 has. `present` is the cluster's state from `get`, or empty. Returns -1 if a
 *  state is malformed. Always clear the result afterwards. */
int import_plan_make (bytes_t state, const value_list_t *values, bytes_t present,
                      import_rules_t rules, import_plan_t *result);
void import_plan_clear (import_plan_t *self);

#endif
