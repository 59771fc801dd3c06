/*  request_limits.h - refuses a request that is too large or too late, before it takes memory. A
 *  function that returns false has sent the refusal.
 */
#ifndef CARTWHEEL_REQUEST_LIMITS_H
#define CARTWHEEL_REQUEST_LIMITS_H

#include "coordinator_state.h"

/*  Checks the sizes of the key, and of all fields and values. */
bool request_limits_fit (coordinator_t *self, const request_t *request, bytes_t client,
                         effects_t *effects);

/*  Whether a write arrives before its `until`. A later one is refused: the client may have repeated
 *  it at another node, and deleted the value since. */
bool request_limits_in_time (coordinator_t *self, const request_t *request, const event_t *event,
                             effects_t *effects);

#endif
