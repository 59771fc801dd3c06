/*  time_account.h - finds out where the time of a slow request has gone.
 *
 *  Between two of its steps, an operation only waits, and its state shows for what. So each such
 *  interval is added to one kind of wait. That begins when the operation is old enough
 *  (settings_long_wait_us), so a quick request only notes the time of each step.
 *
 *  A coordinator cannot see why a replica is late. A replica that has waited long for its flush
 *  says so in its reply, and that time then moves from the replica to the flush.
 */
#ifndef CARTWHEEL_TIME_ACCOUNT_H
#define CARTWHEEL_TIME_ACCOUNT_H

#include "actors/coordinator/coordinator_state.h"

/*  The slow path of time_account_note. */
void time_account_add (const coordinator_t *self, operation_t *operation, const message_t *reply);

/*  Call it before each step of an operation. `reply` is what the step takes, or NULL in a tick. */
static inline void time_account_note (const coordinator_t *self, operation_t *operation,
                                      const message_t *reply)
{
    if (self->now_us - operation->began_us > self->long_wait_us ||
        self->now_us >= operation->deadline_us)
        time_account_add (self, operation, reply);
    operation->waits.stepped_us = self->now_us;
}

/*  Returns the `cause` of a slow request (protocol.md), and writes a sentence on its longest kind
 *  of wait. */
const char *time_account_describe (const coordinator_t *self, const operation_t *operation,
                                   char sentence[LIMIT_SENTENCE_BYTES]);

#endif
