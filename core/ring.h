/*  ring.h - who holds what: Q equal partitions of the hash space, N slots each, and a table of slot records that names
 *  each slot's owner (Dynamo 6.2, strategy 3; there is no walk around a circle).
 *
 *  A slot is a logical replica; quorums count slots on distinct nodes. A slot's record is written by its owner alone,
 *  under a version that only rises, so two tables merge record by record. A ring_t is one snapshot of that table with
 *  the members, made anew from each MESSAGE_snapshot; what this node sees of the others comes with MESSAGE_peers.
 */
#ifndef CARTWHEEL_RING_H
#define CARTWHEEL_RING_H

#include "effects.h"

typedef enum {
    MEMBER_JOINING,
    MEMBER_UP,
    MEMBER_LEAVING,
    MEMBER_LEFT,
    MEMBER_REMOVED,
    MEMBER_FORGOTTEN /* to the store alone: the row is deleted (horizon.h) */
} member_state_t;

/*  What a slot's owner knows of its content. A slot that is not READY takes writes and answers no read before it has merged
 *  from the owners of all other filled slots (REBUILD), or of those that can be reached (DOUBT: nothing but the end of the
 *  last machine's run may be missing, where the operator chose not to sync each write). */
typedef enum { SLOT_READY, SLOT_REBUILD, SLOT_DOUBT } slot_phase_t;

/*  What a node has no room for, as it tells the others: bits. */
enum {
    REFUSES_WRITES = 1, /* its disk is nearly full */
    REFUSES_HINTS = 2   /* limits/hints is reached: it keeps no more writes for others */
};

typedef struct ring ring_t;

/*  From a snapshot, deep-copied. NULL when it contradicts itself (a slot out of range or twice, no such partitions). */
ring_t *ring_new (const snapshot_t *snapshot);
void ring_destroy (ring_t **self_p);

/*  Takes a MESSAGE_snapshot in place of the ring that `ring_p` holds (or NULL) and tells its sender that it was seen. One
 *  that contradicts itself is passed over. */
void ring_follow (ring_t **ring_p, const message_t *message, effects_t *effects);

/*  Takes a MESSAGE_peers: who is reachable, and the newest stamp of each. `now_us` is when it came. */
void ring_hear (ring_t *self, const peers_t *peers, uint64_t now_us);

/*  Puts rows with higher versions in place: for the replica, which is the authority on its own slots. */
void ring_enact (ring_t *self, const slot_list_t *slots);

/*  Whether this node reaches `node`; itself always, a stranger never. */
bool ring_reachable (const ring_t *self, uint64_t node);
/*  What the node refuses, as it last said: REFUSES_ bits. Not for `ring_self`, whose replica is nearer. */
uint8_t ring_refuses (const ring_t *self, uint64_t node);
/*  The version that another node last reported (release.h); 0: none. */
uint32_t ring_release (const ring_t *self, uint64_t node);
/*  The same of this node itself, from what its replica says. */
uint8_t ring_refused (const survey_reply_t *survey);
/*  A member that has not said that it knows all these CAPABILITY_ bits, or NULL. `asked`: it has
 *  not said anything yet, and may be reached. This node itself knows them. */
const member_t *ring_lacking (const ring_t *self, uint32_t capabilities, bool *asked);
/*  The slowest wall clock of all members, of which this node's shows `wall_ms`; 0: one is not
 *  known. `slow` gets who has it. */
uint64_t ring_slowest_ms (const ring_t *self, uint64_t wall_ms, uint64_t now_us,
                          const member_t **slow);
/*  The newest stamp of `node` (nonce 0: none yet), and its age in ms. For `ring_self` it is now:
 *  what this node read long ago is no younger for being its own. */
stamp_t ring_stamp (const ring_t *self, uint64_t node, uint64_t now_us, uint32_t *age_ms);

/*  The rendezvous order of members for a partition: the lowest comes first. The same everywhere. */
uint64_t ring_score (uint32_t partition, uint64_t node);
/*  Members that are no owners of the partition, in rendezvous order of (partition, node), so that a dead node's load
 *  spreads over all (Dynamo 4.6). Returns how many there are, at most `most`. */
size_t ring_fallbacks (const ring_t *self, uint32_t partition, uint64_t *nodes, size_t most);

/*  Whether no slot is vacant, or held by another than the claim wants, that could be held. */
bool ring_settled (const ring_t *self);

/*  Whether each member has shown us its whole table since this process started, so that what looks vacant is. */
bool ring_heard (const ring_t *self);

/*  Whether the ring has a newer version of any slot than the list, which may be empty: then it has not. */
bool ring_is_ahead (const ring_t *self, uint32_t partition, const revision_list_t *versions);
/*  Fills a list, which owns its items, with the partition's rows, as they were written. */
void ring_rows (const ring_t *self, uint32_t partition, slot_list_t *rows);

uint64_t ring_version (const ring_t *self);
const charter_t *ring_charter (const ring_t *self);
/*  The node that this snapshot was made on. */
uint64_t ring_self (const ring_t *self);

const member_t *ring_members (const ring_t *self, size_t *count);
/*  NULL when there is none of that id. */
const member_t *ring_member (const ring_t *self, uint64_t node);
/*  Its name, lent; empty when there is none. */
bytes_t ring_name (const ring_t *self, uint64_t node);
/*  Whether a vacant slot of the partition can become somebody's: a member owns none of its slots, and is there to stay
 *  (joining or up). */
bool ring_fillable (const ring_t *self, uint32_t partition);

/*  How many of a key hash's top bits name its partition: log2 (Q). */
unsigned ring_partition_bits (uint32_t partitions);
/*  The partition of a key's hash. */
uint32_t ring_partition (uint32_t partitions, uint64_t hash);

/*  The record of a slot; owner 0, and nobody pending, when it is vacant, also when its owner has left or was removed. */
const slot_t *ring_slot (const ring_t *self, uint32_t partition, uint8_t slot);
/*  The owner of the partition's first slot that is not vacant; 0 when all are. */
uint64_t ring_first (const ring_t *self, uint32_t partition);
/*  The slot of the partition that `node` owns, or -1. */
int ring_slot_of (const ring_t *self, uint32_t partition, uint64_t node);

/*  Whether a slot of the partition had an owner, and is nobody's now. */
bool ring_vacated (const ring_t *self, uint32_t partition);
/*  Whether the member leaves and owns no slot any more: what it still holds it hands on before it has left. */
bool ring_clears_out (const ring_t *self, uint64_t node);

/*  Whether nothing of the partition moves or is rebuilt: each slot is READY at a member, or vacant. */
bool ring_calm (const ring_t *self, uint32_t partition);
/*  Who may hold data or hints, in one number: equal where two nodes know of the same members. */
uint64_t ring_roll (const ring_t *self);

/*  The version of a table: the sum of all its rows' versions, so it rises with each change and is equal where the
 *  tables are. */
uint64_t ring_sum (const snapshot_t *snapshot);

/*  Whether the member leaves, and owns none of these slots any more. */
bool member_gave_up (const member_t *self, const slot_t *slots, size_t count);
/*  "joining", "up", "leaving", "left", "removed". */
const char *member_state_name (uint8_t state);

#endif
