/*  old_peers.h - with `upgrades`, members seem to run release 0.5.0, and are upgraded one by one
 *  during the load. Only their CAPABILITY_OUTBOX is hidden: they run the code of this build.
 *
 *  Checker `old-peer`: such a member gets nothing that 0.5.0 would misread. That release sends the
 *  answers of a relay to no outbox, and takes a hint that it should keep for a write to its slot.
 */
#ifndef CARTWHEEL_SIM_OLD_PEERS_H
#define CARTWHEEL_SIM_OLD_PEERS_H

#include "simulator/sim_state.h"

/*  Call for each message that a role sends. It changes gossip's reports of the peers. */
void old_peers_sent (sim_t *sim, const node_t *self, const node_t *to, message_t *message);

#endif
