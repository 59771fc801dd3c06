/*  transit.c - see transit.h. */
#include "transit.h"

#include <string.h>

#include "messages/limits.h"

#define MIB ((uint64_t) 1 << 20)
#define MIB_MOST_US 8000000u /* 1 Mbit/s */
#define SAMPLE_BYTES 65536u  /* the time of fewer bytes is mostly that of the peer's disk */

/*  The time allowed for a MiB. It is at least twice the mean: other peers share the link. */
static uint64_t s_mib_us (const transit_t *self)
{
    if (self->pace.mean_us == 0)
        return (uint64_t) 1024 * LIMIT_LINK_KIB_US;
    return rtt_timeout (&self->pace, self->pace.mean_us, MIB_MOST_US);
}

uint64_t transit_send (transit_t *self, uint64_t request, uint64_t bytes, uint64_t sent_us,
                       uint64_t usual_us)
{
    if (bytes < TRANSIT_LARGE_BYTES)
        return self->count > 0 ? self->states[self->count - 1].due_us : 0;
    self->sent += bytes;
    self->count += self->count < TRANSIT_STATES;
    bytes = self->sent - self->crossed;
    uint64_t due_us = sent_us + usual_us + bytes * s_mib_us (self) / MIB;
    self->states[self->count - 1] = (transit_state_t){.request = request,
                                                      .end = self->sent,
                                                      .bytes = bytes,
                                                      .sent_us = sent_us,
                                                      .due_us = due_us};
    return due_us;
}

static void s_learn (transit_t *self, const transit_state_t *state, uint64_t distance_us,
                     uint64_t now_us)
{
    uint64_t took_us = now_us - state->sent_us;
    uint64_t mib_us = (took_us > distance_us ? took_us - distance_us : 0) * MIB / state->bytes;
    if (state->bytes >= SAMPLE_BYTES)
        rtt_answer (&self->pace, mib_us < MIB_MOST_US ? mib_us : MIB_MOST_US);
}

void transit_answer (transit_t *self, uint64_t request, uint64_t distance_us, uint64_t now_us)
{
    size_t over = 0; /* the request's first copy gives the time, and all its copies end */
    for (size_t i = 0; i < self->count; i++) {
        if (self->states[i].request != request)
            continue;
        if (over == 0)
            s_learn (self, &self->states[i], distance_us, now_us);
        over = i + 1;
        self->crossed = self->states[i].end;
    }
    self->count -= over;
    memmove (self->states, self->states + over, self->count * sizeof *self->states);
}

bool transit_is_stuck (const transit_t *self, uint64_t now_us)
{
    return self->count > 0 && now_us >= self->states[0].due_us;
}

void transit_forget (transit_t *self)
{
    self->count = 0;
    self->crossed = self->sent;
}
