/*  shop_mints.h - watches homes carry out the writes of shop_clients.h. No reply says how often a
 *  write was minted, by which clock, and whether its home had missed an earlier one.
 *
 *  Checker `key-end`: while clocks are right, an end is its `ttl` after the request.
 *  Checkers `endless` and `destroyed` judge the merge of all copies after each mint.
 */
#ifndef CARTWHEEL_SIM_SHOP_MINTS_H
#define CARTWHEEL_SIM_SHOP_MINTS_H

#include "simulator/sim_state.h"

/*  Adds these checkers to the run. With `resets`, they also check the counts after each mint. */
void shop_mints_begin (sim_t *sim, bool resets);

#endif
