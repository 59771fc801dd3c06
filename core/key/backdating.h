/*  backdating.h - dates a conditional write so that it yields to the plain writes that it has
 *  missed.
 *
 *  A plain put beside a conditional write becomes its sibling. The conditional write has not seen
 *  the put, so only the order "conditional write, then put" explains both replies. A reader of the
 *  newest value must therefore get the put. So a conditional write takes the time of the newest
 *  version that it has read, and each put that has read as much is later (Gryff, Burke et al.
 *  2020).
 *
 *  The time is at most BACKDATING_MS in the past, unless the base has an unread put from before
 *  that. Otherwise an old put from behind a network partition would win. algorithms.md has the
 *  other rules.
 */
#ifndef CARTWHEEL_BACKDATING_H
#define CARTWHEEL_BACKDATING_H

#include "object.h"

constexpr uint64_t BACKDATING_MS = 1'000;

typedef struct {
    const context_t *context; /* the versions that the write has read */
    uint64_t read_hlc;        /* of the newest version read, as `context` records it */
    uint64_t asked_ms;        /* when the coordinator took the request */
    uint64_t time_ms;         /* Expiry times are compared with this time. */
} backdating_t;

/*  Returns the hybrid clock for the versions that the write adds to `base`. */
uint64_t backdating_hlc (const backdating_t *write, const object_t *base);
/*  Returns the hybrid clock of the write's expiry version. It is `hlc`, or that of a later renewal
 *  in `context`. */
uint64_t backdating_expiry_hlc (uint64_t hlc, const context_t *context, const object_t *base);

#endif
