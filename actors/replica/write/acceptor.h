/*  acceptor.h - a replica's part in conditional writes (core/key/paxos.h).
 *
 *  A vote is a `replicate`, which is merged like any other. Its reply has the resulting
 *  state, from which the coordinator learns whether its ballot still holds. A reply with a state
 *  or its hash waits for the flush in every durability (replica_acks), because a promise must
 *  survive a crash.
 *
 *  On the short path (actors/coordinator/paxos/short_path.h) the owners have rules of their own. A
 *  peer may decline a step. The replica of the coordinator's node promises and accepts in its dry
 *  mint.
 */
#ifndef CARTWHEEL_ACCEPTOR_H
#define CARTWHEEL_ACCEPTOR_H

#include "merging.h"
#include "minting.h"

/*  Returns false if this node's folder may be an older copy, which has forgotten promises: no
 *  member has checked it, or its slot is `copied` (core/ring.h). */
bool acceptor_may_vote (const replica_t *self, uint32_t partition);

/*  Returns true if this node's vote would count for a coordinator with these versions of the slots.
 *  A vote that decides cannot leave that check to the coordinator. */
bool acceptor_may_decide (const replica_t *self, uint32_t partition, uint8_t slot,
                          const slot_version_list_t *versions);

/*  Returns false if the `replicate` is a step of the short path whose merge must not be stored. */
bool acceptor_takes_step (const replica_t *self, const event_t *event, place_t place,
                          const merging_t *merging);
/*  Answers such a step, and takes the reply. Any other result than STATUS_OK is the reason for a
 *  refusal, which the caller sends. */
status_t acceptor_decline (replica_t *self, const message_t *message, place_t place,
                           const merging_t *merging, message_t **reply_p);

/*  Adds the promise to the reply if the `replicate` is a proposal or hands ballots over. `theirs`
 *  is the received state, and `merged` the result. On a full disk, a vote gets STATUS_READ_ONLY.
 *  Returns true if the reply needs the whole result instead, from acceptor_show. */
bool acceptor_describe (const replica_t *self, const message_t *message, const object_t *theirs,
                        const object_t *merged, replicate_reply_t *reply);

/*  Adds the encoded state to the reply to a look or a promise, or its hash if that suffices.
 *  `hash` is 0 if the caller does not know it. */
void acceptor_show (const replica_t *self, const replicate_t *vote, place_t place, bytes_t state,
                    uint64_t hash, replicate_reply_t *reply);

/*  Sends the answer to a look, and takes it. It waits for the flush if the key's revision does. */
void acceptor_answer_look (replica_t *self, const message_t *look, message_t **reply_p);
/*  These tell unflushed.h if a merge or a mint brings a new revision. Call them before the result
 *  is stored. */
void acceptor_note_merge (replica_t *self, const replicate_t *replicate, place_t place,
                          const merging_t *merging);
void acceptor_note_mint (replica_t *self, const minting_t *minting);

/*  Answers a dry_mint: applies a write to the state in the message, and adds its revision. This
 *  node need not own the key, unless it is to accept the result. It then answers after the flush,
 *  and has stored nothing if it refuses. Only the node's own coordinator can send that message. */
void acceptor_dry_mint (replica_t *self, const event_t *event);

/*  Returns false if a purge must leave this state alone: it has an open proposal, or it is a
 *  tombstone whose promise is too near the slowest clock. It asks the coordinator to decide an open
 *  proposal. Once CAPABILITY_BRIEF is in use, it raises `promise_us` above the promise of a
 *  tombstone that may go, for acceptor_note_purged on each member. */
bool acceptor_prepare_purge (replica_t *self, bytes_t key, bytes_t state, uint64_t wall_ms,
                             uint64_t *promise_us);

/*  Raises the *purged promise*, in the open batch: a time above the promise of each purged key. No
 *  write is applied under a lower ballot, so revisions rise even if the clocks are set back.
 *  Greetings pass it on to new members. STORE_OK or STORE_FAILED. */
int acceptor_note_purged (replica_t *self, uint64_t promise_us);

#endif
