/*  removal.c - see removal.h. */
#include "removal.h"

#include <stdio.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "hello.h"
#include "last_copy.h"
#include "core/ring.h"

#define NAMED 16u /* partitions in one line of the log */

void removal_enter (gossip_t *self, uint64_t node)
{
    node_id_t reached[LIMIT_SIDE_COUNT];
    node_id_list_t side = {.items = reached};
    for (size_t i = 0; i < self->detector.count && side.count < LIMIT_SIDE_COUNT; i++)
        if (self->detector.items[i].reachable)
            reached[side.count++].node = self->detector.items[i].node;
    cluster_state_exclude (&self->table, node, self->node, &side);
}

/* ---- removed members ---- */

void removal_succeed (gossip_t *self)
{
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].newest;
        const watched_peer_t *peer = failure_detector_find (&self->detector, row->node);
        if (row->node == self->node || row->state > MEMBER_LEAVING ||
            !gossip_is_own (self, row->gossip) ||
            !bytes_equal (row->name, bytes_text (self->settings.name)) ||
            !cluster_state_active (&self->table, self->node) || peer == NULL || !peer->settled ||
            peer->reachable) /* it may have moved to another endpoint */
            continue;
        if (!self->settings.lose_data && last_copy_count (self, row->node, self->started_us) > 0)
            continue;
        removal_enter (self, row->node);
        effects_log (EFFECTS (self), LEVEL_NOTICE,
                     "%s was a member before, with a data directory that is now lost; removing "
                     "that old member from the cluster",
                     self->settings.name);
    }
}

void removal_explain (uint8_t shard, const char *data, char *why)
{
    if (shard == 0)
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "this node was removed from the cluster, and %s. To join again, move its data "
                  "directory aside, keep it, and start the node",
                  data);
    else
        snprintf (
            why, LIMIT_SENTENCE_BYTES,
            "this shard was removed from the cluster, and %s. Move only its directory, shard-%u, "
            "out of node/data, and keep it. The other shards need their directories",
            data, shard + 1u);
}

void removal_halt (gossip_t *self, const char *data)
{
    char why[LIMIT_SENTENCE_BYTES];
    removal_explain (self->settings.shard, data, why);
    gossip_halt (self, why);
}

bool removal_ends (gossip_t *self)
{
    const member_t *own = cluster_state_member (&self->table, self->node);
    if (own == NULL || own->state != MEMBER_REMOVED)
        return false;
    removal_halt (self, REMOVAL_LAST_COPY);
    return true;
}

/*  Takes the removed members that a greeting has. */
static void s_learn (gossip_t *self, const member_list_t *rows)
{
    for (size_t i = 0; i < rows->count; i++)
        if (!row_member_valid (&rows->items[i]))
            return;
    cluster_state_hear (&self->table, rows);
    for (size_t i = 0; i < rows->count; i++)
        if (cluster_state_find (&self->table, rows->items[i].node) == NULL)
            cluster_state_offer_member (&self->table, &rows->items[i]);
    cluster_state_judge (&self->table);
}

bool removal_outlived (gossip_t *self, const greeting_t *greeting)
{
    const hello_t *hello = &greeting->hello;
    const member_list_t *you = &greeting->you;
    if (hello->cluster == 0 || hello->cluster != self->table.identity.cluster)
        return false;
    s_learn (self, &greeting->excluded);
    if (you->count == 0 || you->items[0].state != MEMBER_REMOVED)
        return false;
    cluster_state_hear (&self->table, you);
    if (cluster_state_find (&self->table, self->node)->newest.state >= MEMBER_LEFT)
        return false;
    if (gossip_may_complain (self, hello->name)) {
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "%.*s (%.*s) was told to remove this node while the network was split; that "
                     "removal is ignored, because it conflicts with an earlier one",
                     HELLO_TEXT (hello->name), HELLO_TEXT (hello->gossip));
        hello_answer (self, hello);
    }
    return true;
}

bool removal_refuse (gossip_t *self, const hello_t *hello)
{
    if (!cluster_state_gone (&self->table, hello->node))
        return false;
    bool left = cluster_state_member (&self->table, hello->node)->state == MEMBER_LEFT;
    if (left && gossip_may_complain (self, hello->gossip))
        effects_log (EFFECTS (self), LEVEL_INFO,
                     "%.*s (%.*s) has left the cluster, but still runs: it can be stopped",
                     HELLO_TEXT (hello->name), HELLO_TEXT (hello->gossip));
    else if (!left && gossip_may_complain (self, hello->gossip))
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "refused %.*s (%.*s): it was removed from the cluster; its own log says how "
                     "it can join again",
                     HELLO_TEXT (hello->name), HELLO_TEXT (hello->gossip));
    hello_answer (self, hello); /* its row says that it was removed or has left */
    return true;
}

/* ---- partitions that are lost ---- */

static void s_complain (gossip_t *self, size_t lost)
{
    if (gossip_may_complain (self, bytes_text ("lost")))
        effects_log (EFFECTS (self), LEVEL_ERROR,
                     "no remaining member has a copy of %zu partitions; they will be declared lost "
                     "when all members answer. Start those that are down; remove a member only if "
                     "it will never return",
                     lost);
}

static void s_name (gossip_t *self, const uint32_t *partitions, size_t count)
{
    char names[LIMIT_SENTENCE_BYTES / 2];
    size_t used = 0, named = 0;
    for (; named < count && named < NAMED; named++)
        used += (size_t) snprintf (names + used, sizeof names - used, "%s%u",
                                   named == 0 ? "" : ", ", partitions[named]);
    if (named < count)
        snprintf (names + used, sizeof names - used, " and %zu more", count - named);
    effects_log (EFFECTS (self), LEVEL_ERROR,
                 "all owners of partitions %s were removed: their data is lost, and these "
                 "partitions are now empty; restore it from a backup if there is one",
                 names);
}

void removal_give_up (gossip_t *self, placement_t *plan)
{
    if (!self->placement.lost && plan->lost > 0)
        /* a slot may just have moved to another member */
        failure_detector_unhear (&self->detector);
    self->placement.lost = plan->lost > 0;
    if (!self->placement.lost)
        return;
    if (!failure_detector_heard (&self->detector) ||
        !failure_detector_all_reachable (&self->detector)) {
        s_complain (self, plan->lost);
        return;
    }
    uint32_t *partitions = memory_new (plan->lost, sizeof *partitions);
    size_t before = plan->assigned.count;
    size_t count =
        placement_give_up (plan, &self->table, self->placement.target, self->node, partitions);
    if (plan->assigned.count > before && self->persist.in_flight == NULL &&
        self->now_us >= self->placement.quiet_us &&
        cluster_state_takes_slot (&self->table, &plan->assigned.items[before]))
        s_name (self, partitions, count);
    free (partitions);
}
