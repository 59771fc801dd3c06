/*  cmd_scrub.c - `cartwheel scrub`: a node reads all its pages, to find damage.
 *
 *  The node answers at once and works on. The command asks for the progress until it is done.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/admin.h"
#include "tools/cli/command.h"
#include "tools/common/print.h"
#include "tools/common/progress_bar.h"

#define PAUSE_MS 100
#define ALL_PERCENT 100u

/*  `scrub` gets the numbers of the reply. */
static cw_status_t s_ask (cw_client_t *client, bool watch, scrub_reply_t *scrub,
                          command_exit_t *result)
{
    request_t request = {0};
    cw_reply_t reply = {0};
    GIVE (request, &request, watch, watch);
    cw_status_t status = admin_ask (client, "scrub", &request, &reply);
    *result = command_decode (client, status, &reply, &scrub_reply_schema, scrub);
    cw_reply_clear (&reply);
    return status;
}

static void s_print (const scrub_reply_t *scrub, bool json)
{
    char *size = print_bytes (scrub->bytes), *pages = print_count (scrub->mended, "damaged page");
    FILE *out = json ? stderr : stdout;
    if (scrub->mended == 0)
        fprintf (out, "the node has read %s, and found no damage\n", size);
    else
        fprintf (out, "the node has read %s, and mended %s; check its disk\n", size, pages);
    free (size);
    free (pages);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    scrub_reply_t scrub;
    command_exit_t result;
    if (s_ask (client, false, &scrub, &result) == CW_BAD_REQUEST)
        command_say ("scrub requires a node of release 0.6.0 or later; upgrade the node");
    if (result != COMMAND_DONE)
        return result;
    progress_bar_t bar = {0};
    progress_bar_begin (&bar, "percent read", ALL_PERCENT);
    command_say ("waiting for the node to finish the scrub");
    while (result == COMMAND_DONE && scrub.percent < ALL_PERCENT) {
        progress_bar_show (&bar, scrub.percent);
        poll (NULL, 0, PAUSE_MS);
        s_ask (client, true, &scrub, &result);
    }
    progress_bar_break (&bar);
    if (result != COMMAND_DONE) {
        command_say ("the node may have found damage; see its log");
        return COMMAND_REFUSED;
    }
    s_print (&scrub, options->json);
    return COMMAND_DONE;
}

const command_t command_scrub = {
    .name = "scrub",
    .summary = "Check a running node's disk for damaged pages",
    .help = "The node reads all its pages while it serves requests, and continues if you "
            "interrupt the command. Give exactly one --node.\n\n"
            "The node rewrites a damaged page from memory if it can. Otherwise it salvages its "
            "store, and the command exits with 3. A node also scrubs after each start, and then "
            "weekly (the setting store/scrub).",
    .example = "  cartwheel --node tcp://127.0.0.1:7201 scrub\n",
    .single = true,
    .run = s_run,
};
