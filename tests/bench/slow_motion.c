/*  slow_motion.c - an LD_PRELOAD library that gives each thread a core of its own, in slow motion.
 *
 *  With a factor F, a thread sleeps F - 1 times the CPU time that it uses. The clocks run F times
 *  slower, and time-outs last F times longer. So programs see their usual speeds, while two real
 *  cores serve as 2 F. A rate on the wall clock, times F, is the rate of that machine. A flush
 *  takes a fixed time. Shared disks, memory and network cards are not modelled.
 *
 *  CARTWHEEL_SLOW_MOTION names a file with a knobs_t, which all processes share. The factor is set
 *  once, after their start.
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "messages/minmax.h"

constexpr int64_t SECOND_NS = 1'000'000'000;
/* The CPU time between two sleeps; each leaves the caches cold. */
constexpr int64_t GRAIN_NS = 1'000'000;
#define CLOCKS_COUNT 16
#define SYSCALL_WORDS 6

/*  Declares `next`, the function that this library replaces. */
#define NEXT(name)                        \
    static void *_Atomic found;           \
    if (!found)                           \
        found = dlsym (RTLD_NEXT, #name); \
    void *address = found;                \
    typeof (name) *next;                  \
    memcpy (&next, &address, sizeof next)

typedef struct {
    int64_t factor;   /* 0: real time */
    int64_t since_ns; /* when it was set, on CLOCK_MONOTONIC */
    int64_t flush_us;
} knobs_t;

static knobs_t s_none;
static volatile knobs_t *s_knobs = &s_none;
static int64_t s_offsets_ns[CLOCKS_COUNT]; /* of each clock from CLOCK_MONOTONIC */

static struct timespec s_time (int64_t ns)
{
    return (struct timespec){ns / SECOND_NS, ns % SECOND_NS};
}

static int64_t s_ns (const struct timespec *time)
{
    return time->tv_sec * SECOND_NS + time->tv_nsec;
}

static int64_t s_real_ns (clockid_t clock)
{
    NEXT (clock_gettime);
    struct timespec time = {0};
    next (clock, &time);
    return s_ns (&time);
}

__attribute__ ((constructor)) static void s_open (void)
{
    const char *path = getenv ("CARTWHEEL_SLOW_MOTION");
    int file = path ? open (path, O_RDONLY | O_CLOEXEC) : -1;
    void *knobs = mmap (NULL, sizeof (knobs_t), PROT_READ, MAP_SHARED, file, 0);
    if (knobs == MAP_FAILED)
        abort ();
    s_knobs = knobs;
    for (clockid_t clock = 0; clock < CLOCKS_COUNT; clock++)
        if (clock != CLOCK_MONOTONIC && clock != CLOCK_MONOTONIC_COARSE)
            s_offsets_ns[clock] = s_real_ns (clock) - s_real_ns (CLOCK_MONOTONIC);
}

/* ---- the core of a thread ---- */

static void s_sleep (int64_t ns)
{
    const struct timespec time = s_time (ns);
    clock_nanosleep (CLOCK_MONOTONIC, 0, &time, NULL);
}

/*  For how long this thread has waited for a real core. */
static int64_t s_waited_ns (void)
{
    static thread_local int file;
    char text[80] = "";
    if (file == 0)
        file = open ("/proc/thread-self/schedstat", O_RDONLY | O_CLOEXEC);
    const char *second = pread (file, text, sizeof text - 1, 0) > 0 ? strchr (text, ' ') : NULL;
    return second ? strtoll (second, NULL, 10) : 0;
}

/*  Sleeps for the CPU time since the last sleep. A wait for a real core counts as sleep, so other
 *  work on the machine matters little. */
static void s_pay (void)
{
    static thread_local int64_t looked_ns, paid_ns, waited_ns, credit_ns;
    int64_t factor = s_knobs->factor;
    if (factor == 0 || s_real_ns (CLOCK_MONOTONIC) - looked_ns < GRAIN_NS / 4)
        return;
    int error = errno;
    int64_t cpu_ns = s_real_ns (CLOCK_THREAD_CPUTIME_ID);
    if (cpu_ns - paid_ns >= GRAIN_NS) {
        int64_t waits_ns = s_waited_ns ();
        if (paid_ns > 0)
            credit_ns += waits_ns - waited_ns - (cpu_ns - paid_ns) * (factor - 1);
        if (credit_ns < 0)
            s_sleep (-credit_ns);
        credit_ns = credit_ns < 0 ? 0 : MIN_OF (credit_ns, GRAIN_NS * factor);
        paid_ns = cpu_ns;
        waited_ns = waits_ns;
    }
    looked_ns = s_real_ns (CLOCK_MONOTONIC);
    errno = error;
}

ssize_t send (int file, const void *data, size_t size, int flags)
{
    NEXT (send);
    s_pay ();
    return next (file, data, size, flags);
}

/* ---- clocks ---- */

static int64_t s_slow_ns (clockid_t clock)
{
    int64_t factor = s_knobs->factor, since_ns = s_knobs->since_ns;
    if (factor == 0 || clock < 0 || clock >= CLOCKS_COUNT || clock == CLOCK_THREAD_CPUTIME_ID ||
        clock == CLOCK_PROCESS_CPUTIME_ID)
        return s_real_ns (clock);
    return s_offsets_ns[clock] + since_ns + (s_real_ns (CLOCK_MONOTONIC) - since_ns) / factor;
}

int clock_gettime (clockid_t clock, struct timespec *time)
{
    s_pay ();
    *time = s_time (s_slow_ns (clock));
    return 0;
}

int gettimeofday (struct timeval *restrict time, void *restrict zone)
{
    (void) zone;
    struct timespec now = s_time (s_slow_ns (CLOCK_REALTIME));
    *time = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return 0;
}

/* ---- waits ---- */

static int64_t s_longer (int64_t time)
{
    return s_knobs->factor > 0 && time > 0 ? time * s_knobs->factor : time;
}

static int s_longer_ms (int ms)
{
    return (int) MIN_OF (s_longer (ms), INT32_MAX);
}

/*  The node's shim waits by futex. */
long syscall (long number, ...)
{
    NEXT (syscall);
    va_list list;
    void *words[SYSCALL_WORDS];
    va_start (list, number);
    for (int i = 0; i < SYSCALL_WORDS; i++)
        words[i] = va_arg (list, void *);
    va_end (list);
    struct timespec time;
    if (number == SYS_futex && (int) (intptr_t) words[1] == FUTEX_WAIT_PRIVATE && words[3]) {
        time = s_time (s_longer (s_ns (words[3])));
        words[3] = &time;
    }
    return next (number, words[0], words[1], words[2], words[3], words[4], words[5]);
}

int epoll_wait (int poller, struct epoll_event *events, int max, int ms)
{
    NEXT (epoll_wait);
    s_pay ();
    return next (poller, events, max, s_longer_ms (ms));
}

int poll (struct pollfd *items, nfds_t count, int ms)
{
    NEXT (poll);
    return next (items, count, s_longer_ms (ms));
}

int ppoll (struct pollfd *items, nfds_t count, const struct timespec *timeout, const sigset_t *mask)
{
    NEXT (ppoll);
    const struct timespec time = s_time (timeout ? s_longer (s_ns (timeout)) : 0);
    return next (items, count, timeout ? &time : NULL, mask);
}

/*  Their names under _FORTIFY_SOURCE. */
int checked_poll (struct pollfd *items, nfds_t count, int ms, size_t room) __asm__ ("__poll_chk");
int checked_ppoll (struct pollfd *items, nfds_t count, const struct timespec *timeout,
                   const sigset_t *mask, size_t room) __asm__ ("__ppoll_chk");

int checked_poll (struct pollfd *items, nfds_t count, int ms, size_t room)
{
    if (count > room / sizeof *items)
        abort ();
    return poll (items, count, ms);
}

int checked_ppoll (struct pollfd *items, nfds_t count, const struct timespec *timeout,
                   const sigset_t *mask, size_t room)
{
    if (count > room / sizeof *items)
        abort ();
    return ppoll (items, count, timeout, mask);
}

int pthread_cond_timedwait (pthread_cond_t *restrict condition, pthread_mutex_t *restrict lock,
                            const struct timespec *restrict due)
{
    NEXT (pthread_cond_timedwait);
    /* The condition does not tell its clock, but no machine has been up for 30 years. */
    clockid_t clock = due->tv_sec > 1000000000 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    const struct timespec time =
        s_time (s_real_ns (clock) + s_longer (s_ns (due) - s_slow_ns (clock)));
    return next (condition, lock, &time);
}

int fdatasync (int file)
{
    (void) file;
    s_sleep (s_longer (s_knobs->flush_us * 1000));
    return 0;
}
