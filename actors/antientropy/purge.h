/*  purge.h - tombstones that are older than `delete/grace` are removed for good, once nothing is left that they keep away.
 *
 *  A tombstone may go only when no older state of its key is anywhere: in a replica, in a hint, in a message, in a copy
 *  that was left behind. Time alone does not tell, so the owner of a partition's first filled slot collects evidence (two
 *  phases, after the rule of docs/consistency.md; each message is a purge with its step, for up to 128 keys of one
 *  partition):
 *
 *      LOOK     to the owners of all slots: each has this very tombstone; one that lacks it is compared with at once;
 *      PREPARE  to the same: each has it still, and marks it;
 *      wait     LIMIT_PURGE_WAIT_MS: every message from before is too old to be taken by then;
 *      CLEAR    to every member: it has no hint of the key, had none on its way, holds no copy that it should not. All answer
 *               within ROUND_US, so that nothing can pass from one who has not been asked to one who has;
 *      REMOVE   to the other owners, then here, so that a key of which one answer was lost is found again.
 */
#ifndef CARTWHEEL_PURGE_H
#define CARTWHEEL_PURGE_H

#include "core/event.h"
#include "key_repair.h"

/*  It works only while all members are in reach and known, and nothing of the partition moves or is rebuilt, and forgets
 *  what it had begun when that ends; what is marked is unmarked then (tombstones.h). Nothing here is kept. */
typedef struct purge_batch purge_batch_t;

/*  Zeroed but for what purge_init sets. */
typedef struct {
    purge_batch_t **batches; /* owned */
    size_t count;
    size_t bytes;     /* of their keys */
    bool open;        /* all members are in reach and known */
    uint64_t shut_us; /* since when not */
    uint64_t told_us; /* when a line was logged about that; 0: never */
    uint64_t next_us; /* no batch is due before */
    bool found;       /* the last search has found some */

    uint64_t asked; /* request of the search; 0: none */
    uint64_t asked_due_us;
    uint64_t pass_us;   /* when the next pass begins, while none is under way */
    bool passing;       /* one is, and goes on at: */
    uint32_t partition; /* this partition, ... */
    bytes_t after;      /* ... behind this key; owned */
    uint64_t pass;      /* its number */
    uint64_t purged;    /* keys, since the process started */
    pair_t lacking;     /* whom to compare with at once; of node 0: nobody */
} purges_t;

void purge_init (purges_t *self);
void purge_clear (purges_t *self);

/*  After a new ring, and when reachability changes. */
void purge_follow (purges_t *self, const ring_t *ring, uint64_t now_us);
/*  Forgets all that has begun: it is paused. */
void purge_stop (purges_t *self);

/*  Take an aged_reply (it is emptied), and a purge_reply of `node` (0: of this one). */
void purge_found (purges_t *self, aged_reply_t *reply, means_t *means);
void purge_answer (purges_t *self, const purge_reply_t *reply, uint64_t node, means_t *means);

/*  Does what time and room allow; and when time alone will change something. */
void purge_pump (purges_t *self, means_t *means);
uint64_t purge_wake_us (const purges_t *self, uint64_t now_us);

#endif
