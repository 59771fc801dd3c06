/*  region_loss.h - what the loss of a region may cost.
 *
 *  Checker `lag`: if all members of a region report no lag, the other regions have each write that
 *  it had acknowledged before. Such writes, those with `each`, and those of other regions outlive
 *  the region: `lost-write`, `resurrection` and `counted` ask for them.
 */
#ifndef CARTWHEEL_SIM_REGION_LOSS_H
#define CARTWHEEL_SIM_REGION_LOSS_H

#include "simulator/sim_state.h"

/*  Takes the reply `ok` to a `status`. */
void region_loss_status (sim_t *sim, const call_t *attempt, const status_reply_t *status);

/*  Whether the node's region has acknowledged a write since it last had no lag. */
bool region_loss_is_pending (const sim_t *sim, const node_t *node);

/*  Ends the region's nodes for good. The writes that it may take along are forfeit. */
void region_loss_strike (sim_t *sim, uint8_t region);

#endif
