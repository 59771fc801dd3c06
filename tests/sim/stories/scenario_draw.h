/*  scenario_draw.h - draws a plan from a seed. Each seed turns on only some faults, because one
 *  fault can hide the bugs of another (swarm testing, Groce et al. 2012).
 */
#ifndef CARTWHEEL_SIM_SCENARIO_DRAW_H
#define CARTWHEEL_SIM_SCENARIO_DRAW_H

#include "simulator/scenario.h"

/*  Draws the plan from which each story begins. If `ops_count` is 0, it is drawn. */
void scenario_draw (scenario_t *self, uint64_t seed, uint32_t ops_count);

#endif
