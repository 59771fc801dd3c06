/*  fallback_log.c - see fallback_log.h. */
#include "fallback_log.h"

#include <inttypes.h>
#include <stdio.h>

#include "tools/cli/command.h"

#define PERIOD_MS 60000u

void fallback_log_explain (fallback_log_t *self, const char *why)
{
    int size = 0;
    for (int depth = 0; why[size] && (why[size] != ';' || depth > 0); size++)
        depth += (why[size] == '(') - (why[size] == ')');
    snprintf (self->why, sizeof self->why, "%.*s", size, why);
}

void fallback_log_tend (fallback_log_t *self, uint64_t merged, uint64_t now_ms)
{
    uint64_t count = merged - self->logged;
    if (count == 0 || now_ms < self->due_ms)
        return;
    command_say ("%" PRIu64 " command%s merged, so replies may differ from those of one Redis: %s; "
                 "see `cartwheel status`",
                 count, count == 1 ? "" : "s", self->why);
    self->logged = merged;
    self->due_ms = now_ms + PERIOD_MS;
}
