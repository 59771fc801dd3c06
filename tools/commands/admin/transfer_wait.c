/*  transfer_wait.c - see transfer_wait.h. */
#include "transfer_wait.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "replicas_request.h"
#include "tools/cli/node_view.h"
#include "tools/cli/region_report.h"
#include "tools/cli/broadcast.h"
#include "tools/cli/vote_report.h"

constexpr uint64_t LOOK_MS = 200;
constexpr uint64_t AWAY_S = 120; /* a change of n is watched so long without the connected node */
constexpr uint64_t SPREAD_S = 3; /* a number that no member has reported for so long has lost */
/*  A member that is silent this long is not asked again. The nodes find a dead one down sooner. */
constexpr uint64_t SILENT_MS = 8'000;

/*  The result of polling all members once. */
typedef struct {
    size_t members;
    uint64_t slots; /* of the connected node */
    reading_t reading;
    bool complete;
    bool unasked;      /* a reachable member was left out */
    char *missing;     /* names of members that do not answer, "node2, node3" */
    char *obstacle;    /* the first thing that the change waits for, or NULL */
    bool holds;        /* a member aims at the wanted n */
    uint32_t replicas; /* the aim of the connected node */
} outlook_t;

typedef struct {
    broadcast_t all;
    transfer_progress_t progress;
    bool own;                /* only slots that move to the connected node count */
    bool planned;            /* slots that have not begun to move count too */
    const request_t *wanted; /* of a change of n; else NULL */
    bytes_t cluster_id;      /* owned; from the first answer that has one */
} transfer_wait_t;

static void s_clear_outlook (outlook_t *outlook)
{
    free (outlook->missing);
    free (outlook->obstacle);
}

static void s_close (transfer_wait_t *self)
{
    transfer_progress_end (&self->progress);
    broadcast_clear (&self->all);
    bytes_clear (&self->cluster_id);
}

static void s_obstruct (outlook_t *outlook, bytes_t node, const char *why)
{
    if (outlook->obstacle == NULL)
        outlook->obstacle =
            print_format ("waiting for %.*s, %s", (int) node.size, (const char *) node.data, why);
}

static void s_add_steps (const request_t *wanted, outlook_t *outlook,
                         const status_reply_t *condition)
{
    bool holds = replicas_request_holds (wanted, condition);
    outlook->holds |= holds;
    uint64_t steps =
        condition->steps + (vote_report_changes (condition) ? condition->unsettled : 0);
    outlook->complete = outlook->complete && holds && steps == 0;
    if (holds && steps > outlook->reading.slots)
        outlook->reading.slots = steps;
    /* An unreachable region may have accepted a conflicting change of n. */
    for (size_t i = 0; i < condition->regions.count; i++)
        outlook->complete &= !region_report_is_away (&condition->regions.items[i]);
    for (size_t i = 0; i < condition->paused.count; i++)
        if (bytes_equal (condition->paused.items[i].name, bytes_text ("transfers")))
            s_obstruct (outlook, condition->node,
                        "where transfers are paused: run `cartwheel resume transfers` on it");
}

static void s_add (transfer_wait_t *self, outlook_t *outlook, const status_reply_t *condition)
{
    if (self->wanted != NULL)
        s_add_steps (self->wanted, outlook, condition);
    outlook->reading.moving_slots += condition->transfers.count;
    outlook->reading.keys += self->own ? 0 : condition->keys;
    outlook->complete = outlook->complete && condition->ready && condition->transfers.count == 0 &&
                        condition->version == outlook->reading.ring_version;
}

/*  Adds the transfers that each other member reports, unless it is down or stays silent. */
static void s_ask_others (transfer_wait_t *self, const status_reply_t *view, outlook_t *outlook)
{
    uint64_t now_ms = clock_now_ms ();
    broadcast_update (&self->all, view, true);
    for (size_t i = 0; i < self->all.count; i++) {
        callee_t *member = self->all.members[i];
        member->skipped |= bytes_equal (view->members.items[i].name, view->node);
        if (member->skipped)
            member->silent_ms = 0;
        else if (member->silent_ms > 0 && now_ms > member->silent_ms + SILENT_MS) {
            member->skipped = outlook->unasked = true;
            outlook->reading.moving_slots += view->members.items[i].rebuilding;
            outlook->complete &= view->members.items[i].rebuilding == 0;
        }
    }
    broadcast_run (&self->all, "status", BROADCAST_BRIEF_MS);
    for (size_t i = 0; i < self->all.count; i++) {
        callee_t *member = self->all.members[i];
        const status_reply_t *own = &member->contact.answer.status;
        /* Another node may have the member's address. */
        if (member->answered && bytes_equal (own->node, bytes_text (member->name))) {
            member->silent_ms = 0;
            s_add (self, outlook, own);
        } else if (!member->skipped) {
            member->silent_ms = member->silent_ms ? member->silent_ms : now_ms;
            outlook->complete = false;
        }
    }
}

