/*  shard_process.c - see shard_process.h. */
#include "shard_process.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actors/runtime/system/shard_link.h"
#include "messages/memory.h"

#define EXIT_NOT_RUN 127 /* as in a shell */

static pid_t s_fork (const config_t *config, int link)
{
    char number[16];
    snprintf (number, sizeof number, "%d", link);
    /* The arguments are only for `ps`. The file is this process's own, even after an upgrade. */
    char *const arguments[] = {program_invocation_name, "--shard", (char *) config->settings.name,
                               NULL};
    if (setenv (SHARD_LINK_VARIABLE, number, 1) != 0)
        return -1;
    pid_t child = fork ();
    if (child == 0) {
        if (fcntl (link, F_SETFD, 0) == 0 && fcntl (config->pin.file, F_SETFD, 0) == 0)
            execv ("/proc/self/exe", arguments);
        _exit (EXIT_NOT_RUN);
    }
    int error = errno;
    unsetenv (SHARD_LINK_VARIABLE);
    errno = error;
    return child;
}

pid_t shard_process_start (const config_t *config, int *link, char *why)
{
    int ends[2] = {-1, -1};
    pid_t child = -1;
    if (socketpair (AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) == 0 &&
        send (ends[0], config, sizeof *config, MSG_DONTWAIT) == sizeof *config)
        child = s_fork (config, ends[1]);
    if (child < 0)
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "a shard cannot be started: %s; raise the limits on threads and open files, or "
                  "lower node/shards",
                  strerror (errno));
    if (ends[1] >= 0)
        close (ends[1]);
    if (child < 0 && ends[0] >= 0)
        close (ends[0]);
    *link = child < 0 ? -1 : ends[0];
    return child;
}

config_t *shard_process_adopt (int link)
{
    struct ucred parent;
    socklen_t size = sizeof parent;
    config_t *config = memory_new (1, sizeof *config);
    prctl (PR_SET_NAME, "cartwheeld");
    /* The parent may have ended before the first call. */
    if (prctl (PR_SET_PDEATHSIG, SIGKILL) == 0 &&
        getsockopt (link, SOL_SOCKET, SO_PEERCRED, &parent, &size) == 0 &&
        parent.pid == getppid () &&
        recvfrom (link, config, sizeof *config, MSG_DONTWAIT, NULL, NULL) == sizeof *config)
        config->settings.seeds = config->seeds;
    else
        config_destroy (&config);
    return config;
}
