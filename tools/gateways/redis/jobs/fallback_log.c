/*  fallback_log.c - see fallback_log.h. */
#include "fallback_log.h"

#include <inttypes.h>
#include <stdio.h>

#include "tools/cli/command.h"

constexpr uint64_t PERIOD_MS = 60'000;

static void s_explain (fallback_topic_t *topic, const char *why)
{
    int size = 0;
    for (int depth = 0; why[size] && (why[size] != ';' || depth > 0); size++)
        depth += (why[size] == '(') - (why[size] == ')');
    snprintf (topic->why, sizeof topic->why, "%.*s", size, why);
}

void fallback_log_explain (fallback_log_t *self, const char *why)
{
    s_explain (&self->merges, why);
}

void fallback_log_note_refusal (fallback_log_t *self, const char *why)
{
    self->refused++;
    s_explain (&self->refusals, why);
}

/*  Returns how many of the `total` commands a line must sum up now, or 0. */
static uint64_t s_take_due (fallback_topic_t *topic, uint64_t total, uint64_t now_ms)
{
    uint64_t count = total - topic->logged;
    if (count == 0 || now_ms < topic->due_ms)
        return 0;
    topic->logged = total;
    topic->due_ms = now_ms + PERIOD_MS;
    return count;
}

void fallback_log_tend (fallback_log_t *self, uint64_t merged, uint64_t now_ms)
{
    uint64_t count = s_take_due (&self->merges, merged, now_ms);
    if (count > 0)
        command_say ("%" PRIu64 " command%s merged, so replies may differ from those of one Redis: "
                     "%s; see `cartwheel status`",
                     count, count == 1 ? "" : "s", self->merges.why);
    count = s_take_due (&self->refusals, self->refused, now_ms);
    if (count > 0)
        command_say ("%" PRIu64 " increment%s or claim%s got TRYAGAIN: %s; see `cartwheel "
                     "status`; " FALLBACK_LOG_REMEDY,
                     count, count == 1 ? "" : "s", count == 1 ? "" : "s", self->refusals.why);
}
