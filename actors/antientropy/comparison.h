/*  comparison.h - finds and repairs the differences of two replicas of a partition (Dynamo 4.7).
 *
 *  Both replicas get the same requests, for the hashes below each differing tree node, down to the
 *  leaves. After a rest of one second the differing leaves are compared again, so that writes in
 *  flight do not count (as in Riak's tictac trees). key_repair.h repairs the keys that still
 *  differ. If a request is refused or times out, the comparison fails: a new one is cheap.
 *
 *  A one-way comparison (direction_t) does not rest. DIRECTION_PULL fills a slot of this node. Its
 *  first request carries the partition's rows, and the peer writes them to disk before it answers.
 *  So the answer covers all writes that the peer acknowledges under older rows (the fence of
 *  consistency.md). The replica here may show states that are not on its disk yet, and the former
 *  owner gives the slot up when this node reports the copy. So the last request goes to the replica
 *  here alone, which answers after a flush. The hand-over of a closing slot is fenced in the same
 *  way, and ends with a flush of the peer.
 */
#ifndef CARTWHEEL_COMPARISON_H
#define CARTWHEEL_COMPARISON_H

#include "key_repair.h"

typedef enum {
    COMPARISON_DESCENDS,
    COMPARISON_RESTS,
    COMPARISON_CONFIRMS,
    COMPARISON_LISTS,
    COMPARISON_REPAIRS,
    COMPARISON_SETTLES, /* fenced: waits for the receiver's flush */
    COMPARISON_DONE,    /* all differences are repaired */
    COMPARISON_FAILED   /* some differences may remain */
} comparison_phase_t;

typedef struct {
    uint64_t number; /* The comparison's number, which is unique in this process. */
    pair_t pair;
    direction_t direction;
    bool fenced;      /* The comparison fills a slot of this node, or hands one over (rebuild.h). */
    uint64_t version; /* The pair_version when the comparison began. */
    unsigned depth;   /* The depth of the leaves in the hash tree. */
    comparison_phase_t phase;
    bool trial; /* The comparison has no room yet to copy what it finds (rebuild.h). */

    /* The number of the request that waits for answers, or 0 if none does. */
    uint64_t request;
    uint64_t due_us;
    unsigned level; /* The depth of the tree nodes that were asked about. */
    /* The numbers of the tree nodes that were asked about, ascending. The array is owned. */
    uint32_t *nodes;
    size_t nodes_count;
    message_t *answers[SIDES]; /* Each side's answer to `request`. The messages are owned. */

    uint32_t *leaves; /* The numbers of the leaves that differ, ascending. The array is owned. */
    size_t leaves_count;
    size_t leaves_next;  /* the first leaf that is not listed yet */
    size_t leaves_asked; /* The number of leaves that `request` asks about. */
    key_repair_t repair;
} comparison_t;

/*  The comparison begins at the next comparison_pump. Never NULL. */
comparison_t *comparison_new (const pair_t *pair, direction_t direction, const ring_t *ring,
                              uint64_t number);
void comparison_destroy (comparison_t **self_p, in_flight_t *in_flight);

/*  Takes a branches_reply, leaves_reply or fetch_reply of that side, and may move its fields out.
 *  Returns whether the reply belongs to this comparison. */
bool comparison_answer (comparison_t *self, antientropy_t *actor, message_t *message,
                        unsigned side);
/*  A state that this comparison sent is acknowledged, refused or overdue. */
void comparison_settled (comparison_t *self, bool stored, bool counts);
/*  Sends the requests that are due, as far as the window allows. */
void comparison_pump (comparison_t *self, antientropy_t *actor);
/*  When the next tick is due; UINT64_MAX: never. */
uint64_t comparison_wake_us (const comparison_t *self);

bool comparison_over (const comparison_t *self);
/*  Whether the comparison waits only for the end of its rest. */
bool comparison_rests (const comparison_t *self);
/*  Whether it repairs keys and awaits no answer, so that no time-out needs the next pump. */
bool comparison_sends (const comparison_t *self);
/*  How many leaves differ. During the descent: at least so many, if any does. */
size_t comparison_differences (const comparison_t *self);

#endif
