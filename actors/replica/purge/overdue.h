/*  overdue.h - measures how long records here have waited for their removal, and finds the cause.
 *
 *  The time of a leaf (due.h) may be too early, because only the owner that purges a partition
 *  visits its leaves. So a pass reads each leaf that seems to be overdue, and raises its time. Only
 *  a record that is still there counts, and only if it is over OVERDUE_TOLERATED_S late.
 *
 *  A restart, a step of the clocks or a lower `delete/grace` makes many records late at once. So
 *  unless something blocks the purges, a wait counts only while this process sees no progress.
 *
 *  The statistics begin the passes, so a node without late leaves never wakes for one.
 */
#ifndef CARTWHEEL_REPLICA_OVERDUE_H
#define CARTWHEEL_REPLICA_OVERDUE_H

#include "actors/replica/replica_state.h"

/* Half of it is for clocks that differ within LIMIT_CLOCK_MS. */
constexpr uint64_t OVERDUE_TOLERATED_S = 600;
/* So long without progress, a wait is reported without a block. */
constexpr uint64_t OVERDUE_STALLED_S = 300;

/*  Fills in the fields `purge_*` and `disk_lasts`, by the last pass. It may begin the next one.
 *
 *  With the causes `down`, `clock` and `move`, no purge can run, and `purge_overdue` is the whole
 *  wait of the oldest key. With the other causes, it stays 0 until the node has made no progress
 *  for five minutes. Its first value is then 15 minutes at most. Unless a member is down or its
 *  clock is behind, only one owner of a key reports a tombstone whose grace is over. */
void overdue_report (replica_t *self, uint64_t wall_ms, store_stats_reply_t *stats);

/*  Returns the seconds until `room` bytes are used, if the files go on growing as in the last five
 *  to ten minutes. Returns 0 if that is unknown or far away. `now` has their size, and goes into
 *  the two `samples`. */
uint64_t overdue_forecast_s (overdue_sample_t *samples, overdue_sample_t now, uint64_t room);

/*  These two run a pass as a job (background_jobs.h). */
uint64_t overdue_due_us (const replica_t *self);
int overdue_walk (replica_t *self, uint64_t wall_ms);

#endif
