/*  pauses.h - pauses the threads of this process at random instructions, as a busy machine does.
 *
 *  One thread at a time sleeps in a signal handler. The seed draws the threads and the times; the
 *  instructions still depend on the machine.
 */
#ifndef CARTWHEEL_TEST_PAUSES_H
#define CARTWHEEL_TEST_PAUSES_H

#include <stdint.h>

#include "store/store.h"

/*  A small cache evicts all the time, a large one never, and an automatic one has a thread. */
#define PAUSES_CACHES {1u << 20, 512u << 20, STORE_CACHE_AUTO}

/*  Begins the pauses. The environment's SEED is added to the seed. */
void pauses_begin (uint64_t seed);
/*  Ends them, and returns how many there were. */
unsigned pauses_end (void);

#endif
