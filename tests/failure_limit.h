/*  failure_limit.h - the time that a unit test's process has after its first failure. */
#ifndef CARTWHEEL_TEST_FAILURE_LIMIT_H
#define CARTWHEEL_TEST_FAILURE_LIMIT_H

#include <stdint.h>
#include <unistd.h>

constexpr uint64_t FAILURE_LIMIT_S = 15;

/*  SIGALRM ends the process after that time. An earlier alarm stays. */
static inline void failure_limit_begin (void)
{
    unsigned left_s = alarm (FAILURE_LIMIT_S);
    if (left_s > 0 && left_s < FAILURE_LIMIT_S)
        alarm (left_s);
}

#endif
