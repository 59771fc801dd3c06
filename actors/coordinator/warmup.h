/*  warmup.h - decides whether an operation should wait because this node has only just started.
 *
 *  For a few seconds after a start, other members have not answered yet, and slots may be vacant or
 *  in doubt. A request that would fail now will probably succeed a moment later. waiting.h asks
 *  these questions before an operation begins, and a read asks again before it fails.
 */
#ifndef CARTWHEEL_COORDINATOR_WARMUP_H
#define CARTWHEEL_COORDINATOR_WARMUP_H

#include "coordinator_state.h"

/*  Returns true if this process has never had a message from the member. */
bool warmup_is_unheard (const coordinator_t *self, uint64_t node);
/*  Returns true if the member is unheard, and it is too soon to conclude that it is down. */
bool warmup_is_awaited (const coordinator_t *self, uint64_t node);

/*  Returns true if the operation can afford to wait. The last eighth of its time-out is reserved
 *  for the work itself. */
bool warmup_has_time (const coordinator_t *self, const operation_t *operation);
/*  Returns true if the operation should wait for an unheard owner. Without the wait, a write would
 *  go to fallbacks only, and a read of the owners would miss it. The wait takes at most half of the
 *  remaining time. */
bool warmup_awaits_owner (const coordinator_t *self, const operation_t *operation);
/*  Returns true if too few nodes can serve the operation now, but more are expected soon. */
bool warmup_awaits_slots (const coordinator_t *self, const operation_t *operation);

/*  Moves the operation to PHASE_WAITING, and sets its timer. A read forgets its answers. A write
 *  must not have asked any node yet. */
void warmup_postpone (coordinator_t *self, operation_t *operation);

#endif
