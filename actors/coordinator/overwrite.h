/*  overwrite.h - a write with `replace`: it replaces what its home has, so that its client need
 *  not read first. replica/write/own_context.h has the replicas' part.
 *
 *  The home may have missed writes. So each owner says in its acknowledgement whether the new state
 *  covers all that it has. If r owners say so, a read would have found no more, and the reply has
 *  `replaced`. Otherwise the client reads the key, and writes again if that shows more.
 *
 *  A late mint would replace writes that were made after the client's reply. So a home uses its own
 *  context only during a lease, which begins when the client sends the request. If a write may have
 *  a second mint, its reply waits until all leases have ended. No wall clock takes part.
 */
#ifndef CARTWHEEL_OVERWRITE_H
#define CARTWHEEL_OVERWRITE_H

#include "coordinator_state.h"

#define OVERWRITE_LEASE_MS 150u
/*  The wait is longer than a lease, because a request's `until` is too late by the duration of the
 *  earlier request from which the client learned this node's clock. */
#define OVERWRITE_WAIT_MS LIMIT_REPLACE_WAIT_MS
static_assert (OVERWRITE_WAIT_MS > OVERWRITE_LEASE_MS, "no first try outlasts the wait");

/*  Call it after attempts_open. Returns false if the write must be refused, because its
 *  acknowledgements could not replace a read. A resend always passes, to store its witness. */
bool overwrite_open (const coordinator_t *self, operation_t *operation);
/*  Sets the lease in a mint that goes to `node`. Call it after repeats_describe. */
void overwrite_describe (const coordinator_t *self, const operation_t *operation, uint64_t node,
                         uint64_t now_us, mint_t *mint);
/*  Notes the `replaced` of a home, or the `covered` of a node that has stored the state. */
void overwrite_note (operation_t *operation, const attempt_state_t *attempt, bool covered);

/*  Returns true while another try may still use its lease. The write must not succeed then. */
bool overwrite_is_early (const operation_t *operation, uint64_t now_us);
/*  Returns true if a write that has w acknowledgements should still wait, either until the leases
 *  of its other tries end, or until more owners confirm it. It requests a tick for the first. */
bool overwrite_wait (const coordinator_t *self, operation_t *operation, uint64_t now_us);
bool overwrite_has_replaced (const coordinator_t *self, const operation_t *operation);

/*  Returns true if a read has found nothing but what the write with the context `floor` has made or
 *  replaced. The versions of its other tries count as its own. */
bool overwrite_covers (const context_t *floor, const object_t *object);

#endif
