/*  drop_counters.c - see drop_counters.h. */
#include "drop_counters.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define DROP(name, one, many) {(one), (many)},
static const struct {
    const char *one, *many;
} texts[] = {DROP_COUNTERS (DROP)};
#undef DROP

void drop_counters_add (drop_counters_t *self, drop_t drop, uint64_t count, const char *detail)
{
    if (count == 0)
        return;
    size_t size = sizeof self->detail[drop];
    detail = detail ? detail : "";
    self->mixed[drop] = self->count[drop] > self->logged[drop] &&
                        (self->mixed[drop] || strncmp (self->detail[drop], detail, size - 1) != 0);
    self->count[drop] += count;
    snprintf (self->detail[drop], size, "%s", detail);
    self->line_pending = true;
}

static void s_date_peer_drops (drop_counters_t *self, uint64_t now_us)
{
    if (self->peer.count == self->count[DROP_PEER])
        return;
    if (self->peer.count == 0 || now_us - self->peer.last_us >= DROP_COUNTERS_QUIET_US)
        self->peer.first_us = now_us;
    self->peer.last_us = now_us;
    self->peer.count = self->count[DROP_PEER];
}

bool drop_counters_line (drop_counters_t *self, uint64_t now_us, level_t *level, char *text,
                         size_t size)
{
    if (!self->line_pending)
        return false;
    s_date_peer_drops (self, now_us);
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
        const char *opening = self->mixed[i] ? " (the last: " : " (";
        snprintf (text, size, "%" PRIu64 " %s%s%s%s", fresh,
                  fresh == 1 ? texts[i].one : texts[i].many, *detail ? opening : "", detail,
                  *detail ? ")" : "");
        bool brief =
            i == DROP_PEER && self->peer.last_us - self->peer.first_us < DROP_COUNTERS_QUIET_US;
        *level = brief ? LEVEL_NOTICE : LEVEL_WARNING;
        self->logged[i] = self->count[i];
        self->next_us[i] = now_us + DROP_COUNTERS_QUIET_US;
        return true;
    }
    self->line_pending = later;
    return false;
}
