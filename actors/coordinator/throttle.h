/*  throttle.h - how much background work may take, in slices of 64, by how long clients wait
 *  (Dynamo 6.5).
 *
 *  Each second it compares the 99th percentile of the last minute with a threshold, for reads and
 *  writes apart. Above the threshold it halves the slices. Well below it, in the last second too,
 *  it adds one. A slow second with many requests halves them too, or a quiet minute would hide it.
 *  After a second without background work it begins anew with a few.
 *
 *  The threshold is 1.5 times what clients wait without background work, at least 5 ms and at
 *  most 100. It is measured, because disks and networks differ by far.
 *
 *  A node without client requests cannot measure that, and adds a slice every 8 s. While no client
 *  waits anywhere, background work may take all slices. It always has one, because hints and
 *  rebuilds restore safety.
 */
#ifndef CARTWHEEL_THROTTLE_H
#define CARTWHEEL_THROTTLE_H

#include <stdbool.h>
#include <stdint.h>

#define THROTTLE_SECONDS 60u
#define THROTTLE_BUCKETS 176u

typedef enum { FOREGROUND_READ, FOREGROUND_WRITE, FOREGROUND_COUNT } foreground_t;

/*  Latencies in logarithmic buckets, 8 to a power of two from 64 us on, so exact to an eighth. */
typedef struct {
    uint32_t seconds[THROTTLE_SECONDS][THROTTLE_BUCKETS]; /* one row a second, in a ring */
    uint32_t window[THROTTLE_BUCKETS];                    /* the sum of the rows */
    uint32_t quiet[THROTTLE_BUCKETS]; /* seconds without background work; older ones count less */
} waits_t;

typedef struct {
    waits_t waits[FOREGROUND_COUNT];
    unsigned at;      /* the row of the present second */
    uint32_t slices;  /* while clients wait: 1 .. LIMIT_SLICES_COUNT */
    uint32_t quiets;  /* seconds since `quiet` was last halved */
    uint32_t untold;  /* seconds since a client's waiting time was last measured */
    uint64_t arrived; /* requests in this second */
} throttle_t;

void throttle_init (throttle_t *self);

/*  A request has come. */
void throttle_arrived (throttle_t *self);
/*  A client has waited `took_us` for its answer. */
void throttle_note (throttle_t *self, foreground_t kind, uint64_t took_us);

/*  A second is over. `idle`: there was no background work in it. Returns the slices for the next
 *  second. */
uint32_t throttle_turn (throttle_t *self, bool idle);

/*  The present threshold, in us. */
uint64_t throttle_threshold (const throttle_t *self, foreground_t kind);

#endif
