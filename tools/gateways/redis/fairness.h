/*  fairness.h - makes the gateway that wins a hot key pause, so that no other one starves; pure.
 *
 *  A conditional write fails if another one came after its read. A gateway that writes without a
 *  break would always defeat a more distant one. So there are two pauses:
 *
 *  - A gateway that was defeated, and then wins twice in a row, pauses for about one round.
 *  - In the last tenth of each period, all gateways pause that have won often in it. They go by the
 *    cluster's time, so together they leave a gap for a slow one.
 *
 *  A gateway makes neither while the nodes have called its writes `uncontested` for two seconds.
 */
#ifndef CARTWHEEL_FAIRNESS_H
#define CARTWHEEL_FAIRNESS_H

#include <stdbool.h>
#include <stdint.h>

/*  The recent past of one key. It begins zeroed. */
typedef struct {
    uint64_t period;
    uint64_t rival_ms; /* Until this time, the key counts as contested. */
    unsigned period_wins, wins;
    unsigned yields; /* So many further wins are followed by a pause. */
} fairness_t;

void fairness_note_defeat (fairness_t *self);
/*  Returns the pause in ms after a round that has ended at the cluster's time `now_ms`. */
uint64_t fairness_note_win (fairness_t *self, uint64_t now_ms, uint64_t took_ms, bool uncontested);

#endif
