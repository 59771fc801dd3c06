/*  cachestat.c - see cachestat.h. */
#include "cachestat.h"

#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

/*  The headers of Debian 12 lack it. Such new calls have the same order on all architectures. */
#ifndef SYS_cachestat
#define SYS_cachestat (SYS_openat2 + 14)
#endif

bool cachestat_has (int file, off_t offset, size_t size)
{
    const uint64_t range[] = {(uint64_t) offset, size};
    struct {
        uint64_t cached, others[4]; /* numbers of the kernel's pages */
    } found = {0};
    return syscall (SYS_cachestat, file, range, &found, 0) == 0 &&
           found.cached * (uint64_t) getpagesize () >= size;
}
