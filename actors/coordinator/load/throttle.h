/*  throttle.h - how much background work may take, in slices of 64, by how long clients wait
 *  (Dynamo 6.5).
 *
 *  Reads and writes are judged apart, by the 99th percentile of a period. A period lasts a second
 *  if that has 200 requests, and 4 s at most. One above the threshold halves the slices. While the
 *  last ones were well below it, each second adds a slice. New work begins with one.
 *
 *  The threshold is 1.5 times the median of the periods without background work, at least 0.5 ms
 *  and at most 100. It is measured, because disks and networks differ by far. The median ignores a
 *  burst of load. Periods with one slice count too, so the threshold follows a lasting load.
 *
 *  A node without client requests cannot measure that. It adds a slice every 8 s, up to what the
 *  other nodes allow (backpressure.h). While no client waits anywhere, background work may take
 *  all slices. It always has one. Transfers and hints have a higher floor (core/rate_limit.h).
 */
#ifndef CARTWHEEL_THROTTLE_H
#define CARTWHEEL_THROTTLE_H

#include <stdint.h>

#define THROTTLE_BUCKETS 176u
#define THROTTLE_LOAD_REQUESTS 10u /* a second: a node with fewer yields to the other nodes */

typedef enum { FOREGROUND_READ, FOREGROUND_WRITE, FOREGROUND_COUNT } foreground_t;

/*  Latencies in logarithmic buckets, 8 to a power of two from 64 us on, so exact to an eighth.
 *  The buckets of core/histogram.h are too fine: halving `quiet` would empty most of them. */
typedef struct {
    /* A histogram of the waiting times of the requests in the present period. */
    uint32_t period[THROTTLE_BUCKETS];
    /* A histogram of the 99th percentiles of quiet periods. Older periods count less. */
    uint32_t quiet[THROTTLE_BUCKETS];
    uint32_t seconds; /* How long the present period has lasted. */
    bool disturbed;   /* Background work has had several slices in the present period. */
    /* The 99th percentile of the last period, or 0 if that period had no request. */
    uint64_t last_us;
} waits_t;

typedef struct {
    waits_t waits[FOREGROUND_COUNT];
    /* The slices that background work gets while clients wait, from 1 to LIMIT_SLICES_COUNT. */
    uint32_t slices;
    uint32_t unmeasured_s;      /* seconds since a client's waiting time was last measured */
    uint64_t arrived;           /* The number of requests in the present second. */
    uint8_t withheld_elsewhere; /* the most slices that another node withholds */
} throttle_t;

void throttle_init (throttle_t *self);

/*  A request has come. */
void throttle_arrived (throttle_t *self);
/*  A client has waited `took_us` for its answer. */
void throttle_note (throttle_t *self, foreground_t kind, uint64_t took_us);

/*  A second is over. `idle`: there was no background work in it. Returns the slices for the next
 *  second. */
uint32_t throttle_tick (throttle_t *self, bool idle);

/*  After a tick under load: the slices that other nodes should leave unused. That is at least 1,
 *  which says only that clients wait. */
uint8_t throttle_withheld (const throttle_t *self, bool idle);

/*  After a tick: the fewest slices that any node under load allows, or all slices without a load.
 *  `loaded`: this node has one. */
uint32_t throttle_fewest (const throttle_t *self, bool loaded);

/*  The present threshold, in us. */
uint64_t throttle_threshold (const throttle_t *self, foreground_t kind);

#endif