/*  Adds the slots that have yet to move, by the ring of the connected node. */
static void s_add_moves (cw_client_t *client, outlook_t *outlook)
{
    AUTO (answer_clear) answer_t answer = {0};
    outlook->complete &=
        answer_ask (&answer, client, "plan", NULL) == CW_OK && answer.plan.moves == 0;
    outlook->reading.slots += answer.plan.moves;
}

static void s_miss (outlook_t *outlook, bytes_t name)
{
    AUTO_FREE char *text = print_text (name, false);
    print_append (&outlook->missing, "%s%s", outlook->missing[0] != 0 ? ", " : "", text);
    s_obstruct (outlook, name, "which is down: start it, or remove it if it will never return");
}

/*  The slots that the node still lacks according to its weight. Zones may give it fewer. */
static uint64_t s_lacking (const status_reply_t *condition, uint64_t slots)
{
    double all = 0, weights = 0, own = 0;
    bytes_t region = region_report_own (condition);
    for (size_t i = 0; i < condition->members.count; i++) {
        const member_status_t *fellow = &condition->members.items[i];
        if (!bytes_equal (fellow->region, region))
            continue;
        all += (double) fellow->slots;
        weights += fellow->shard_of.size == 0 ? fellow->weight : 0;
        if (bytes_equal (fellow->name, condition->node))
            own = fellow->weight;
    }
    double share = weights > 0 ? all * own / weights : 0;
    return share > (double) slots ? (uint64_t) share - slots : 0;
}

/*  A node that restarts without its volume may found a cluster of its own, where nothing is left to
 *  move. Only a join changes the node's cluster on purpose. */
static bool s_has_changed_cluster (transfer_wait_t *self, const status_reply_t *view)
{
    if (self->own || view->cluster_id.size == 0)
        return false;
    if (self->cluster_id.size == 0)
        self->cluster_id = bytes_copy (view->cluster_id.data, view->cluster_id.size);
    return !bytes_equal (view->cluster_id, self->cluster_id);
}

static command_exit_t s_look (transfer_wait_t *self, cw_client_t *client, outlook_t *outlook)
{
    AUTO (answer_clear) answer_t answer = {0};
    const status_reply_t *view = &answer.status;
    cw_status_t status = self->wanted ? answer_ask (&answer, client, "status", NULL)
                                      : command_poll (&answer, client, "status", NULL);
    if (status != CW_OK)
        return self->wanted && status != CW_FORBIDDEN ? COMMAND_LATE
                                                      : command_fail (client, status);
    if (s_has_changed_cluster (self, view)) {
        command_say ("the node belongs to another cluster now; check that its data volume is "
                     "mounted, and repeat the command on another member");
        return COMMAND_REFUSED;
    }
    outlook->reading.ring_version = view->version;
    outlook->members = node_view_count_nodes (view);
    outlook->replicas = view->replicas;
    outlook->complete = true;
    s_add (self, outlook, view);
    for (size_t i = 0; i < view->members.count; i++) {
        const member_status_t *fellow = &view->members.items[i];
        if (bytes_equal (fellow->name, view->node))
            outlook->slots = node_view_sum (view, fellow).slots;
        if (fellow->disk_full)
            s_obstruct (outlook, fellow->name, "whose disk is full: free some space");
        if (fellow->disk_low)
            s_obstruct (outlook, fellow->name, "which has no room for copies: free some space");
        if (!fellow->reachable)
            s_miss (outlook, fellow->name);
    }
    s_ask_others (self, view, outlook);
    /* Moves of a member that is down do not begin, and no command waits for them. */
    if (self->planned || (outlook->complete && outlook->unasked && outlook->missing[0] == 0))
        s_add_moves (client, outlook);
    if (self->own) {
        outlook->reading.slots = s_lacking (view, outlook->slots);
        outlook->reading.keys = view->keys;
    }
    return COMMAND_DONE;
}

/*  Prints why nothing moves, and the remedy. */
static void s_explain (transfer_wait_t *self, const outlook_t *outlook)
{
    AUTO_FREE char *line = NULL;
    if (outlook->missing[0] != 0)
        line = print_format (
            "the transfer is stalled: it needs data from %s, which cannot be reached. Start each "
            "node that is down, or remove it if it will never return",
            outlook->missing);
    else if (outlook->obstacle != NULL)
        line = memory_string (outlook->obstacle);
    else
        line =
            print_format ("the transfers are stalled, and %zu slots are waiting; check `cartwheel "
                          "status` and the log of each node, and whether transfers are paused",
                          self->progress.last.moving_slots);
    transfer_progress_say (&self->progress, line);
}

