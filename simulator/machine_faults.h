/*  machine_faults.h - the members of a machine share its power, disk, clock and links. */
#ifndef CARTWHEEL_SIM_MACHINE_FAULTS_H
#define CARTWHEEL_SIM_MACHINE_FAULTS_H

#include "sim_state.h"

/*  Lets the fault strike all members of the node's machine. Returns false if it is for the node
 *  alone. */
bool machine_faults_strike (sim_t *sim, node_t *node, fault_t fault);

/*  Gives the other shards of the node the clock, and the slow or full disk, that it has now. */
void machine_faults_share (sim_t *sim, const node_t *node);
/*  Cuts the link from the machine of one member to that of another until `until_us`. The shards of
 *  a node still reach each other. */
void machine_faults_cut (sim_t *sim, size_t from, size_t to, uint64_t until_us);
/*  Cuts all links of the member's machine until `until_us`, in both directions. */
void machine_faults_isolate (sim_t *sim, size_t member, uint64_t until_us);

#endif
