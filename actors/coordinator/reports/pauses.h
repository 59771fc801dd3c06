/*  pauses.h - notices when the coordinator has stood still, as in a pause of its virtual machine.
 *
 *  A request's time counts from the moment when the coordinator takes it. So the latencies lack the
 *  time for which requests have waited in the socket during a pause. The node reports the pause
 *  instead, which it measures as the delay of its timer, like jHiccup.
 *
 *  While it has clients, the timer is at most PAUSES_PULSE_US away, and a pause is that much longer
 *  at most. An idle node wakes only once a second.
 */
#ifndef CARTWHEEL_PAUSES_H
#define CARTWHEEL_PAUSES_H

#include "core/effects.h"
#include "messages/minmax.h"

constexpr uint64_t PAUSES_PULSE_US = 50'000;
constexpr uint64_t PAUSES_MIN_US = 50'000; /* A shorter delay is no pause. */
/* The node has clients for so long after a request. */
constexpr uint64_t PAUSES_ACTIVE_US = 60'000'000;

/*  It begins zeroed. */
typedef struct {
    uint64_t due_us;     /* When the next step should have begun, or 0 before the first step. */
    uint64_t active_us;  /* The node counts as having clients until this time. */
    uint64_t began_us;   /* When the last pause began. */
    uint64_t ended_us;   /* When the last pause ended. */
    uint64_t longest_us; /* The longest pause since the last `stats` event, which resets it. */
} pauses_t;

/*  Call it for each request for a key. */
static inline void pauses_note_client (pauses_t *self, uint64_t now_us)
{
    self->active_us = now_us + PAUSES_ACTIVE_US;
}

/*  Call it before each step. Returns true if a pause has just ended. */
static inline bool pauses_begin_step (pauses_t *self, uint64_t now_us)
{
    if (now_us <= self->due_us || now_us - self->due_us < PAUSES_MIN_US || self->due_us == 0)
        return false;
    self->began_us = self->due_us;
    self->ended_us = now_us;
    if (now_us - self->due_us > self->longest_us)
        self->longest_us = now_us - self->due_us;
    return true;
}

/*  Call it after each step, when `effects` has all other deadlines. */
static inline void pauses_end_step (pauses_t *self, uint64_t now_us, effects_t *effects)
{
    if (now_us < self->active_us)
        effects_wake (effects, now_us + PAUSES_PULSE_US);
    self->due_us = MAX_OF (effects->wake_us, now_us);
}

#endif
