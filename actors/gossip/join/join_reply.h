/*  join_reply.h - the member that this node asked to join admits it, or refuses it.
 */
#ifndef CARTWHEEL_GOSSIP_JOIN_REPLY_H
#define CARTWHEEL_GOSSIP_JOIN_REPLY_H

#include "actors/gossip/gossip_state.h"

/*  A member admits this node. If a member has this node's name and a lost folder, this node gets
 *  that member's id. */
void join_reply_welcome (gossip_t *self, const message_t *message);
/*  Another node refuses this one, and says why. */
void join_reply_refusal (gossip_t *self, const message_t *message);

#endif