static command_exit_t s_follow (transfer_wait_t self, cw_client_t *client, const char *what,
                                transfer_wait_result_t *followed)
{
    transfer_progress_begin (&self.progress, what);
    command_exit_t result = COMMAND_DONE;
    for (bool complete = false; !complete && result == COMMAND_DONE;) {
        AUTO (s_clear_outlook) outlook_t outlook = {.missing = memory_string ("")};
        result = s_look (&self, client, &outlook);
        complete = outlook.complete;
        *followed = (transfer_wait_result_t){.members = outlook.members,
                                             .slots = outlook.slots,
                                             .seconds = transfer_progress_seconds (&self.progress)};
        if (result == COMMAND_DONE && complete)
            transfer_progress_complete (&self.progress);
        else if (result == COMMAND_DONE) {
            if (outlook.reading.slots < outlook.reading.moving_slots)
                outlook.reading.slots = outlook.reading.moving_slots;
            if (transfer_progress_show (&self.progress, outlook.reading))
                s_explain (&self, &outlook);
            nanosleep (&(struct timespec){.tv_nsec = LOOK_MS * 1000000L}, NULL);
        }
    }
    s_close (&self);
    return result;
}

command_exit_t transfer_wait_rebuild (const options_t *options, cw_client_t *client,
                                      transfer_wait_result_t *followed)
{
    return s_follow ((transfer_wait_t){.all.options = options}, client, "rebuilding", followed);
}

command_exit_t transfer_wait_join (const options_t *options, cw_client_t *client,
                                   transfer_wait_result_t *followed)
{
    return s_follow ((transfer_wait_t){.all.options = options, .own = true}, client, "joining",
                     followed);
}

command_exit_t transfer_wait_spread (const options_t *options, cw_client_t *client)
{
    return s_follow ((transfer_wait_t){.all.options = options, .planned = true}, client,
                     "spreading", &(transfer_wait_result_t){0});
}

/* ---- a change of n ---- */

/*  Shows the progress, and each new obstacle. `said` keeps the last one. */
static void s_show_steps (transfer_wait_t *self, outlook_t *outlook, char **said)
{
    if (outlook->reading.slots == 0) /* slots move to their final owners */
        outlook->reading.slots = outlook->reading.moving_slots;
    if (outlook->members == 0)
        s_obstruct (outlook, bytes_text (self->all.options->endpoints), "where no member answers");
    else if (outlook->holds && transfer_progress_show (&self->progress, outlook->reading) &&
             !outlook->obstacle)
        s_explain (self, outlook);
    if (outlook->obstacle && (!*said || strcmp (*said, outlook->obstacle) != 0))
        transfer_progress_say (&self->progress, outlook->obstacle);
    free (*said);
    *said = AUTO_TAKE (outlook->obstacle);
}

command_exit_t transfer_wait_replicas (const options_t *options, cw_client_t *client,
                                       const request_t *wanted)
{
    transfer_wait_t self = {.all.options = options, .wanted = wanted};
    transfer_progress_begin (&self.progress, "changing n");
    double answered_s = 0, held_s = 0;
    AUTO_FREE char *said = NULL;
    outlook_t outlook = {0};
    bool lost = false, away = false, refused = false;
    while (!outlook.complete && !lost && !away && !refused) {
        nanosleep (&(struct timespec){.tv_nsec = LOOK_MS * 1000000L}, NULL);
        outlook = (outlook_t){.missing = memory_string ("")};
        refused = s_look (&self, client, &outlook) == COMMAND_REFUSED;
        double now_s = transfer_progress_seconds (&self.progress);
        answered_s = outlook.members > 0 ? now_s : answered_s;
        held_s = outlook.holds || outlook.members == 0 ? now_s : held_s;
        away = now_s - answered_s > AWAY_S;
        lost = now_s - held_s > SPREAD_S;
        if (outlook.complete)
            transfer_progress_complete (&self.progress);
        else
            s_show_steps (&self, &outlook, &said);
        s_clear_outlook (&outlook);
    }
    s_close (&self);
    if (lost && (wanted->admin.regions.count > 0 || wanted->admin.deciding.size > 0))
        command_say ("the cluster is set to other numbers, which `cartwheel replicas` shows; "
                     "repeat the command to set these again");
    else if (lost)
        command_say ("the cluster is set to n = %" PRIu32
                     " instead: another operator's number has won, or the node that took this one "
                     "has failed; repeat the command to set it again",
                     outlook.replicas);
    return lost || refused ? COMMAND_REFUSED : away ? COMMAND_LATE : COMMAND_DONE;
}
