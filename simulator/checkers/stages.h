/*  stages.h - the rules of a change of n (algorithms.md). A breach of one makes a stale read
 *  only in a rare race, so these checkers look at the breach. They count in the local region.
 *
 *  - `majority`: a strict request has the quorum that its coordinator's rows call for. A read has
 *    asked that many slots since a stage last changed.
 *  - `begins-again`: a rebuild counts no comparison from before a stage changed.
 *  - `one-step`: while no disk or member is lost, one slot of a partition changes at a time.
 */
#ifndef CARTWHEEL_SIM_STAGES_H
#define CARTWHEEL_SIM_STAGES_H

#include "simulator/sim_state.h"

/*  An actor of the node sends the message. */
void stages_sent (sim_t *sim, node_t *self, const message_t *message);
/*  A get has succeeded, or a put or delete with so many acknowledgements. */
void stages_answered (sim_t *sim, uint32_t attempt, uint32_t acks);
/*  The row has become the newest of its slot. */
void stages_written (sim_t *sim, const slot_t *row);

#endif
