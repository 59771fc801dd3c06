/*  disk_faults.h - folders are wiped, put back to older copies, or copied for a second process.
 *
 *  Checker: `identity` (a node that lost its folder or runs on a copy notices it: its slots are
 *  rebuilt, or the second process ends; a healthy node does neither).
 */
#ifndef CARTWHEEL_SIM_DISK_FAULTS_H
#define CARTWHEEL_SIM_DISK_FAULTS_H

#include "run.h"

/*  WIPE, RESTORE, CLONE or DAMAGE strikes the node, where that leaves enough for the promises to mean something. */
void disk_faults_strike (sim_t *sim, node_t *node, fault_t fault);

/*  Whether the node may lose its disk now. */
bool disk_faults_may_lose (const sim_t *sim, const node_t *node);
/*  The node ends for good, and its disk with it. */
void disk_faults_lose_node (sim_t *sim, node_t *self);

/*  A role of the node wants its folder put aside. Ends the process. */
void disk_faults_put_aside (sim_t *sim, node_t *self, const char *why);

/*  The second process must have ended by now: of all that there were the one of this number. */
void disk_faults_end_clone (sim_t *sim, uint64_t which);
/*  At rest: whether each loss was noticed. */
void disk_faults_check (sim_t *sim);

#endif
