/*  node_process.c - see node_process.h. */
#include "node_process.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/answer.h"
#include "store/thread_limit.h"
#include "tools/common/cleanup.h"

constexpr uint64_t NODE_STOP_MS = 60'000;
constexpr uint64_t NODE_LOOK_MS = 10;
constexpr uint64_t NODE_ANSWER_MS = 500;

/*  In the child: executes cartwheeld. */
static void s_become (const node_process_t *self, const char *program, pid_t parent)
{
    sigset_t none;
    sigemptyset (&none);
    sigprocmask (SIG_SETMASK, &none, NULL);
    signal (SIGPIPE, SIG_DFL);
    prctl (PR_SET_PDEATHSIG, SIGKILL);
    int log = open (self->log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    int nothing = open ("/dev/null", O_RDWR | O_CLOEXEC);
    /* The parent may have died before prctl. */
    if (getppid () == parent && log != -1 && nothing != -1 && dup2 (nothing, STDIN_FILENO) != -1 &&
        dup2 (nothing, STDOUT_FILENO) != -1 && dup2 (log, STDERR_FILENO) != -1)
        execl (program, program, "--config", self->config, (char *) NULL);
    _exit (127);
}

int node_process_start (node_process_t *self, const char *program)
{
    pid_t parent = getpid ();
    self->pid = fork ();
    if (self->pid == 0)
        s_become (self, program, parent);
    if (self->pid != -1)
        return 0;
    self->pid = 0;
    tour_complain ("cannot start a process: %s", thread_limit_strerror (errno));
    return -1;
}

void node_process_show_log (const node_process_t *self)
{
    FILE *file = fopen (self->log, "r");
    if (!file)
        return;
    char text[2049];
    if (fseek (file, -(long) sizeof text + 1, SEEK_END))
        rewind (file);
    size_t size = fread (text, 1, sizeof text - 1, file);
    fclose (file);
    fprintf (stderr, "---- the end of the log of %s\n%.*s----\n", self->name, (int) size, text);
}

/*  Whether the process has exited. If so, reaps it. */
static bool s_ended (node_process_t *self, int *status)
{
    if (!self->pid || waitpid (self->pid, status, WNOHANG) != self->pid)
        return false;
    self->pid = 0;
    return true;
}

/*  The exit status as a shell reports it. */
static int s_status (int status)
{
    return WIFEXITED (status) ? WEXITSTATUS (status) : 128 + WTERMSIG (status);
}

bool node_process_ended (node_process_t *self)
{
    int status;
    if (!s_ended (self, &status))
        return false;
    tour_complain ("%s exited unexpectedly with status %d", self->name, s_status (status));
    node_process_show_log (self);
    return true;
}

void node_process_kill (node_process_t *self)
{
    if (!self->pid)
        return;
    kill (self->pid, SIGKILL);
    while (waitpid (self->pid, NULL, 0) == -1 && errno == EINTR)
        ;
    self->pid = 0;
}

int node_process_stop (node_process_t *self, const tour_t *tour)
{
    if (!self->pid)
        return 0;
    kill (self->pid, SIGTERM);
    uint64_t limit_us = clock_now_us () + (uint64_t) NODE_STOP_MS * 1000;
    int status;
    while (!s_ended (self, &status)) {
        if (clock_now_us () > limit_us) {
            tour_complain ("%s did not end within %" PRIu64 " s of SIGTERM", self->name,
                           NODE_STOP_MS / 1000);
            node_process_show_log (self);
            return -1;
        }
        if (tour_wait (tour, NODE_LOOK_MS))
            return -1;
    }
    if (s_status (status) == 0)
        return 0;
    tour_complain ("%s ended with status %d after SIGTERM, and not with 0", self->name,
                   s_status (status));
    node_process_show_log (self);
    return -1;
}

bool node_process_view (const node_process_t *self, node_view_t *view)
{
    *view = (node_view_t){0};
    AUTO (cw_destroy) cw_client_t *client = cw_new (self->client, NODE_ANSWER_MS);
    AUTO (answer_clear) answer_t answer = {0};
    if (!client || answer_ask (&answer, client, "status", NULL) != CW_OK)
        return false;
    view->ready = answer.status.ready;
    view->hints = answer.status.hints;
    for (size_t i = 0; i < answer.status.members.count; i++)
        view->reached += answer.status.members.items[i].reachable;
    return true;
}

void node_process_clear (node_process_t *self)
{
    node_process_kill (self);
    free (self->name);
    free (self->config);
    free (self->log);
    free (self->client);
    *self = (node_process_t){0};
}
