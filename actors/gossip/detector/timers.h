/*  timers.h - many timers, and the one that is due first: a binary heap (Williams 1964) that knows
 *  the place of each timer, so a timer is moved in logarithmic time. If several are due at once,
 *  the one with the lowest number is first.
 */
#ifndef CARTWHEEL_TIMERS_H
#define CARTWHEEL_TIMERS_H

#include <stddef.h>
#include <stdint.h>

typedef struct {
    uint64_t *due_us; /* For each timer, when it is due. */
    size_t *places;   /* For each timer, its place in `heap`. */
    /* The numbers of the timers. None is due before the one at (place - 1) / 2. */
    size_t *heap;
    size_t count;
} timers_t;

/*  Timers 0 to count - 1, none of which is due. */
void timers_init (timers_t *self, size_t count);
void timers_clear (timers_t *self);
/*  Sets when the timer is due; UINT64_MAX: never. */
void timers_set (timers_t *self, size_t timer, uint64_t due_us);
/*  When the first timer is due; UINT64_MAX: none is. */
uint64_t timers_due (const timers_t *self);
/*  The number of the timer that is due first. There must be one. */
size_t timers_first (const timers_t *self);

#endif
