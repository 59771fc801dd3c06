/*  last_copy.c - see last_copy.h. */
#include "last_copy.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "push.h"

#define AGAIN_US 250000u  /* A node that declines a welcome asks again at this interval ... */
#define PROOF_US 3000000u /* ... for as long as owners usually take to show their tables */

/*  Returns true if the member owns a slot of the partition, or the table has no row of it yet. */
static bool s_may_own (const cluster_state_t *table, uint32_t partition, uint64_t member)
{
    bool known = false;
    for (uint8_t slot = 0; slot < table->identity.n; slot++) {
        const slot_t *row = cluster_state_newest_slot (table, partition, slot);
        if (row->owner == member)
            return true;
        known |= row->version != 0;
    }
    return !known;
}

/*  Returns true if an owner other than `member` is known to have had the partition after
 *  `since_us`. Sets `wanted` for each reachable owner that has not shown its table since then. */
static bool s_has_copy (const gossip_t *self, uint32_t partition, uint64_t member,
                        uint64_t since_us, bool *wanted)
{
    for (uint8_t slot = 0; slot < self->table.identity.n; slot++) {
        const slot_t *row = cluster_state_newest_slot (&self->table, partition, slot);
        if (row->owner == member || row->phase == SLOT_REBUILD || !row_serves (row))
            continue;
        if (row->owner == self->node)
            return true;
        const watched_peer_t *peer = failure_detector_find (&self->detector, row->owner);
        if (peer == NULL || !peer->reachable)
            continue;
        if (peer->shown_us > since_us)
            return true;
        wanted[peer - self->detector.items] = true;
    }
    return false;
}

uint32_t last_copy_count (gossip_t *self, uint64_t member, uint64_t since_us, effects_t *effects)
{
    uint32_t count = 0;
    bool *wanted = memory_new (self->detector.count, sizeof *wanted);
    for (uint32_t partition = 0; partition < self->table.identity.partitions; partition++)
        count += s_may_own (&self->table, partition, member) &&
                 !s_has_copy (self, partition, member, since_us, wanted);
    for (size_t i = 0; count > 0 && since_us < self->now_us && i < self->detector.count; i++)
        if (wanted[i])
            push_ask_table (self, self->detector.items[i].node, effects);
    free (wanted);
    return count;
}

static void s_advise (const gossip_t *self, uint32_t count, effects_t *effects)
{
    const char *name = self->settings.name;
    effects_log (effects, LEVEL_ERROR,
                 "this node waits: %s may have had the last copy of %u partitions, and this folder "
                 "lacks them. Start the members that are down. %s. To go on without that data, "
                 "start this node once with --lose-data, or run `cartwheel remove %s --lose-data`",
                 name, count,
                 self->bootstrap.guard.data_aside
                     ? "If they wait too, save the keys of each aside-* folder with `cartwheeld "
                       "--export`, and import them afterwards"
                     : "If that member's folder still exists, start the member on it",
                 name);
}

bool last_copy_defer_welcome (gossip_t *self, const welcome_t *welcome, effects_t *effects)
{
    bootstrap_t *bootstrap = &self->bootstrap;
    bool brings = bootstrap->salvaged && !bootstrap->outdated;
    if (welcome->last_copies == 0 || brings || self->settings.lose_data) {
        bootstrap->declined_us = 0;
        return false;
    }
    if (bootstrap->declined_us == 0)
        bootstrap->declined_us = self->now_us;
    if (self->now_us - bootstrap->declined_us < PROOF_US)
        bootstrap->next_us = self->now_us + AGAIN_US;
    else if (gossip_may_complain (self, bytes_text ("last copy")))
        s_advise (self, welcome->last_copies, effects);
    return true;
}
