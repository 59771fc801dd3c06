/*  fairness.c - see fairness.h. */
#include "fairness.h"

#include <sys/param.h>

#define PERIOD_MS 500u
#define GAP_MS (PERIOD_MS / 10)
#define OFTEN_COUNT 8u
#define EARLY_COUNT 6u /* With a rival, the gap begins earlier by so many pauses. */
#define SLOW_COUNT 3u  /* A pause of so many rounds lets a slower rival fail once and retry. */
#define YIELDS_COUNT 8u
#define RIVAL_MS 2000u /* A rival that keeps losing shows itself each second. */

void fairness_note_defeat (fairness_t *self)
{
    self->yields = YIELDS_COUNT;
}

uint64_t fairness_note_win (fairness_t *self, uint64_t now_ms, uint64_t took_ms, bool uncontested)
{
    if (!uncontested || self->yields > 0)
        self->rival_ms = now_ms + RIVAL_MS;
    if (now_ms >= self->rival_ms)
        return 0;
    self->period_wins = self->period == now_ms / PERIOD_MS ? self->period_wins + 1 : 1;
    self->period = now_ms / PERIOD_MS;
    /* A distant rival's round may not fit into the gap. So a gateway with slow rounds pauses now
     * and then, even if it was not defeated. */
    bool slow = ++self->wins % OFTEN_COUNT == 0 && took_ms > GAP_MS / 2;
    uint64_t rounds = slow ? SLOW_COUNT : self->yields > 0;
    uint64_t pause_ms = MIN (rounds * (took_ms + 1), PERIOD_MS);
    uint64_t left_ms = PERIOD_MS - now_ms % PERIOD_MS;
    /* A gateway with rivals wins less often, so two wins are enough to make it leave the gap. It
     * also stops early, because the rivals' last rounds would otherwise reach into the gap. */
    bool rests = self->period_wins >= (self->yields > 0 ? 2 : OFTEN_COUNT) &&
                 left_ms <= GAP_MS + MIN (EARLY_COUNT * pause_ms, PERIOD_MS / 4);
    /* Equal gateways take turns by themselves, so the first win after a defeat needs no pause. */
    if (!slow && self->yields == YIELDS_COUNT)
        pause_ms = 0;
    self->yields -= self->yields > 0;
    return rests ? MAX (left_ms, pause_ms) : pause_ms;
}
