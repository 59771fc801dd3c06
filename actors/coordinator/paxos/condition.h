/*  condition.h - what a conditional write makes of the state that the owners have shown. */
#ifndef CARTWHEEL_CONDITION_H
#define CARTWHEEL_CONDITION_H

#include "actors/coordinator/coordinator_state.h"
#include "proposer_state.h"

/*  Judges the write by a state without an open proposal, at the present time. */
paxos_verdict_t condition_judge (const coordinator_t *self, const operation_t *operation,
                                 const object_t *state);

/*  Ends the vote that has found `base`, and returns a new dry_mint that applies the write to it.
 *  `data` is as in object_data_encode. */
message_t *condition_apply (coordinator_t *self, operation_t *operation, const object_t *base,
                            bytes_t data);

/*  Notes which ballot the granted promises have found before the write's own. */
void condition_note_ballots (operation_t *operation, const object_t *seen, const object_t *base);

#endif
