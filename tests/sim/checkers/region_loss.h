/*  region_loss.h - what the loss of a region may cost.
 *
 *  Writes that their region had acknowledged before it last reported no lag (lags.h), those with
 *  `each`, and those of other regions must survive the loss. The checkers `lost-write`,
 *  `resurrection` and `counted` require them.
 */
#ifndef CARTWHEEL_SIM_REGION_LOSS_H
#define CARTWHEEL_SIM_REGION_LOSS_H

#include "simulator/sim_state.h"

/*  Ends the region's nodes for good. The writes that it may take along are forfeit. */
void region_loss_strike (sim_t *sim, uint8_t region);

#endif
