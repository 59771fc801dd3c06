/*  lag.c - see lag.h. */
#include "lag.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "core/replication.h"
#include "actors/coordinator/cross_region.h"
#include "actors/coordinator/load/paths.h"
#include "messages/minmax.h"
#include "margins.h"

constexpr uint64_t UNSENT_US = 10'000'000; /* until the region knows of an unsent write, ... */
constexpr uint64_t START_US = 3'000'000;   /* ... and of this node's start */

/*  Returns a bit for each remote slot for which neither its owner nor a hint has the write. */
static unsigned s_lacking (const coordinator_t *self, const operation_t *operation)
{
    const quorum_t *quorum = &operation->quorum;
    unsigned slots = 0;
    for (size_t i = 0; operation_is_minted (operation) && quorum->remote != 0 && i < quorum->count;
         i++)
        if (!quorum_has (quorum, quorum->items[i].slot, QUORUM_STORED))
            slots |= 1u << quorum->items[i].slot;
    return slots & quorum->remote & ~cross_region_outbox (self, operation, QUORUM_STORED);
}

static void s_note_unsent (coordinator_t *self, uint64_t since_us)
{
    if (self->allowance.unsent++ == 0 || self->now_us >= self->unsent_us + UNSENT_US)
        self->unsent_first_us = since_us;
    self->unsent_us = self->now_us;
}

void lag_close (coordinator_t *self, const operation_t *operation)
{
    if (s_lacking (self, operation) != 0)
        s_note_unsent (self, operation->began_us);
}

/*  Returns the age of the oldest hint in these blocks of slots, or 0 if there is none. */
static uint64_t s_hinted_ms (const coordinator_t *self, unsigned blocks)
{
    const store_stats_reply_t *stats = &self->store_stats;
    const uint64_t hinted[LIMIT_REGIONS] = {stats->hinted_0, stats->hinted_1, stats->hinted_2};
    uint64_t max_ms = 0;
    for (unsigned block = 0; block < LIMIT_REGIONS; block++)
        if ((blocks >> block & 1) && hinted[block] > max_ms)
            max_ms = hinted[block];
    return max_ms;
}

/*  Returns a bit for each block of slots that is remote, and serves no local requests. */
static unsigned s_remote_blocks (const ring_t *ring)
{
    unsigned blocks = 0;
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++)
        if (ring_outbox_slots (ring, 0, slot) != 0 &&
            ring_slot (ring, 0, slot)->region != ring_local_region (ring, 0))
            blocks |= 1u << slot / LIMIT_REGION_REPLICAS;
    return blocks;
}

void lag_follow_hints (coordinator_t *self)
{
    if (self->ring == NULL || self->sole == self->store_stats.hints_sole ||
        s_hinted_ms (self, ~s_remote_blocks (self->ring)) > 0)
        return;
    self->sole = self->store_stats.hints_sole;
    if (ring_has_regions (self->ring))
        s_note_unsent (self, self->now_us);
}

void lag_follow_cleanup (coordinator_t *self, const repair_progress_t *progress)
{
    if (progress->unsent != self->progress.unsent)
        s_note_unsent (self, self->now_us);
}

static void s_raise (region_status_t *status, uint64_t lag_ms)
{
    status->lag = MAX_OF (lag_ms, status->lag);
}

static void s_since (region_status_t *status, uint64_t since_us, uint64_t now_us)
{
    s_raise (status, since_us < now_us ? (now_us - since_us) / 1000 + 1 : 1);
}

