/*  delegate.h - requests that another actor or thread of this node handles. The coordinator passes
 *  them on, and the answer to the client.
 *
 *  Gossip handles `join`, `leave` and `remove`. The monitor keeps the events of `events`, and the
 *  checkpointer makes a `backup`: both may wait for the disk. None of these requests needs a ring.
 */
#ifndef CARTWHEEL_DELEGATE_H
#define CARTWHEEL_DELEGATE_H

#include "coordinator_state.h"

/*  A change of the membership: begins, gets its admin_reply, and may be overdue. */
step_t delegate_change (coordinator_t *self, operation_t *operation, const request_t *request);
step_t delegate_change_reply (coordinator_t *self, operation_t *operation, message_t *message);
step_t delegate_change_tick (coordinator_t *self, operation_t *operation);

/*  Returns true for the ops that the monitor, the checkpointer or the replica handles. Those of
 *  gossip are op_reconfigures. */
bool delegate_handles (op_t op);
/*  These three start such an op, take its reply, and check its time-out. */
step_t delegate_send (coordinator_t *self, operation_t *operation, const request_t *request);
step_t delegate_take_reply (coordinator_t *self, operation_t *operation, message_t *message);
step_t delegate_tick (coordinator_t *self, operation_t *operation);

#endif
