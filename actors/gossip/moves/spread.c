/*  spread.c - see spread.h. */
#include "spread.h"

#include <stdio.h>
#include <stdlib.h>

#include "core/capabilities.h"
#include "core/machines.h"
#include "actors/gossip/admin_reply.h"
#include "actors/gossip/hello.h"
#include "actors/gossip/detector/probe.h"
#include "actors/gossip/upgrade.h"
#include "relocation.h"

constexpr uint64_t FIRST_TIME = 1;      /* It comes before all joins, so the claim is made anew. */
constexpr uint64_t STATS_US = 50'000;   /* for the members to ask their stores */
constexpr uint64_t HOLD_US = 2'000'000; /* the longest wait for their answers */

static uint64_t s_known_time (const gossip_t *self)
{
    member_list_t members = cluster_state_members (&self->table);
    uint64_t time = machines_spread_time (&members);
    free (members.items);
    return time;
}

/*  Writes the time into this node's row, unless that has an earlier one. */
static void s_write (gossip_t *self, uint64_t time)
{
    const member_t *own = &cluster_state_find (&self->table, self->node)->newest;
    upgrade_use (self, CAPABILITY_MACHINES);
    if (own->spread_time != 0 && own->spread_time <= time)
        return;
    member_t row;
    codec_copy (&member_schema, own, &row);
    row.spread_time = time;
    row.version++;
    if (row_member_valid (&row))
        cluster_state_offer_member (&self->table, &row);
    codec_clear (&member_schema, &row);
}

static bool s_is_member (const gossip_t *self)
{
    return gossip_cluster (self) != 0 && cluster_state_find (&self->table, self->node) != NULL &&
           !gossip_has_left (self);
}

/* ---- on request ---- */

static void s_reply (gossip_t *self, status_t status, const char *sentence)
{
    if (self->spread.waits)
        admin_reply (self, self->spread.request, status, sentence);
    self->spread.waits = false;
}

/*  Returns a member that is down, or NULL. It could not repeat its machine. */
static const member_t *s_find_absent (const gossip_t *self)
{
    for (size_t i = 0; i < self->detector.count; i++)
        if (!self->detector.items[i].reachable)
            return cluster_state_member (&self->table, self->detector.items[i].node);
    return NULL;
}

/*  Replies when all members that are in reach have repeated their machines. */
static void s_reply_if_repeated (gossip_t *self)
{
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].now;
        if (row->node != 0 && row->state <= MEMBER_LEAVING && row->spread_time == 0 &&
            gossip_is_able (self, row->node, 0))
            return;
    }
    s_reply (self, STATUS_OK, "");
}

/*  Returns STATUS_OK if the spreading may begin. Otherwise it fills `why`. */
static status_t s_judge (const gossip_t *self, char why[LIMIT_SENTENCE_BYTES])
{
    const member_t *absent = s_find_absent (self);
    if (absent != NULL)
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "%.*s is down: start it, or remove it if it will never return; nothing was "
                  "changed",
                  HELLO_TEXT (absent->name));
    return absent != NULL ? STATUS_UNAVAILABLE : STATUS_OK;
}

void spread_ask (gossip_t *self, const admin_t *admin)
{
    char why[LIMIT_SENTENCE_BYTES] = "this node is not a member";
    uint64_t time = s_is_member (self) ? s_known_time (self) : 0;
    status_t status = !s_is_member (self) ? STATUS_BAD_REQUEST
                      : time == 0         ? s_judge (self, why)
                                          : STATUS_OK;
    if (status != STATUS_OK) {
        admin_reply (self, admin->request, status, why);
        return;
    }
    s_reply (self, STATUS_UNAVAILABLE, "a later `spread` replaced this request");
    self->spread.waits = true;
    self->spread.request = admin->request;
    s_write (self, time != 0 ? time : cluster_state_time (&self->table) + 1);
    s_reply_if_repeated (self);
}

/* ---- with a shard ---- */

void spread_admit (gossip_t *self, member_t *row)
{
    row->spread_time = s_known_time (self);
    if (row->spread_time != 0 || row->shard == 0)
        return;
    row->spread_time = row->joined;
    upgrade_use (self, CAPABILITY_MACHINES);
}

/* ---- in an empty cluster ---- */

static bool s_is_wanted (const gossip_t *self)
{
    member_list_t members = cluster_state_members (&self->table);
    replication_t wanted = cluster_state_replication (&self->table);
    bool is = false;
    for (const factor_t *factor = wanted.regions; factor < wanted.regions + wanted.count;
         factor++) {
        machines_count_t count = machines_count (&members, factor->region);
        is |= factor->n > 1 && count.machines >= factor->n && count.nodes > count.machines;
    }
    free (members.items);
    return is;
}

static bool s_seems_due (const gossip_t *self)
{
    return self->spread.wanted && !gossip_own_data (self) &&
           failure_detector_empty (&self->detector) && s_is_member (self);
}

/*  Probes all members when that is due. Returns true if all have answered since. */
static bool s_confirm (gossip_t *self)
{
    spread_t *spread = &self->spread;
    bool probes = !spread->probed && self->now_us >= spread->probe_us, all = true;
    spread->probed |= probes;
    for (size_t i = 0; i < self->detector.count; i++) {
        all &= self->detector.items[i].newest_us >= spread->probe_us;
        if (probes)
            probe_ask (self, self->detector.items[i].node);
    }
    return all;
}

/*  A former member cannot repeat its machine, so the claim must not depend on that. */
static uint64_t s_earliest_time (const gossip_t *self)
{
    for (size_t i = 0; i < self->table.members_count; i++)
        if (self->table.members[i].newest.state > MEMBER_UP)
            return cluster_state_time (&self->table) + 1;
    return FIRST_TIME;
}

void spread_tick (gossip_t *self)
{
    spread_t *spread = &self->spread;
    if (!s_seems_due (self))
        spread->probe_us = 0;
    else if (spread->probe_us == 0) {
        spread->probe_us = self->now_us + STATS_US;
        spread->probed = false;
    } else if (s_confirm (self))
        s_write (self, s_earliest_time (self));
    bool holds = spread->probe_us != 0 && self->now_us < spread->probe_us + HOLD_US;
    self->placement.replan |= holds != spread->holds;
    spread->holds = holds;
}

uint64_t spread_wake (const gossip_t *self)
{
    return self->spread.probe_us != 0 && !self->spread.probed ? self->spread.probe_us : UINT64_MAX;
}

/* ---- following ---- */

void spread_follow (gossip_t *self)
{
    uint64_t time = s_known_time (self);
    self->spread.wanted = time == 0 && s_is_wanted (self);
    if (self->spread.wanted && !gossip_own_data (self))
        gossip_ask_stats (self);
    if (time == 0 || !s_is_member (self))
        return;
    s_reply_if_repeated (self);
    s_write (self, time);
    relocation_follow (self);
}
