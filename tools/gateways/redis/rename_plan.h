/*  rename_plan.h - the order of the steps of a RENAME, on keys that others may write; pure.
 *
 *  Each step is atomic on one key. The source is removed only if the target has got its latest
 *  state, so no write to it is lost, wherever the gateway dies. That removal also picks the winner
 *  among renames. A loser puts its target back, unless somebody has written it since.
 *
 *  The target is read before the source. Otherwise a rename to the same target could end between
 *  the two reads, and an outdated copy would replace what its client writes next.
 *  test_rename_plan.c tries all orders of two renames and of other writes.
 */
#ifndef CARTWHEEL_RENAME_PLAN_H
#define CARTWHEEL_RENAME_PLAN_H

typedef enum {
    RENAME_READ_TARGET,
    RENAME_READ_SOURCE,
    RENAME_COPY,   /* writes the target, if it is unchanged since the last step on it */
    RENAME_REMOVE, /* deletes the source, if it is unchanged */
    RENAME_UNDO,   /* writes what RENAME_READ_TARGET has found, on the condition of RENAME_COPY */
    RENAME_END
} rename_step_t;

/*  The outcome of a step, and at the end of the whole command. */
typedef enum {
    RENAME_DONE,
    RENAME_CHANGED, /* by another writer; at the end: they have done so until the time-out */
    RENAME_MISSING, /* There is no source. */
    RENAME_FAILED,  /* Nothing was stored, or all is undone. */
    RENAME_UNKNOWN
} rename_outcome_t;

/*  A zeroed plan is at its first step. */
typedef struct {
    rename_step_t step;
    rename_outcome_t outcome; /* from RENAME_UNDO on */
    bool copied;              /* The target has a copy of the source, as far as is known. */
    bool overwritten;         /* A copy could not be undone, because the target has changed. */
} rename_plan_t;

/*  Takes the outcome of the present step, and chooses the next. With `late`, none is repeated. */
void rename_plan_advance (rename_plan_t *self, rename_outcome_t outcome, bool late);

#endif
