/*  hint_sender.h - delivers this node's hints for one destination: its own region, or a remote one.
 *
 *  A walk visits all slots of the destination that have hints here: at start, when owners or their
 *  reachability change, and every few seconds. It skips slots without a route (routes.h), and sends
 *  pages of the others. The receivers' stamps are taken before a page is requested, so no state is
 *  older than its stamp. The replica deletes a hint only if each acknowledgement and the stored
 *  hint have the sent hash. A walk sends no hint twice, and the next begins after its last answer.
 *  That one starts behind the partition of the first failure, so refused hints hold no others back.
 *
 *  A window limits the unacknowledged bytes. It begins small, and grows while answers are prompt.
 *  It shrinks when they take longer than a node's distance explains, or than the quickest answer of
 *  a near node, as in LEDBAT (RFC 6817). So the link's queue stays short, and new writes pass.
 *  Under load, a pace (core/key_pace.h) also keeps the disks of near receivers free for clients.
 */
#ifndef CARTWHEEL_HINT_SENDER_H
#define CARTWHEEL_HINT_SENDER_H

#include "core/role.h"
#include "routes.h"

typedef struct handoff handoff_t;
typedef struct hint_sender hint_sender_t;

/*  `actor` must outlive the hint sender. `seed` is as in in_flight_init. */
hint_sender_t *hint_sender_new (handoff_t *actor, unsigned destination, uint64_t seed);
void hint_sender_destroy (hint_sender_t **self_p);

/*  Takes an allowance, a hint_page_reply or a replicate_reply, and ignores replies to other
 *  hint senders. It may move data out of the message. */
void hint_sender_take (hint_sender_t *self, message_t *message);
/*  Starts a walk at once, or after the current one. */
void hint_sender_hurry (hint_sender_t *self);
/*  Runs all due work, and sets the next tick. */
void hint_sender_advance (hint_sender_t *self);
/*  Has the replica delete the delivered hints. */
void hint_sender_flush (hint_sender_t *self);

/*  Returns true while a long walk makes progress. Anti-entropy should wait then, because it would
 *  send the same keys across the link. */
bool hint_sender_has_backlog (const hint_sender_t *self);

#endif
