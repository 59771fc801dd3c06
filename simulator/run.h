/*  run.h - one run of the simulator, from its seed or plan to its end. */
#ifndef CARTWHEEL_SIM_RUN_H
#define CARTWHEEL_SIM_RUN_H

#include "sim_state.h"

/*  Prepares the run of a seed. `ops` is the number of client operations; 0: the seed draws it. */
sim_t *sim_new (uint64_t seed, uint32_t ops, bool verbose);
/*  The same for a plan that was not drawn. */
sim_t *sim_new_planned (const scenario_t *plan, bool verbose);
void sim_run (sim_t *self);
void sim_destroy (sim_t **self_p);

/*  The first and the last part of sim_run: until the nodes form a cluster, and after the load. */
void sim_bring_up (sim_t *self);
void sim_conclude (sim_t *self);

#endif
