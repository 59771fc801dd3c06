/*  import_limits.c - see import_limits.h. */
#include "import_limits.h"

#include <stdio.h>
#include <stdlib.h>

#include "tools/common/print.h"

static void s_note_version (import_limits_t *self, bytes_t node, bytes_t version)
{
    bool types = !bytes_equal (version, bytes_text ("0.3.0"));
    if (version.size == 0 || bytes_equal (version, bytes_text ("0.5.0")))
        self->lifetimes = false;
    if (!self->types || (types && !bytes_equal (version, bytes_text ("0.4.0"))))
        return;
    char *name = print_text (node, false);
    snprintf (self->old_node, sizeof self->old_node, "%s", name);
    free (name);
    self->types = types;
    self->changes = self->lifetimes = false;
}

command_exit_t import_limits_ask (import_limits_t *self, cw_client_t *client)
{
    cw_reply_t reply = {0};
    ping_reply_t pong;
    ring_reply_t ring;
    command_exit_t result =
        command_decode (client, cw_ping (client, &reply), &reply, &ping_reply_schema, &pong);
    if (result == COMMAND_DONE) {
        *self = (import_limits_t){
            .draft = draft_limits (&pong), .types = true, .changes = true, .lifetimes = true};
        s_note_version (self, pong.node, pong.version);
        codec_clear (&ping_reply_schema, &pong);
        result =
            command_decode (client, cw_ring (client, &reply), &reply, &ring_reply_schema, &ring);
    }
    if (result == COMMAND_DONE) {
        for (size_t i = 0; i < ring.nodes.count; i++)
            s_note_version (self, ring.nodes.items[i].name, ring.nodes.items[i].version);
        codec_clear (&ring_reply_schema, &ring);
    }
    cw_reply_clear (&reply);
    return result == COMMAND_DONE ? cluster_time_ask (&self->time, client) : result;
}
