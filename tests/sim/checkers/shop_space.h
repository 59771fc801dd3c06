/*  shop_space.h - checks that the shop's keys give their space back, in runs with purges.
 *
 *  Checker `folded`: at rest no plan is left, a count has few shares, few marks are of past actors,
 *  and a context has few idle entries. Checker `space`: each ended key has become a tombstone.
 *
 *  Checker `final`: a plan names no share of a running actor, and none that has a later form.
 */
#ifndef CARTWHEEL_SIM_SHOP_SPACE_H
#define CARTWHEEL_SIM_SHOP_SPACE_H

#include "simulator/sim_state.h"

/*  Adds these checkers to the run. Only with `folds` does `final` look at the plans. */
void shop_space_begin (sim_t *sim, bool folds);

#endif
