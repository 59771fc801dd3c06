/*  init_process.c - see init_process.h. */
#include "init_process.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#define EXIT_SIGNALLED 128 /* as in a shell */

static void s_collect (pid_t child)
{
    int status;
    for (pid_t ended; (ended = waitpid (-1, &status, WNOHANG)) > 0;)
        if (ended == child)
            _exit (WIFEXITED (status) ? WEXITSTATUS (status) : EXIT_SIGNALLED + WTERMSIG (status));
}

[[noreturn]] static void s_attend (pid_t child, const sigset_t *blocked)
{
    for (;;) {
        siginfo_t info;
        int number = sigwaitinfo (blocked, &info);
        if (number == SIGCHLD)
            s_collect (child);
        /* A terminal sends its signals to the child too, except that of a hang-up. */
        else if (number > 0 && (info.si_code != SI_KERNEL || number == SIGHUP))
            kill (child, number);
    }
}

void init_process_fork (void)
{
    if (getpid () != 1)
        return;
    sigset_t all, former;
    sigfillset (&all);
    signal (SIGCHLD, SIG_DFL); /* An ignored one would discard the child's status. */
    sigprocmask (SIG_BLOCK, &all, &former);
    pid_t child = fork ();
    if (child > 0)
        s_attend (child, &all);
    sigprocmask (SIG_SETMASK, &former, NULL);
}
