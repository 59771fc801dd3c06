/*  inventory.h - an inventory of a node's store. */
#ifndef CARTWHEEL_SIM_INVENTORY_H
#define CARTWHEEL_SIM_INVENTORY_H

#include "actors/replica/records.h"
#include "simulator/sim_state.h"

/*  The content of a node's store. */
typedef struct {
    uint64_t *puts;   /* the puts whose values are there, as a set of events */
    uint64_t *owned;  /* `puts` without those in hints: a strict read sees only these */
    uint64_t *hinted; /* those in hints */
    size_t damaged;   /* unreadable records, which are in no set */
    uint64_t *states; /* by key: a hash of all its records; 0: none */
    uint64_t *adds;   /* by key: the OR of its records' counts, whose digits name the adds */
} inventory_t;

inventory_t *inventory_new (sim_t *sim, const node_t *node);
/*  Returns the `puts` and `adds` that remain if the `nodes` (bits) merge all that they hold. */
inventory_t *inventory_merged (const sim_t *sim, uint32_t nodes);
void inventory_destroy (inventory_t **self_p);

/*  Returns the number of records between `from` and `to`, which are as in store_scan. */
uint64_t inventory_count (const node_t *node, store_database_t database, bytes_t from, bytes_t to);

/*  Reads the key's hint for `slot`, or with INVENTORY_OWN its record. Returns as records_load. */
#define INVENTORY_OWN (-1)
int inventory_read (const sim_t *sim, store_t *store, bytes_t key, int slot, bytes_t *state);
/*  Reads and decodes the state. Returns true if there is one. The caller clears the object. */
bool inventory_load (const sim_t *sim, store_t *store, bytes_t key, int slot, object_t *object);
/*  The state in the record that the mint is for, valid until the store's next call. Empty if it is
 *  missing or unreadable. */
bytes_t inventory_state (const sim_t *sim, const node_t *node, const mint_t *mint);

/*  Returns the merge of all records and hints of the key on the `nodes` (bits). The caller owns the
 *  result. */
#define INVENTORY_ALL UINT32_MAX
bytes_t inventory_merge (const sim_t *sim, uint32_t key, uint32_t nodes);

/*  The number of records in all stores that cannot be read. */
size_t inventory_damaged (sim_t *sim);
/*  Returns true if some record's header is damaged. Background work skips such a record. */
bool inventory_damaged_header (const sim_t *sim);

#endif
