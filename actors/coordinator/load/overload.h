/*  overload.h - refuses the requests for keys that would not finish in their time.
 *
 *  A request would take as long as this node needs to answer those in progress (Little's law).
 *  That alone is no reason to refuse it: slow flushes, distance, a dead node or a pause make
 *  requests long too, and refusals would not shorten them. So pings must also show a standing queue
 *  at so many owners of the key that the others are no quorum (pings.h).
 *
 *  Overload begins when requests near their time-out. From then on the limits are lower, so that
 *  writes with several round trips finish too. It ends a second after the last refusal. All limits
 *  are shares of the request's own time-out, so a batch that can wait is served.
 */
#ifndef CARTWHEEL_OVERLOAD_H
#define CARTWHEEL_OVERLOAD_H

#include "actors/coordinator/coordinator_state.h"

/*  Probes carry these numbers. */
typedef enum { SHORTAGE_NONE, SHORTAGE_CPU, SHORTAGE_DISK } shortage_t;

/*  Returns true if the request has to be refused. Call for each request, before it counts as
 *  unanswered. */
bool overload_refuses (coordinator_t *self, op_t op, const request_t *request, const event_t *event,
                       effects_t *effects);
/*  Call for each reply to a client's operation, while that counts as unanswered. */
void overload_note_reply (coordinator_t *self, const operation_t *operation);
/*  Call when limits/in_flight refuses a request. */
void overload_note_full (coordinator_t *self);

/*  Returns what this node has lacked, if it has refused requests in the last seconds. */
shortage_t overload_shortage (const coordinator_t *self);

#endif
