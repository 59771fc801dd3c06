/*  side_requests.h - sends the requests of the clients that run beside a story's own
 *  (lock_clients.h, redis_clients.h). Their writes are not in the story's history.
 */
#ifndef CARTWHEEL_SIM_SIDE_REQUESTS_H
#define CARTWHEEL_SIM_SIDE_REQUESTS_H

#include "simulator/sim_state.h"

/*  Makes a plain request use a majority in each region. If n changes, that is the default. */
void side_requests_use_majority (const sim_t *sim, request_t *request, bool writes);

/*  Gives a write its `until`, by the node's time-out. */
void side_requests_limit (const sim_t *sim, const node_t *node, request_t *request);

/*  Returns the letter for a coordinator. Its connection is `number`, in so many bytes. */
letter_t *side_requests_letter (const request_t *request, uint64_t number, size_t bytes);

/*  Returns the mean time between two operations of the story's own clients. */
uint64_t side_requests_pace_us (const sim_t *sim);

#endif
