/*  directed_scenarios.h - seeds that are given to one history, which the other draws hardly ever make: nothing but that goes wrong in them.
 */
#ifndef CARTWHEEL_SIM_DIRECTED_SCENARIOS_H
#define CARTWHEEL_SIM_DIRECTED_SCENARIOS_H

#include "scenario.h"

/*  Turns the plan into that of a drill, where its seed is one's. */
void directed_scenarios_draw (scenario_t *self);

#endif
