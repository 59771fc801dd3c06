/*  sweep.h - works through the records of a partition that are due, in slices.
 *
 *  A sweep reads only the leaves that are due (due.h), and raises the time of each leaf that it has
 *  read to its end. A slice changes nothing until all its leaves and due records are in memory.
 *  Expiry, the search for old tombstones and the removal of STABLE flags are such sweeps.
 */
#ifndef CARTWHEEL_REPLICA_SWEEP_H
#define CARTWHEEL_REPLICA_SWEEP_H

#include "actors/replica/records.h"

/*  Where a sweep is. Zeroed: none is under way. */
typedef struct {
    bool walking;       /* The sweep is under way. */
    uint32_t partition; /* The partition in which the sweep goes on. */
    /* The sweep goes on behind this record, or at the beginning if the key is empty. The key is
     * owned. */
    place_t after;
    bool leaf_open;    /* The visit of the leaf of `after` is open (due_begin). */
    uint64_t examined; /* The number of records that all sweeps have examined. */
} sweep_t;

/*  Handles a record that is due; `header` has no object. If it leaves the record as it is, and
 *  wants to see it again, it calls due_lower. Any result but STORE_OK ends the sweep. */
typedef int (sweep_work_fn) (void *argument, place_t place, const stored_t *header);

/*  A slice begins in the leaf of the last record, so with a smaller `max` it may not advance. */
#define SWEEP_MIN 2u

typedef struct {
    due_kind_t kind;
    due_span_t span;
    /* The most leaves that a slice reads, and the most records that it hands to `work`. */
    uint32_t max;
    sweep_work_fn *work;
    void *argument;
} sweep_task_t;

void sweep_begin (sweep_t *self, uint32_t partition);
/*  Frees the position. `partition` stays, so that the next sweep can take the one behind it. */
void sweep_end (sweep_t *self);

/*  The next slice. STORE_OK, STORE_COLD, STORE_FAILED, or a result of `work`. */
int sweep_slice (sweep_t *self, records_t *records, const sweep_task_t *task);

#endif
