/*  cmd_tour.c - `cartwheel tour`: executes the tour's program from this program's folder. */
#include <errno.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tools/cli/command.h"
#include "messages/memory.h"
#include "store/thread_limit.h"
#include "tools/common/cleanup.h"

static command_exit_t s_become_tour (const options_t *options)
{
    AUTO_FREE const char **arguments = memory_new (options->count + 2, sizeof *arguments);
    arguments[0] = "cartwheel-tour";
    for (size_t i = 0; i < options->count; i++)
        arguments[1 + i] = options->arguments[i];
    return command_execute (arguments, "tour");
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
    .help = "The tour starts three nodes in a temporary directory and loads Debian's package index "
            "into them. It kills one node, reads every record back, restarts the node, and "
            "compares all replicas. Then it cleans up. Exits with 1 if a check fails. `cartwheel "
            "tour -- --help` lists the options.",
    .example = "  cartwheel tour\n",
    .max_arguments = 12,
    .offline = true,
    .local = true,
    .run = s_run,
};
