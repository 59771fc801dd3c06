/*  slow_flush.c - an LD_PRELOAD library with which each flush takes CARTWHEEL_FLUSH milliseconds.
 *  It flushes nothing, so that the real disk adds no noise.
 */
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

int fdatasync (int file)
{
    (void) file;
    const char *given = getenv ("CARTWHEEL_FLUSH");
    long ms = given ? strtol (given, NULL, 10) : 0;
    nanosleep (&(struct timespec){.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000}, NULL);
    return 0;
}

int fsync (int file)
{
    return fdatasync (file);
}
