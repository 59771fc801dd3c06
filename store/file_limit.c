/*  file_limit.c - see file_limit.h. */
#include "file_limit.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/epoll.h>
#include <time.h>

constexpr int64_t PAUSE_NS = 10'000'000;
#define TRIES_MAX 1000u

bool file_limit_wait (int error, unsigned *tries)
{
    if ((error != EMFILE && error != ENFILE) || (*tries)++ >= TRIES_MAX)
        return false;
    int kept = errno;
    nanosleep (&(struct timespec){.tv_nsec = PAUSE_NS}, NULL);
    errno = kept;
    return true;
}

int file_limit_open (const char *path, int flags, mode_t mode)
{
    unsigned tries = 0;
    int file;
    do
        file = open (path, flags | O_CLOEXEC, mode);
    while (file < 0 && file_limit_wait (errno, &tries));
    return file;
}

int file_limit_take (void)
{
    /* It needs no right to a file. One of O_PATH would not do: poll takes that for a closed one. */
    return epoll_create1 (EPOLL_CLOEXEC);
}
