/*  flush_queue.c - see flush_queue.h. */
#include "flush_queue.h"

#include "messages/minmax.h"

constexpr uint64_t SLOW_US = 20'000; /* The time of a shorter flush is mostly chance. */
#define SMALL_BITS 3u                /* A small flush has under a fourth of the bytes, ... */
#define SLOWER 3u                    /* ... and a slow one must take so many times as long. */

static double s_byte_us (const flush_queue_t *self)
{
    return MIN_OF (self->byte_us[0], self->byte_us[1]);
}

static void s_learn (flush_queue_t *self, uint64_t bytes, uint64_t took_us)
{
    unsigned size = 0;
    while (size + 1 < FLUSH_QUEUE_SIZES_COUNT && bytes >> (size + 1) != 0)
        size++;
    uint64_t small_us = size >= SMALL_BITS ? self->took_us[size - SMALL_BITS] : 0;
    if (took_us >= SLOW_US) {
        self->byte_us[1] = self->byte_us[0];
        self->byte_us[0] =
            small_us > 0 && took_us >= SLOWER * small_us ? (double) took_us / (double) bytes : 0;
    } else if (self->byte_us[0] * (double) bytes > 2 * (double) took_us)
        self->byte_us[0] = 0;
    for (; size < FLUSH_QUEUE_SIZES_COUNT; size++)
        self->took_us[size] = took_us;
}

void flush_queue_note (flush_queue_t *self, uint64_t written, uint64_t took_us)
{
    if (written <= self->flushed)
        return;
    self->carried_bytes += written - self->flushed;
    self->carried_us += took_us;
    self->flushed = written;
    if (!self->stalled) {
        s_learn (self, self->carried_bytes, 1 + self->carried_us);
        self->carried_bytes = self->carried_us = 0;
    }
    self->stalled = false;
}

void flush_queue_stall (flush_queue_t *self)
{
    self->stalled = self->carried_bytes == 0;
}

uint64_t flush_queue_delay_us (const flush_queue_t *self, uint64_t written)
{
    return (uint64_t) (s_byte_us (self) * (double) (written - self->flushed));
}
