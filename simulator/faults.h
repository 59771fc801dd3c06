/*  faults.h - injects timed faults: it kills, pauses and cuts off nodes, fills and breaks disks,
 *  and moves clocks.
 */
#ifndef CARTWHEEL_SIM_FAULTS_H
#define CARTWHEEL_SIM_FAULTS_H

#include "sim_state.h"

/*  Schedules the first occurrence of each timed fault of the seed. */
void faults_start (sim_t *sim);
/*  Injects the fault and schedules its next occurrence, unless `fault_epoch` is outdated. */
void faults_strike (sim_t *sim, fault_t fault, uint64_t fault_epoch);
/*  Strikes this node with WIPE, if it may lose its disk now. */
void faults_wipe (sim_t *sim, node_t *node);
/*  Call when a write is answered `ok`. All nodes may be killed at this moment, when the write must
 *  be on disk. */
void faults_acknowledged (sim_t *sim);
/*  Splits the nodes into two sides, as FAULT_PARTITION does. */
void faults_part (sim_t *sim, uint64_t until_us);
/*  Cuts the links between the node's region and the others until then. */
void faults_cut_region (sim_t *sim, const node_t *node, uint64_t until_us);
/*  Stops the timed faults until faults_start. Faults of single frames continue. */
void faults_pause (sim_t *sim);
/*  When a link or a node last failed or recovered. */
uint64_t faults_changed_us (const sim_t *sim);
/*  Ends all faults for good: links work, nodes run, and disks have room. */
void faults_heal (sim_t *sim);

#endif
