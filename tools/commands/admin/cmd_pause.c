/*  cmd_pause.c - `cartwheel pause`, `resume` and `rate`, for a node's background work. */
#include <string.h>

#include "actors/runtime/config/config_value.h"
#include "each_shard.h"
#include "tools/common/cleanup.h"

static bool s_check_work (const char *work)
{
    static const char *const words[] = {"transfers", "hints", "anti_entropy", "all"};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (strcmp (words[i], work) == 0)
            return true;
    command_say ("WORK must be transfers, hints, anti_entropy or all, not \"%s\"", work);
    return false;
}

static command_exit_t s_set (const options_t *options, cw_client_t *client, bool run)
{
    AUTO (cw_reply_clear) cw_reply_t reply = {0};
    cw_status_t status = cw_background (client, options->arguments[0], run, &reply);
    return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
}

static command_exit_t s_pause_one (const options_t *options, cw_client_t *client)
{
    return s_set (options, client, false);
}

static command_exit_t s_resume_one (const options_t *options, cw_client_t *client)
{
    return s_set (options, client, true);
}

/*  Returns the bytes a second, or 0 with a message. */
static uint64_t s_read_rate (const char *text)
{
    const config_table_row_t *row = config_table_row (config_table_find ("repair", "rate"));
    config_t config;
    char why[LIMIT_SENTENCE_BYTES];
    if (config_value_read (&config, row, text, "", why))
        return config.settings.repair_bytes;
    command_say ("the rate must be from 1 byte to 1024GB per second, such as 32MB, not \"%s\"",
                 text);
    return 0;
}

static command_exit_t s_rate_one (const options_t *options, cw_client_t *client)
{
    AUTO (cw_reply_clear) cw_reply_t reply = {0};
    cw_status_t status = cw_repair_rate (client, s_read_rate (options->arguments[0]), &reply);
    return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
}

static command_exit_t s_pause (const options_t *options, cw_client_t *client)
{
    if (!s_check_work (options->arguments[0]))
        return COMMAND_USAGE;
    return each_shard_run (options, client, s_pause_one);
}

static command_exit_t s_resume (const options_t *options, cw_client_t *client)
{
    if (!s_check_work (options->arguments[0]))
        return COMMAND_USAGE;
    return each_shard_run (options, client, s_resume_one);
}

static command_exit_t s_rate (const options_t *options, cw_client_t *client)
{
    if (s_read_rate (options->arguments[0]) == 0)
        return COMMAND_USAGE;
    return each_shard_run (options, client, s_rate_one);
}

const command_t command_pause = {
    .name = "pause",
    .synopsis = "WORK",
    .summary = "Pause background work on a node",
    .help =
        "WORK is `transfers` (moving data between nodes), `hints` (delivering writes that a "
        "node missed), `anti_entropy` (comparing and repairing replicas) or `all`. Give "
        "exactly one --node.\n\n"
        "The work stays paused until `cartwheel resume all` or a restart of the node. No data is "
        "lost, but replicas stay out of date for longer. A replica whose rebuild is paused "
        "serves no reads.",
    .example = "  cartwheel --node tcp://127.0.0.1:7401 pause anti_entropy\n",
    .completions = "transfers hints anti_entropy all",
    .min_arguments = 1,
    .max_arguments = 1,
    .single_node = true,
    .run = s_pause,
};

const command_t command_resume = {
    .name = "resume",
    .synopsis = "WORK",
    .summary = "Resume background work on a node",
    .help = "WORK is as for `cartwheel pause`. It is not an error if the work is not paused. Give "
            "exactly one --node.",
    .example = "  cartwheel --node tcp://127.0.0.1:7401 resume all\n",
    .completions = "transfers hints anti_entropy all",
    .min_arguments = 1,
    .max_arguments = 1,
    .single_node = true,
    .run = s_resume,
};

const command_t command_rate = {
    .name = "rate",
    .synopsis = "SIZE",
    .summary = "Limit how fast a busy node copies data",
    .help = "SIZE is in bytes per second, and may end in KB, MB or GB. It overrides the setting "
            "repair/rate until the node restarts. It applies to incoming transfers and outgoing "
            "hints. Give exactly one --node. `cartwheel "
            "status --json` shows the current `rate`.",
    .example = "  cartwheel --node tcp://127.0.0.1:7401 rate 8MB\n",
    .min_arguments = 1,
    .max_arguments = 1,
    .single_node = true,
    .run = s_rate,
};
