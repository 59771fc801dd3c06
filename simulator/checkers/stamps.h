/*  stamps.h - the checker `stamps`: the readings of other nodes' clocks that gossip gives the actors.
 *
 *  A stamp is never ahead of the clock of its process: a replica would take a late write for a
 *  timely one. In a run without faults, a stamp of a member in reach is never half as old as a
 *  replica allows: writes would soon be refused.
 */
#ifndef CARTWHEEL_SIM_STAMPS_H
#define CARTWHEEL_SIM_STAMPS_H

#include "simulator/run.h"

/*  The node's gossip tells another actor of its peers. */
void stamps_check (sim_t *sim, const node_t *self, const peers_t *peers);

#endif
