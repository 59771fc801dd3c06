/*  stalls.h - finds the decided requests that this node cannot serve, although others can.
 *
 *  A client leaves a decided request with its node for as long as that node answers pings. So the
 *  node itself must send it on, in two cases. Its own replica is silent, which has to apply each
 *  conditional write. Or it hears no peer, and so gets no majority.
 *
 *  Gets are refused too, since each one that succeeds would bring the next write here. Plain
 *  requests are not: they go through the other owners, or through fallbacks. A lone node keeps its
 *  requests, and so does one whose peers are as silent as its own replica.
 *
 *  The same signs tell whether a key has lost its majority, or its owners are only slow.
 */
#ifndef CARTWHEEL_STALLS_H
#define CARTWHEEL_STALLS_H

#include "actors/coordinator/coordinator_state.h"

/*  Call when a decided request begins, and at each of its ticks. It answers the client if another
 *  node has to serve the request. It pings the owners of a late one, and sets the next tick. */
void stalls_check (coordinator_t *self, operation_t *operation);

/*  Returns true unless too many owners of the operation's key are down or stalled. */
bool stalls_has_majority (const coordinator_t *self, const operation_t *operation);
/*  Returns true if the operation's time is up, although enough owners are alive to serve it. For a
 *  write that no home has minted, the time is up at its `until`. */
bool stalls_is_only_late (const coordinator_t *self, const operation_t *operation);

#endif
