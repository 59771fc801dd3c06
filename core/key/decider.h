/*  decider.h - chooses the actor and the dots of a conditional write's shares (counter_share.h).
 *
 *  A write continues the key's newest decider, so a busy counter has one decided share. But a node
 *  may have started on an old copy of its folder. An export may then have a later form of that
 *  share, and the next dot would cover it. So a process continues only a decider that has added
 *  since the process started. The counters of a decider are the times of its ballots.
 */
#ifndef CARTWHEEL_DECIDER_H
#define CARTWHEEL_DECIDER_H

#include "object.h"

typedef struct {
    uint64_t cluster;
    uint16_t number;     /* for a new decider; each process has a random one */
    uint64_t started_us; /* of this process, by the cluster's time */
    uint64_t ballot_us;
} deciding_t;

/*  Sets `last` to the dot before the first share that the write adds to `base`. Returns false if
 *  there is no such dot, which only a forged state causes. */
bool decider_choose (const deciding_t *write, const object_t *base, dot_t *last);

/*  Returns when a decider has made this dot, in ms since 1970. */
uint64_t decider_time_ms (dot_t dot);

#endif
