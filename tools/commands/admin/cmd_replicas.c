/*  cmd_replicas.c - `cartwheel replicas`: shows n, or changes it and waits for the copies. */
#include <inttypes.h>
#include <stdio.h>

#include "client/answer.h"
#include "tools/cli/broadcast.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/commands/status/catch_up.h"
#include "replicas_request.h"
#include "room_check.h"
#include "transfer_wait.h"

/*  Adds `regions`, and the names of those that vote on conditional writes. */
static void s_add_regions (json_t *json, const status_reply_t *status)
{
    json_t *regions = json_array ();
    json_auto_t *voters = json_array ();
    for (size_t i = 0; i < status->regions.count; i++) {
        const region_status_t *region = &status->regions.items[i];
        json_array_append_new (
            regions, json_pack ("{s:o,s:i,s:i}", "name", print_json_bytes (region->name), "n",
                                (int) region->n, "replicas", (int) region->replicas));
        if (region->votes)
            json_array_append_new (voters, print_json_bytes (region->name));
    }
    json_object_set_new (json, "regions", regions);
    if (HAS (region_status, status->regions.items, votes))
        json_object_set (json, "voters", voters);
}

static bool s_only_shows (const options_t *options)
{
    return options->count == 0 && !options_given (options, "--deciding");
}

/*  After a change the members are not asked, because some have yet to learn that it has ended. */
static char *s_summary (const options_t *options, const status_reply_t *status)
{
    AUTO (replies_clear) replies_t replies = {0};
    if (s_only_shows (options) && catch_up_needs_members (status))
        replies = broadcast_status (options, status, BROADCAST_BRIEF_MS);
    return catch_up_summary (status, &replies);
}

static void s_print (const options_t *options, const status_reply_t *status)
{
    uint32_t wanted = HAS (status_reply, status, replicas) ? status->replicas : status->n;
    if (options->json) {
        json_t *json = json_pack ("{s:i,s:i,s:i,s:i,s:I}", "n", (int) status->n, "r",
                                  (int) status->r, "w", (int) status->w, "replicas", (int) wanted,
                                  "steps", (json_int_t) status->steps);
        if (status->regions.count > 0)
            s_add_regions (json, status);
        print_json_line (json, stdout, 2);
        return;
    }
    AUTO_FREE char *summary = s_summary (options, status);
    for (size_t i = 0; i < status->regions.count; i++) {
        print_escaped (stdout, status->regions.items[i].name, false);
        printf ("=%" PRIu32 "%s", status->regions.items[i].n,
                i + 1 < status->regions.count ? " " : "; for local requests here, ");
    }
    printf ("n = %" PRIu32 ", r = %" PRIu32 ", w = %" PRIu32, status->n, status->r, status->w);
    health_note_replicas (stdout, status);
    printf ("\n%s\n", summary);
}

static command_exit_t s_show (const options_t *options, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    if (result == COMMAND_DONE)
        s_print (options, &answer.status);
    return result;
}

static const char *s_check (const options_t *options)
{
    return replicas_request_check (options, 0);
}

static command_exit_t s_change (const options_t *options, cw_client_t *client,
                                const request_t *request)
{
    cw_status_t status = replicas_request_admit (client, request, true);
    if (status != CW_OK)
        return command_fail (client, status);
    if (!room_check_passes (options, client, request))
        return COMMAND_REFUSED;
    status = answer_ask (NULL, client, "replicas", request);
    return status == CW_OK ? transfer_wait_replicas (options, client, request)
                           : command_fail (client, status);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    if (s_only_shows (options))
        return s_show (options, client);
    AUTO (request_clear) request_t request = {0};
    replicas_request_read (&request, options, 0);
    command_exit_t result = s_change (options, client, &request);
    if (result == COMMAND_LATE)
        command_say ("the change may go on without this command; repeat it to see the progress");
    return result == COMMAND_DONE ? s_show (options, client) : result;
}

static const option_t s_options[] = {
    {"--deciding", "REGION", .help = "the primary of two regions"},
    {ROOM_CHECK_OPTION, .help = ROOM_CHECK_HELP},
    {0},
};

const command_t command_replicas = {
    .name = "replicas",
    .synopsis = "[N | REGION=N ...]",
    .summary = "Show or change the number of copies of each key",
    .help = "With N, from 1 to 7, the cluster adds or drops copies while clients go on. The quorum "
            "w becomes a majority, and r half of N, rounded up. The command waits until each key "
            "has N copies, even while a member is down. It is safe to interrupt and to repeat.\n\n"
            "If nodes set node/region, REGION=N gives a region N copies, or empties it with 0. "
            "With several regions, N is at most 3. Other regions keep their copies. A plain N is "
            "for each region that has copies.\n\n"
            "Conditional writes (locks) go on in any two of three regions. Of two regions they "
            "need the primary: that with more copies, or that of --deciding.\n\n"
            "Exits with 3 if there are fewer than N members, a disk is too small, a region is cut "
            "off, or another operator's number has won.",
    .example = "  cartwheel replicas 3\n",
    .options = s_options,
    .max_arguments = LIMIT_REGIONS,
    .json = true,
    .check = s_check,
    .run = s_run,
};
