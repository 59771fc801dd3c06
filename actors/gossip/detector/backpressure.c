/*  backpressure.c - see backpressure.h. */
#include "backpressure.h"

#include <string.h>

void backpressure_hear (backpressure_t *self, uint8_t withheld)
{
    if (withheld > self->heard[0])
        self->heard[0] = withheld;
}

void backpressure_beat (backpressure_t *self)
{
    memmove (self->heard + 1, self->heard, sizeof self->heard - 1);
    self->heard[0] = 0;
}

uint8_t backpressure_max (const backpressure_t *self)
{
    uint8_t max = 0;
    for (unsigned i = 0; i < BACKPRESSURE_SECONDS; i++)
        max = self->heard[i] > max ? self->heard[i] : max;
    return max;
}

bool backpressure_is_on (const backpressure_t *self)
{
    return self->own > 0 || backpressure_max (self) > 0;
}

size_t backpressure_window (const backpressure_t *self, size_t max)
{
    if (!backpressure_is_on (self))
        return max;
    size_t slots = self->slices > 0 ? self->slices : 1;
    return slots < max ? slots : max;
}
