/*  sparing.h - chooses the puts that leave the conditional increments which they have not read.
 *
 *  A Redis SET replaces the whole count, so its value overrules each older increment. A native put
 *  with a context removes only those that it has read, so its value *spares* the others
 *  (core/key/counter_share.h).
 *
 *  A gateway of 0.7.0 sends a SET as an ordinary `write`, and does not say what it is. But each of
 *  its writes follows a get of a certain form, and the context of such a get says so. A node of
 *  0.7.0 makes no such contexts, so no put spares increments until all members are upgraded.
 */
#ifndef CARTWHEEL_SPARING_H
#define CARTWHEEL_SPARING_H

#include "coordinator_state.h"

/*  Returns true if the get has the form of those after which a Redis gateway writes. */
bool sparing_is_redis_read (const request_t *get);

/*  Returns true if the values of this plain write spare the increments that it has not read. */
bool sparing_applies (const coordinator_t *self, const operation_t *operation);

#endif
