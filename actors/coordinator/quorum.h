/*  quorum.h - the replicas that one request asks, and how they count toward r or w (Dynamo 4.5,
 *  4.6).
 *
 *  A quorum counts slots on distinct nodes: neither a slot nor a node counts twice. Besides a
 *  slot's owner, a fallback may be asked to read or keep a hint for the slot (sloppy quorum).
 *  Fallbacks are taken in the order of ring_fallbacks, each for one slot. bypass.h says when they
 *  count.
 *
 *  The shards of a node count once (core/machines.h). If a write's owners are each on a machine of
 *  their own, no machine counts twice either. So a fallback on a machine that the request has not
 *  used yet is preferred, and then one of such a node.
 *
 *  Fallbacks stand in for slots of the local region only. If a quorum has parts, each counts up to
 *  its own need, so the sum of the needs is reached only when all are met.
 */
#ifndef CARTWHEEL_QUORUM_H
#define CARTWHEEL_QUORUM_H

#include "attempts.h"

/*  A region's part of a quorum that needs several. */
typedef struct {
    uint16_t slots; /* A bit for each slot that belongs to this part. */
    uint8_t need;
} quorum_part_t;

typedef struct {
    uint32_t partition;
    unsigned ignored; /* a bit for each slot that is not asked: it does not serve, or is remote */
    unsigned remote;  /* a bit for each slot that serves outside the local region */
    /* A bit for each needed slot of `remote` that is opening as its region's first. */
    unsigned first;
    bool by_machine; /* Local attempts that are on one machine count once. */
    size_t count;
    size_t parts_count; /* The number of `parts`, or 0 if the local region alone counts. */
    attempt_state_t items[LIMIT_ATTEMPTS_COUNT];
    quorum_part_t parts[LIMIT_N];
} quorum_t;

/*  Builds the preference list from the partition's filled slots that are not `ignored`. That set,
 *  `remote` and the parts are set before (fence_need). This node's slot is first; without one,
 *  `rotation` picks the first, to spread the load. Slots of unreachable nodes are DOWN, and slots
 *  that are not READY are `unready`. */
void quorum_init (quorum_t *self, const ring_t *ring, uint32_t partition, uint64_t rotation);
/*  Call it for each new ring. An attempt's `machine` and `unit` change when a shard joins or a
 *  node moves, and a node with the ids of two rings would count twice. */
void quorum_follow_ring (quorum_t *self, const ring_t *ring);

/*  Returns true if two owners are shards of one node, and so count once. */
bool quorum_has_coshards (const quorum_t *self);
/*  Moves each pending owner to the end if a coshard comes before it, so that the first r owners
 *  are a quorum. Call it before any is asked. */
void quorum_defer_coshards (quorum_t *self);

/*  These return true if the slot is remote, if it is in `first`, and if its owner's answer counts
 *  toward the quorum, respectively. */
bool quorum_is_remote (const quorum_t *self, uint8_t slot);
bool quorum_is_first (const quorum_t *self, uint8_t slot);
bool quorum_counts (const quorum_t *self, uint8_t slot);

/*  The attempt at a slot's owner (the last, when it had several). NULL: none, or it is ignored. */
attempt_state_t *quorum_slot (quorum_t *self, uint8_t slot);
/*  The attempt for a slot at a node, or NULL. */
attempt_state_t *quorum_find (quorum_t *self, uint8_t slot, uint64_t node);
/*  Returns the place of that attempt in `items`, or `count`. */
size_t quorum_place (const quorum_t *self, uint8_t slot, uint64_t node);

/*  Another attempt for a slot, PENDING and not asked. NULL when there are LIMIT_ATTEMPTS_COUNT. */
attempt_state_t *quorum_add (quorum_t *self, uint8_t slot, uint64_t node, bool hint);
/*  Works like quorum_add, for a hint of a local slot. */
attempt_state_t *quorum_add_hint (quorum_t *self, const ring_t *ring, uint8_t slot, uint64_t node);
/*  Adds an attempt for the slot at the next reachable, unused fallback. NULL if there is none. */
attempt_state_t *quorum_add_fallback (quorum_t *self, const ring_t *ring, uint8_t slot);

/*  Counts slots on distinct nodes whose result is in `results` (a bit for each result_t). Fallbacks
 *  count unless `owners_only`. */
#define QUORUM_RESULT(result) (1u << (result))
#define QUORUM_READ (QUORUM_RESULT (RESULT_FOUND) | QUORUM_RESULT (RESULT_ABSENT))
#define QUORUM_STORED (QUORUM_RESULT (RESULT_STORED) | QUORUM_RESULT (RESULT_HINTED))
#define QUORUM_GOOD (QUORUM_READ | QUORUM_STORED)
#define QUORUM_PENDING QUORUM_RESULT (RESULT_PENDING)
size_t quorum_count (const quorum_t *self, unsigned results, bool owners_only);

/*  Works like quorum_count, for the attempts in `set`, which has a bit for each. */
size_t quorum_count_set (const quorum_t *self, uint32_t set);

/*  Returns a bit for each slot whose owner has one of `results`. */
unsigned quorum_owners (const quorum_t *self, unsigned results);

/*  Counts these slots, which have a bit each. Those of coshards count once. */
size_t quorum_count_slots (const quorum_t *self, unsigned slots);

/*  As quorum_count, for attempts that have read, or were asked and are within their time-out. */
size_t quorum_expected (const quorum_t *self, bool owners_only);

/*  The most slots that could still count: answered and pending attempts and, unless `owners_only`,
 *  unused fallbacks. */
size_t quorum_available (const quorum_t *self, const ring_t *ring, bool owners_only);

/*  Whether one of the slot's attempts has one of `results`. */
bool quorum_has (const quorum_t *self, uint8_t slot, unsigned results);
/*  Whether no attempt for the slot has succeeded or is within its time-out. */
bool quorum_lacks (const quorum_t *self, uint8_t slot);

/*  Pending attempts that were asked already: answers that may still come. */
size_t quorum_outstanding (const quorum_t *self);

#endif
