/*  timestamps.h - gives a write its timestamp and expiry times.
 *
 *  They follow the cluster's time (core/wall_clocks.h). They are fixed before the first mint, so a
 *  home that mints late makes no newer version than the acknowledged one. A node that has just
 *  started knows only its own clock. So a write that waits for the peers is dated again if their
 *  clocks differ from its node's.
 */
#ifndef CARTWHEEL_TIMESTAMPS_H
#define CARTWHEEL_TIMESTAMPS_H

#include "messages/request.h"
#include "coordinator_state.h"

/*  Updates the coordinator's wall clock and the cluster's time. Call it first in each step. */
void timestamps_step (coordinator_t *self, const event_t *event);

/*  Returns true for each write except a restore, whose versions have their times already. */
bool timestamps_is_needed (const operation_t *operation);

/*  Dates a write whose context is decoded, and takes its changes (edits.h). It may refuse those. */
step_t timestamps_apply (coordinator_t *self, operation_t *operation, const request_t *request);
/*  Repeats timestamps_apply if the cluster's time was corrected while the write waited to begin. */
step_t timestamps_review (coordinator_t *self, operation_t *operation);

/*  Returns the time of the versions that a conditional write adds to `base`. Its context must be
 *  chosen. */
uint64_t timestamps_yield (const coordinator_t *self, const operation_t *operation,
                           const object_t *base);

#endif
