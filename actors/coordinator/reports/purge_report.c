/*  purge_report.c - see purge_report.h. */
#include "purge_report.h"

#include "messages/purge_cause.h"
#include "actors/coordinator/reply.h"

void purge_report_fill (const coordinator_t *self, status_reply_t *status)
{
    const store_stats_reply_t *stats = &self->store_stats;
    /* The replica names that member until its next pass. */
    bool is_back = self->ring != NULL && ring_reachable (self->ring, stats->expiry_waits);
    GIVE (status_reply, status, expiry_waits,
          reply_node_name (self, is_back ? 0 : stats->expiry_waits));
    GIVE (status_reply, status, purge_overdue, stats->purge_overdue);
    if (stats->purge_overdue == 0 || stats->purge_cause >= PURGE_CAUSES)
        return;
    /* The replica does not know of a pause. */
    bool paused = self->allowance.anti_entropy_paused && stats->purge_cause < PURGE_CAUSE_PAUSED;
    purge_cause_t cause = paused ? PURGE_CAUSE_PAUSED : (purge_cause_t) stats->purge_cause;
    GIVE (status_reply, status, purge_cause, bytes_text (purge_cause_name (cause)));
    if (!paused && stats->purge_member != 0)
        GIVE (status_reply, status, purge_member, reply_node_name (self, stats->purge_member));
    if (stats->disk_lasts > 0)
        GIVE (status_reply, status, disk_lasts, stats->disk_lasts);
}
