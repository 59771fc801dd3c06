/*  fairness.c - see fairness.h. */
#include "fairness.h"

#include <stdbool.h>
#include <sys/param.h>

#define PERIOD_MS 500u
#define GAP_MS (PERIOD_MS / 10)
#define OFTEN_COUNT 8u
#define YIELDS_COUNT 8u

void fairness_note_defeat (fairness_t *self)
{
    self->yields = YIELDS_COUNT;
}

uint64_t fairness_note_win (fairness_t *self, uint64_t now_ms, uint64_t took_ms)
{
    self->period_wins = self->period == now_ms / PERIOD_MS ? self->period_wins + 1 : 1;
    self->period = now_ms / PERIOD_MS;
    /* Rounds between regions are too long for the gap, so some of them pause without a rival. */
    bool slow = ++self->wins % OFTEN_COUNT == 0 && took_ms > GAP_MS / 2;
    uint64_t pause_ms = self->yields > 0 || slow ? MIN (took_ms + 1, PERIOD_MS) : 0;
    uint64_t left_ms = PERIOD_MS - now_ms % PERIOD_MS;
    self->yields -= self->yields > 0;
    bool rests = self->period_wins >= OFTEN_COUNT && left_ms <= GAP_MS + pause_ms;
    return rests ? MAX (left_ms, pause_ms) : pause_ms;
}
