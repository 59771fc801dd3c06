/*  rebalance.h - the overall progress of a join, a leave or a rebuild, and its remaining time.
 *
 *  Nodes report only the slots that are left. The total is the highest such number since the ring
 *  was last at rest. The remaining time is estimated from the last minute.
 */
#ifndef CARTWHEEL_REBALANCE_H
#define CARTWHEEL_REBALANCE_H

#include <jansson.h>

#include "messages/codec.h"

#define REBALANCE_SAMPLES_COUNT 60u

typedef struct {
    const transfer_t *transfer;
    double rate; /* keys a second; negative: unknown */
} moving_slot_t;

typedef struct {
    moving_slot_t *items;
    size_t count;
} moving_slots_t;

typedef struct {
    uint64_t time_ms;
    double left; /* slots; one that is half copied counts half */
} rebalance_sample_t;

/*  Initialise with {0}. */
typedef struct {
    uint64_t total; /* slots; 0: the ring is at rest */
    uint64_t left;
    uint64_t began_ms;
    size_t count; /* of samples; sample n is at n % REBALANCE_SAMPLES_COUNT */
    rebalance_sample_t samples[REBALANCE_SAMPLES_COUNT];
} rebalance_t;

/*  Adds a sample, about once a second. `moves` comes from an empty `plan`, `status` from one node,
 *  and `transfers` from all. */
void rebalance_note (rebalance_t *self, uint64_t now_ms, uint64_t moves,
                     const status_reply_t *status, moving_slots_t transfers);

/*  Returns `total` and `left` (slots), `seconds` so far, and `seconds_left`, which is null without
 *  an estimate. Returns null if the ring is at rest. */
json_t *rebalance_json (const rebalance_t *self);

#endif
