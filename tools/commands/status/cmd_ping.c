/*  cmd_ping.c - `cartwheel ping`: which nodes answer, how fast, and with which version. */
#include <stdio.h>

#include "tools/cli/broadcast.h"
#include "tools/cli/command.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

typedef struct {
    table_t table;
    json_t *list;
} answers_t;

/*  `pong` is empty if the node has not replied, and `name` is shown then. */
static void s_add (answers_t *self, const answer_t *pong, uint64_t took_us, bytes_t name,
                   bytes_t endpoint)
{
    bool answers = pong->frame.size > 0;
    double ms = (double) took_us / 1000;
    char *node = print_text (answers && pong->ping.node.size ? pong->ping.node : name, false);
    char *version = answers ? print_text (pong->ping.version, false) : memory_string ("no answer");
    char *place = print_text (endpoint, false);
    json_t *json = json_pack ("{s:s,s:b,s:s}", "node", node, "answers", answers, "client", place);
    if (answers) {
        json_object_set_new (json, "version", json_string (version));
        json_object_set_new (json, "ms", json_real (ms));
    }
    json_array_append_new (self->list, json);
    table_add (&self->table, node);
    table_add (&self->table, version);
    table_add (&self->table, answers ? print_format ("%.1f", ms) : memory_string ("-"));
    table_add (&self->table, place);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    static const char *const titles[] = {"NODE", "VERSION", ">MS", "CLIENT", NULL};
    AUTO (answer_clear) answer_t pong = {0}, view = {0};
    uint64_t began_us = clock_now_us ();
    command_exit_t result = command_ask (&pong, client, "ping", NULL);
    uint64_t took_us = clock_now_us () - began_us;
    if (result != COMMAND_DONE)
        return result;
    answers_t answers = {.list = json_array ()};
    table_begin (&answers.table, titles);
    answer_ask (&view, client, "status", NULL);
    AUTO (broadcast_clear) broadcast_t all = {.options = options};
    broadcast_update (&all, &view.status, false);
    broadcast_run (&all, "ping", BROADCAST_BRIEF_MS);
    for (size_t i = 0; i < all.count; i++) {
        const contact_t *contact = &all.members[i]->contact;
        s_add (&answers, &contact->answer, contact->answered_us - contact->asked_us,
               view.status.members.items[i].name, view.status.members.items[i].client);
    }
    if (all.count == 0) /* The node is in no cluster yet, or did not answer `status`. */
        s_add (&answers, &pong, took_us, bytes_text ("-"), bytes_text (options->endpoints));
    if (options->json)
        print_json_line (json_incref (answers.list), stdout, 2);
    else
        table_print (&answers.table, stdout);
    table_end (&answers.table);
    json_decref (answers.list);
    return COMMAND_DONE;
}

const command_t command_ping = {
    .name = "ping",
    .summary = "Check which members answer",
    .help = "Each member is listed with its version and response time. The list of members comes "
            "from the first --node that answers. If none does, the exit status is 3.",
    .example = "  cartwheel ping --node node1.example.org:7101\n",
    .json = true,
    .run = s_run,
};
