/*  clock.h - the monotonic clock: time since the machine started. */
#ifndef CARTWHEEL_CLIENT_CLOCK_H
#define CARTWHEEL_CLIENT_CLOCK_H

#include <stdint.h>

uint64_t clock_now_ms (void);
uint64_t clock_now_us (void);

#endif
