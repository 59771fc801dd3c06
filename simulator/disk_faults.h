/*  disk_faults.h - data folders are wiped, restored from older copies, or copied for a second
 *  process.
 *
 *  Checker `identity`: a node notices that it lost its folder or runs on a copy. Its slots are
 *  rebuilt, or the second process ends. A healthy node does neither.
 */
#ifndef CARTWHEEL_SIM_DISK_FAULTS_H
#define CARTWHEEL_SIM_DISK_FAULTS_H

#include "sim_state.h"

/*  Injects WIPE, RESTORE, CLONE or DAMAGE, if enough data remains for the guarantees to apply. */
void disk_faults_strike (sim_t *sim, node_t *node, fault_t fault);

/*  Whether the node may lose its disk now. */
bool disk_faults_may_lose (const sim_t *sim, const node_t *node);
/*  Ends the node's process and wipes its disk. No restart is scheduled. */
void disk_faults_lose_node (sim_t *sim, node_t *self);

/*  Puts the copy of its folder in place, while the node is down. */
void disk_faults_restore (sim_t *sim, node_t *self);

/*  Carries out EFFECT_ASIDE: ends the process and empties the folder. */
void disk_faults_put_aside (sim_t *sim, node_t *self, const effect_t *effect);

/*  Checks that clone number `which` has ended. */
void disk_faults_end_clone (sim_t *sim, uint64_t which);
/*  At rest: checks that each loss was noticed. */
void disk_faults_check (sim_t *sim);

#endif
