/*  run.h - one run of the simulator, from its plan to its end. */
#ifndef CARTWHEEL_SIM_RUN_H
#define CARTWHEEL_SIM_RUN_H

#include "sim_state.h"

/*  Prepares the run of a plan, and creates its workloads. */
sim_t *sim_new_planned (const scenario_t *plan, bool verbose);
void sim_destroy (sim_t **self_p);

/*  Runs until the nodes form a cluster. The caller then runs the load. */
void sim_bring_up (sim_t *self);
/*  Call after the load. It ends the faults, checks the run at rest, and calls sim_stop. */
void sim_conclude (sim_t *self);
/*  Stops the nodes, and checks that they owe no answer. */
void sim_stop (sim_t *self);

#endif
