/*  open_regions.h - which regions have replicas, and which of them a coordinator knows of.
 *
 *  Checker `durable`: when a put with `each` is answered `ok`, it is in each region whose replicas
 *  were complete before it was sent.
 */
#ifndef CARTWHEEL_SIM_OPEN_REGIONS_H
#define CARTWHEEL_SIM_OPEN_REGIONS_H

#include "simulator/sim_state.h"

/*  Call when the newest row of any slot changes. */
void open_regions_written (sim_t *sim);
/*  Call when a coordinator takes the request, and when it answers. Sets `abroad`. */
void open_regions_observe (sim_t *sim, call_t *attempt);
/*  Call when a put or delete is answered `ok`. */
void open_regions_acknowledged (sim_t *sim, const call_t *attempt);

#endif
