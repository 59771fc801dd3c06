/*  request_limits.h - refuses a request that is too large or too late, before it takes memory. */
#ifndef CARTWHEEL_REQUEST_LIMITS_H
#define CARTWHEEL_REQUEST_LIMITS_H

#include "coordinator_state.h"

/*  Checks the sizes of the key, and of all fields and values. */
step_t request_limits_check_sizes (coordinator_t *self, const request_t *request, bytes_t client,
                                   effects_t *effects);

/*  Refuses a write that arrives after its `until`. The client may have repeated it at another
 *  node, and deleted the value since. */
step_t request_limits_check_time (coordinator_t *self, const request_t *request,
                                  const event_t *event, effects_t *effects);

#endif
