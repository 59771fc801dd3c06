/*  voting.c - see voting.h. */
#include "voting.h"

#include "membership.h"

void voting_look (const sim_t *sim, uint32_t partition, true_partition_t *truth)
{
    truth->view = (partition_view_t){
        .rows = truth->rows, .count = sim->plan.settings.n, .members = truth->members};
    for (uint8_t slot = 0; slot < truth->view.count; slot++) {
        size_t place = (size_t) partition * truth->view.count + slot;
        truth->rows[slot] = sim->observed.now[place];
        if (truth->rows[slot].version == 0)
            truth->rows[slot].stage = STAGE_CLOSED;
        if (membership_vacant (sim, place))
            truth->rows[slot].owner = truth->rows[slot].pending = 0;
    }
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++)
        if (membership_has (node) || node->standing == STANDING_LEAVING ||
            node->standing == STANDING_DEAD)
            truth->members[truth->view.members_count++] =
                (member_t){.node = sim->observed.nodes[node->index],
                           .state = MEMBER_UP,
                           .region = bytes_text (node->settings.region)};
}

bool voting_is_settled (const sim_t *sim)
{
    const replication_t *wanted = &membership_first (sim)->view.replication;
    for (uint32_t p = 0; sim->plan.regions_count > 0 && p < sim->plan.settings.partitions; p++) {
        true_partition_t truth;
        voting_look (sim, p, &truth);
        if (!voters_are_at_rest (&truth.view, wanted, sim->observed.first[0].region))
            return false;
    }
    return true;
}
