/*  rng.h - a seeded generator (xoshiro256**, Blackman and Vigna 2018): a role's only randomness.
 *
 *  The shell seeds it from getrandom, the simulator from its seed. A node's name, the time or a
 *  process id is no safe seed: an actor id that occurs twice loses a write (algorithms.md).
 *
 *  The C library's generators differ between systems, and a seed must repeat its run everywhere.
 */
#ifndef CARTWHEEL_RNG_H
#define CARTWHEEL_RNG_H

#include <stdint.h>

typedef struct {
    uint64_t state[4];
} rng_t;

/*  From one number (through splitmix64), for tests and the simulator. */
void rng_seed (rng_t *self, uint64_t seed);
uint64_t rng_next (rng_t *self);
/*  The next number that is not 0, because 0 means "no id". */
uint64_t rng_id (rng_t *self);
/*  0 .. bound - 1, without bias; bound > 0. */
uint64_t rng_below (rng_t *self, uint64_t bound);

#endif
