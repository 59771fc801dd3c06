/*  stamps.h - checks the readings of other nodes' clocks that gossip gives the actors.
 *
 *  Checker `stamps`: a stamp is never ahead of the clock of its process, or a replica would take a
 *  late write for a timely one. Without faults, the stamp of a reachable member never reaches half
 *  the age that a replica allows, or writes would soon be refused.
 */
#ifndef CARTWHEEL_SIM_STAMPS_H
#define CARTWHEEL_SIM_STAMPS_H

#include "simulator/sim_state.h"

/*  The node's gossip tells another actor of its peers. */
void stamps_check (sim_t *sim, const node_t *self, const peers_t *peers);

#endif
