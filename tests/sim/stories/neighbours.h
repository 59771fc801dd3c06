/*  neighbours.h - a shop and a greedy job share one gateway, on the nodes of burst.h.
 *
 *  The seed chooses the way, HTTP or Redis, and what the job does. It reads large values over short
 *  links, with the shop's login; the gateway has seen none of their keys. Or it has a user with
 *  several tokens, and sends the same requests as the shop: small reads, or writes over short
 *  links. A few workers measure the capacity first, through another gateway. Checkers, from 3 s
 *  after the job has begun to ask for four times that capacity:
 *
 *  - `small-pass`: beside large reads, 95 % of the shop's small requests are served within 1 s.
 *  - `fair-share`: a shop that asks for a fifth of the capacity has 95 % of its requests served.
 *  - `goodput`: both together get 70 % of the capacity.
 */
#ifndef CARTWHEEL_SIM_NEIGHBOURS_H
#define CARTWHEEL_SIM_NEIGHBOURS_H

#include "simulator/sim_state.h"

/*  Directs the story `neighbours`. */
bool neighbours_direct (scenario_t *plan);

#endif
