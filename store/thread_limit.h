/*  thread_limit.h - the advice of each program that cannot start a thread or a process.
 *
 *  The kernel answers EAGAIN for each of these limits, and the text of that error names none.
 */
#ifndef CARTWHEEL_THREAD_LIMIT_H
#define CARTWHEEL_THREAD_LIMIT_H

#include <errno.h>
#include <string.h>

#define THREAD_LIMIT_ADVICE \
    "raise the limit on threads (`ulimit -u`, TasksMax of a service, or a container's pids limit)"
#define THREAD_LIMIT_ERROR "cannot start a thread; " THREAD_LIMIT_ADVICE

/*  Like strerror, for an error of pthread_create, fork or posix_spawn. */
static inline const char *thread_limit_strerror (int error)
{
    return error == EAGAIN ? THREAD_LIMIT_ADVICE : strerror (error);
}

#endif
