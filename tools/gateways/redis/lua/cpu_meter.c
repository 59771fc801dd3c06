/*  cpu_meter.c - see cpu_meter.h. */
#include "cpu_meter.h"

#include <time.h>

#include "messages/minmax.h"

#define READINGS_COUNT 5u /* So many readings cannot exceed a limit. */

static uint64_t s_clock_us (clockid_t clock)
{
    struct timespec now;
    clock_gettime (clock, &now);
    return (uint64_t) now.tv_sec * 1000000 + (uint64_t) now.tv_nsec / 1000;
}

void cpu_meter_start (cpu_meter_t *self)
{
    self->tick_us = s_clock_us (CLOCK_MONOTONIC_COARSE);
    self->read_us = 1 + s_clock_us (CLOCK_THREAD_CPUTIME_ID);
}

void cpu_meter_read (cpu_meter_t *self, uint32_t limit_ms)
{
    uint64_t before_us = self->read_us;
    cpu_meter_start (self);
    self->used_us +=
        MIN_OF (self->read_us - before_us, limit_ms * (uint64_t) 1000 / READINGS_COUNT);
}

void cpu_meter_poll (cpu_meter_t *self, uint32_t limit_ms)
{
    if (s_clock_us (CLOCK_MONOTONIC_COARSE) != self->tick_us)
        cpu_meter_read (self, limit_ms);
}
