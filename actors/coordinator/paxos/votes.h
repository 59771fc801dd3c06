/*  votes.h - one vote of Paxos: sends a state to the owners of a key, and counts their answers.
 *
 *  core/vote_rule.h says which answers are a quorum, whatever the settings say. No fallback takes
 *  part. A vote also waits for each other region, unless gossip or refusals show that its majority
 *  cannot answer. So while all regions are up, a condition sees their plain writes, their reads see
 *  each acknowledged commit, and the removal of the deciding region loses nothing.
 *
 *  A large state need not travel whole. Owners answer with digests (digests.h), and get a proposal
 *  or a commit as a patch (replica/write/patch_exchange.h). Each short form stands for one exact
 *  state, so the rules of Paxos do not depend on them.
 */
#ifndef CARTWHEEL_VOTES_H
#define CARTWHEEL_VOTES_H

#include "actors/coordinator/coordinator_state.h"

typedef enum {
    VOTES_AWAITED,
    VOTES_ENOUGH,
    VOTES_TOO_FEW, /* Too many owners are down, are not ready, or have refused. */
} votes_outcome_t;

/*  Begins a vote, and takes the state. With an empty state the owners only show their own. */
void votes_begin (coordinator_t *self, operation_t *operation, bytes_t *state);

/*  Begins the vote of PROPOSER_WRITE_BACK, and takes the state. The owners store it like a commit,
 *  and only acknowledge it. An owner that has shown this very state in the last vote is not
 *  asked. */
void votes_begin_write_back (coordinator_t *self, operation_t *operation, bytes_t *state);

/*  Returns true if the owners that have shown the last revision of `seen` as data are a quorum, and
 *  a majority in each region that has answered. `seen` is the merge of a look or a promise. */
bool votes_show_stored (const coordinator_t *self, const operation_t *operation,
                        const object_t *seen);

/*  Keeps the data of the owners' merged state as the base of later patches, if it is large. */
void votes_note_found (coordinator_t *self, operation_t *operation, bytes_t state,
                       const object_t *seen);

/*  Returns an owned patch that makes `state` from that data. It is empty if it would not pay. */
bytes_t votes_make_patch (const operation_t *operation, bytes_t state);

/*  Lets the new vote ask only as many owners as it needs. It asks the *spared* ones too after a
 *  refusal, or after the delay of hedge.h. The owner that was late last is spared first. */
void votes_spare (coordinator_t *self, operation_t *operation);

/*  Sends the vote's state to one owner. */
void votes_ask (coordinator_t *self, operation_t *operation, attempt_state_t *owner);

/*  Counts the answers. While more are awaited, it asks each owner that is due. */
votes_outcome_t votes_advance (coordinator_t *self, operation_t *operation);

/*  Keeps the state of a replicate_reply in `operation->states`. */
void votes_take (coordinator_t *self, operation_t *operation, message_t *message);

/*  Takes the end of a vote that has enough answers, and learns from its time. */
void votes_note_end (coordinator_t *self, const operation_t *operation);
/*  Returns how long one vote of a living rival may take, by the recent votes of this node. */
uint64_t votes_patience_us (const coordinator_t *self);

/*  Sets how many acknowledgements the commit needs, by the same rules. Call before each count. */
void votes_need_commit (const coordinator_t *self, operation_t *operation);

/*  Returns the reason of an owner's refusal, or STATUS_UNAVAILABLE. */
status_t votes_refusal (const operation_t *operation);

/*  Sends a state to the owners of the last vote, and awaits no answer. */
void votes_tell (coordinator_t *self, const operation_t *operation, bytes_t state);

/*  Forgets the last vote. Its late answers then match no request. */
void votes_end (coordinator_t *self, operation_t *operation);

#endif
