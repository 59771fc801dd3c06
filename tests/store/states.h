/*  states.h - random changes of a key's record, which is encoded as a replica does it. */
#ifndef CARTWHEEL_TEST_STATES_H
#define CARTWHEEL_TEST_STATES_H

#include "core/rng.h"
#include "messages/bytes.h"

/*  Returns the owned record of a new key with a short text, of which a dictionary can be made. */
bytes_t states_first (rng_t *rng);

/*  Returns the owned record that follows `record`, which is empty for a new key. It has another
 *  value, an edited one, a renewal, other fields, a proposal or its commit, or is a tombstone. */
bytes_t states_next (rng_t *rng, bytes_t record);

#endif
