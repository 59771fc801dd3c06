/*  ended_part.h - splits the state in a reply to `get whole`, for programs of 0.5.0.
 *
 *  They apply the newest end to all versions. For a key written again after its end, their export
 *  would leave out the live versions, or bring the ended ones back. So what has ended travels in a
 *  member of its own, which they ignore.
 */
#ifndef CARTWHEEL_ENDED_PART_H
#define CARTWHEEL_ENDED_PART_H

#include "object.h"

/*  Gives the reply `object`, and `ended` if such a program would misread the state at `wall_ms`. */
void ended_part_split (const object_t *object, uint64_t wall_ms, get_reply_t *got);

/*  Makes a decoded reply's `object` the full state again. Returns -1 if a part is malformed. */
int ended_part_join (get_reply_t *got);

#endif
