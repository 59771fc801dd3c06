/*  inventory.h - an inventory of a node's store. */
#ifndef CARTWHEEL_SIM_INVENTORY_H
#define CARTWHEEL_SIM_INVENTORY_H

#include "simulator/run.h"

/*  What a node's store holds: as its process sees it, or as a disk would if that was killed. */
typedef struct {
    uint64_t *puts;   /* whose values are there, as a set of events */
    uint64_t *owned;  /* likewise, not counting hints: what a strict read may see */
    size_t damaged;   /* records that cannot be read, and are in none of these */
    uint64_t *states; /* for each key: of all its records; 0: none */
} inventory_t;

inventory_t *inventory_new (sim_t *sim, const node_t *node);
void inventory_destroy (inventory_t **self_p);

/*  The number of records in all stores that cannot be read. */
size_t inventory_damaged (sim_t *sim);

#endif
