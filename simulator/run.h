/*  run.h - one run of the simulator, from its plan to its end. */
#ifndef CARTWHEEL_SIM_RUN_H
#define CARTWHEEL_SIM_RUN_H

#include "sim_state.h"

/*  Prepares the run of a plan, such as that of a story (tests/sim/stories/). */
sim_t *sim_new_planned (const scenario_t *plan, bool verbose);
void sim_run (sim_t *self);
void sim_destroy (sim_t **self_p);

/*  The first and the last part of sim_run: until the nodes form a cluster, and after the load. */
void sim_bring_up (sim_t *self);
void sim_conclude (sim_t *self);

#endif
