/*  ttl.h - whether a value with a ttl is shown exactly until its end, by the coordinator's
 *  clock.
 *
 *  Checker: `ended`. If a value is missing, replies.c asks here whether it may have ended.
 */
#ifndef CARTWHEEL_SIM_TTL_H
#define CARTWHEEL_SIM_TTL_H

#include "simulator/run.h"

/*  The node takes a put: from now on its value may be there, until an end by that node's clock. */
void ttl_sent (const sim_t *sim, const node_t *node, change_t *change);

/*  Whether no store needs to have the value any more. */
bool ttl_is_gone (const sim_t *sim, const change_t *change);

/*  Whether the answer to a get that is being given may lack the value because it has ended. Where
 *  clocks were set back, what all had passed before is gone. A floor may know of an end that any
 *  clock has reached. */
bool ttl_may_lack (const sim_t *sim, const call_t *attempt, const change_t *change);

/*  The get is answered with these puts' values. */
void ttl_check (sim_t *sim, uint32_t index, const uint64_t *values);

#endif