static void s_measure (const coordinator_t *self, uint32_t region, unsigned blocks,
                       region_status_t *status)
{
    s_raise (status, s_hinted_ms (self, blocks));
    if (region == ring_region (self->ring))
        return;
    if (self->sole != self->store_stats.hints_sole)
        s_raise (status, s_hinted_ms (self, ~s_remote_blocks (self->ring)));
    /* Anti-entropy has not seen the current ring, so its list of doubts may be incomplete. */
    if (self->progress.version != ring_version (self->ring))
        s_raise (status, 1);
    if (self->store_stats_us != self->now_us) /* the replica has not answered */
        s_since (status, self->store_stats_us > 0 ? self->store_stats_us : self->started_us,
                 self->now_us);
    if (self->now_us < self->joined_us + START_US)
        s_since (status, self->joined_us, self->now_us);
    if (self->allowance.unsent > 0 && self->now_us < self->unsent_us + UNSENT_US)
        s_since (status, self->unsent_first_us, self->now_us);
    if (self->progress.orphans_us != 0)
        s_since (status, self->progress.orphans_us, self->now_us);
    for (size_t i = 0; i < self->progress.doubts.count; i++)
        if (self->progress.doubts.items[i].region == region)
            s_since (status, self->progress.doubts.items[i].since_us, self->now_us);
    for (size_t i = 0; i < self->capacity; i++) {
        const operation_t *operation = self->table[i];
        unsigned slots = operation != NULL ? s_lacking (self, operation) : 0;
        for (uint8_t slot = 0; slots != 0 && slot < ring_identity (self->ring)->n; slot++)
            if ((slots >> slot & 1) &&
                ring_slot (self->ring, operation->partition, slot)->region == region)
                s_since (status, operation->began_us, self->now_us);
    }
}

/*  Sets `silent` of an unreachable region to the age of its last message, if there was one. A stamp
 *  that another member has relayed is no such message: no write has come here with it. */
static void s_note_silence (const ring_t *ring, uint64_t now_us, region_status_t *status)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    for (size_t i = 0; i < count && status->reachable == 0; i++) {
        uint32_t age_ms;
        if (region_id (members[i].region) != region_id (status->name) ||
            ring_stamp (ring, members[i].node, now_us, &age_ms).nonce == 0)
            continue;
        uint64_t heard_us = ring_peer (ring, members[i].node)->heard_us;
        uint64_t quiet_ms = heard_us > 0 && heard_us < now_us ? (now_us - heard_us) / 1000 : 0;
        uint64_t silent_ms = MAX_OF (quiet_ms, age_ms);
        if (!HAS (region_status, status, silent) || silent_ms < status->silent)
            GIVE (region_status, status, silent, silent_ms);
    }
}

static int s_by_name (const void *a, const void *b)
{
    return bytes_compare (((const region_status_t *) a)->name, ((const region_status_t *) b)->name);
}

region_status_list_t lag_regions (const coordinator_t *self, const service_survey_t *survey)
{
    size_t count;
    const member_t *members = ring_members (self->ring, &count);
    const replication_t wanted = replication_of (self->ring);
    region_status_list_t list = {.items = memory_new (count, sizeof *list.items)};
    for (const member_t *member = members; member < members + count; member++) {
        uint32_t region = region_id (member->region);
        bool active = member->state <= MEMBER_LEAVING && member->shard == 0;
        if (!active && replication_in (&wanted, region) == 0)
            continue;
        region_status_t *status = list.items;
        while (status < list.items + list.count && region_id (status->name) != region)
            status++;
        GIVE (region_status, status, nodes, status->nodes + active);
        GIVE (region_status, status, reachable,
              status->reachable + (active && paths_serves (self, member->node)));
        if (status < list.items + list.count)
            continue;
        list.count++;
        GIVE (region_status, status, name, region_shown (member->region));
        GIVE (region_status, status, replicas, replication_in (&wanted, region));
        GIVE (region_status, status, lag, 0);
        const region_survey_t *slots = margins_region (survey, region);
        GIVE (region_status, status, n, slots->n);
        GIVE (region_status, status, complete, slots->complete);
        unsigned blocks = slots->blocks;
        if (blocks != 0 &&
            (region != ring_region (self->ring) || s_remote_blocks (self->ring) != 0))
            s_measure (self, region, blocks, status);
    }
    for (size_t i = 0; i < list.count; i++)
        s_note_silence (self->ring, self->now_us, &list.items[i]);
    qsort (list.items, list.count, sizeof *list.items, s_by_name);
    return list;
}
