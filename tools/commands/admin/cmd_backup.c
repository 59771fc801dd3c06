/*  cmd_backup.c - `cartwheel backup FOLDER`: a node copies its data folder while it serves.
 *
 *  A backup may outlast a request's time-out. The command repeats the request until the node
 *  reports the outcome.
 */
#include <stdio.h>
#include <unistd.h>

#include "tools/cli/command.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/*  Resolves a relative path against this program's working folder, which is not the node's. */
static char *s_absolute (const char *folder)
{
    AUTO_FREE char *here = *folder == '/' ? NULL : getcwd (NULL, 0);
    return here ? print_format ("%s/%s", here, folder) : print_format ("%s", folder);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    AUTO_FREE char *folder = s_absolute (options->arguments[0]);
    AUTO (cw_reply_clear) cw_reply_t reply = {0};
    cw_status_t status = cw_backup (client, folder, &reply);
    if (status == CW_TIMEOUT)
        command_say ("waiting for the node to finish the backup");
    while (status == CW_TIMEOUT && command_poll (NULL, client, "ping", NULL) == CW_OK)
        status = cw_backup (client, folder, &reply);
    backup_reply_t copied;
    command_exit_t result = command_decode (client, status, &reply, &backup_reply_schema, &copied);
    if (result != COMMAND_DONE)
        return result;
    AUTO_FREE char *size = print_bytes (copied.bytes), *word = print_word (bytes_text (folder));
    fprintf (options->json ? stderr : stdout,
             "%s are in %s on the node's machine; to check the backup, run `cartwheeld "
             "--verify %s` there\n",
             size, word, word);
    codec_clear (&backup_reply_schema, &copied);
    return COMMAND_DONE;
}

const command_t command_backup = {
    .name = "backup",
    .synopsis = "DIRECTORY",
    .summary = "Copy a running node's data directory",
    .help = "To back up a cluster, use `cartwheel export --follow` instead; see backups.md.\n\n"
            "DIRECTORY is on the node's machine. It must be empty or not exist, and the node's "
            "user must be able to create it. Give exactly one --node.\n\n"
            "To restore, stop the node, move its data directory aside, put the copy there, and "
            "start it. If other members have later writes of the node, it quarantines the copy and "
            "fetches its data from them.",
    .example = "  cartwheel --node tcp://127.0.0.1:7201 backup /var/backups/node2-monday\n",
    .completions = COMMAND_FILES,
    .min_arguments = 1,
    .max_arguments = 1,
    .single_node = true,
    .run = s_run,
};
