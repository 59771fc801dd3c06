/*  readiness.c - see readiness.h. */
#include "readiness.h"

#include <stdlib.h>

#include "node_view.h"
#include "region_report.h"
#include "messages/minmax.h"

/* It outlasts the default time-out, so one late reply is not enough. */
constexpr uint64_t PATIENCE_MS = 4'000;

static bool s_is_starved (const member_status_t *member)
{
    return bytes_equal (member->fault, bytes_text ("cpu"));
}

static bool s_is_listed (const member_status_t *member)
{
    return !node_view_is_gone (member);
}

static bool s_reads (const member_status_t *member)
{
    return member->reachable || s_is_starved (member);
}

static bool s_writes (const member_status_t *member)
{
    return s_reads (member) && !member->disk_full;
}

/*  Counts the members that pass the test, in `region` unless it is NULL. */
static uint32_t s_count (const status_reply_t *status, const bytes_t *region,
                         bool (*passes) (const member_status_t *), node_view_by_t by)
{
    const member_status_t *members = status->members.items;
    uint64_t *ids = node_view_ids (status, by);
    for (size_t i = 0; i < status->members.count; i++)
        if (!passes (&members[i]) || (region && !bytes_equal (members[i].region, *region)))
            ids[i] = 0;
    uint32_t count = (uint32_t) machines_count_ids (ids, status->members.count);
    free (ids);
    return count;
}

/*  Returns true if enough members are reached for a read or a write, in `region` unless it is NULL.
 *  `r` and `w` are the cluster's, for `n` replicas. */
static bool s_has_quorum (const readiness_t *self, const status_reply_t *status,
                          const bytes_t *region, uint32_t n, uint32_t r, uint32_t w)
{
    /* quorum_rule_counts_machines then holds for each partition. A read may still get an answer
     * from a fallback on the owner's machine, but that is no second copy. */
    bool by_machine = status->machines.spread && status->machines.crowded == 0 &&
                      s_count (status, region, s_is_listed, BY_MACHINE) >= n;
    node_view_by_t by = by_machine ? BY_MACHINE : BY_UNIT;
    bool starved = s_count (status, NULL, s_is_starved, BY_MEMBER) > 0;
    r = MAX_OF (self->options->r ? self->options->r : r, self->needs_majority ? (n + 1) / 2 : 1);
    w = MAX_OF (self->options->w ? self->options->w : w, self->needs_majority ? n / 2 + 1 : 1);
    /* Without fallbacks, those members must also own a partition together. */
    if ((self->needs_majority || self->options->strict) && MIN_OF (r, w) >= status->r && !starved &&
        status->unreadable == status->partitions)
        return false;
    return s_count (status, region, s_reads, by) >= r ||
           s_count (status, region, s_writes, by) >= w;
}

static bool s_only_reads (const member_status_t *member)
{
    return s_reads (member) && (member->disk_full || s_is_starved (member));
}

/*  Returns true if some key has the votes for a decided read. */
static bool s_has_votes (const status_reply_t *status)
{
    if (status->undecidable < status->partitions)
        return true;
    /* The node has counted only the members that take writes. */
    if (s_count (status, NULL, s_only_reads, BY_MEMBER) == 0)
        return false;
    if (!HAS (status_reply, status, votes_needed))
        return s_count (status, NULL, s_reads, BY_UNIT) > status->n / 2u;
    unsigned votes = 0;
    for (size_t i = 0; i < status->regions.count; i++) {
        const region_status_t *region = &status->regions.items[i];
        votes +=
            region->votes && s_count (status, &region->name, s_reads, BY_UNIT) > region->n / 2u;
    }
    return votes >= status->votes_needed;
}

bool readiness_serves (const readiness_t *self, const status_reply_t *status)
{
    bytes_t own = region_report_own (status);
    bool has_replicas = false; /* Otherwise the node's region uses those of another one. */
    for (size_t i = 0; i < status->regions.count; i++) {
        const region_status_t *region = &status->regions.items[i];
        bool local = bytes_equal (region->name, own);
        uint32_t majority = region->n / 2 + 1;
        has_replicas |= local && region->n > 0;
        if (self->options->quorum == CW_QUORUM_EACH && !local && region->n > 0 &&
            !s_has_quorum (self, status, &region->name, region->n, majority, majority))
            return false;
    }
    if (self->needs_votes)
        return s_has_votes (status);
    return s_has_quorum (self, status, has_replicas ? &own : NULL, status->n, status->r, status->w);
}

bool readiness_is_member (const status_reply_t *status)
{
    const member_status_t *own = node_view_own (status);
    return own && s_is_listed (own);
}

bool readiness_conclude (readiness_t *self, readiness_state_t look, uint64_t began_ms,
                         uint64_t now_ms)
{
    bool failed = look == READINESS_UNREADY;
    bool repeats = failed && self->failing_ms > 0; /* The gateway itself may have stood still. */
    if (!repeats)
        self->failing_ms = failed ? began_ms : 0;
    if (!failed || self->state != READINESS_READY ||
        (repeats && now_ms >= self->failing_ms + PATIENCE_MS))
        self->state = look;
    return self->state != look;
}
