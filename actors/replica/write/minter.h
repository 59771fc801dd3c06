/*  minter.h - makes the dots of a replica's own slots, each only once (algorithms.md,
 *  Versions).
 *
 *  A context entry (actor, n) covers all events 1 to n of that actor. So a replica may keep an
 *  actor for a key only while it remembers the actor's dots there. Actors are in memory only; the
 *  first is drawn when the store is opened. If records are lost or given away, only their partition
 *  gets a new actor, because each new actor adds an entry to contexts. All actors share one
 *  counter.
 *
 *  From an unconfirmed start on, 20 bits of each actor are those of the folder's *brand*. They tell
 *  the versions of that time from older ones, whatever the clocks said (older_copy.h).
 */
#ifndef CARTWHEEL_MINTER_H
#define CARTWHEEL_MINTER_H

#include "core/rng.h"
#include "core/key/context.h"

typedef struct {
    uint32_t partitions;
    uint64_t actor; /* The actor of the partitions that have lost nothing. */
    /* Each partition's own actor. An entry of 0, or a NULL array, means `actor`. The array is
     * owned. */
    uint64_t *actors;
    uint64_t proposer; /* The actor of conditional writes, or 0 if it is not drawn yet. */
    uint64_t counter;  /* The counter of the last dot of any actor. */
    uint32_t brand;    /* The folder's brand, which each actor carries, or 0 if there is none. */
} minter_t;

/*  Returns a new actor for plain writes. */
uint64_t minter_draw (rng_t *rng);

/*  Returns the actor with the brand in it, or unchanged if that is 0. */
uint64_t minter_brand (uint64_t actor, uint32_t brand);

void minter_init (minter_t *self, uint32_t partitions, rng_t *rng);
void minter_clear (minter_t *self);

/*  The actor of the partition's next dot. */
uint64_t minter_actor (const minter_t *self, uint32_t partition);
/*  The next dot for a key of the partition. */
dot_t minter_next (minter_t *self, uint32_t partition);

/*  Draws a new actor for a partition whose records were lost or given away. */
void minter_forget (minter_t *self, uint32_t partition, rng_t *rng);

/*  Checks that a context of the partition names no event that this process did not make. If it
 *  does, memory was lost unnoticed, as after a machine is reverted to a snapshot. All actors are
 *  then replaced, and the result is false. */
bool minter_check (minter_t *self, uint32_t partition, const context_t *seen, rng_t *rng);

/*  Returns the actor for a conditional write to a state with this context. A partition's actor
 *  would not do, because its next dot would cover a proposal that is committed later. It is greater
 *  than each actor of minter_draw, so its value is the newest of those with the same time. */
uint64_t minter_proposer (minter_t *self, const context_t *seen, rng_t *rng);

#endif
