/*  waiting_sessions.h - a scene (scene.h) in which visitors use their sessions through two gateways
 *  with --sessions, while all nodes stall: their processes, their replicas, and then their disks.
 *  Some visitors hang up, log out, or write again. Then pages come at three times the capacity,
 *  with clients that wait for 5 s. In even seeds, the clients have several tokens. Checkers:
 *
 *  - `session-waits`: a client that waits gets no error, and the backlog ends with its clients.
 *  - `session-order`: no wait undoes a later write or a logout through the same gateway. No write
 *    is stored later than the time-out after its client has left.
 *  - `goodput`: in the burst, the gateway finishes most of the pages that the nodes can serve.
 */
#ifndef CARTWHEEL_SIM_WAITING_SESSIONS_H
#define CARTWHEEL_SIM_WAITING_SESSIONS_H

#include "simulator/scenario.h"

/*  Directs the story `waiting-sessions`. */
bool waiting_sessions_direct (scenario_t *plan);

#endif
