/*  old_peers.c - see old_peers.h. */
#include "old_peers.h"

#include "core/capabilities.h"
#include "slot_table.h"

#define UPGRADE_US 4000000u /* the time between the upgrades of two members */

static bool s_is_old (const sim_t *sim, const node_t *node)
{
    return node == NULL || sim->regions.begun_us == 0 ||
           sim->now_us < sim->regions.begun_us + node->index * UPGRADE_US;
}

void old_peers_sent (sim_t *sim, const node_t *self, const node_t *to, message_t *message)
{
    if (!sim->plan.upgrades)
        return;
    for (size_t i = 0; message->type == MESSAGE_peers && i < message->peers.peers.count; i++) {
        peer_status_t *peer = &message->peers.peers.items[i];
        if (s_is_old (sim, slot_table_node (sim, peer->node)))
            peer->capabilities &= ~(uint64_t) CAPABILITY_OUTBOX;
    }
    if (message->type != MESSAGE_replicate || to == self || !s_is_old (sim, to))
        return;
    const relay_list_t *relays = &message->replicate.relays;
    bool misread = message->replicate.outbox;
    for (size_t i = 0; i < relays->count; i++)
        misread |= message->from.role == ROLE_HANDOFF ||
                   relays->items[i].node == to->actors[ROLE_REPLICA].node;
    if (misread)
        sim_fail (sim, "old-peer", "node%zu sends node%zu a state that 0.5.0 would misread",
                  self->index + 1, to->index + 1);
}
