/*  slow_flush.c - an LD_PRELOAD library with which each flush takes CARTWHEEL_FLUSH milliseconds.
 *  It flushes nothing, so that the real disk adds no noise. With CARTWHEEL_LOG_RATE, a flush of the
 *  store's log also takes a second for so many bytes, after those of earlier flushes.
 */
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define FILES_COUNT 1024

static _Atomic long s_unflushed[FILES_COUNT]; /* bytes, by the descriptor */

static ssize_t s_count (int file, long written)
{
    if (written > 0 && file < FILES_COUNT)
        s_unflushed[file] += written;
    return written;
}

ssize_t write (int file, const void *data, size_t size)
{
    return s_count (file, syscall (SYS_write, file, data, size));
}

ssize_t pwrite64 (int file, const void *data, size_t size, off64_t offset)
{
    return s_count (file, syscall (SYS_pwrite64, file, data, size, offset));
}

ssize_t pwrite (int file, const void *data, size_t size, off_t offset)
{
    return pwrite64 (file, data, size, offset);
}

static long s_setting (const char *name)
{
    const char *given = getenv (name);
    return given ? strtol (given, NULL, 10) : 0;
}

static bool s_is_log (int file)
{
    char link[32], path[4096] = "";
    snprintf (link, sizeof link, "/proc/self/fd/%d", file);
    return readlink (link, path, sizeof path - 1) > 0 && strstr (path, "/log.0");
}

static void s_sleep (long us)
{
    nanosleep (&(struct timespec){.tv_sec = us / 1000000, .tv_nsec = us % 1000000 * 1000}, NULL);
}

int fdatasync (int file)
{
    static pthread_mutex_t disk = PTHREAD_MUTEX_INITIALIZER;
    long rate = s_setting ("CARTWHEEL_LOG_RATE");
    long bytes = file >= 0 && file < FILES_COUNT ? atomic_exchange (&s_unflushed[file], 0) : 0;
    if (rate > 0 && s_is_log (file)) {
        pthread_mutex_lock (&disk);
        s_sleep (bytes * 1000000 / rate);
        pthread_mutex_unlock (&disk);
    }
    s_sleep (1000 * s_setting ("CARTWHEEL_FLUSH"));
    return 0;
}

int fsync (int file)
{
    return fdatasync (file);
}
