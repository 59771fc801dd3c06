/*  admin_request.h - an operator's requests about the membership: join, leave, remove
 *  (docs/protocol.md, Requests).
 */
#ifndef CARTWHEEL_ADMIN_REQUEST_H
#define CARTWHEEL_ADMIN_REQUEST_H

#include "gossip_state.h"

/*  A request came from the coordinator here. */
void admin_request_take (gossip_t *self, const message_t *message, effects_t *effects);

/*  Each second: if all members leave, none could take their data, so one of them stays. It is the
 *  last one that was told to leave, by the order in all rows. If that one does not turn up again in
 *  time, the one before it stays. */
void admin_request_stay (gossip_t *self, effects_t *effects);

#endif
