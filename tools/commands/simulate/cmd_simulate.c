/*  cmd_simulate.c - `cartwheel simulate DIR`: checks the options, and executes cartwheel-simulate.
 *
 *  That is a program of its own, so that a gateway's program has neither the simulator nor the
 *  actors. cartwheel_simulate.c describes its arguments.
 */
#include <string.h>

#include "tools/cli/command.h"
#include "messages/memory.h"
#include "messages/limits.h"
#include "tools/common/cleanup.h"

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    static const char *const faults[] = {"--lose-region", "--cut-region", "--lose", "--cut"};
    const char *replicas = options_text (options, "--replicas");
    const char *first[] = {"cartwheel-simulate",
                           options->arguments[0],
                           options->json ? "json" : "text",
                           options_text (options, "--seed"),
                           options_text (options, "--minutes"),
                           replicas ? replicas : "0"};
    size_t count = sizeof first / sizeof *first;
    AUTO_FREE const char **words = memory_new (count + 2 * options->given_count + 1, sizeof *words);
    const char *value;
    (void) client;
    memcpy (words, first, sizeof first);
    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++)
        for (size_t nth = 0; (value = options_nth (options, faults[i], nth)); nth++) {
            words[count++] = faults[i];
            words[count++] = value;
        }
    return command_execute (words, NULL);
}

static const option_t s_options[] = {
    {"--lose", "NODE", .help = "cut the power of this node"},
    {"--cut", "A,B", .help = "cut the network between these two nodes"},
    {"--lose-region", "NAME", .help = "cut the power of this region"},
    {"--cut-region", "NAME", .help = "cut this region off from the others"},
    {"--replicas", "N", "change n under load, before the failures", .min = 1,
     .max = LIMIT_REPLICAS},
    {"--minutes", "N", "simulated time", "10", .min = 1, .max = COMMAND_SIMULATE_MINUTES},
    {"--seed", "N", "random seed; the same seed repeats a run", "1", .max = 1000000000},
    {0},
};

const command_t command_simulate = {
    .name = "simulate",
    .synopsis = "DIR",
    .summary = "Test configuration files against simulated failures",
    .help = "Each DIR/NODE.cfg runs as a simulated node while clients read and write. The report "
            "shows which requests would fail. No real node is started, and ten simulated minutes "
            "take a few seconds. --lose and --cut last for the second quarter of the run, and may "
            "be repeated. Without them, failures are chosen at random.\n\n"
            "Exits with 0 if all requests were served and no data was lost, 1 if not, and 2 if a "
            "file has errors.",
    .example = "  cartwheel simulate ~/shop --lose node3 --cut node1,node2\n",
    .options = s_options,
    .completions = COMMAND_FOLDERS,
    .min_arguments = 1,
    .max_arguments = 1,
    .json = true,
    .offline = true,
    .local = true,
    .run = s_run,
};
