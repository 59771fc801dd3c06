/*  keeper.c - see keeper.h. The kernel kills the servers when the child that started them ends.
 *  The parent then inherits them, and waits for the last one.
 */
#include "keeper.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

static void s_remove (const char *folder)
{
    pid_t remover = fork ();
    if (remover == 0) {
        execlp ("rm", "rm", "-rf", folder, (char *) NULL);
        _exit (1);
    }
    int status;
    if (waitpid (remover, &status, 0) != remover || status != 0)
        fprintf (stderr, "bench: cannot remove %s\n", folder);
}

/*  Waits for the child and its children, and forwards signals. Returns the parent's exit status. */
static int s_wait (pid_t child, const sigset_t *signals)
{
    int result = -1; /* the child is still there */
    for (;;) {
        int status;
        pid_t pid = waitpid (-1, &status, WNOHANG);
        if (pid == child)
            result = WIFEXITED (status) ? WEXITSTATUS (status) : 128 + WTERMSIG (status);
        if (pid < 0 && errno == ECHILD)
            return result;
        if (pid == 0 && sigwaitinfo (signals, NULL) != SIGCHLD && result == -1)
            kill (child, SIGTERM);
    }
}

pid_t keeper_fork (void)
{
    pid_t parent = getpid (), child = fork ();
    /* The parent may have died before prctl. */
    if (child == 0 && (prctl (PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid () != parent))
        _exit (1);
    return child;
}

void keeper_begin (void)
{
    char folder[512];
    const char *base = getenv ("TMPDIR");
    sigset_t signals, before;
    snprintf (folder, sizeof folder, "%s/cartwheel-bench-XXXXXX",
              base != NULL && *base ? base : "/tmp");
    if (mkdtemp (folder) == NULL) {
        fprintf (stderr, "bench: %s: %s\n", folder, strerror (errno));
        exit (1);
    }
    sigemptyset (&signals);
    sigaddset (&signals, SIGCHLD);
    sigaddset (&signals, SIGHUP);
    sigaddset (&signals, SIGINT);
    sigaddset (&signals, SIGTERM);
    sigprocmask (SIG_BLOCK, &signals, &before);
    prctl (PR_SET_CHILD_SUBREAPER, 1);
    pid_t child = keeper_fork ();
    if (child == 0) {
        sigprocmask (SIG_SETMASK, &before, NULL);
        setenv ("TMPDIR", folder, 1);
        return;
    }
    int result = child < 0 ? 1 : s_wait (child, &signals);
    s_remove (folder);
    exit (result);
}
