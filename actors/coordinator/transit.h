/*  transit.h - the large states on their way to or from one peer, and when they will have crossed.
 *
 *  A copy of a state that is still on a slow link only delays all behind it. A connection keeps its
 *  order, so a message needs the time of its own bytes and of the unanswered ones before it. The
 *  link's pace is learned from the answers, also from those that come after their operation has
 *  ended. Until then it is that of LIMIT_LINK_KIB_US.
 */
#ifndef CARTWHEEL_TRANSIT_H
#define CARTWHEEL_TRANSIT_H

#include <stddef.h>

#include "core/rtt.h"

#define TRANSIT_LARGE_BYTES 8192u /* smaller states are part of the usual response time */
#define TRANSIT_STATES 16u        /* further states are added to the last one */

typedef struct {
    uint64_t request;
    uint64_t end;   /* `sent` with this state */
    uint64_t bytes; /* its own, and those before it when it went */
    uint64_t sent_us;
    uint64_t due_us;
} transit_state_t;

/*  Zeroed: nothing is on its way, or known. */
typedef struct {
    size_t count;
    uint64_t sent;                          /* bytes so far, ... */
    uint64_t crossed;                       /* ... and those that have arrived or are lost */
    rtt_t pace;                             /* the time of a MiB */
    transit_state_t states[TRANSIT_STATES]; /* the oldest first */
} transit_t;

/*  A message with `bytes` of states goes at `sent_us`. On a fast link its time-out is `usual_us`.
 *  Returns until when it may be on its way; 0: it is small, and behind no large one. */
uint64_t transit_send (transit_t *self, uint64_t request, uint64_t bytes, uint64_t sent_us,
                       uint64_t usual_us);
/*  The peer, whose round trip is `distance_us`, has answered a request. */
void transit_answer (transit_t *self, uint64_t request, uint64_t distance_us, uint64_t now_us);
/*  Whether the oldest state is overdue. Then the link's pace does not explain the silence. */
bool transit_is_stuck (const transit_t *self, uint64_t now_us);
/*  The peer was away, so nothing is on its way. */
void transit_forget (transit_t *self);

#endif
