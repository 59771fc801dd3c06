/*  cmd_remove.c - `cartwheel remove NODE`: removes a dead member, and waits for the rebuild. */
#include <stdio.h>
#include <string.h>

#include "safety_check.h"
#include "client/call.h"
#include "tools/cli/command.h"
#include "transfer_wait.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static void s_print (const options_t *options, const transfer_wait_result_t *followed)
{
    const char *name = options->arguments[0];
    if (options->json) {
        AUTO_FREE char *text = print_text (bytes_text (name), true);
        json_t *document = json_object ();
        json_object_set_new (document, "removed", json_string (text));
        json_object_set_new (document, "members", json_integer ((json_int_t) followed->members));
        json_object_set_new (document, "seconds", json_real (followed->seconds));
        print_json_line (document, stdout, 2);
        return;
    }
    print_escaped (stdout, bytes_text (name), false);
    printf (" is removed, after %.1f s; %zu %s left\n", followed->seconds, followed->members,
            followed->members == 1 ? "member is" : "members are");
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    bool loses = options_given (options, "--lose-data");
    command_exit_t result = safety_check_confirm (options, client, options->arguments[0], &loses);
    if (result != COMMAND_DONE)
        return result;
    AUTO (cw_reply_clear) cw_reply_t reply = {0};
    cw_status_t status = safety_check_remove (client, options->arguments[0], loses, &reply);
    if (status != CW_OK) {
        result = command_fail (client, status);
        if (call_reason (client) == REASON_NO_SUCH_MEMBER)
            command_say ("`remove` is for nodes; to delete a key, use `cartwheel delete KEY`");
        return result;
    }
    transfer_wait_result_t followed;
    result = transfer_wait_rebuild (options, client, &followed);
    if (result == COMMAND_DONE)
        s_print (options, &followed);
    else
        command_say ("the node is removed, and its data is being rebuilt in the background; "
                     "`cartwheel status` shows the progress");
    return result;
}

static const option_t s_options[] = {
    {"--lose-data", .help = "remove the node even if it may have the last copy of a write"},
    {0},
};

const command_t command_remove = {
    .name = "remove",
    .synopsis = "NODE",
    .summary = "Remove a dead node from the cluster permanently",
    .help = "Remove a member only if it will never return; otherwise restart it. The other members "
            "rebuild its data from their replicas, and the command waits for that. Writes that "
            "only NODE stored (w = 1) are lost. The command is safe to repeat, but cannot be "
            "undone: NODE may join again only with an empty data directory. A replacement with a "
            "new name may start first, but stays `joining` until NODE is removed. NODE goes with "
            "all its shards. After `cartwheel spread`, the name of a machine with several nodes "
            "stands for all of them.\n\n"
            "If data would be lost, or reads or writes would fail, the command warns, and at a "
            "terminal asks for confirmation. In a script, a removal that loses data requires "
            "--lose-data.",
    .example = "  cartwheel --node tcp://127.0.0.1:7101 remove node3\n",
    .options = s_options,
    .min_arguments = 1,
    .max_arguments = 1,
    .json = true,
    .run = s_run,
};
