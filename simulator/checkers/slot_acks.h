/*  slot_acks.h - the writes that each slot has acknowledged, under any owner.
 *
 *  Quorums count slots, so reads meet writes only if a slot forgets nothing when it moves. After
 *  an acknowledgement the slot must cover the write's dots and its context. A lost disk ends
 *  that promise.
 *
 *  Checkers: `dual`: during a move, each acknowledged write is on the next owner's disk too.
 *  `slot-forgets`: a slot's owner covers all that the slot has acknowledged.
 */
#ifndef CARTWHEEL_SIM_SLOT_ACKS_H
#define CARTWHEEL_SIM_SLOT_ACKS_H

#include "simulator/sim_state.h"

void slot_acks_start (sim_t *sim);
void slot_acks_clear (sim_t *sim);

/*  Call after the replica's step with the message. It may acknowledge the write later. */
void slot_acks_stored (sim_t *sim, const node_t *self, const message_t *message);
/*  Call when the replica sends a message. */
void slot_acks_said (sim_t *sim, const node_t *self, address_t to, const message_t *message);
/*  Call when the node tells an owner to purge: the dots of those tombstones may be forgotten. Any
 *  seed can purge, because a clock that jumps by a year ends every grace period. */
void slot_acks_purged (sim_t *sim, const node_t *self, const node_t *to, const purge_t *purge);
/*  The node's process has ended. */
void slot_acks_ended (sim_t *sim, const node_t *self);
/*  The node's disk has lost data. */
void slot_acks_lost (sim_t *sim, const node_t *self);
/*  The slot has a new newest row, and perhaps another owner. */
void slot_acks_pass (sim_t *sim, const slot_t *former, const slot_t *now);
/*  Checks all slots. */
void slot_acks_check (sim_t *sim);

#endif
