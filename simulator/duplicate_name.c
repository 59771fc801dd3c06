/*  duplicate_name.c - see duplicate_name.h. */
#include "duplicate_name.h"

#include <stdio.h>
#include <string.h>

#include "simulator/checkers/membership.h"
#include "random_clients.h"
#include "actors/replica/metadata_store.h"
#include "core/ring.h"
#include "disk_faults.h"

#define REMOVED_US 60000000u /* the longest time that the removal may take */

/*  The two nodes of one name are the last two. */
static node_t *s_one (sim_t *sim, size_t which)
{
    return &sim->nodes[sim->plan.nodes_count - 2 + which];
}

/*  The nodes alternate between the sides. */
static size_t s_side (size_t node)
{
    return node % 2;
}

static void s_cut (sim_t *sim, uint64_t until_us)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            if (s_side (sim->nodes[i].first) != s_side (sim->nodes[k].first))
                sim->links[i][k].dead_until_us = until_us;
    sim->changed_us = sim->now_us;
}

void duplicate_name_begin (sim_t *sim)
{
    s_cut (sim, UINT64_MAX);
    for (size_t which = 0; which < 2; which++) {
        node_t *node = s_one (sim, which);
        const node_t *seed = &sim->nodes[s_side (node->index)];
        memcpy (node->settings.name, s_one (sim, 0)->settings.name, sizeof node->settings.name);
        memcpy (node->seeds[0], seed->settings.gossip, sizeof node->seeds[0]);
        node->settings.seeds_count = 1;
        node->standing = STANDING_IN;
        sim_after (sim, scenario_between (&sim->operator.rng, 1, 3000000),
                   (action_t){.kind = ACTION_RESTART, .who = (uint32_t) node->index});
    }
}

/*  The node that has halted, or NULL. */
static node_t *s_dead (sim_t *sim)
{
    for (size_t which = 0; which < 2; which++)
        if (s_one (sim, which)->standing >= STANDING_DEAD)
            return s_one (sim, which);
    return NULL;
}

void duplicate_name_send_commands (sim_t *sim)
{
    const node_t *dead = s_dead (sim);
    if (!dead)
        return;
    const request_spec_t spec = {.client = sim->plan.clients_count + 1,
                                 .op = OP_REMOVE,
                                 .change = NO_CHANGE,
                                 .member = dead->settings.name};
    random_clients_send (sim, &spec, membership_draw (sim, &sim->operator.rng));
}

/*  How many members have the node's removal on their disks. */
static uint32_t s_count (const sim_t *sim, const node_t *node)
{
    uint32_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        load_rows_reply_t table = {0};
        if (!membership_has (&sim->nodes[i]))
            continue;
        metadata_store_load (sim->nodes[i].store, &table);
        for (size_t k = 0; k < table.members.count; k++)
            count += table.members.items[k].node == sim->observed.nodes[node->index] &&
                     table.members.items[k].state == MEMBER_REMOVED;
        codec_clear (&load_rows_reply_schema, &table);
    }
    return count;
}

/*  Lets the sides meet once both nodes have joined. */
static void s_meet (sim_t *sim)
{
    for (size_t which = 0; which < 2; which++)
        if (s_one (sim, which)->view.cluster != sim->observed.cluster)
            return;
    s_cut (sim, 0);
    sim->operator.duplicate_name.reconnected = true;
}

bool duplicate_name_is_over (sim_t *sim)
{
    duplicate_name_t *state = &sim->operator.duplicate_name;
    node_t *dead = s_dead (sim);
    if (!state->reconnected)
        s_meet (sim);
    if (!dead)
        return false;
    const node_t *living = dead == s_one (sim, 0) ? s_one (sim, 1) : s_one (sim, 0);
    if (state->ended_us == 0) {
        disk_faults_lose_node (sim, dead); /* it never starts again */
        state->ended_us = sim->now_us;
    }
    if (s_count (sim, living) > 0)
        sim_fail (sim, "duplicate-name",
                  "node%zu lives, and was removed for the dead one of its name", living->index + 1);
    if (s_count (sim, dead) == membership_count (sim))
        return true;
    if (sim->now_us - state->ended_us > REMOVED_US)
        sim_fail (sim, "duplicate-name",
                  "node%zu has been dead for %u s, and cannot be removed beside the living one of "
                  "its name",
                  dead->index + 1, REMOVED_US / 1000000);
    return false;
}

void duplicate_name_halted (sim_t *sim, node_t *node)
{
    if (sim->plan.duplicate_name && (sim->operator.duplicate_name.reconnected || sim->healed) &&
        !s_dead (sim) && (node == s_one (sim, 0) || node == s_one (sim, 1)))
        node->standing = STANDING_DEAD;
}
