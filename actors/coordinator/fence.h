/*  fence.h - slots that change owner or are rebuilt while an operation runs lose no write.
 *
 *  Requests to owners carry the versions of the partition's slots. If a replica knows a newer
 *  version of one, it refuses and returns its rows. The slot may have been copied already, and a
 *  write would be missing in the copy. Gossip gets the rows, and the operation asks again when the
 *  next snapshot brings them, after milliseconds. An answer counts only under the slot version that
 *  the operation uses. If that version changes, the operation forgets the answer and asks again,
 *  also after the client has its reply. Hints are not fenced: they belong to the slot, not to its
 *  owner.
 *
 *  Dynamo moves data between nodes without this (6.2) and leaves missed writes to anti-entropy.
 */
#ifndef CARTWHEEL_FENCE_H
#define CARTWHEEL_FENCE_H

#include "coordinator_state.h"

/*  An owner with a newer ring is asked again after this time. The next snapshot comes sooner,
 *  unless the rows were lost on their way to gossip. */
constexpr uint64_t FENCE_BEHIND_US = 20'000;

/*  Sets which slots the operation asks and how many it needs, by the present ring
 *  (core/quorum_rule.h). */
void fence_need (const coordinator_t *self, operation_t *operation);

/*  A new quorum uses the present ring. For an operation that reads, slots that are not READY count
 *  as refused. */
void fence_open (const coordinator_t *self, operation_t *operation);

/*  Fills the versions of a message to a slot's owner. The message owns the list. */
void fence_fill (const coordinator_t *self, const operation_t *operation,
                 slot_version_list_t *versions);

/*  Sets the first result of an attempt at a slot's owner: PENDING, DOWN or REFUSED. */
void fence_admit (const coordinator_t *self, const operation_t *operation,
                  attempt_state_t *attempt);

/*  Takes a refusal, and returns true, if its cause is that this node's ring is older. Nothing was
 *  carried out, so the attempt is repeated: at once if the present ring has not been tried yet (the
 *  attempt is then reset), else after the next snapshot. */
bool fence_take_refusal (coordinator_t *self, operation_t *operation, attempt_state_t *attempt,
                         status_t status, const slot_list_t *rows);

/*  Returns true if an owner has refused a read under an older `version` of its slot. That happens
 *  at the end of a move, if the new owner gets the slot's new row later than this node. The attempt
 *  is then repeated after a pause. After a quarter of the time-out, such a refusal is final. */
bool fence_wait_for_owner (operation_t *operation, attempt_state_t *attempt, uint64_t version,
                           uint64_t now_us);

/*  Whether an answer under this slot version counts. */
bool fence_counts (const operation_t *operation, const attempt_state_t *attempt, uint64_t version);

/*  Returns true if this refusal of a read says that a region's first slot is still opening. No
 *  write has its quorum in that region yet, so the refusal counts as an answer without data. */
bool fence_still_opens (const operation_t *operation, const attempt_state_t *attempt,
                        status_t status, const slot_list_t *rows);

/*  Drops the attempt's answer: the slot's present owner must be asked. */
void fence_expire (coordinator_t *self, operation_t *operation, attempt_state_t *attempt);

/*  Returns true if a slot has another version than the operation uses. */
bool fence_has_changed (const coordinator_t *self, const operation_t *operation);
/*  After a snapshot: the operation uses the new ring. */
void fence_follow (coordinator_t *self, operation_t *operation);
/*  Whether the attempt's slot has another owner than the node that was asked. */
bool fence_is_elsewhere (const coordinator_t *self, const operation_t *operation,
                         const attempt_state_t *attempt);
/*  Returns true if the slot has the write. While the client waits, a hint suffices only if hints
 *  count toward w. */
bool fence_is_stored (const operation_t *operation, uint8_t slot);
/*  Adds an attempt for each slot with a new owner, unless it has the write. */
void fence_add_owners (const coordinator_t *self, operation_t *operation);

#endif
