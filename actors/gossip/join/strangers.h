/*  strangers.h - a node joins only a cluster that it was told of.
 *
 *  Many clusters have the default name, and each greets the addresses of its dead members for ever.
 *  So a hello from another cluster id proves nothing. That cluster is no stranger if it answers at
 *  a seed, if this node's former folder was in it, or if a member has gone over to it.
 *
 *  A node that has lost its folder may have no seed that answers. So it sends a stranger an
 *  *inquiry*: an `ask_join` whose row has the nonce 0. No release admits a node on that, but each
 *  answers with a welcome if a member has the name. The node returns if that member has its address
 *  too. A node that may not found a cluster must also find one of its seeds among the members.
 */
#ifndef CARTWHEEL_STRANGERS_H
#define CARTWHEEL_STRANGERS_H

#include "actors/gossip/gossip_state.h"

/*  Returns true if the sender is no stranger, by the rules above. `hello` is part of `message`. */
bool strangers_told (const gossip_t *self, const hello_t *hello, const message_t *message);

/*  Sends an inquiry to the sender of the hello, if this node may be a member of its cluster. */
void strangers_inquire (gossip_t *self, const hello_t *hello);
/*  Returns true if the welcome answers an inquiry, and shows this node's own cluster. */
bool strangers_is_home (const gossip_t *self, const welcome_t *welcome);

#endif
