/*  backup_clock.c - see backup_clock.h. */
#include "backup_clock.h"

#include <stdlib.h>

#include "backup_folder.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"

#define TOLERANCE_MS 250u

static uint64_t s_now_ms (const backup_clock_t *self, bool latest)
{
    uint64_t here_ms = timestamp_now_ms (), min_ms = cluster_time_ms (&self->time);
    uint64_t max_ms = min_ms + self->time.lead_ms + self->time.took_ms;
    if (here_ms + TOLERANCE_MS >= min_ms && here_ms <= max_ms + TOLERANCE_MS)
        return here_ms;
    return latest ? max_ms : min_ms;
}

uint64_t backup_clock_min_ms (const backup_clock_t *self)
{
    return s_now_ms (self, false);
}

uint64_t backup_clock_max_ms (const backup_clock_t *self)
{
    return s_now_ms (self, true);
}

bool backup_clock_set (backup_clock_t *self, cw_client_t *client)
{
    cluster_time_t time;
    bool doubtful;
    if (!cluster_time_read (&time, client, &doubtful))
        return false;
    if (!doubtful || self->time.ahead_ms == 0)
        self->time = time;
    int64_t skew_ms = (int64_t) (timestamp_now_ms () - backup_clock_min_ms (self));
    bool skewed = llabs (skew_ms) > BACKUP_FOLDER_SKEW_MS;
    if (skewed && !self->skew_logged) {
        char *skew = print_duration ((uint64_t) llabs (skew_ms) / 1000);
        command_say (
            "warning: this machine's clock is %s %s the cluster's, which dates the backup; "
            "set the clocks (NTP)",
            skew, skew_ms > 0 ? "ahead of" : "behind");
        free (skew);
    }
    self->skew_logged = skewed;
    return true;
}
