/*  rate_limit.h - how much background work may be on its way, and how fast it may go (Dynamo 6.5).
 *
 *  Each second the coordinator grants a number of slices of 64. Each slice allows 64 KB of states
 *  in 100 ms, in bursts of 3 ms or 8 KB with pauses between. At most 4 MB are on their way at
 *  once, in 8 states for each slice, or 64 if that is more. A client's request may wait behind one
 *  step of that work. So fewer slices also mean fewer states in a request, and fewer partitions at
 *  once.
 *
 *  With 64 slices no client waits, and only the states on their way are limited. One slice is the
 *  least, so background work never stops.
 *
 *  Transfers and hints restore redundancy, so they have a floor: the slices that `repair/rate`
 *  needs. The floor only shortens pauses. Each state still waits for room among those on their way,
 *  so a slower link or disk sets the pace, or for hints key_pace.h. Comparisons have no floor.
 */
#ifndef CARTWHEEL_RATE_LIMIT_H
#define CARTWHEEL_RATE_LIMIT_H

#include <stddef.h>
#include <stdint.h>

#include "messages/limits.h"

/* The bytes of states on their way, unless it is a single one. */
constexpr uint64_t RATE_LIMIT_BYTES = 4 * 1024 * 1024;
constexpr uint64_t RATE_LIMIT_STATE_BYTES = 256; /* a state costs this much beside its own bytes */
/* The bytes that are charged for each deleted record or hint. */
constexpr uint64_t RATE_LIMIT_DELETE_BYTES = 128;

typedef struct {
    uint32_t slices;
    size_t max;       /* states on their way with 64 slices */
    size_t states;    /* on their way */
    size_t bytes;     /* of these states */
    uint64_t free_us; /* when the time for the sent states is over */
} rate_limit_t;

/*  2 slices, until the coordinator grants others. */
void rate_limit_init (rate_limit_t *self, size_t max);
void rate_limit_set (rate_limit_t *self, uint32_t slices);
/*  `slices`, or as many more as `rate` bytes a second need. */
uint32_t rate_limit_floor (uint32_t slices, uint64_t rate);
/*  The bytes a second that a floor of `rate` allows: at least those of one slice. */
uint64_t rate_limit_min (uint64_t rate);

/*  Whether a state of `bytes` may go. */
bool rate_limit_has_room (const rate_limit_t *self, size_t bytes, uint64_t now_us);
/*  Whether the time for the sent states is over, so that more may be read or sent. */
bool rate_limit_is_free (const rate_limit_t *self, uint64_t now_us);
/*  Count a state when it is sent, and release it when it is answered or lost. */
void rate_limit_take (rate_limit_t *self, size_t bytes, uint64_t now_us);
void rate_limit_give_back (rate_limit_t *self, size_t bytes);
/*  When a state that goes at `now_us` counts as lost. */
uint64_t rate_limit_due_us (const rate_limit_t *self, uint64_t now_us);
/*  Charges bytes that background work has read. */
void rate_limit_spend (rate_limit_t *self, size_t bytes, uint64_t now_us);

/*  How many states to ask for at once, at most `max`. */
size_t rate_limit_batch (const rate_limit_t *self, size_t max);
/*  How many partitions to work on at once: one for two slices, at least 1 and at most `max`. */
size_t rate_limit_concurrency (const rate_limit_t *self, size_t max);
/*  When the pause ends; UINT64_MAX: there is none. */
uint64_t rate_limit_wake_us (const rate_limit_t *self, uint64_t now_us);

#endif
