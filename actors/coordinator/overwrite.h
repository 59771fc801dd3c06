/*  overwrite.h - a write with `replace`: it replaces what the key has, so that its client need not
 *  read first. replica/write/own_context.h has the home's part.
 *
 *  The home may have missed writes, so the write begins with a lookup (lookup.h). If r owners have
 *  answered that, a read would have found no more, and the reply has `replaced`. Otherwise a first
 *  try is refused, and its client reads the key. So a write that others have seen need not be
 *  stored again, which would undo their later writes.
 *
 *  A late mint would replace writes that were made after the client's reply. So a home uses its own
 *  context only during a lease, which begins when the client sends the request. If a write may have
 *  a second mint, its reply waits until all leases have ended. No wall clock takes part.
 */
#ifndef CARTWHEEL_OVERWRITE_H
#define CARTWHEEL_OVERWRITE_H

#include "coordinator_state.h"

constexpr int64_t OVERWRITE_LEASE_MS = 150;
/*  The wait is longer than a lease, because a request's `until` is too late by the duration of the
 *  earlier request from which the client learned this node's clock. */
constexpr uint64_t OVERWRITE_WAIT_MS = LIMIT_REPLACE_WAIT_MS;
static_assert (OVERWRITE_WAIT_MS > OVERWRITE_LEASE_MS, "no first try outlasts the wait");

/*  Call it after the lookup. Returns false if the write must be refused, because that could not
 *  replace a read. A resend always passes, to store its witness. */
bool overwrite_open (const coordinator_t *self, operation_t *operation);
/*  Sets the lease in a mint that goes to `node`. Call it after repeats_describe. */
void overwrite_describe (const coordinator_t *self, const operation_t *operation, uint64_t node,
                         mint_t *mint);
/*  Takes the `replaced` of the home that has minted. */
void overwrite_note (operation_t *operation, const attempt_state_t *home, bool replaced);

/*  Returns true while another try may still use its lease. The write must not succeed then. */
bool overwrite_is_early (const operation_t *operation, uint64_t now_us);
/*  Like overwrite_is_early, and requests a tick for the end of the leases. */
bool overwrite_wait (operation_t *operation, uint64_t now_us);

/*  Returns true if a read has found nothing but what the write with the context `floor` has made or
 *  replaced. The versions of its other tries count as its own. */
bool overwrite_covers (const context_t *floor, const object_t *object);

#endif
