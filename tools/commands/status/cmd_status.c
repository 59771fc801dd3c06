/*  cmd_status.c - `cartwheel status`: the health, then the members. */
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/clock.h"
#include "tools/cli/command.h"
#include "catch_up.h"
#include "compression_note.h"
#include "follower_note.h"
#include "gateway_note.h"
#include "machine_note.h"
#include "messages/memory.h"
#include "replacement.h"
#include "restart_note.h"
#include "tools/cli/node_view.h"
#include "settings_note.h"
#include "shard_note.h"
#include "tools/cli/region_report.h"
#include "tools/cli/broadcast.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "warnings.h"

constexpr uint64_t AGAIN_MS = 200; /* between two requests of --wait */
constexpr uint64_t SAY_MS = 5'000; /* between two progress lines of --wait */

static int s_by_name (const void *left, const void *right)
{
    return bytes_compare (((const member_status_t *) left)->name,
                          ((const member_status_t *) right)->name);
}

static void s_print_members (const status_reply_t *status)
{
    static const char *const titles[] = {"NODE",    "STATE",   "REACHABLE", "REGION",
                                         "ZONE",    ">WEIGHT", ">SLOTS",    "CLIENT",
                                         "VERSION", "MACHINE", ">SHARDS",   NULL};
    table_t table;
    table_begin (&table, titles);
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        if (!node_view_leads (status, member))
            continue;
        node_sum_t sum = node_view_sum (status, member);
        bool whole = sum.reachable_shards == sum.shards;
        table_add (&table, print_text (node_view_name (member), false));
        bool down = sum.reachable_shards == 0 && bytes_equal (member->state, bytes_text ("up"));
        table_add (&table, down ? memory_string ("down") : print_text (member->state, false));
        table_add (&table, memory_string (whole ? "yes" : sum.reachable_shards ? "partly" : "no"));
        table_add (&table, print_text (member->region, false));
        table_add (&table,
                   member->zone.size ? print_text (member->zone, false) : memory_string ("-"));
        table_add (&table, print_format ("%.4g", member->weight));
        table_add (&table, print_format ("%" PRIu64, sum.slots));
        table_add (&table, print_text (member->client, false));
        table_add (&table, member->version.size ? print_text (member->version, false)
                                                : memory_string ("-"));
        table_add (&table, print_text (member->machine, false));
        table_add (&table, whole ? print_format ("%zu", sum.shards)
                                 : print_format ("%zu/%zu", sum.reachable_shards, sum.shards));
    }
    if (!status->machines.spread && status->machines.crowded == 0)
        table_drop (&table, "MACHINE");
    if (node_view_count_nodes (status) == status->members.count)
        table_drop (&table, ">SHARDS");
    if (status->regions.count == 0)
        table_drop (&table, "REGION");
    table_print (&table, stdout);
    table_end (&table);
}

static void s_print_transfers (const status_reply_t *status)
{
    static const char *const titles[] = {">PARTITION", ">SLOT", "FROM",   "TO",
                                         "PHASE",      ">DONE", ">TOTAL", NULL};
    table_t table;
    table_begin (&table, titles);
    for (size_t i = 0; i < status->transfers.count; i++) {
        const transfer_t *transfer = &status->transfers.items[i];
        table_add (&table, print_format ("%" PRIu32, transfer->partition));
        table_add (&table, print_format ("%" PRIu32, transfer->slot));
        AUTO_FREE char *waits = print_text (transfer->waits, false);
        table_add (&table, transfer->waits.size ? print_format ("waits for %s", waits)
                                                : print_text (transfer->from, false));
        table_add (&table, print_text (transfer->to, false));
        table_add (&table, print_text (transfer->phase, false));
        table_add (&table, print_format ("%" PRIu64, transfer->done));
        table_add (&table, print_format ("%" PRIu64, transfer->total));
    }
    putchar ('\n');
    table_print (&table, stdout);
    table_end (&table);
}

static void s_print_health (const char *health, const char *summary)
{
    size_t size = health_headline (health);
    printf ("%.*s\n%s\n", (int) size, health, summary);
    for (const char *part = health + size; *part; part += size) {
        part += strlen ("; ");
        const char *next = strstr (part, "; ");
        size = next ? (size_t) (next - part) : strlen (part);
        printf ("  %.*s\n", (int) size, part);
    }
}

/*  Returns true if the member that answers is one of several shards of its node. */
static bool s_is_shard (const status_reply_t *status)
{
    const member_status_t *own = node_view_own (status);
    return own && (own->shard_of.size > 0 || node_view_sum (status, own).shards > 1);
}

/*  A folder that was set aside may have the only copy of some writes, and only an operator can
 *  decide what becomes of it. The warning changes neither the health nor an exit status. */
