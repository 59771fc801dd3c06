/*  scenario_changes.h - changes that several stories make to a plan. */
#ifndef CARTWHEEL_SIM_SCENARIO_CHANGES_H
#define CARTWHEEL_SIM_SCENARIO_CHANGES_H

#include "simulator/workload.h"

/*  Adds a workload to the plan, unless the plan has it. */
void scenario_add (scenario_t *self, const workload_t *workload);
bool scenario_has (const scenario_t *self, const workload_t *workload);
/*  Turns these option bits of a workload on or off. A plan without the workload stays as it is. */
void scenario_set_option (scenario_t *self, const workload_t *workload, unsigned bits, bool on);
/*  Returns true if the plan has the workload, with one of these option bits. */
bool scenario_has_option (const scenario_t *self, const workload_t *workload, unsigned bits);

/*  Turns a timed fault on. With `mean_us` 0 it strikes only when a story says so. */
void scenario_set_fault (scenario_t *self, fault_t fault, uint64_t mean_us, uint64_t length_us);
/*  Turns off the faults that kill, pause or isolate a node, except `but`. */
void scenario_spare_nodes (scenario_t *self, fault_t but);
/*  Turns off all faults that the seed has drawn. */
void scenario_drop_faults (scenario_t *self);
/*  Gives each key three replicas, and has a write on disk before it is acknowledged. */
void scenario_keep_three (scenario_t *self);
/*  Spreads the operations and commands over scenario_load_us, which grows with the operations.
 *  Faults then leave time for the steps of a change of n. At most PLAN_PARTITIONS remain. */
void scenario_pace (scenario_t *self);
uint64_t scenario_load_us (const scenario_t *self);

#endif
