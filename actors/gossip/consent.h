/*  consent.h - an operator wants a member removed: each member that could reach it must confirm
 *  that it does not.
 *
 *  This node asks the member itself, which must count as dead. Then it asks all members in reach
 *  whether they reach it, until all have denied that. If that takes longer than the operator waits,
 *  the request is refused, and the reply names a member that did not answer. If the member answers
 *  a probe that is newer than the request, the request is refused too.
 */
#ifndef CARTWHEEL_CONSENT_H
#define CARTWHEEL_CONSENT_H

#include "state.h"

/*  An operator's request. The reply comes when the removal is on disk, or refused. */
void consent_ask (gossip_t *self, const admin_t *admin, effects_t *effects);
/*  Does what is due; `consent_wake` is when the next tick is due. */
void consent_tick (gossip_t *self, effects_t *effects);
uint64_t consent_wake (const gossip_t *self);
/*  Another member asks whether this node reaches a member, or answers that question. */
void consent_answer (gossip_t *self, const message_t *message, effects_t *effects);
void consent_take_answer (gossip_t *self, const message_t *message, effects_t *effects);
/*  Rows have taken effect: replies to requests whose removal is among them. */
void consent_tell (gossip_t *self, effects_t *effects);
/*  Drops all requests. */
void consent_clear (gossip_t *self);

#endif
