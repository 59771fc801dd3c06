/*  cmd_leave.c - `cartwheel leave`: tells the node to leave, and waits until it has left. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "room_check.h"
#include "safety_check.h"
#include "tools/cli/command.h"
#include "tools/cli/node_view.h"
#include "transfer_progress.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

constexpr uint64_t LEAVE_LOOK_MS = 200;

typedef struct {
    transfer_progress_t progress;
    bool left;      /* the node has left */
    bool stays;     /* the leave was called off, or all members were told to leave */
    bool starting;  /* the node lists no members, so it may still have all its data */
    size_t members; /* without it */
} leaving_t;

/*  Returns why nothing moves, and the remedy. The caller frees the line. */
static char *s_explain (const status_reply_t *condition)
{
    size_t away = 0, full = 0;
    for (size_t i = 0; i < condition->members.count; i++) {
        const member_status_t *member = &condition->members.items[i];
        away += !member->reachable;
        full += (member->disk_full || member->disk_low) && member != node_view_own (condition);
    }
    if (away > 0)
        return print_format ("the leave is stalled, because members are down (%zu). "
                             "Start them, or remove those that will never return",
                             away);
    if (full > 0)
        return print_format ("the leave is stalled, because members lack disk space (%zu). "
                             "Free some space, or run `cartwheel leave --cancel`",
                             full);
    for (size_t i = 0; i < condition->paused.count; i++)
        if (bytes_equal (condition->paused.items[i].name, bytes_text ("transfers")))
            return print_format ("the leave is stalled, because transfers are paused on this node. "
                                 "Run `cartwheel resume transfers` on it");
    if (condition->regions.count > 1 && condition->steps > 0)
        return print_format ("the leave is stalled, because a change of n has not ended. If a "
                             "region has fewer nodes than replicas, add nodes, or lower its n");
    return print_format ("the leave is stalled: %" PRIu64 " hints and %" PRIu64
                         " keys are still on this node; run `cartwheel status` on the other nodes "
                         "to see why",
                         condition->hints, condition->keys);
}

static void s_complain (leaving_t *leaving, const status_reply_t *condition)
{
    AUTO_FREE char *line = s_explain (condition);
    transfer_progress_say (&leaving->progress, line);
}

/*  Polls the node once. */
static command_exit_t s_look (leaving_t *leaving, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    cw_status_t status = command_poll (&answer, client, "status", NULL);
    if (status != CW_OK)
        return command_fail (client, status);
    /* A node that has left goes on listing itself, and only that row proves the end. */
    const member_status_t *own = node_view_own (&answer.status);
    if (own == NULL && !leaving->starting)
        transfer_progress_say (&leaving->progress,
                               "the node has restarted, and has not left yet; waiting for it");
    leaving->starting = own == NULL;
    if (own == NULL)
        return COMMAND_DONE;
    leaving->left = bytes_equal (own->state, bytes_text ("left"));
    leaving->stays = bytes_equal (own->state, bytes_text ("up"));
    leaving->members = node_view_count_nodes (&answer.status) - 1;
    if (!leaving->left && !leaving->stays &&
        transfer_progress_show (&leaving->progress,
                                (reading_t){.slots = node_view_sum (&answer.status, own).slots,
                                            .moving_slots = answer.status.transfers.count,
                                            .keys = answer.status.keys,
                                            .ring_version = answer.status.version}))
        s_complain (leaving, &answer.status);
    return COMMAND_DONE;
}

static command_exit_t s_cancel (const options_t *options, cw_client_t *client)
{
    request_t request = {0};
    GIVE_ADMIN (&request, cancel, true);
    cw_status_t status = answer_ask (NULL, client, "leave", &request);
    if (status != CW_OK)
        return command_fail (client, status);
    if (options->json)
        print_json_line (json_pack ("{s:b}", "left", false), stdout, 2);
    else
        puts ("it stays a member; slots that it has given away come back in the background");
    return COMMAND_DONE;
}

/*  A node leaves with all its shards, and the first one leads them. */
static command_exit_t s_check_shard (cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    cw_status_t status = command_ask_members (&answer, client);
    if (status != CW_OK)
        return command_fail (client, status);
    command_exit_t result = COMMAND_DONE;
    const member_status_t *own = node_view_own (&answer.status);
    for (size_t i = 0; own != NULL && i < answer.status.members.count; i++) {
        const member_status_t *first = &answer.status.members.items[i];
        if (!bytes_equal (first->name, own->shard_of))
            continue;
        AUTO_FREE char *name = print_word (first->name), *endpoint = print_word (first->client);
        command_say ("this is a shard of %s: for the whole node, use --node %s; for fewer shards, "
                     "lower node/shards and restart it",
                     name, endpoint);
        result = COMMAND_REFUSED;
    }
    return result;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    if (options_given (options, "--cancel"))
        return s_cancel (options, client);
    bool loses = false;
    command_exit_t result = s_check_shard (client);
    if (result == COMMAND_DONE)
        result = safety_check_confirm (options, client, NULL, &loses);
    if (result != COMMAND_DONE)
        return result;
    if (!room_check_passes (options, client, NULL))
        return COMMAND_REFUSED;
    result = command_ask (NULL, client, "leave", NULL);
    if (result != COMMAND_DONE)
        return result;
    leaving_t leaving = {0};
    transfer_progress_begin (&leaving.progress, "leaving");
    while ((result = s_look (&leaving, client)) == COMMAND_DONE && !leaving.left && !leaving.stays)
        nanosleep (&(struct timespec){.tv_nsec = LEAVE_LOOK_MS * 1000000L}, NULL);
    if (leaving.left)
        transfer_progress_complete (&leaving.progress);
    transfer_progress_end (&leaving.progress);
    if (result != COMMAND_DONE) {
        command_say (
            "the node continues to leave in the background; `cartwheel status` shows its progress");
        return result;
    }
    if (leaving.stays) {
        command_say ("this node stays and keeps the data: the leave was called off, or it is the "
                     "last member and needs another node before it leaves");
        return COMMAND_REFUSED;
    }
    if (options->json) {
        json_t *document = json_object ();
        json_object_set_new (document, "left", json_true ());
        json_object_set_new (document, "members", json_integer ((json_int_t) leaving.members));
        print_json_line (document, stdout, 2);
    } else
        printf ("it has left the cluster, and can be stopped; %zu %s\n", leaving.members,
                leaving.members == 1 ? "member remains" : "members remain");
    return COMMAND_DONE;
}

static const option_t s_options[] = {
    {"--cancel", .help = "call off a leave that has not ended"},
    {ROOM_CHECK_OPTION, .help = ROOM_CHECK_HELP},
    {0},
};

const command_t command_leave = {
    .name = "leave",
    .summary = "Move a node's data away and take it out of the cluster",
    .help = "Give the leaving node as the only --node. It keeps serving requests while it hands "
            "over its data. When the command ends, stop the node. The command is safe to repeat. "
            "The node may join again with an empty data directory.\n\n"
            "If reads or writes would fail without the node, the command warns, and at a terminal "
            "asks for confirmation. If another member lacks the disk space, the exit status is 3.",
    .example = "  cartwheel --node tcp://127.0.0.1:7401 leave\n",
    .options = s_options,
    .json = true,
    .single_node = true,
    .run = s_run,
};
