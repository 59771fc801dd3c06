/*  relocation.h - keeps the claim as it is when a node's machine gets another address or name.
 *
 *  The claim replays the whole membership log, so it depends on which former members shared a
 *  machine with which present ones (core/claim.h). A node that moves keeps that relation. Former
 *  members of its old machine get the new name with it. Those that had the new name get a name that
 *  no machine has, unless another present node is there too.
 *
 *  Only rows change, and the claim's rules do not.
 */
#ifndef CARTWHEEL_GOSSIP_RELOCATION_H
#define CARTWHEEL_GOSSIP_RELOCATION_H

#include "messages/codec.h"

typedef struct gossip gossip_t;

/*  Call before this node's row `after` replaces `before` in the table. */
void relocation_begin (gossip_t *self, const member_t *before, const member_t *after);
/*  Call when rows of members have taken effect. If this process has taken a member's endpoint, that
 *  member gets its unused name as soon as it is known to be gone. */
void relocation_follow (gossip_t *self);

#endif
