/*  short_path.h - a conditional write without a rival makes five writes and four flushes, not seven
 *  of each.
 *
 *  It is the Paxos of proposer.h, with the same ballots and states. Of three owners, any two are a
 *  majority, and this node is one of them: the *home*.
 *
 *      SHORT_PREPARE  One peer promises, and shows its state.
 *      SHORT_ACCEPT   If the home has the same state, it promises, applies the write, and accepts.
 *      SHORT_DECIDE   Each peer that accepts makes a majority with the home, so it stores data.
 *      COMMIT         With both peers, the client gets `ok`. The home's commit needs no flush.
 *
 *  A peer that finds another tag or an open ballot answers as to a look. After that, or anything
 *  else that is unexpected, the write goes on with ordinary votes. See also
 *  replica/write/acceptor.h.
 */
#ifndef CARTWHEEL_SHORT_PATH_H
#define CARTWHEEL_SHORT_PATH_H

#include "actors/coordinator/coordinator_state.h"

typedef enum {
    SHORT_PATH_AWAITED,
    SHORT_PATH_VOTES, /* The caller advances the phase like any vote. */
    SHORT_PATH_LEFT,  /* The caller begins a promise with a higher ballot. */
} short_path_outcome_t;

/*  Turns the new promise of a write's first try into PROPOSER_SHORT_PREPARE, if that is likely to
 *  pay. It needs three ready owners with similar disks, `durability = batch`, and no regions. */
void short_path_try (coordinator_t *self, operation_t *operation);

/*  Call it after each event in one of the three phases. */
short_path_outcome_t short_path_advance (coordinator_t *self, operation_t *operation);

/*  Takes the home's answer in PROPOSER_SHORT_ACCEPT. */
void short_path_take (coordinator_t *self, operation_t *operation, mint_reply_t *reply);

/*  Returns true while the home may still accept the write. The client must get no answer then,
 *  because no majority has a promise that a decided get would wait for. */
bool short_path_may_accept (const coordinator_t *self, const operation_t *operation);

/*  Returns the slots that have stored a chosen write as data, a bit each; 0 in an ordinary vote. */
unsigned short_path_stored (const operation_t *operation);
/*  Counts the slots of short_path_stored in the new PROPOSER_COMMIT. With both peers, it sends the
 *  home's commit, and sets `at_peers`: the operation is over with its reply. */
void short_path_commit (coordinator_t *self, operation_t *operation, unsigned stored);

#endif
