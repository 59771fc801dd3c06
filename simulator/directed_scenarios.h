/*  directed_scenarios.h - reserves some seeds for situations that random draws hardly ever produce.
 *  Most of these seeds have no other faults.
 */
#ifndef CARTWHEEL_SIM_DIRECTED_SCENARIOS_H
#define CARTWHEEL_SIM_DIRECTED_SCENARIOS_H

#include "scenario.h"

/*  If the plan's seed is reserved for a directed scenario, changes the plan to that scenario. */
void directed_scenarios_draw (scenario_t *self);

#endif
