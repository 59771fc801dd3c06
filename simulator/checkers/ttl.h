/*  ttl.h - checks that a value with a ttl is shown exactly until it expires, by the coordinator's
 *  clock.
 *
 *  Checker: `ended`. If a value is missing, replies.c asks here whether it may have expired.
 */
#ifndef CARTWHEEL_SIM_TTL_H
#define CARTWHEEL_SIM_TTL_H

#include "simulator/sim_state.h"

/*  Call when the node takes a put. Records when the value expires by that node's clock. */
void ttl_sent (const sim_t *sim, const node_t *node, past_write_t *change);
/*  Call when a home gets a mint. With wrong clocks, a delayed put may have a new expiry time. */
void ttl_minted (sim_t *sim, const mint_t *mint);

/*  Whether no store needs to have the value any more. */
bool ttl_is_gone (const sim_t *sim, const past_write_t *change);

/*  Whether the reply to a get may lack the value because it has expired. A value that had expired
 *  on all clocks stays gone when they are set back. A floor may carry an expiry that any clock has
 *  reached. */
bool ttl_may_lack (const sim_t *sim, const call_t *attempt, const past_write_t *change);

/*  Checks the reply to a get, which has the values of these puts. */
void ttl_check (sim_t *sim, uint32_t index, const uint64_t *values);

#endif
