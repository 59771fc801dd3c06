/*  clock_shift.c - a library for LD_PRELOAD that lets large.py move a running node's wall clock.
 *
 *  A node removes expired values only at each full ten minutes. CLOCK_SHIFT names a file of 8
 *  bytes: the seconds that are added, in this machine's byte order.
 */
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t *s_shift_s;

__attribute__ ((constructor)) static void s_map (void)
{
    const char *path = getenv ("CLOCK_SHIFT");
    int file = path != NULL ? open (path, O_RDONLY) : -1;
    void *mapped = mmap (NULL, sizeof *s_shift_s, PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED)
        abort ();
    close (file);
    s_shift_s = mapped;
}

int clock_gettime (clockid_t clock, struct timespec *time)
{
    int rc = (int) syscall (SYS_clock_gettime, clock, time);
    if (rc == 0 && clock == CLOCK_REALTIME && s_shift_s != NULL)
        time->tv_sec += *s_shift_s;
    return rc;
}
