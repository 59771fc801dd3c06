/*  proposer.h - decided gets and conditional writes: the proposer of Paxos (core/key/paxos.h).
 *
 *      QUEUED -> READ -> PREPARE -> DRY_MINT -> ACCEPT -> COMMIT (put.h), or WRITE_BACK
 *                 ^ BACKOFF <-'-------------------'
 *
 *  READ is a *look*, which suffices for most gets and refusals. They wait in WRITE_BACK unless a
 *  quorum has their revision as data. A write to a key without recent rivals begins with PREPARE.
 *  The replica here applies it like a plain one. Its commit is a strict write, which leaves hints.
 *
 *  A request that finds an open proposal waits for its commit, and so does a get that finds only a
 *  promise. Slow disks prolong that wait. If no commit comes, the request proposes the base under
 *  its own ballot. So even a refused write commits the ballot that it was promised. A change of any
 *  slot ends a ballot. Most writes without a rival take the phases of short_path.h in place of
 *  PREPARE, DRY_MINT and ACCEPT.
 */
#ifndef CARTWHEEL_PROPOSER_H
#define CARTWHEEL_PROPOSER_H

#include "actors/coordinator/coordinator_state.h"

/*  Gives a new operation the proposer as its handler (handler.h), and the proposer's state. The
 *  request has `decided` or `if_unchanged`. */
void proposer_take (coordinator_t *self, operation_t *operation, const request_t *request);

/*  Returns a decided get without a client, which commits the open proposal of a key. It begins at
 *  the next tick. Returns NULL if the node is busy. */
operation_t *proposer_new_recovery (coordinator_t *self, bytes_t key);

#endif
