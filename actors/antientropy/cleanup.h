/*  cleanup.h - deletes records of partitions of which this node has no slot.
 *
 *  They are left by a slot that moved away, by a move that was given up, or by a merger of two
 *  clusters (join_merge.h). Before they are deleted, they are compared with each owner in reach,
 *  and the owner stores all that it lacks. If one owner alone stored them, they could be lost until
 *  the owners compare their replicas. If a slot was vacated, owners out of reach are awaited for 20
 *  s, once in a process.
 *
 *  A scan costs a search in the store for each partition of other nodes. Only a change of the
 *  ring leaves records behind, so scans become rare while the ring stays and they find nothing.
 *
 *  If a new owner has lost its disk, such a record may be a write's last copy. So other regions lag
 *  until it is compared (coordinator/reports/lag.h).
 */
#ifndef CARTWHEEL_CLEANUP_H
#define CARTWHEEL_CLEANUP_H

#include "pair.h"

#define CLEANUP_TASKS_COUNT 16u /* partitions at once, if the rate limit allows it */

typedef enum {
    CLEANUP_FREE,
    CLEANUP_SEEKS_OWNER,
    CLEANUP_COMPARES,
    CLEANUP_DISCARDS
} cleanup_phase_t;

/*  The work on one partition. */
typedef struct {
    cleanup_phase_t phase;
    uint32_t partition;
    uint8_t slot; /* The owners of the slots before this one have all records. */
    /* How many owners have all records. Owners out of reach are passed over. */
    uint8_t compared_owners;
    uint64_t request; /* The number of the last `discard` request. */
    uint64_t due_us;  /* When the next `discard` is due. */
} cleanup_task_t;

typedef struct {
    /* partitions that the replica reported, and that wait for a task */
    uint32_t partitions[LIMIT_LEFTOVERS_COUNT];
    size_t count;
    cleanup_task_t tasks[CLEANUP_TASKS_COUNT];
    uint32_t next; /* The partition at which the search goes on. 0 is the beginning. */
    /* The number of the scan that waits for an answer, or 0 if none does. */
    uint64_t scan_request;
    uint64_t due_us; /* When the next scan is due. That scan also waits for all tasks. */
    /* The pause after the scan that is under way, or else after the next scan. */
    uint64_t pause_us;
    /* Until when owners out of reach are awaited, or 0 if none has been awaited yet. */
    uint64_t await_owners_until_us;
    bool yields; /* Deletes use `yield_limit`, and not the limit of copies. */
    /* The rate limit of deletes while `yields` is set. It is charged for the records' bytes too. */
    rate_limit_t yield_limit;
    uint64_t first_discard_us; /* When the present series of deletes began. */
    uint64_t last_discard_us;  /* When records were last deleted, or 0 if none have been. */
    /* With regions, this owned array tells for each partition since when the node may hold records
     * that the new owners lack. 0 means that it holds none. */
    uint64_t *left_us;
    uint32_t left_count;
    uint64_t unsent; /* partitions that were deleted without a comparison with each owner */
} cleanup_t;

void cleanup_clear (cleanup_t *self);

/*  The next partition to compare, with DIRECTION_PUSH. Returns false if there is none. */
bool cleanup_next (cleanup_t *self, antientropy_t *actor, pair_t *pair);
/*  Asks the replica which partitions have leftover records, if a scan is due. Call it even while
 *  transfers are paused, because the lag depends on the answer. */
void cleanup_scan (cleanup_t *self, antientropy_t *actor);
/*  Decides whether deletes yield to clients, and sets their pace.
 *
 *  After a join, all former owners delete at once, and each large record dirties a page of its own.
 *  At `repair/rate` that would fill their disks' queues, and no quorum could hide the delay. So
 *  deletes have a rate limit of their own, with a small part of that floor. They yield for five
 *  minutes at most, because a leftover record holds back its key's purge. They do not yield if this
 *  node is short of space (`disk_low`), if it leaves, or if the cluster has regions. */
void cleanup_allow (cleanup_t *self, const allowance_t *allowance, const ring_t *ring,
                    bool disk_low);
/*  Returns true while records are being deleted, unless the deletes yield. */
bool cleanup_needs_floor (const cleanup_t *self);
/*  Fills in `orphans_us` and `unsent`. */
void cleanup_report (const cleanup_t *self, repair_progress_t *progress);
/*  The comparison has ended. `done`: the peer has all records. */
void cleanup_ended (cleanup_t *self, const pair_t *pair, bool done);
/*  Takes a list_orphans_reply or discard_reply. */
void cleanup_answer (cleanup_t *self, const message_t *message, antientropy_t *actor);
/*  When the next tick is due; UINT64_MAX: never. */
uint64_t cleanup_wake_us (const cleanup_t *self);

/*  Whether the pair may be compared: this node has no slot of the partition, and no slot of it
 *  moves. */
bool cleanup_holds (const ring_t *ring, const pair_t *pair);
/*  After a new ring: the next scan is soon, and sooner if this node waits for it to leave. */
void cleanup_follow (cleanup_t *self, const ring_t *ring, uint64_t now_us);

#endif
