/*  old_peers.h - with `upgrades`, a member sometimes comes back with release 0.5.0 by mistake.
 *
 *  That process runs the code of this build, but its messages report the capabilities of 0.5.0. Its
 *  links count as cut for the other checkers, yet they carry its frames. It ends after a while.
 *
 *  Checker `old-peer`: no member has a stamp of such a process, and the process has no stamp of a
 *  member. A replica takes no write without a stamp, so no state passes between them.
 */
#ifndef CARTWHEEL_SIM_OLD_PEERS_H
#define CARTWHEEL_SIM_OLD_PEERS_H

#include "simulator/sim_state.h"

/*  Call when a process of the node starts. It may become an old one. */
void old_peers_start (sim_t *sim, node_t *self);

/*  Returns true if the node's process runs the old release. */
bool old_peers_is_old (const node_t *node);
/*  Returns true for an old process that has yet to join. The members' refusal ends it. */
bool old_peers_is_refused (const node_t *node);

/*  Call for each message that a role sends. It changes those of an old process. */
void old_peers_sent (sim_t *sim, node_t *self, message_t *message);

#endif
