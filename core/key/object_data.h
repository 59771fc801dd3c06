/*  object_data.h - decodes and encodes a state together with its *data*: the canonical encoding of
 *  its context and its siblings, without the ballots.
 *
 *  A step of Paxos changes only the ballots, and an owner mostly stores the siblings that it has
 *  received. Such code copies the data, and does not encode thousands of siblings again.
 */
#ifndef CARTWHEEL_OBJECT_DATA_H
#define CARTWHEEL_OBJECT_DATA_H

#include "object.h"

/*  Works as object_decode. `data` gets a view into the state, or no bytes if the state is empty,
 *  very long or not in canonical form. */
[[nodiscard]] int object_data_decode (bytes_t state, object_t *object, bytes_t *data);
/*  Works as object_decode_or_empty, and sets `data` in the same way. */
void object_data_decode_or_empty (bytes_t state, object_t *object, bytes_t *data);

/*  Works as object_fits. With `data`, it reads the siblings only of a state near the limit. */
bool object_data_fits (const object_t *object, bytes_t data);

/*  Works as object_encode, but copies `data` unless that is empty. */
bytes_t object_data_encode (const object_t *object, bytes_t data);

/*  Works as object_clear for a decoded state or a merge, whose siblings own no bytes. It does not
 *  read them. */
void object_data_release (object_t *object);

/*  Returns true if object_decode would accept this context with these siblings. */
bool object_data_is_sound (const object_t *object);

#endif
