/*  sick_node.h - a node that is up, but much slower than the others (a gray failure).
 *
 *  A *lossy* node loses packets on all its links, also those of gateways. TCP resends them, so the
 *  node's frames arrive late, but in order. A *stuttering* node pauses at a fixed period, as under
 *  a CPU quota.
 *
 *  A sickness strikes all shards of the node, and outlasts restarts and faults_heal. While no node
 *  is sick, this module draws no random number.
 */
#ifndef CARTWHEEL_SIM_SICK_NODE_H
#define CARTWHEEL_SIM_SICK_NODE_H

#include "sim_state.h"

/*  Draws a loss of 10 to 20 %, or pauses of 0.2 to 0.6 s. */
sickness_t sick_node_draw (rng_t *rng);
/*  Replaces the node's sickness. A zeroed one heals it. */
void sick_node_set (sim_t *sim, const node_t *node, sickness_t sickness);

/*  Draws the time that a frame loses at the node's end of a link. */
uint64_t sick_node_delay_us (sim_t *sim, const node_t *node);
/*  Carries out an ACTION_STUTTER. */
void sick_node_stutter (sim_t *sim, node_t *node);

#endif
