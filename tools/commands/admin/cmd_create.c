/*  cmd_create.c - `cartwheel create`: tells a waiting node to found a new cluster. */
#include <poll.h>
#include <stdio.h>

#include "client/call.h"
#include "client/clock.h"
#include "tools/cli/command.h"
#include "tools/cli/local_secret.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/* A script may have started the node a moment ago. */
constexpr uint64_t LISTENS_WITHIN_MS = 10'000;
constexpr uint64_t ANSWERS_WITHIN_MS = 60'000;
constexpr uint64_t PAUSE_MS = 200;

/*  A node that cannot tell yet answers `unavailable`, and keeps no order. So this asks again. */
static cw_status_t s_ask (const options_t *options, cw_client_t *client)
{
    uint64_t began_ms = clock_now_ms ();
    for (bool said = false;; poll (NULL, 0, PAUSE_MS)) {
        cw_status_t status = answer_ask (NULL, client, "create", NULL);
        bool absent = status == CW_NO_NODE && !options_given (options, "--timeout") &&
                      !call_was_turned_away (client, status);
        uint64_t limit_ms = status == CW_UNAVAILABLE ? ANSWERS_WITHIN_MS
                            : absent                 ? LISTENS_WITHIN_MS
                                                     : 0;
        if (clock_now_ms () - began_ms >= limit_ms)
            return status;
        if (status == CW_UNAVAILABLE && !said)
            command_say ("waiting a few seconds for seeds, and for members of an old cluster");
        said |= status == CW_UNAVAILABLE;
    }
}

static void s_print (const status_reply_t *status, bool json)
{
    if (json) {
        print_json_line (json_pack ("{s:o,s:o,s:i}", "cluster", print_json_bytes (status->cluster),
                                    "node", print_json_bytes (status->node), "n", (int) status->n),
                         stdout, 2);
        return;
    }
    fputs ("created cluster ", stdout);
    print_escaped (stdout, status->cluster, false);
    if (status->n == 1)
        puts (", with one copy of each key");
    else
        printf (", with %u copies of each key: it needs %u nodes; for a single machine, run "
                "`cartwheel replicas 1`\n",
                (unsigned) status->n, (unsigned) status->n);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    cw_status_t status = s_ask (options, client);
    if (!options->certificate && call_was_turned_away (client, status)) {
        local_secret_say_missing (); /* No token can exist before the cluster does. */
        command_say ("a node with certificates needs --certificate and --server-key instead");
        return COMMAND_REFUSED;
    }
    if (status != CW_OK)
        return command_fail (client, status);
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    if (result == COMMAND_DONE)
        s_print (&answer.status, options->json);
    return result;
}

const command_t command_create = {
    .name = "create",
    .summary = "Create a new cluster",
    .help = "A new node that other machines can reach waits until a cluster contacts it, or until "
            "you run this command. Run the command once, on the first node. If cluster/seeds is "
            "set, use the first node in that list, and start all the seeds beforehand.\n\n"
            "Never put it into a boot script: after a lost disk or a late mount, it could create a "
            "second, empty cluster.\n\n"
            "Exits with 3 if the node is already in a cluster, knows of one with its name, or "
            "lacks the answer of a seed. Nothing is changed then.",
    .example = "  cartwheel create\n",
    .json = true,
    .single_node = true,
    .run = s_run,
};
