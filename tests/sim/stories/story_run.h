/*  story_run.h - runs the plan of a story, through the phases of its workloads. */
#ifndef CARTWHEEL_SIM_STORY_RUN_H
#define CARTWHEEL_SIM_STORY_RUN_H

#include "simulator/run.h"

/*  After `max_load` actions of the load, the clients begin no operation. With 0 there is no
 *  bound. */
void story_run (sim_t *sim, uint64_t max_load);

#endif