static warnings_t s_warn_of_asides (const replies_t *replies)
{
    warnings_t warnings = {0};
    for (size_t i = 0; i < replies->count; i++) {
        const status_reply_t *status = &replies->items[i].status;
        if (status->asides == 0)
            continue;
        warnings_add (
            &warnings,
            print_format ("%.*s has %u quarantined %s (aside-* in its data directory), which may "
                          "have writes that the cluster lacks; see recovery.md#quarantined-data",
                          PRINT_RUN (status->node), (unsigned) status->asides,
                          status->asides == 1 ? "directory" : "directories"));
    }
    return warnings;
}

/*  The text and the JSON of `status` are both printed from these findings. */
typedef struct {
    const answer_t *own;      /* of the node that was asked */
    const replies_t *replies; /* of all members that have answered; `own` is the first */
    region_rows_t regions;
    const char *health;
} findings_t;

static void s_print (status_reply_t *status, const findings_t *findings)
{
    const replies_t *replies = findings->replies;
    if (status->members.count)
        qsort (status->members.items, status->members.count, sizeof (member_status_t), s_by_name);
    AUTO_FREE char *summary = catch_up_summary (status, replies),
                   *node = print_text (status->node, false);
    AUTO_FREE char *keys = print_count (status->keys, "key");
    AUTO_FREE char *hints = print_count (status->hints, "hint");
    AUTO_FREE char *transfers = print_count (status->transfers.count, "transfer");
    AUTO_FREE char *scrubbed = status->scrubbed > 0 ? print_time (status->scrubbed * 1000) : NULL;
    s_print_health (findings->health, summary);
    printf ("as %s sees it: up for %" PRIu64 " s, ring version %" PRIu64
            ", about %s %s, %s for others, %s%s%s\n",
            node, status->uptime, status->version, keys,
            s_is_shard (status) ? "in this shard" : "here", hints, transfers,
            scrubbed ? ", last scrub " : "", scrubbed ? scrubbed : "");
    machine_note_print (stdout, status);
    follower_note_print (stdout, replies);
    gateway_note_print (stdout, replies);
    compression_note_print (stdout, replies);
    warnings_print (restart_note_collect (status, replies), stdout);
    warnings_print (s_warn_of_asides (replies), stdout);
    warnings_print (settings_note_collect (replies), stdout);
    shard_note_print (stdout, status, replies);
    putchar ('\n');
    if (status->regions.count > 1) {
        region_report_print (findings->regions);
        putchar ('\n');
    }
    s_print_members (status);
    if (status->transfers.count)
        s_print_transfers (status);
}

/*  If slots move or are rebuilt, prints the time that is left: that of a plan without a change.
 *  The line avoids the word "left", by which scripts see that a node may be stopped. */
static void s_print_time (const status_reply_t *status, cw_client_t *client)
{
    bool moves = status->transfers.count > 0 || status->steps > 0;
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        moves = moves || member->rebuilding > 0 ||
                bytes_equal (member->state, bytes_text ("joining")) ||
                bytes_equal (member->state, bytes_text ("leaving"));
    }
    const member_status_t *awaited = replacement_find_awaited (status);
    if (awaited) {
        AUTO_FREE char *name = print_word (awaited->name);
        printf ("\ntime remaining: unknown, until %s is back or removed\n", name);
        return;
    }
    AUTO (answer_clear) answer_t answer = {0};
    if (!moves || status->rate == 0 || answer_ask (&answer, client, "plan", NULL) != CW_OK)
        return;
    AUTO_FREE char *time = print_duration (answer.plan.seconds), *rate = print_bytes (status->rate);
    if (answer.plan.seconds > 0)
        printf ("\ntime remaining: about %s at %s per second (repair/rate)\n", time, rate);
}

/*  Prints the node's reply, with the health and with what the other members have added. */
static void s_print_json (const findings_t *findings)
{
    const status_reply_t *status = &findings->own->status;
    const replies_t *replies = findings->replies;
    json_t *document = print_json (findings->own->frame);
    json_object_del (document, "id");
    json_object_del (document, "more_gateways");
    if (catch_up_voids_spares (status, replies))
        json_object_update_existing_new (document, json_pack ("{s:i,s:i,s:[]}", "spare_reads", 0,
                                                              "spare_votes", 0, "spare_zones"));
    follower_note_add (document, replies);
    warnings_attach (restart_note_collect (status, replies), document, "restart_warnings");
    warnings_attach (s_warn_of_asides (replies), document, "aside_warnings");
    warnings_attach (settings_note_collect (replies), document, "settings_warnings");
    gateway_note_add (document, replies);
    compression_note_add (document, replies);
    shard_note_add (document, status, replies);
    if (findings->regions.count > 0)
        json_object_set_new (document, "regions", region_report_json (findings->regions));
    json_object_set_new (document, "health", json_string (findings->health));
    print_json_line (document, stdout, 2);
}

/*  Returns the status of the members, or none if the output does not depend on them. A gateway
 *  reports to one member, so those that are reachable are asked even if the health is known. A
 *  probe does not ask for that, because it is repeated often. */
