/*  cmd_pause.c - `cartwheel pause`, `resume` and `rate`, for a node's background work. */
#include <stdlib.h>
#include <string.h>

#include "tools/cli/command.h"

static command_exit_t s_set (const options_t *options, cw_client_t *client, bool run)
{
    static const char *const words[] = {"transfers", "hints", "anti_entropy", "all"};
    const char *work = options->arguments[0];
    size_t word = 0;
    while (word < sizeof words / sizeof *words && strcmp (words[word], work) != 0)
        word++;
    if (word == sizeof words / sizeof *words) {
        command_say ("%s wants transfers, hints, anti_entropy or all, not \"%s\"", options->command,
                     work);
        return COMMAND_USAGE;
    }
    cw_reply_t reply = {0};
    cw_status_t status = cw_background (client, work, run, &reply);
    cw_reply_clear (&reply);
    return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
}

static command_exit_t s_pause (const options_t *options, cw_client_t *client)
{
    return s_set (options, client, false);
}

static command_exit_t s_resume (const options_t *options, cw_client_t *client)
{
    return s_set (options, client, true);
}

/*  A size as in a node's configuration; 0: it is none, or too large. */
static uint64_t s_parse_rate (const char *text)
{
    static const char *const units[] = {"", "KB", "MB", "GB"};
    size_t digits = strspn (text, "0123456789");
    uint64_t number = digits > 0 ? strtoull (text, NULL, 10) : 0;
    for (size_t i = 0; i < sizeof units / sizeof *units; i++)
        if (strcmp (text + digits, units[i]) == 0 && number <= LIMIT_RATE_BYTES >> (10 * i))
            return number << (10 * i);
    return 0;
}

static command_exit_t s_rate (const options_t *options, cw_client_t *client)
{
    uint64_t rate = s_parse_rate (options->arguments[0]);
    if (rate == 0) {
        command_say ("rate wants bytes a second from 1 to 1024GB, such as 32MB, not \"%s\"",
                     options->arguments[0]);
        return COMMAND_USAGE;
    }
    cw_reply_t reply = {0};
    cw_status_t status = cw_repair_rate (client, rate, &reply);
    cw_reply_clear (&reply);
    return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
}

#define WORKS                                                                             \
    "WORK is `transfers` (slots that are rebuilt, or move to or from the node), `hints` " \
    "(their delivery),\n"                                                                 \
    "`anti_entropy` or `all`. It acts on the one node that it reaches, so it takes one "  \
    "--node.\n"

const command_t command_pause = {
    .name = "pause",
    .synopsis = "WORK",
    .summary = "Has a node pause work in the background",
    .help = WORKS "What is paused stays so until `resume`, or\n"
                  "until the node restarts. Nothing is lost meanwhile, but replicas stay apart for "
                  "longer, and a slot\n"
                  "that is being rebuilt answers no reads.\n"
                  "\n"
                  "Example:\n"
                  "  cartwheel --node tcp://127.0.0.1:7401 pause anti_entropy\n",
    .least = 1,
    .most = 1,
    .single = true,
    .run = s_pause,
};

const command_t command_resume = {
    .name = "resume",
    .synopsis = "WORK",
    .summary = "Has a node go on with work in the background",
    .help = WORKS "Work that is not paused may be resumed.\n"
                  "\n"
                  "Example:\n"
                  "  cartwheel --node tcp://127.0.0.1:7401 resume all\n",
    .least = 1,
    .most = 1,
    .single = true,
    .run = s_resume,
};

const command_t command_rate = {
    .name = "rate",
    .synopsis = "SIZE",
    .summary = "Sets how fast a node may copy data while clients wait",
    .help =
        "SIZE is bytes a second, or a number with KB, MB or GB. It replaces the setting "
        "repair/rate until\n"
        "the node restarts. Set it at the node that receives slots or delivers hints. It acts on "
        "the one\n"
        "node that it reaches, so it takes one --node. `status --json` shows the present `rate`.\n"
        "\n"
        "Example:\n"
        "  cartwheel --node tcp://127.0.0.1:7401 rate 32MB\n",
    .least = 1,
    .most = 1,
    .single = true,
    .run = s_rate,
};
