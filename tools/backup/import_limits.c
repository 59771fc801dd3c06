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
    answer_t answer;
    command_exit_t result = command_ask (&answer, client, "ping", NULL);
    if (result != COMMAND_DONE)
        return result;
    *self = (import_limits_t){.draft = state_draft_limits (&answer.ping),
                              .types = true,
                              .changes = true,
                              .lifetimes = true};
    s_note_version (self, answer.ping.node, answer.ping.version);
    answer_clear (&answer);
    result = command_ask (&answer, client, "ring", NULL);
    for (size_t i = 0; i < answer.ring.nodes.count; i++)
        s_note_version (self, answer.ring.nodes.items[i].name, answer.ring.nodes.items[i].version);
    answer_clear (&answer);
    return result == COMMAND_DONE ? cluster_time_ask (&self->time, client) : result;
}

import_rules_t import_limits_rules (const import_limits_t *self)
{
    return (import_rules_t){.limits = self->draft,
                            .changes = self->changes,
                            .lifetimes = self->lifetimes,
                            .wall_ms = cluster_time_ms (&self->time)};
}
