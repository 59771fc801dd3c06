/*  schedule.h - when each partition is compared with each of its other owners.
 *
 *  Of two owners, the node with the lower id begins. It compares each pair of READY slots once in
 *  repair/interval. It also does so at once if the pair is new, or the peer returns or restarts.
 *
 *  If the peer was unreachable, the node with the higher id begins too, a little later. A peer that
 *  was paused, or whose frames were lost, does not know that it was away.
 *
 *  A *loss* is an event after which a write may be in no outbox: a member of this region or a guest
 *  goes down, returns or has a new row, or any member leaves or is removed. A *guest* has no
 *  replicas in its region, so it writes to those of others. A pair with another region is in
 *  *doubt* from its creation and from each loss, until a comparison that began later is complete.
 */
#ifndef CARTWHEEL_SCHEDULE_H
#define CARTWHEEL_SCHEDULE_H

#include "key_repair.h"
#include "core/rng.h"

/*  When a pair is compared next. A pair takes 24 bytes. Pairs are sorted by partition and slot, and
 *  are searched only when one is due, so 65,536 partitions cost nothing in between. */
typedef struct {
    uint32_t partition;
    /* When the pair is due, in tenths of a second after the schedule's `begun_us`. It is UINT32_MAX
     * while the pair is being compared. */
    uint32_t due;
    uint32_t begun; /* When the pair's last comparison began, in the unit of `due`. */
    /* since when the peer may lack writes, in the unit of `due`; UINT32_MAX: no doubt */
    uint32_t doubt;
    uint16_t peer; /* The index of the peer in the schedule's `peers`. */
    uint8_t here;
    uint8_t there;
    uint8_t failures; /* The failed comparisons since the pair was last compared to the end. */
    bool ready;       /* Both slots are READY. Other pairs are listed only to keep `doubt`. */
} schedule_pair_t;

/*  An owner of slots that we share partitions with. */
typedef struct {
    uint64_t node;
    uint64_t nonce;   /* The nonce of the peer's process, as its row gives it. */
    bool begins_here; /* this node begins: the peer has the higher id */
    bool was_reachable;
    bool reachable;
    bool just_reachable;
    bool catches_up; /* The peer has returned, and its hints may still be on their way. */
    bool guest;      /* The peer's region lacks an open slot in some partition. */
    uint32_t region;
} schedule_peer_t;

typedef struct {
    rng_t rng;
    uint64_t interval_us;
    uint64_t begun_us;      /* origin of the times in `pairs` */
    uint64_t next_us;       /* No pair is due before this time. UINT64_MAX means never. */
    schedule_pair_t *pairs; /* The pairs of replicas that are compared. The array is owned. */
    size_t count;
    size_t cursor;
    size_t examined;   /* The number of pairs that were examined since the last pick. */
    uint32_t earliest; /* the lowest `due` of the examined pairs, and of those put back meanwhile */
    schedule_peer_t *peers; /* The peers, sorted by node. The array is owned. */
    size_t peers_count;
    uint64_t loss_hash;  /* A hash that changes with each loss, as defined above. */
    uint64_t version;    /* The version of the ring that the pairs are from. */
    uint64_t wait_us;    /* Distant replicas are not compared before this time. */
    uint64_t backlog_us; /* A member delivers a backlog of hints at least until this time. */
    uint32_t last_loss;  /* When the last loss happened, in the unit of schedule_pair_t.due. */
    bool has_new_doubts; /* Pairs may have come into doubt since the last schedule_report. */
} schedule_t;

void schedule_init (schedule_t *self, rng_t rng, uint32_t interval_s, uint64_t now_us);
void schedule_clear (schedule_t *self);

/*  After one or more new rings. It passes over all slots. */
void schedule_follow (schedule_t *self, const ring_t *ring, uint64_t now_us);
/*  When reachability changes. */
void schedule_hear (schedule_t *self, const ring_t *ring, uint64_t now_us);

/*  Fills `pairs` with at most `max` pairs of one reachable peer that are due, or will be soon.
 *  Returns their number. Each pair stays out until a function below puts it back. It may return 0
 *  before it has examined all pairs: `next_us` tells when to call again. */
size_t schedule_pick (schedule_t *self, uint64_t now_us, pair_t *pairs, size_t max);

/*  Put a pair back: for its next regular comparison; after a pause that doubles with each failure;
 *  for a comparison at once. */
void schedule_done (schedule_t *self, const pair_t *pair, uint64_t now_us);
void schedule_retry (schedule_t *self, const pair_t *pair, uint64_t now_us);
void schedule_again (schedule_t *self, const pair_t *pair, uint64_t now_us);

/*  Delays comparisons, as schedule_admits says, if the allowance has a backlog of hints here. */
void schedule_allow (schedule_t *self, const allowance_t *allowance, uint64_t now_us);
/*  Returns true if both slots of the pair are READY, still have the same owners, and need not wait.
 *  Distant replicas wait while any member delivers a backlog of hints, because each pair would send
 *  the same keys again. They also wait briefly after a member fails or returns, since news of a
 *  backlog may follow.
 *
 *  Without regions, a peer that has returned waits for the backlog that follows its return. A
 *  comparison would read its whole cold disk, only to find the keys that the hints will bring. */
bool schedule_admits (const schedule_t *self, const ring_t *ring, const pair_t *pair,
                      uint64_t now_us);

/*  Lists the oldest doubt about each region. The list owns its items. */
void schedule_report (schedule_t *self, repair_progress_t *progress);

#endif
