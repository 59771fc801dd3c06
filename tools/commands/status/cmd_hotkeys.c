/*  cmd_hotkeys.c - `cartwheel hotkeys`: the busiest and the largest keys. */
#include "tools/cli/command.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "key_ranking.h"
#include "tools/cli/broadcast.h"

static void s_show (const options_t *options, const status_reply_t *view)
{
    AUTO (replies_clear) replies_t replies = broadcast (options, view, "stats");
    AUTO (key_ranking_clear)
    key_ranking_t ranking = key_ranking_merge (&replies, KEY_RANKING_COUNT);
    if (ranking.nodes < view->members.count)
        command_say ("some members do not answer; their requests are missing");
    if (options->json)
        print_json_line (key_ranking_json (&ranking), stdout, 2);
    else {
        printf ("These keys are from the recent requests to %zu of %zu nodes.\n", ranking.nodes,
                view->members.count);
        if (ranking.busiest.count == 0)
            puts ("No key is busy.");
        key_ranking_print (&ranking, 0, stdout);
    }
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    if (options->certificate && answer_ask (NULL, client, "stats", NULL) == CW_FORBIDDEN)
        return command_fail (client, CW_FORBIDDEN);
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    if (result == COMMAND_DONE)
        s_show (options, &answer.status);
    return result;
}

const command_t command_hotkeys = {
    .name = "hotkeys",
    .summary = "Show the busiest and the largest keys",
    .help = "Rates are sampled over the last 20 seconds. Sizes include all fields and versions, "
            "and are of keys read or written in the last hour.",
    .example = "  cartwheel hotkeys --json\n",
    .json = true,
    .run = s_run,
};
