/*  background.h - controls background work: the `background` op, and an allowance each second for
 *  this node's handoff, anti-entropy and gossip (throttle.h). While clients wait, anti-entropy is
 *  paused during a large delivery of hints.
 */
#ifndef CARTWHEEL_BACKGROUND_H
#define CARTWHEEL_BACKGROUND_H

#include "coordinator_state.h"

void background_init (coordinator_t *self);

/*  The op: pauses or resumes work, or sets repair/rate, until the process ends. Replies at once. */
void background_set (coordinator_t *self, operation_t *operation, const request_t *request);

/*  Once a second: computes the allowance from the clients' latency, and sends it. */
void background_tick (coordinator_t *self);

/*  Takes a MESSAGE_repair_progress: its list moves out of it. */
void background_progress (coordinator_t *self, message_t *message);

/*  Notes the latest store_stats of this node's replica. */
void background_store_stats (coordinator_t *self, const store_stats_reply_t *stats);

/*  Charges one key on `node` to the budget of read repair. Returns false if that is used up. */
bool background_take_repair (coordinator_t *self, uint64_t node);
/*  Publishes the read repairs since the last call: one event for each peer. */
void background_publish_repairs (coordinator_t *self);

#endif
