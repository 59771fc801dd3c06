/*  cmd_ping.c - `cartwheel ping`: which nodes answer, how fast, and with which version. */
#include <stdio.h>
#include <stdlib.h>

#include "client/clock.h"
#include "tools/cli/command.h"
#include "tools/cli/connect.h"
#include "messages/memory.h"
#include "tools/common/print.h"

#define MEMBER_MS 1000 /* time-out for one member's reply */

typedef struct {
    table_t table;
    json_t *list;
} answers_t;

/*  Pings one node, and records the result. `name` is shown if it does not reply. */
static void s_ask (answers_t *self, cw_client_t *client, bytes_t name, bytes_t endpoint)
{
    cw_reply_t reply = {0};
    ping_reply_t pong = {0};
    uint64_t began_us = clock_now_us ();
    bool answers =
        client && cw_ping (client, &reply) == CW_OK &&
        codec_decode (&ping_reply_schema, bytes_view (reply.data, reply.size), &pong, NULL) == 0;
    double ms = (double) (clock_now_us () - began_us) / 1000;
    char *node = print_text (answers && pong.node.size ? pong.node : name, false);
    char *version = answers ? print_text (pong.version, false) : memory_string ("no answer");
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
    if (answers)
        codec_clear (&ping_reply_schema, &pong);
    cw_reply_clear (&reply);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    static const char *const titles[] = {"NODE", "VERSION", ">MS", "CLIENT", NULL};
    command_exit_t result = command_reach (client);
    if (result != COMMAND_DONE)
        return result;
    answers_t answers = {.list = json_array ()};
    table_begin (&answers.table, titles);
    cw_reply_t reply = {0};
    status_reply_t status = {0};
    bool known = cw_status (client, &reply) == CW_OK &&
                 codec_decode (&status_reply_schema, bytes_view (reply.data, reply.size), &status,
                               NULL) == 0;
    for (size_t i = 0; i < status.members.count; i++) {
        const member_status_t *member_status = &status.members.items[i];
        char *endpoint = print_text (member_status->client, false);
        cw_client_t *member = connect_member (options, endpoint, member_status->key, MEMBER_MS);
        s_ask (&answers, member, member_status->name, member_status->client);
        cw_destroy (&member);
        free (endpoint);
    }
    if (status.members.count == 0) /* it has no cluster yet */
        s_ask (&answers, client, bytes_text ("-"), bytes_text (options->endpoints));
    if (options->json)
        print_json_line (json_incref (answers.list), stdout, 2);
    else
        table_print (&answers.table, stdout);
    table_end (&answers.table);
    json_decref (answers.list);
    if (known)
        codec_clear (&status_reply_schema, &status);
    cw_reply_clear (&reply);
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
