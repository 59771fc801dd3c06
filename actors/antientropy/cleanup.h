/*  cleanup.h - deletes records of partitions of which this node has no slot.
 *
 *  They are left by a slot that moved away, by a move that was given up, or by a merger of two
 *  clusters (merger.h). Before they are deleted, they are compared with each owner in reach, and
 *  the owner stores all that it lacks. If one owner alone stored them, they could be lost until the
 *  owners compare their replicas. If a slot was vacated, owners out of reach are awaited for 20 s,
 *  once in a process.
 *
 *  A survey costs a search in the store for each partition of other nodes. Only a change of the
 *  ring leaves records behind, so surveys become rare while the ring stays and they find nothing.
 */
#ifndef CARTWHEEL_CLEANUP_H
#define CARTWHEEL_CLEANUP_H

#include "pair.h"

typedef struct {
    /* partitions that the replica reported and that still have records here */
    uint32_t partitions[LIMIT_LEFTOVERS_COUNT];
    uint32_t next; /* where the search goes on; 0: at the beginning */
    size_t count;
    uint64_t asked;       /* request that waits for an answer; 0: none */
    uint64_t due_us;      /* when to ask again in any case */
    uint64_t pause_us;    /* after the survey that is under way, or the next one */
    bool begun;           /* the work on partitions[count] */
    uint8_t slot;         /* the owners of the slots before it have all records */
    uint8_t compared;     /* owners that have them: those out of reach are passed over */
    uint64_t patience_us; /* until when such owners are awaited; 0: none was */
    bool compares;        /* partitions[count] is being compared */
    bool discards;        /* partitions[count] is being deleted */
} cleanup_t;

/*  The next partition to compare, with MEND_THERE. Returns false if there is none; the replica is
 *  asked for more. */
bool cleanup_next (cleanup_t *self, means_t *means, pair_t *pair);
/*  The comparison has ended. `done`: the peer has all records. */
void cleanup_ended (cleanup_t *self, const pair_t *pair, bool done, const means_t *means);
/*  Takes a survey_left_reply or discard_reply. */
void cleanup_answer (cleanup_t *self, const message_t *message, means_t *means);
/*  When the next tick is due; UINT64_MAX: never. */
uint64_t cleanup_wake_us (const cleanup_t *self);

/*  Whether the pair may be compared: this node has no slot of the partition, and no slot of it
 *  moves. */
bool cleanup_holds (const ring_t *ring, const pair_t *pair);
/*  After a new ring: the next survey is soon, and sooner if this node waits for it to leave. */
void cleanup_follow (cleanup_t *self, const ring_t *ring, uint64_t now_us);

#endif
