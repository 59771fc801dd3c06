/*  purge.h - deletes tombstones, and turns expired keys into tombstones.
 *
 *  A tombstone may go only if no replica, hint, message or left copy has an older state of its key.
 *  Time alone does not prove that, so the owner that has found it collects evidence from all
 *  members. Each step is a `purge` with up to 128 keys of one partition. A purge *by age* has two:
 *
 *  CONFIRM  Each owner has had this very state for a minute, so all earlier messages are too old to
 *           be accepted. No member has a hint of the key, had one in flight, or holds a left copy.
 *           All answer within ROUND_US, so no state can pass to a member that has answered already.
 *  DROP     The other owners delete first. If an answer is lost, this node finds the key again.
 *
 *  A key that keeps changing never has one state for a minute. So a purge *in steps*, which makes
 *  its own wait (replica/purge/tombstones.h), prunes its context and folds its counts. In both
 *  kinds, an owner whose state differs at the first step is compared at once.
 */
#ifndef CARTWHEEL_PURGE_H
#define CARTWHEEL_PURGE_H

#include "core/event.h"
#include "purge_pace.h"
#include "purge_pass.h"

/*  A purge needs all members reachable and heard, and no slot of its partition may move or be
 *  rebuilt. Otherwise its batch is dropped. Batches are in memory only. */
typedef struct purge_batch purge_batch_t;

/*  Set up by purge_init. */
typedef struct {
    purge_batch_t **batches; /* The batches that are under way. They are owned. */
    size_t count;
    size_t bytes;        /* The size of the keys in all `batches`. */
    size_t by_age_count; /* the number of `batches` that purge by age */
    /* How many batches by age may be under way. The window shrinks if answers are late. */
    size_t window;
    bool paused;             /* An operator has paused purges. */
    bool all_reachable;      /* all members are in reach and known */
    uint64_t unreachable_us; /* when `all_reachable` became false */
    uint64_t logged_us;      /* when a line was logged about members out of reach; 0: never */
    uint64_t next_us;        /* No batch is due before this time. */
    bool found;              /* the last search found tombstones */

    purge_pass_t pass;
    purge_pace_t pace;
    uint64_t purged; /* The number of keys that were purged since the process started. */
    pair_t lacking;  /* the pair to compare at once; peer 0: none */
} purges_t;

void purge_init (purges_t *self);
void purge_clear (purges_t *self);

/*  After a new ring, and when reachability changes. */
void purge_follow (purges_t *self, const ring_t *ring, uint64_t now_us);
/*  A pause drops all batches and the search. */
void purge_pause (purges_t *self, bool paused);

/*  Take a list_tombstones_reply, which is emptied, and a purge_reply of `node` (0: this node). */
void purge_found (purges_t *self, list_tombstones_reply_t *reply, antientropy_t *actor);
void purge_answer (purges_t *self, const purge_reply_t *reply, uint64_t node, antientropy_t *actor);

/*  Sends the requests that are due; `purge_wake_us` is when the next tick is due. */
void purge_pump (purges_t *self, antientropy_t *actor);
uint64_t purge_wake_us (const purges_t *self, const ring_t *ring, uint64_t now_us);

#endif
