/*  cmd_compact.c - `cartwheel compact` and `scrub`, which make a node go through all of its pages.
 *
 *  The node answers at once and works on. The command asks for the progress until it is done.
 */
#include <poll.h>
#include <stdio.h>

#include "each_shard.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/progress_bar.h"

constexpr uint64_t PAUSE_MS = 100;
#define ALL_PERCENT 100u

/*  Polls the node until it is done. `percent` points into `answer`, which each poll replaces. */
static cw_status_t s_watch (answer_t *answer, cw_client_t *client, const char *op,
                            const uint8_t *percent, const char *unit, size_t total)
{
    request_t request = {0};
    GIVE_ADMIN (&request, watch, true);
    progress_bar_t bar;
    progress_bar_begin (&bar, unit, total);
    cw_status_t status = CW_OK;
    while (status == CW_OK) {
        progress_bar_show (&bar, total * *percent / ALL_PERCENT);
        if (*percent == ALL_PERCENT)
            break;
        poll (NULL, 0, PAUSE_MS);
        answer_clear (answer);
        status = command_poll (answer, client, op, &request);
    }
    progress_bar_break (&bar);
    return status;
}

static command_exit_t s_compact_one (const options_t *options, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "compact", NULL);
    if (result != COMMAND_DONE)
        return result;
    command_say ("waiting for the node to finish the compaction");
    cw_status_t status = s_watch (&answer, client, "compact", &answer.compact.percent,
                                  "compacted MB", (size_t) (answer.compact.before >> 20) + 1);
    if (status != CW_OK) {
        result = command_fail (client, status);
        if (status == CW_BAD_REQUEST)
            command_say ("the node restarted during the compaction; see its log");
        return result;
    }
    AUTO_FREE char *before = print_bytes (answer.compact.before),
                   *after = print_bytes (answer.compact.bytes);
    AUTO_FREE char *note = print_text (answer.compact.note, false);
    FILE *out = options->json ? stderr : stdout;
    fprintf (out, "the node's databases take %s; before, they took %s\n", after, before);
    if (*note)
        fprintf (out, "%s\n", note);
    return COMMAND_DONE;
}

static command_exit_t s_scrub_one (const options_t *options, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    const scrub_reply_t *scrub = &answer.scrub;
    command_exit_t result = command_ask (&answer, client, "scrub", NULL);
    if (result != COMMAND_DONE)
        return result;
    command_say ("waiting for the node to finish the scrub");
    cw_status_t status =
        s_watch (&answer, client, "scrub", &scrub->percent, "percent read", ALL_PERCENT);
    if (status != CW_OK) {
        command_fail (client, status);
        command_say ("the node may have found damage; see its log");
        return COMMAND_REFUSED;
    }
    AUTO_FREE char *size = print_bytes (scrub->bytes),
                   *pages = print_count (scrub->mended, "damaged page");
    FILE *out = options->json ? stderr : stdout;
    if (scrub->mended == 0)
        fprintf (out, "the node has read %s, and found no damage\n", size);
    else
        fprintf (out, "the node has read %s, and mended %s; check its disk\n", size, pages);
    return COMMAND_DONE;
}

static command_exit_t s_compact (const options_t *options, cw_client_t *client)
{
    return each_shard_run (options, client, s_compact_one);
}

static command_exit_t s_scrub (const options_t *options, cw_client_t *client)
{
    return each_shard_run (options, client, s_scrub_one);
}

const command_t command_compact = {
    .name = "compact",
    .summary = "Free the disk space of deleted keys",
    .help = "The node rewrites its databases while it serves requests, and continues if you "
            "interrupt the command. Give exactly one --node.\n\n"
            "A node compacts automatically when half its data is deleted. A deleted key takes "
            "about 310 bytes until its TTL or delete/grace has passed.\n\n"
            "The command also compresses or expands all records, as store/compression says.",
    .example = "  cartwheel --node tcp://127.0.0.1:7201 compact\n",
    .single_node = true,
    .run = s_compact,
};

const command_t command_scrub = {
    .name = "scrub",
    .summary = "Check a running node's disk for corrupt pages",
    .help = "The node reads all its pages while it serves requests, and continues if you interrupt "
            "the command. Give exactly one --node.\n\n"
            "A corrupt page is rewritten from memory if possible. Otherwise the node salvages its "
            "store, and the exit status is 3. The setting store/scrub schedules automatic scrubs.",
    .example = "  cartwheel --node tcp://127.0.0.1:7201 scrub\n",
    .single_node = true,
    .run = s_scrub,
};
