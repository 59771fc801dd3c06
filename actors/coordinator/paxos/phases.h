/*  phases.h - the invariants of a decided get or a conditional write (proposer.h).
 *
 *  Each change of phase passes through here. The assertions concern only what this node has
 *  decided, and never the bytes of a peer or a client. The simulator checks them in each run.
 */
#ifndef CARTWHEEL_PHASES_H
#define CARTWHEEL_PHASES_H

#include "proposer_state.h"

/*  Sets the phase, and with it `operation->phase`. Call it when the operation has all that the new
 *  phase needs. */
void phases_enter (operation_t *operation, proposer_phase_t phase);

/*  Returns true if the operation waits for other writers, and so has no vote under way. */
static inline bool phases_is_waiting (const operation_t *operation)
{
    return operation->paxos->phase == PROPOSER_QUEUED ||
           operation->paxos->phase == PROPOSER_BACKOFF;
}

/*  Returns true if the owners are asked to show their states. */
static inline bool phases_is_reading (const operation_t *operation)
{
    return operation->paxos->phase == PROPOSER_READ || operation->paxos->phase == PROPOSER_PREPARE;
}

/*  Returns true if the owners are asked to accept a proposal. */
static inline bool phases_is_accepting (const operation_t *operation)
{
    return operation->paxos->phase == PROPOSER_ACCEPT ||
           operation->paxos->phase == PROPOSER_SHORT_DECIDE;
}

/*  Returns true if the phase counts the answers of owners (votes.h). */
static inline bool phases_is_voting (const operation_t *operation)
{
    proposer_phase_t phase = operation->paxos->phase;
    return phases_is_reading (operation) || phases_is_accepting (operation) ||
           phase == PROPOSER_SHORT_PREPARE || phase == PROPOSER_WRITE_BACK;
}

#endif
