/*  long_hash.h - XXH3-64 of a long input, with the widest vector instructions of this processor.
 *
 *  The inline form of xxHash is compiled for SSE2, which each x86-64 has. Debian's libxxhash also
 *  has a dispatcher that chooses AVX2 or AVX-512 at run time, and gives the same hash several times
 *  faster. Those instructions can lower the processor's clock, so short inputs do not use them.
 */
#ifndef CARTWHEEL_LONG_HASH_H
#define CARTWHEEL_LONG_HASH_H

#include "bytes.h"

#define LONG_HASH_MIN_BYTES 32768u /* Callers hash a shorter input inline. */

/*  Sets `hash` to that of `head` followed by `body`, with seed 0. Returns false if the dispatcher
 *  is not available. The body is not empty. */
bool long_hash_try (bytes_t head, bytes_t body, uint64_t *hash);

#endif
