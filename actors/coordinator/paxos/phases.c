/*  phases.c - see phases.h. */
#include "phases.h"

#include <assert.h>

#define BIT(name) (1u << PROPOSER_##name)
#define IN_FLIGHT                                                                       \
    (BIT (READ) | BIT (PREPARE) | BIT (DRY_MINT) | BIT (ACCEPT) | BIT (SHORT_PREPARE) | \
     BIT (SHORT_ACCEPT) | BIT (SHORT_DECIDE) | BIT (WRITE_BACK))

/*  The phases that may come before each one. */
static const unsigned s_before[PROPOSER_COMMIT + 1] = {
    [PROPOSER_QUEUED] = BIT (NEW),
    [PROPOSER_BACKOFF] = IN_FLIGHT,
    [PROPOSER_READ] = BIT (QUEUED) | BIT (BACKOFF) | BIT (DRY_MINT) | BIT (ACCEPT) |
                      BIT (SHORT_PREPARE) | BIT (WRITE_BACK),
    [PROPOSER_PREPARE] = BIT (QUEUED) | BIT (READ) | BIT (SHORT_PREPARE) | BIT (SHORT_ACCEPT),
    [PROPOSER_DRY_MINT] = BIT (PREPARE),
    [PROPOSER_ACCEPT] = BIT (PREPARE) | BIT (DRY_MINT),
    [PROPOSER_SHORT_PREPARE] = BIT (PREPARE),
    [PROPOSER_SHORT_ACCEPT] = BIT (SHORT_PREPARE),
    [PROPOSER_SHORT_DECIDE] = BIT (SHORT_ACCEPT),
    [PROPOSER_WRITE_BACK] = BIT (READ) | BIT (PREPARE) | BIT (ACCEPT),
    [PROPOSER_COMMIT] = BIT (READ) | BIT (PREPARE) | BIT (ACCEPT) | BIT (SHORT_DECIDE),
};

void phases_enter (operation_t *operation, proposer_phase_t phase)
{
    proposer_state_t *paxos = operation->paxos;
    assert (paxos != NULL && operation->strict);
    assert (s_before[phase] & 1u << paxos->phase);
    assert (!paxos->minted || paxos->proposed);
    assert (!paxos->proposed || (paxos->write.doubtful && operation->op != OP_GET));
    paxos->phase = phase;
    operation->phase = phase == PROPOSER_COMMIT ? PHASE_REPLICATE : PHASE_PROPOSE;
    bool votes = phases_is_voting (operation), writes = operation->op != OP_GET;
    /* Only a look sends no state, and a phase without a vote takes no late answer. */
    assert ((paxos->sent.size > 0) == (votes && phase != PROPOSER_READ));
    assert (votes || phase == PROPOSER_QUEUED || phase == PROPOSER_COMMIT ||
            operation->quorum.count == 0);
    switch (phase) {
    case PROPOSER_DRY_MINT: assert (writes && !paxos->minted); break;
    case PROPOSER_ACCEPT:
        assert (paxos->value.size > 0 && ballot_compare (paxos->rival, paxos->ballot) == 0);
        break;
    case PROPOSER_SHORT_PREPARE: assert (writes && !paxos->write.doubtful); break;
    case PROPOSER_SHORT_ACCEPT: assert (paxos->proposed && !paxos->minted); break;
    case PROPOSER_SHORT_DECIDE: assert (paxos->minted); break;
    case PROPOSER_WRITE_BACK: assert (!paxos->minted); break;
    case PROPOSER_COMMIT: assert (writes && paxos->next == NULL); break;
    case PROPOSER_NEW:
    case PROPOSER_QUEUED:
    case PROPOSER_BACKOFF:
    case PROPOSER_READ:
    case PROPOSER_PREPARE: break;
    }
}
