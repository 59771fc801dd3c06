/*  early_prepare.h - a key that only this coordinator writes, again and again, saves its next
 *  promise.
 *
 *  The commit of such a write carries the promise of the next ballot (paxos_successor). The next
 *  write asks for that promise as usual. The owners have it already, so the write waits for two
 *  flushes instead of three. A key is also busy while a client of this node awaits its turn.
 *
 *  A saved ballot is *unused* until a write proposes under it, and only this table knows that. So a
 *  lost entry costs time, and nothing else.
 */
#ifndef CARTWHEEL_EARLY_PREPARE_H
#define CARTWHEEL_EARLY_PREPARE_H

#include "actors/coordinator/coordinator_state.h"

/*  Notes that the write's ballot is chosen, and that `previous` was the last one before it. Returns
 *  the promise for its commit: a saved ballot if the key is busy, and otherwise the write's own. */
ballot_t early_prepare_note_chosen (coordinator_t *self, const operation_t *operation,
                                    ballot_t previous);

/*  Returns true if the key has an unused ballot that is recent enough for a write, and sets it. */
bool early_prepare_find (coordinator_t *self, const operation_t *operation, ballot_t *ballot);

/*  Returns true if this coordinator has saved the ballot, and has proposed nothing under it. */
bool early_prepare_is_unused (coordinator_t *self, const operation_t *operation, ballot_t ballot);

/*  Forgets the operation's ballot, if that is a saved one. Call it before each proposal. */
void early_prepare_spend (coordinator_t *self, const operation_t *operation);

#endif
