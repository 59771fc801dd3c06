/*  shop_mints.h - watches homes carry out the writes of shop_clients.h. No reply says how often a
 *  write was minted, by which clock, and whether its home had missed an earlier one.
 *
 *  Checker `key-end`: while clocks are right, an end is its `ttl` after the request.
 *  Checkers `endless` and `destroyed` judge the merge of all copies after each mint.
 */
#ifndef CARTWHEEL_SIM_SHOP_MINTS_H
#define CARTWHEEL_SIM_SHOP_MINTS_H

#include "simulator/names.h"
#include "simulator/sim_state.h"

/*  A home's record before a mint. */
typedef struct {
    uint64_t hash;
    size_t unseen;                /* versions that only the home's own context can remove */
    bool complete;                /* no owner has more */
    size_t expired[NAMES_FIELDS]; /* versions by field, if the key has expired here and overall */
} shop_home_t;

/*  Call them around the replica's step. */
shop_home_t shop_mints_before (const sim_t *sim, const node_t *node, const mint_t *mint);
void shop_mints_after (sim_t *sim, const node_t *node, const mint_t *mint, shop_home_t before);

#endif
