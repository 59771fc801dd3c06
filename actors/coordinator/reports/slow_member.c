/*  slow_member.c - see slow_member.h. */
#include "slow_member.h"

#include <stdlib.h>

#include "core/machines.h"

#define FACTOR 4u       /* A slow member has so many times the late probes of others, ... */
#define MARGIN_COUNT 5u /* ... and so many more, which a pause or chance does not explain. */

/*  The report is empty if the member is out of reach. */
static const peer_status_t *s_report (const coordinator_t *self, const member_t *row)
{
    static const peer_status_t none;
    if (row->node == ring_self (self->ring))
        return &self->own_samples;
    return ring_reachable (self->ring, row->node) ? ring_peer (self->ring, row->node) : &none;
}

/*  Counts the other nodes of the row's region that report at least so many late probes. */
static size_t s_count_others (const coordinator_t *self, const member_t *row, unsigned late_probes)
{
    member_list_t members = {0};
    members.items = (member_t *) ring_members (self->ring, &members.count);
    uint64_t *ids = machines_nodes (&members);
    for (size_t i = 0; i < members.count; i++) {
        const member_t *other = &members.items[i];
        const peer_status_t *report = s_report (self, other);
        if (report->probes == 0 || report->late_probes < late_probes ||
            machines_share_node (row, other) || !bytes_equal (row->region, other->region))
            ids[i] = 0;
    }
    size_t count = machines_count_ids (ids, members.count);
    free (ids);
    return count;
}

void slow_member_describe (const coordinator_t *self, const member_t *row, member_status_t *member)
{
    const peer_status_t *report = s_report (self, row);
    if (report->late_ms == 0 || report->late_probes < MARGIN_COUNT)
        return;
    unsigned similar = (report->late_probes - MARGIN_COUNT) / FACTOR + 1;
    if (2 * s_count_others (self, row, similar) >= s_count_others (self, row, 0))
        return;
    GIVE (member_status, member, probes, report->probes);
    GIVE (member_status, member, late_probes, report->late_probes);
    GIVE (member_status, member, late_ms, report->late_ms);
}
