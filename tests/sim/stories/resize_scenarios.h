/*  resize_scenarios.h - plans in which the number of replicas changes: in one region or several.
 *
 *  Each function changes a plan in which no running member is removed, and no node joins from a
 *  cluster of its own. The plan keeps its clients. stories.h gives the plans their names.
 */
#ifndef CARTWHEEL_SIM_RESIZE_SCENARIOS_H
#define CARTWHEEL_SIM_RESIZE_SCENARIOS_H

#include "simulator/scenario.h"

/*  Operators change n all the time. The plan keeps its faults and other commands. */
void resize_scenarios_replicas (scenario_t *self);
/*  Makes two or three regions of two to four nodes each. */
void resize_scenarios_regions (scenario_t *self, plot_t plot);

#endif