static replies_t s_ask_members (const options_t *options, const status_reply_t *status)
{
    replies_t replies = {0};
    if (status->regions.count > 1)
        return broadcast_status (options, status, BROADCAST_REPORT_MS);
    bool probes = options_given (options, "--check") || options_given (options, "--ready");
    if (!catch_up_needs_members (status) && (probes || !HAS (status_reply, status, gateways)))
        return replies;
    status_reply_t view = *status;
    view.members = (member_status_list_t){
        .items = memory_new (status->members.count, sizeof (member_status_t))};
    for (size_t i = 0; i < status->members.count; i++)
        if (status->members.items[i].reachable)
            view.members.items[view.members.count++] = status->members.items[i];
    if (view.members.count > 1)
        replies = broadcast_status (options, &view, BROADCAST_BRIEF_MS);
    free (view.members.items);
    return replies;
}

/*  Returns true if the status passes --check, and --ready if that is given. */
static bool s_passes (const options_t *options, const status_reply_t *status)
{
    return health_serves (status) &&
           (!options_given (options, "--ready") || (status->ready && status->confirmed));
}

/*  Prints a node's status. Returns the result of s_passes. */
static bool s_show (const options_t *options, cw_client_t *client, answer_t *own)
{
    status_reply_t *status = &own->status;
    AUTO (replies_clear) replies_t replies = s_ask_members (options, status);
    replies_lead (&replies, own);
    region_rows_t regions = region_report_merge (status, &replies);
    AUTO_FREE char *judged = NULL, *lags = region_report_lags (regions);
    catch_up_judge (status, &replies, &judged);
    AUTO_FREE char *health = print_format ("%s%s", judged, lags);
    const findings_t findings = {own, &replies, regions, health};
    if (options->json)
        s_print_json (&findings);
    else {
        s_print (status, &findings);
        s_print_time (status, client);
    }
    free (regions.items);
    return s_passes (options, status);
}

/*  Prints the reason for waiting: at once, and then every few seconds. */
static void s_explain (const status_reply_t *status, const cw_client_t *client, uint64_t *due_ms)
{
    uint64_t now_ms = clock_now_ms ();
    if (now_ms < *due_ms)
        return;
    *due_ms = now_ms + SAY_MS;
    AUTO_FREE char *health = NULL;
    if (status)
        health_judge (status, &health);
    command_say ("waiting: %s", health ? health : cw_error (client));
}

/*  Polls until all keys can be read and written, or the time-out passes. */
static command_exit_t s_wait (const options_t *options, cw_client_t *client)
{
    uint64_t said_ms = 0, end_ms = clock_now_ms () + (uint64_t) options->timeout_ms;
    for (;;) {
        AUTO (answer_clear) answer_t answer = {0};
        bool told = answer_ask (&answer, client, "status", NULL) == CW_OK;
        bool served = told && s_passes (options, &answer.status);
        bool over = options_given (options, "--timeout") && clock_now_ms () >= end_ms;
        if (!served && !over)
            s_explain (told ? &answer.status : NULL, client, &said_ms);
        else if (told)
            s_show (options, client, &answer);
        else
            command_say ("%s", cw_error (client));
        if (served || over)
            return served ? COMMAND_DONE : COMMAND_LATE;
        poll (NULL, 0, AGAIN_MS);
    }
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    if (options_given (options, "--wait"))
        return s_wait (options, client);
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    if (result == COMMAND_DONE && !s_show (options, client, &answer) &&
        (options_given (options, "--check") || options_given (options, "--ready")))
        result = COMMAND_REFUSED;
    return result;
}

static const option_t s_options[] = {
    {"--check", .help = "exit with 3 unless all keys can be read and written"},
    {"--ready", .help = "as --check, and the answering node or shard must have its data, and the "
                        "other members must reach it; --wait then waits for that"},
    {"--wait", .help = "wait until all keys can be read and written; with --timeout, exit with 4 "
                       "after that time"},
    {0},
};

const command_t command_status = {
    .name = "status",
    .summary = "Show the health of the cluster and its members",
    .help = "The first line has the state and the faults. The second says what another failure "
            "would do. `backup:` gives a continuous backup's lag or absence, `gateway:` a Redis or "
            "HTTP "
            "gateway, and `compression:` the nodes with compressed records. `warning:` names a "
            "node, service or client that may not start again, settings that weaken the cluster's "
            "guarantees, or a quarantined directory. A table of the members and their data "
            "transfers follows. It is the answering node's view, but `healthy` also needs all "
            "other members ready and without hints. VERSION is `-` if that node does not know it; "
            "`cartwheel ping` asks each member directly.",
    .example = "  cartwheel status --wait --timeout 60000 && echo ready\n",
    .options = s_options,
    .json = true,
    .run = s_run,
};
