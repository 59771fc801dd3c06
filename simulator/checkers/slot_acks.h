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

#include "simulator/run.h"

void slot_acks_start (sim_t *sim);
void slot_acks_clear (sim_t *sim);

/*  The node's replica has taken a step with the message, and may owe an answer. */
void slot_acks_stored (sim_t *sim, const node_t *self, const message_t *message);
/*  It sends a message. */
void slot_acks_said (sim_t *sim, const node_t *self, address_t to, const message_t *message);
/*  It tells an owner to purge: what those tombstones cover may be forgotten. That is so in any seed, for a tombstone is older
 *  than any grace by a clock that has jumped by a year. */
void slot_acks_purged (sim_t *sim, const node_t *self, const purge_t *purge);
/*  Its process has ended. */
void slot_acks_ended (sim_t *sim, const node_t *self);
/*  Its disk lost something. */
void slot_acks_lost (sim_t *sim, const node_t *self);
/*  The slot's newest row is another: it may have another owner. */
void slot_acks_pass (sim_t *sim, const slot_t *former, const slot_t *now);
/*  Looks at all slots. */
void slot_acks_check (sim_t *sim);

#endif
