/*  cmd_spread.c - `cartwheel spread`: puts the replicas of each key on different machines. */
#include <inttypes.h>
#include <stdio.h>

#include "room_check.h"
#include "tools/cli/command.h"
#include "tools/cli/node_view.h"
#include "transfer_wait.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static command_exit_t s_begin (const options_t *options, cw_client_t *client)
{
    request_t change = {0};
    GIVE_ADMIN (&change, spread, true);
    if (!room_check_passes (options, client, &change))
        return COMMAND_REFUSED;
    return command_ask (NULL, client, "spread", NULL);
}

static command_exit_t s_show (const options_t *options, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    if (result != COMMAND_DONE)
        return result;
    size_t machines = node_view_count_machines (&answer.status);
    if (options->json)
        print_json_line (json_pack ("{s:b, s:I, s:I}", "spread", true, "machines",
                                    (json_int_t) machines, "crowded",
                                    (json_int_t) answer.status.machines.crowded),
                         stdout, 2);
    else
        printf ("replicas are spread over %zu machine%s\n", machines, machines == 1 ? "" : "s");
    if (answer.status.machines.crowded > 0)
        command_say ("warning: %" PRIu64
                     " partitions keep several replicas on one machine, because "
                     "zones come first; give the nodes of a machine one zone",
                     answer.status.machines.crowded);
    return COMMAND_DONE;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    command_exit_t result = s_begin (options, client);
    if (result != COMMAND_DONE)
        return result;
    result = transfer_wait_spread (options, client);
    if (result == COMMAND_DONE)
        return s_show (options, client);
    command_say ("slots go on moving in the background; `cartwheel status` shows the progress");
    return result;
}

static const option_t s_options[] = {
    {ROOM_CHECK_OPTION, .help = ROOM_CHECK_HELP},
    {0},
};

const command_t command_spread = {
    .name = "spread",
    .summary = "Keep the copies of each key on different machines",
    .help = "Use it if several nodes have the same node/machine. Only replicas that share a "
            "machine move, while clients go on; `cartwheel plan spread` shows how many. A machine "
            "then counts once for w.\n\n"
            "The command is safe to interrupt and to repeat, but cannot be undone. Exits with 3 if "
            "a member is down, or if a disk is too small.",
    .example = "  cartwheel spread\n",
    .options = s_options,
    .json = true,
    .run = s_run,
};
