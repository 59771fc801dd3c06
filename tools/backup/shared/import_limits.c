/*  import_limits.c - see import_limits.h. */
#include "import_limits.h"

command_exit_t import_limits_ask (import_limits_t *self, cw_client_t *client)
{
    answer_t answer;
    command_exit_t result = command_ask (&answer, client, "ping", NULL);
    if (result != COMMAND_DONE)
        return result;
    *self = (import_limits_t){.draft = state_draft_limits (&answer.ping)};
    answer_clear (&answer);
    result = command_check_release (client);
    return result == COMMAND_DONE ? cluster_time_ask (&self->time, client) : result;
}

import_rules_t import_limits_rules (const import_limits_t *self)
{
    return (import_rules_t){.limits = self->draft, .wall_ms = cluster_time_ms (&self->time)};
}
