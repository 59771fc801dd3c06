/*  cmd_compact.c - `cartwheel compact`: a node gives back the space of deleted keys.
 *
 *  The node answers at once and works on. The command asks for the progress until it is done.
 */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "tools/cli/command.h"
#include "tools/common/print.h"
#include "tools/common/progress_bar.h"

#define PAUSE_NS 100000000L
#define ALL_PERCENT 100u

static void s_print (const compact_reply_t *compacted, bool json)
{
    char *before = print_bytes (compacted->before), *after = print_bytes (compacted->bytes);
    fprintf (json ? stderr : stdout, "the node's databases take %s; before, they took %s\n", after,
             before);
    free (before);
    free (after);
}

/*  Shows the progress until the node is done. Returns the status of the last reply. */
static cw_status_t s_watch (cw_client_t *client, cw_reply_t *reply)
{
    cw_status_t status = CW_OK;
    progress_bar_t bar = {0};
    compact_reply_t compacted;
    while (status == CW_OK &&
           codec_decode (&compact_reply_schema, bytes_view (reply->data, reply->size), &compacted,
                         NULL) == 0) {
        unsigned percent = compacted.percent;
        if (bar.total == 0) {
            progress_bar_begin (&bar, "compacted MB", (size_t) (compacted.before >> 20) + 1);
            command_say ("waiting for the node to finish the compaction");
        }
        codec_clear (&compact_reply_schema, &compacted);
        progress_bar_show (&bar, bar.total * percent / ALL_PERCENT);
        if (percent == ALL_PERCENT)
            break;
        nanosleep (&(struct timespec){.tv_nsec = PAUSE_NS}, NULL);
        status = cw_compact (client, true, reply);
    }
    progress_bar_break (&bar);
    return status;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    cw_reply_t reply = {0};
    cw_status_t status = cw_compact (client, false, &reply);
    bool begun = status == CW_OK;
    if (begun)
        status = s_watch (client, &reply);
    compact_reply_t compacted;
    command_exit_t result =
        command_decode (client, status, &reply, &compact_reply_schema, &compacted);
    if (result == COMMAND_DONE) {
        s_print (&compacted, options->json);
        codec_clear (&compact_reply_schema, &compacted);
    } else if (!begun && status == CW_BAD_REQUEST)
        command_say ("compact requires a node of release 0.5.0 or later; upgrade the node");
    else if (status == CW_BAD_REQUEST)
        command_say ("the node restarted during the compaction; see its log");
    cw_reply_clear (&reply);
    return result;
}

const command_t command_compact = {
    .name = "compact",
    .summary = "Free the disk space of deleted keys",
    .help = "The node rewrites its databases while it serves requests, and continues if you "
            "interrupt the command. Give exactly one --node.\n\n"
            "A node also compacts automatically when half of its data is deleted. A deleted key "
            "takes about 100 bytes until the time in the setting delete/grace has passed.",
    .example = "  cartwheel --node tcp://127.0.0.1:7201 compact\n",
    .single = true,
    .run = s_run,
};
