/*  horizon.h - drops rows of former members, because the table has at most LIMIT_MEMBERS_COUNT.
 *
 *  Each member's row has a horizon, a Lamport time. All members adopt the highest one, so it
 *  never falls. They drop and refuse rows of members that went no later, so all tables stay
 *  equal.
 *
 *  A member raises the horizon when the table is nearly full. Each member must answer, and have
 *  the same table. No slot may name a dropped member. If a
 *  forgotten node returns, it is told that it was removed.
 *
 *  The claim depends on all former members (claim.h), so slots may move when rows are dropped.
 */
#ifndef CARTWHEEL_HORIZON_H
#define CARTWHEEL_HORIZON_H

#include "gossip_state.h"

#define HORIZON_NONE 1u /* the node supports horizons, and has dropped no row yet */

/*  Each second: raises the horizon if needed, adopts that of other members, and drops the rows. */
void horizon_tick (gossip_t *self);

/*  Whether an unknown node with this time of joining is a forgotten member. */
bool horizon_hides (const gossip_t *self, uint64_t joined);

#endif
