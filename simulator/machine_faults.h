/*  machine_faults.h - a machine loses its power, its processes, or the disks of all its members. */
#ifndef CARTWHEEL_SIM_MACHINE_FAULTS_H
#define CARTWHEEL_SIM_MACHINE_FAULTS_H

#include "sim_state.h"

/*  Lets the fault strike all members of the node's machine. Returns false if it is for the node
 *  alone. */
bool machine_faults_strike (sim_t *sim, node_t *node, fault_t fault);

#endif
