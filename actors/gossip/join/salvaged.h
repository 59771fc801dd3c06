/*  salvaged.h - records that were salvaged without their rows return only to their own member.
 *
 *  Such a node has a new id, so nobody recognizes it as a removed one. Purges do not wait for
 *  removed members, and its records could bring deleted keys back.
 *
 *  It therefore asks to join with the nonce 0, with which no release admits a new member. Unlike an
 *  inquiry (strangers.h), the request says that it has data. A member of its name may also be a
 *  replacement, so the node checks the welcome.
 */
#ifndef CARTWHEEL_SALVAGED_H
#define CARTWHEEL_SALVAGED_H

#include "actors/gossip/gossip_state.h"

/*  Flags this node's request to join, if the node has salvaged records and no rows. */
void salvaged_flag (const gossip_t *self, ask_join_t *ask);
bool salvaged_is_flagged (const ask_join_t *ask);
/*  Refuses a flagged request whose name no member has. */
void salvaged_refuse (gossip_t *self, const hello_t *hello);
/*  Halts the node and returns true if the welcome may offer the place of a member other than the
 *  one that stored the salvaged records. */
bool salvaged_halt_if_replaced (gossip_t *self, const welcome_t *welcome);

#endif
