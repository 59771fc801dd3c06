/*  drills.h - seeds that are given to one history, which the other draws hardly ever make: nothing but that goes wrong in them.
 */
#ifndef CARTWHEEL_SIM_DRILLS_H
#define CARTWHEEL_SIM_DRILLS_H

#include "scenario.h"

/*  Turns the plan into that of a drill, where its seed is one's. */
void drills_draw (scenario_t *self);

#endif
