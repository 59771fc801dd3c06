/*  admission.h - limits the requests in progress: to limits/in_flight, and under overload to as
 *  many as can be answered quickly.
 *
 *  If requests are slow, a queue with a fixed bound means a long wait. But a client that sends a
 *  batch and waits for it must be served, however slow the disk is. So no request is refused until
 *  limits/in_flight is reached. From then on the limit follows the delay, as in CoDel (Nichols and
 *  Jacobson 2012). Overload ends when no request is in progress, or none was refused for a second.
 *
 *  The delay is the shortest answer time of the last 100 ms, because a burst is over by then and a
 *  standing queue is not. Above ADMISSION_TARGET_US the limit falls in proportion; else it rises.
 *
 *  overload.h does not replace this: a fast node serves a full table well within the time-out.
 */
#ifndef CARTWHEEL_ADMISSION_H
#define CARTWHEEL_ADMISSION_H

#include <stddef.h>
#include <stdint.h>

constexpr uint64_t ADMISSION_TARGET_US = 20'000;
#define ADMISSION_MIN 256u /* the lowest limit */

typedef struct {
    uint64_t max;         /* The setting limits/in_flight. */
    uint64_t limit;       /* The most requests that may be in progress under overload. */
    uint64_t peak;        /* the most requests in progress in this interval */
    uint64_t min_us;      /* the shortest answer time in this interval; UINT64_MAX: no answer */
    uint64_t until_us;    /* the end of the interval */
    uint64_t overload_us; /* the end of overload, unless another request is refused */
} admission_t;

void admission_init (admission_t *self, uint64_t max);

/*  Notes an answer time of this node's replica. Waits for other nodes or a flush must not be
 *  noted. */
void admission_note (admission_t *self, uint64_t took_us);

/*  Notes a request, and returns true if it may begin. Its client has `own` in progress. Under
 *  overload, a client with many leaves room for others. */
bool admission_admit (admission_t *self, size_t in_progress, uint32_t own, uint64_t now_us);

/*  How many requests may be in progress now. */
uint64_t admission_limit (const admission_t *self, uint64_t now_us);

#endif
