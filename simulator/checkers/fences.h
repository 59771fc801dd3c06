/*  fences.h - checks that a replica refuses the messages that it must refuse. Checkers:
 *
 *  - `fence`: a message with older versions of the slots than the replica's. A write that is
 *    acknowledged under an older version may be missing from a slot that was rebuilt since.
 *  - `rebuilt-too-early`: a read of a slot that is not ready.
 *  - `retired`: a message for another node's slot, except a state for a slot that moves here, and
 *    a repetition of a mint that was made here.
 *  - `damage`: a read of an unreadable record, which must not count as absent.
 */
#ifndef CARTWHEEL_SIM_FENCES_H
#define CARTWHEEL_SIM_FENCES_H

#include "simulator/sim_state.h"

/*  Call before the replica's step. Returns the checker that requires a refusal, or NULL. */
const char *fences_before (const sim_t *sim, const node_t *self, const message_t *message);
/*  Call after that step, with its effects. */
void fences_after (sim_t *sim, const node_t *self, const char *checker, const message_t *message,
                   const effects_t *effects);

#endif
