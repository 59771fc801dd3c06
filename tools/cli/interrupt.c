/*  interrupt.c - see interrupt.h. */
#include "interrupt.h"

#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

int interrupt_open (int more)
{
    sigset_t set;
    sigemptyset (&set);
    sigaddset (&set, SIGINT);
    sigaddset (&set, SIGTERM);
    if (more)
        sigaddset (&set, more);
    sigprocmask (SIG_BLOCK, &set, NULL);
    return signalfd (-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

int interrupt_open_for_server (void)
{
    signal (SIGHUP, SIG_IGN); /* systemd does not restart a service that SIGHUP has killed. */
    signal (SIGPIPE, SIG_IGN);
    return interrupt_open (0);
}

int interrupt_take (int signals)
{
    struct signalfd_siginfo info;
    return read (signals, &info, sizeof info) == sizeof info ? (int) info.ssi_signo : 0;
}
