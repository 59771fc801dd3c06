/*  dating.h - gives a write its time and its ends, by the cluster's time (core/wall_clocks.h).
 *
 *  They are fixed before the first mint, so a home that mints late makes no newer version than the
 *  acknowledged one. A node that has just started knows only its own clock. So a write that waits
 *  for the peers is dated again if they tell another time.
 */
#ifndef CARTWHEEL_DATING_H
#define CARTWHEEL_DATING_H

#include "messages/request.h"
#include "coordinator_state.h"

/*  Sets the times of the present step. */
void dating_step (coordinator_t *self, const event_t *event);

/*  Returns true for each write except a restore, whose versions have their times already. */
bool dating_is_needed (const operation_t *operation);

/*  Dates an operation whose context is open, and takes its changes (edits.h). False: the client has
 *  a refusal. */
bool dating_apply (coordinator_t *self, operation_t *operation, const request_t *request,
                   effects_t *effects);
/*  The same before a write begins, if it has waited and its date was wrong. */
bool dating_review (coordinator_t *self, operation_t *operation, effects_t *effects);

#endif
