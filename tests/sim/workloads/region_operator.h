/*  region_operator.h - the operator of a cluster with regions, who acts out the plan's `plot`.
 *
 *  Checker `near-rebuild`: a disk is replaced while its region is cut off.
 */
#ifndef CARTWHEEL_SIM_REGION_OPERATOR_H
#define CARTWHEEL_SIM_REGION_OPERATOR_H

#include "simulator/operator.h"
#include "simulator/workload.h"

/*  With this option, regions are cut off in turn, and the voters change as each cut ends. */
#define REGIONS_SEESAW 1u

extern const workload_t region_operator_workload;
/*  The script of the RECONFIG_REPLICAS of a plan with that workload. */
extern const operator_script_t region_operator_script;

#endif
