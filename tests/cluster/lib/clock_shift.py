"""clock_shift.py - the source of a preloaded library that shifts the clock of one program."""

SHIFT = """
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime (clockid_t clock, struct timespec *time)
{
    /* With SHIFT_SUSPENDS, the time since the boot shifts too, as if the machine was suspended. */
    int shifts = clock == CLOCK_REALTIME || (clock == CLOCK_BOOTTIME && getenv ("SHIFT_SUSPENDS"));
    const char *seconds = shifts ? getenv ("SHIFT_SECONDS") : NULL;
    char link[32] = ""; /* The target of this link is a shift that a test can change. */
    if (shifts && getenv ("SHIFT_LINK") && readlink (getenv ("SHIFT_LINK"), link, sizeof link - 1) > 0)
        seconds = link;
    int result = (int) syscall (SYS_clock_gettime, clock, time);
    time->tv_sec += seconds ? atoi (seconds) : 0;
    return result;
}
time_t time (time_t *result)
{
    struct timespec now;
    clock_gettime (CLOCK_REALTIME, &now);
    return result ? *result = now.tv_sec : now.tv_sec;
}
int gettimeofday (struct timeval *result, void *zone)
{
    struct timespec now;
    clock_gettime (CLOCK_REALTIME, &now);
    *result = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return 0;
}
int timespec_get (struct timespec *time, int base)
{
    return clock_gettime (CLOCK_REALTIME, time) == 0 ? base : 0;
}
"""
