/*  admin_reply.h - replies to operators, by way of the coordinator here.
 */
#ifndef CARTWHEEL_GOSSIP_ADMIN_REPLY_H
#define CARTWHEEL_GOSSIP_ADMIN_REPLY_H

#include "gossip_state.h"

/*  Replies to the request of that number. */
void admin_reply (gossip_t *self, uint64_t request, status_t status, const char *sentence);
/*  Works like admin_reply, with a reason and its status. */
void admin_reply_for (gossip_t *self, uint64_t request, reason_t reason, const char *sentence);
/*  Replies to the `join` that an operator waits for, if there is one. */
void admin_reply_join (gossip_t *self, status_t status, const char *sentence);
/*  Replies to the `leave` that an operator waits for, if there is one. */
void admin_reply_leave (gossip_t *self, status_t status, const char *sentence);

#endif
