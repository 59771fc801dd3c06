/*  secret_notice.h - tells a node that the change of the secret has finished without it.
 *
 *  If the secret still has two lines, a node that starts from an older copy goes back to the first.
 *  It would serve old clients, or anyone. It can connect to the members, because it has the new
 *  key. They cannot connect to it, because they have dropped the old one.
 *
 *  So a member answers its greeting with `secret_finished`, over the greeting's own connection. The
 *  node then closes the old keys at once. The notice is signed, as the node's ports may be open.
 *
 *  A member that was only given the new line too early sends no notice. Otherwise one such mistake
 *  would shut all old clients out.
 */
#ifndef CARTWHEEL_SECRET_NOTICE_H
#define CARTWHEEL_SECRET_NOTICE_H

#include "core/effects.h"

typedef struct gossip gossip_t;

/*  Answers a greeting, if its sender has gone back to the former keys. */
void secret_notice_greeted (gossip_t *self, const hello_t *hello);
void secret_notice_take (gossip_t *self, const user_row_t *proof);
/*  Call each second. While the new keys are only offered, greets a member that does not answer. */
void secret_notice_beat (gossip_t *self);

#endif
