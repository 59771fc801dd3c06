/*  schedule.h - when each partition is to be compared with each peer that holds it too.
 *
 *  Of two owners the one with the lower id begins. Each pair of slots that are READY is compared every repair/interval,
 *  and at once when it is new, when the peer has come back into reach, and when another process of it has started. The
 *  other owner begins too, a little later, when the peer was out of its reach: one that stood still or that is only not
 *  heard does not know that it was away. A pair is 16 bytes, sorted by (partition, slot), so that 65536 partitions cost
 *  a look now and then and nothing in between.
 */
#ifndef CARTWHEEL_SCHEDULE_H
#define CARTWHEEL_SCHEDULE_H

#include "key_repair.h"
#include "core/rng.h"

/*  When a pair's turn comes. */
typedef struct {
    uint32_t partition;
    uint32_t due;  /* tenths of a second since the beginning; UINT32_MAX: it is being compared */
    uint16_t peer; /* index */
    uint8_t here;
    uint8_t there;
    uint8_t failures; /* since it was last compared to the end */
} turn_t;

/*  An owner of slots that we share partitions with. */
typedef struct {
    uint64_t node;
    uint64_t nonce; /* of its process, as its row says */
    bool ours;      /* we begin: its id is the higher one */
    bool met;       /* it has been in reach */
    bool reachable;
    bool due; /* it has just come into reach */
} fellow_owner_t;

typedef struct {
    rng_t rng;
    uint64_t interval_us;
    uint64_t begun_us; /* the beginning of time */
    uint64_t next_us;  /* nothing is due before; UINT64_MAX: never */
    turn_t *turns;     /* owned */
    size_t count;
    size_t cursor;
    size_t passed;         /* turns looked at since one was picked: after all of them it rests */
    uint32_t earliest;     /* that is due among them, and what was put back meanwhile */
    fellow_owner_t *peers; /* sorted by node; owned */
    size_t peers_count;
} schedule_t;

void schedule_init (schedule_t *self, rng_t rng, uint32_t interval_s, uint64_t now_us);
void schedule_clear (schedule_t *self);

/*  After a new ring, and when reachability changes. */
void schedule_follow (schedule_t *self, const ring_t *ring, uint64_t now_us);
void schedule_hear (schedule_t *self, const ring_t *ring, uint64_t now_us);

/*  Fills `pairs` with at most `most` pairs of one reachable peer whose turn has come or soon comes, and returns how many.
 *  Each stays out until one of the three functions below puts it back. It may return 0 before it has looked at all:
 *  `next_us` tells when to call again. */
size_t schedule_pick (schedule_t *self, uint64_t now_us, pair_t *pairs, size_t most);

/*  The pair is compared to the end; is to be tried again, later each time; is to be compared at once. */
void schedule_done (schedule_t *self, const pair_t *pair, uint64_t now_us);
void schedule_retry (schedule_t *self, const pair_t *pair, uint64_t now_us);
void schedule_again (schedule_t *self, const pair_t *pair, uint64_t now_us);

/*  Whether both slots of the pair are READY and in the same hands still. */
bool schedule_holds (const ring_t *ring, const pair_t *pair);

#endif
