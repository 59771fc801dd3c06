/*  stalls.c - reports the stalls of the machine, for disturbance.py.
 *
 *  A real-time thread on each processor wakes every millisecond. No ordinary process can delay it.
 *  If it wakes late, the kernel or the host of a virtual machine had taken the processor. Each such
 *  stall is a line with its begin and end, in seconds of CLOCK_MONOTONIC.
 *
 *  The program ends with its standard input. It fails at once without the right to SCHED_FIFO.
 */
#include <pthread.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#define PERIOD_NS 1000000L
#define LATE_S 0.001

static double s_now_s (void)
{
    struct timespec now;
    clock_gettime (CLOCK_MONOTONIC, &now);
    return (double) now.tv_sec + (double) now.tv_nsec / 1e9;
}

static void *s_watch (void *unused)
{
    const struct timespec period = {.tv_nsec = PERIOD_NS};
    for (double before = s_now_s (); nanosleep (&period, NULL) == 0;) {
        double now = s_now_s ();
        if (now - before > PERIOD_NS / 1e9 + LATE_S)
            printf ("%.6f %.6f\n", before, now);
        before = now;
    }
    return unused;
}

/*  0, or an errno. */
static int s_start (size_t processor)
{
    cpu_set_t one;
    CPU_ZERO (&one);
    CPU_SET (processor, &one);
    pthread_attr_t attributes;
    pthread_attr_init (&attributes);
    pthread_attr_setaffinity_np (&attributes, sizeof one, &one);
    pthread_attr_setinheritsched (&attributes, PTHREAD_EXPLICIT_SCHED);
    pthread_attr_setschedpolicy (&attributes, SCHED_FIFO);
    pthread_attr_setschedparam (&attributes, &(struct sched_param){.sched_priority = 1});
    pthread_t thread;
    int error = pthread_create (&thread, &attributes, s_watch, NULL);
    pthread_attr_destroy (&attributes);
    return error;
}

int main (void)
{
    cpu_set_t all;
    CPU_ZERO (&all);
    sched_getaffinity (0, sizeof all, &all);
    for (size_t i = 0; i < CPU_SETSIZE; i++) {
        int error = CPU_ISSET (i, &all) ? s_start (i) : 0;
        if (error) {
            fprintf (stderr, "stalls: no real-time thread: %s; run as root\n", strerror (error));
            return 1;
        }
    }
    while (getchar () != EOF)
        continue;
    return 0;
}
