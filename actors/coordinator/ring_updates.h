/*  ring_updates.h - applies gossip's news to the coordinator's ring and to running operations. */
#ifndef CARTWHEEL_COORDINATOR_RING_UPDATES_H
#define CARTWHEEL_COORDINATOR_RING_UPDATES_H

#include "coordinator_state.h"

/*  Takes MESSAGE_peers or MESSAGE_snapshot. An operation that waits for a node that has become
 *  unreachable continues at once, without waiting for the time-out. */
void ring_updates_take (coordinator_t *self, const event_t *event);

#endif
