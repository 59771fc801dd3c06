/*  timers.c - see timers.h. */
#include "timers.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

void timers_init (timers_t *self, size_t count)
{
    self->count = count;
    self->due_us = memory_new (count, sizeof *self->due_us);
    self->places = memory_new (count, sizeof *self->places);
    self->heap = memory_new (count, sizeof *self->heap);
    for (size_t i = 0; i < count; i++) {
        self->due_us[i] = UINT64_MAX;
        self->places[i] = self->heap[i] = i;
    }
}

void timers_clear (timers_t *self)
{
    free (self->due_us);
    free (self->places);
    free (self->heap);
    memset (self, 0, sizeof *self);
}

static bool s_before (const timers_t *self, size_t one, size_t other)
{
    if (self->due_us[one] != self->due_us[other])
        return self->due_us[one] < self->due_us[other];
    return one < other;
}

static void s_put (timers_t *self, size_t place, size_t timer)
{
    self->heap[place] = timer;
    self->places[timer] = place;
}

void timers_set (timers_t *self, size_t timer, uint64_t due_us)
{
    assert (timer < self->count);
    if (self->due_us[timer] == due_us)
        return;
    self->due_us[timer] = due_us;
    size_t place = self->places[timer];
    for (; place > 0 && s_before (self, timer, self->heap[(place - 1) / 2]);
         place = (place - 1) / 2)
        s_put (self, place, self->heap[(place - 1) / 2]);
    for (size_t child; (child = 2 * place + 1) < self->count; place = child) {
        if (child + 1 < self->count && s_before (self, self->heap[child + 1], self->heap[child]))
            child++;
        if (!s_before (self, self->heap[child], timer))
            break;
        s_put (self, place, self->heap[child]);
    }
    s_put (self, place, timer);
}

uint64_t timers_due (const timers_t *self)
{
    return self->count > 0 ? self->due_us[self->heap[0]] : UINT64_MAX;
}

size_t timers_first (const timers_t *self)
{
    assert (self->count > 0);
    return self->heap[0];
}
