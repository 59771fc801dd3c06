/*  pair.h - the two replicas that are compared, and what a comparison uses.
 */
#ifndef CARTWHEEL_PAIR_H
#define CARTWHEEL_PAIR_H

#include "core/in_flight.h"
#include "core/ring.h"

/*  Two slots of one partition: one of this node, one of another. */
typedef struct {
    uint32_t partition;
    uint8_t here;
    uint8_t there;
    uint64_t peer; /* the owner of `there` */
} pair_t;

/*  Whether the ring has such slots. After a merger the ring may be smaller than the former
 *  cluster's. */
bool pair_exists (const pair_t *pair, const ring_t *ring);

/*  A number that changes with the row of the slot here, and with row_stages. */
uint64_t pair_version (const pair_t *pair, const ring_t *ring);

enum { SIDE_HERE, SIDE_THERE, SIDES };

/*  Which replica gets what it lacks. */
typedef enum {
    DIRECTION_BOTH,
    DIRECTION_PULL, /* only this node: its slot is rebuilt, or moves here */
    DIRECTION_PUSH  /* only the other node: the slot here closes, or its records will be deleted */
} direction_t;

/*  The slot on one side of a pair, and its replica: node 0 is this node. */
slot_id_t pair_slot (const pair_t *pair, unsigned side);
address_t pair_replica (const pair_t *pair, unsigned side);

typedef struct antientropy antientropy_t;

/*  Publishes the `repair` event: this node and the peer have repaired so many keys. */
void pair_publish (const pair_t *self, uint64_t keys, antientropy_t *actor);

#endif
