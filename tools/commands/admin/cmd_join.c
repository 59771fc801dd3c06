/*  cmd_join.c - `cartwheel join [--merge] [SEED]`: starts a join, and waits for its end. */
#include <inttypes.h>
#include <stdio.h>

#include "tools/cli/command.h"
#include "transfer_wait.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static void s_print_json (const status_reply_t *condition, const transfer_wait_result_t *followed)
{
    AUTO_FREE char *node = print_text (condition->node, true);
    AUTO_FREE char *cluster = print_text (condition->cluster, true);
    print_json_line (json_pack ("{s:s,s:s,s:I,s:I,s:f}", "node", node, "cluster", cluster,
                                "members", (json_int_t) followed->members, "slots",
                                (json_int_t) followed->slots, "seconds", followed->seconds),
                     stdout, 2);
}

/*  Prints the result after all slots have moved. */
static command_exit_t s_print (const options_t *options, cw_client_t *client,
                               const transfer_wait_result_t *followed)
{
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    if (result != COMMAND_DONE)
        return result;
    if (options->json)
        s_print_json (&answer.status, followed);
    else {
        print_escaped (stdout, answer.status.node, false);
        fputs (" is a member of ", stdout);
        print_escaped (stdout, answer.status.cluster, false);
        printf (", one of %zu, with %" PRIu64 " slots, after %.1f s\n", followed->members,
                followed->slots, followed->seconds);
    }
    return COMMAND_DONE;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    AUTO (cw_reply_clear) cw_reply_t reply = {0};
    const char *seed = options->count ? options->arguments[0] : NULL;
    cw_status_t status = options_given (options, "--merge") ? cw_merge (client, seed, &reply)
                                                            : cw_join (client, seed, &reply);
    if (status != CW_OK)
        return command_fail (client, status);
    transfer_wait_result_t followed;
    command_exit_t result = transfer_wait_join (options, client, &followed);
    if (result == COMMAND_DONE)
        return s_print (options, client, &followed);
    command_say ("the join continues in the background; `cartwheel status` shows its progress");
    return result;
}

static const option_t s_options[] = {
    {"--merge",
     .help = "move the node here from another cluster, with its data; never after a restore"},
    {0},
};

const command_t command_join = {
    .name = "join",
    .synopsis = "[SEED]",
    .summary = "Add a node to the cluster",
    .help =
        "Give the new node as the only --node. It must have been started with cluster/join = "
        "manual. SEED is any member's gossip endpoint, by default the new node's cluster/seeds. "
        "The command waits until the node has its data and all members are ready. It is safe to "
        "repeat. `cartwheel plan join` shows beforehand what would move.\n\n"
        "To merge two clusters of one name, use --merge on each node of one, in turn. If both have "
        "a key, conflict/policy applies. Never merge two clusters if one was filled from a backup "
        "or an export of the other: counts would double, and deleted keys would return. A merge "
        "cannot be undone, so first find your case in recovery.md.",
    .example = "  cartwheel --node tcp://127.0.0.1:7401 join tcp://127.0.0.1:7103\n",
    .options = s_options,
    .max_arguments = 1,
    .json = true,
    .single_node = true,
    .run = s_run,
};
