/*  rebalance.h - how far a join, a leave or a rebuild is as a whole, and how long it will take.
 *
 *  Nodes know how many slots are left, not how many there were. So the total is the most that were
 *  left at one look since the ring was last at rest. The time is by the pace of the last minute.
 */
#ifndef CARTWHEEL_REBALANCE_H
#define CARTWHEEL_REBALANCE_H

#include <jansson.h>
#include <stdint.h>

#define REBALANCE_SAMPLES_COUNT 60u

typedef struct {
    uint64_t time_ms;
    double left; /* slots; one that is half copied counts half */
} rebalance_sample_t;

/*  Begins with {0}. */
typedef struct {
    uint64_t total; /* slots; 0: the ring is at rest */
    uint64_t left;
    uint64_t began_ms;
    size_t count; /* of samples; sample n is at n % REBALANCE_SAMPLES_COUNT */
    rebalance_sample_t samples[REBALANCE_SAMPLES_COUNT];
} rebalance_t;

/*  One look, about once a second. `moves` is that of an empty `plan`; the arrays are as in `status`. */
void rebalance_note (rebalance_t *self, uint64_t now_ms, uint64_t moves, const json_t *members,
                     const json_t *transfers);

/*  `total` and `left` (slots), `seconds` so far, and `seconds_left`, which is null without a pace.
 *  null: the ring is at rest. */
json_t *rebalance_json (const rebalance_t *self);

#endif
