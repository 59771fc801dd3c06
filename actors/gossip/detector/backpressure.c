/*  backpressure.c - see backpressure.h. */
#include "backpressure.h"

#include <string.h>

#include "messages/minmax.h"

void backpressure_hear (backpressure_t *self, uint8_t withheld)
{
    if (withheld > self->withheld_by_peers[0])
        self->withheld_by_peers[0] = withheld;
}

void backpressure_beat (backpressure_t *self)
{
    memmove (self->withheld_by_peers + 1, self->withheld_by_peers,
             sizeof self->withheld_by_peers - 1);
    self->withheld_by_peers[0] = 0;
}

uint8_t backpressure_max (const backpressure_t *self)
{
    uint8_t max = 0;
    for (unsigned i = 0; i < BACKPRESSURE_SECONDS; i++)
        max = (uint8_t) MAX_OF (self->withheld_by_peers[i], max);
    return max;
}

bool backpressure_is_on (const backpressure_t *self)
{
    return self->withheld_here > 0 || backpressure_max (self) > 0;
}

size_t backpressure_window (const backpressure_t *self, size_t max)
{
    if (!backpressure_is_on (self))
        return max;
    size_t slots = self->slices > 0 ? self->slices : 1;
    return MIN_OF (slots, max);
}
