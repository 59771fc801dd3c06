/*  expired_part.h - splits the state in a reply to `get whole`, for programs of 0.5.0.
 *
 *  Those programs apply the newest expiry time to all versions. If a key was written again after it
 *  expired, their export would omit the live versions, or bring the expired ones back. So the
 *  expired versions travel in the reply's `ended`, which 0.5.0 ignores.
 */
#ifndef CARTWHEEL_EXPIRED_PART_H
#define CARTWHEEL_EXPIRED_PART_H

#include "object.h"

/*  Sets the reply's `object`, and also `ended` if 0.5.0 would misread the state at `wall_ms`. */
void expired_part_split (const object_t *object, uint64_t wall_ms, get_reply_t *got);

/*  Makes a decoded reply's `object` the full state again. Returns -1 if a part is malformed. */
int expired_part_join (get_reply_t *got);

#endif
