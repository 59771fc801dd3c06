/*  cmd_remove.c - `cartwheel remove NODE`: removes a dead member, and waits for the rebuild. */
#include <stdio.h>
#include <stdlib.h>

#include "safety_check.h"
#include "tools/cli/command.h"
#include "transfer_wait.h"
#include "tools/common/print.h"

static void s_print (const options_t *options, const transfer_wait_result_t *followed)
{
    const char *name = options->arguments[0];
    if (options->json) {
        char *text = print_text (bytes_text (name), true);
        json_t *document = json_object ();
        json_object_set_new (document, "removed", json_string (text));
        json_object_set_new (document, "members", json_integer ((json_int_t) followed->members));
        json_object_set_new (document, "seconds", json_real (followed->seconds));
        free (text);
        print_json_line (document, stdout, 2);
        return;
    }
    print_escaped (stdout, bytes_text (name), false);
    printf (" is removed, after %.1f s; %zu %s left\n", followed->seconds, followed->members,
            followed->members == 1 ? "member is" : "members are");
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    bool loses;
    command_exit_t result = safety_check_confirm (options, client, options->arguments[0], &loses);
    if (result != COMMAND_DONE)
        return result;
    cw_reply_t reply = {0};
    cw_status_t status = safety_check_remove (client, options->arguments[0], loses, &reply);
    cw_reply_clear (&reply);
    if (status != CW_OK)
        return command_fail (client, status);
    transfer_wait_result_t followed;
    result = transfer_wait_rebuild (options, client, &followed);
    if (result == COMMAND_DONE)
        s_print (options, &followed);
    else
        command_say ("it is removed all the same; `cartwheel status` shows how its slots are "
                     "rebuilt");
    return result;
}

const command_t command_remove = {
    .name = "remove",
    .synopsis = "[--lose-data] NODE",
    .summary = "Takes a dead node out of the cluster for good",
    .help = "NODE is the name of a member that does not answer and will not come back: its slots "
            "are rebuilt from the\n"
            "other owners by other members, and this follows that to its end. A node that is only "
            "away should be started\n"
            "again instead. What NODE alone had acknowledged (writes with w = 1) is lost with it. "
            "There is no way back:\n"
            "with its folder it is refused, and its name may join again only with an empty one. "
            "That is also how a\n"
            "machine is replaced: remove the old node, then start a new one. Asked again it is "
            "fine too.\n"
            "\n"
            "What that would put at risk is said first. Where data would be lost, or reads or "
            "writes refused, it asks at a\n"
            "terminal. Elsewhere it removes no member whose data nobody else has, without:\n"
            "\n"
            "  --lose-data  remove it although that loses data: its disk is gone for good\n"
            "\n"
            "Example:\n"
            "  cartwheel --node tcp://127.0.0.1:7101 remove node3\n",
    .least = 1,
    .most = 1,
    .json = true,
    .run = s_run,
};
