/*  cmd_tour.c - `cartwheel tour`: executes the tour's program from this program's folder. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tools/cli/command.h"
#include "messages/memory.h"
#include "store/thread_limit.h"
#include "tools/common/print.h"

/*  Returns only if that folder has no such program. */
static void s_become (const char *name, char *const *arguments)
{
    char own[4096];
    ssize_t size = readlink ("/proc/self/exe", own, sizeof own - 1);
    own[size > 0 ? size : 0] = '\0';
    char *slash = strrchr (own, '/');
    char *program =
        print_format ("%.*s/%s", slash ? (int) (slash - own) : 1, slash ? own : ".", name);
    execv (program, arguments);
    free (program);
}

static command_exit_t s_become_tour (const options_t *options)
{
    const char **arguments = memory_new (options->count + 2, sizeof *arguments);
    arguments[0] = "tour";
    for (size_t i = 0; i < options->count; i++)
        arguments[1 + i] = options->arguments[i];
    s_become ("cartwheel-tour", (char *const *) arguments);
    s_become ("tour", (char *const *) arguments); /* in the folder of a build */
    command_say ("cartwheel-tour, which belongs beside this program, cannot be run: %s",
                 strerror (errno));
    free (arguments);
    return COMMAND_REFUSED;
}

/*  With --json the tour runs as a child that writes to standard error, so standard output has only
 *  the result. */
static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) client;
    if (!options->json)
        return s_become_tour (options);
    int status = 0;
    pid_t parent = getpid (), child = fork ();
    if (child == 0) {
        prctl (PR_SET_PDEATHSIG, SIGTERM);
        if (getppid () != parent) /* It has died before prctl. */
            _exit (COMMAND_REFUSED);
        dup2 (STDERR_FILENO, STDOUT_FILENO);
        _exit ((int) s_become_tour (options));
    }
    if (child < 0 || waitpid (child, &status, 0) < 0) {
        command_say ("the tour cannot be started: %s", thread_limit_strerror (errno));
        return COMMAND_REFUSED;
    }
    return WIFEXITED (status) ? (command_exit_t) WEXITSTATUS (status) : COMMAND_REFUSED;
}

const command_t command_tour = {
    .name = "tour",
    .synopsis = "[-- OPTION ...]",
    .summary = "Watch a demo cluster survive the loss of a node",
    .help = "The tour starts three nodes in a temporary folder and loads Debian's package index "
            "into them. It kills one node, reads every record back, restarts the node, and "
            "compares all replicas. Then it cleans up. The exit status is 1 if a check fails. "
            "`cartwheel tour -- --help` lists the options.",
    .example = "  cartwheel tour\n",
    .max_arguments = 12,
    .offline = true,
    .local = true,
    .run = s_run,
};
