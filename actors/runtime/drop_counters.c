/*  drop_counters.c - see drop_counters.h. */
#include "drop_counters.h"

#include <inttypes.h>
#include <stdio.h>

#define DROP(name, text) (text),
static const char *const texts[] = {DROP_COUNTERS (DROP)};
#undef DROP

void drop_counters_add (drop_counters_t *self, drop_t drop, uint64_t count, const char *detail)
{
    if (count == 0)
        return;
    self->count[drop] += count;
    snprintf (self->detail[drop], sizeof self->detail[drop], "%s", detail ? detail : "");
    self->line_pending = true;
}

bool drop_counters_line (drop_counters_t *self, uint64_t now_us, char *text, size_t size)
{
    if (!self->line_pending)
        return false;
    bool later = false;
    for (int i = 0; i < DROP_COUNT; i++) {
        uint64_t fresh = self->count[i] - self->logged[i];
        if (fresh == 0)
            continue;
        if (now_us < self->next_us[i]) {
            later = true;
            continue;
        }
        const char *detail = self->detail[i];
        snprintf (text, size, "%" PRIu64 " %s%s%s%s", fresh, texts[i], *detail ? " (" : "", detail,
                  *detail ? ")" : "");
        self->logged[i] = self->count[i];
        self->next_us[i] = now_us + DROP_COUNTERS_QUIET_US;
        return true;
    }
    self->line_pending = later;
    return false;
}
