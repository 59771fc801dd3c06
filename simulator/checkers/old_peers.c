/*  old_peers.c - see old_peers.h. */
#include "old_peers.h"

#include "actors/gossip/gossip_state.h"
#include "core/capabilities.h"
#include "membership.h"
#include "slot_table.h"

#define OLD_US 6000000u    /* An old process runs so long, ... */
#define ENDING_US 2000000u /* ... and ends within this time. */

#define OLD_CAPABILITIES                                                                  \
    (CAPABILITY_TYPES | CAPABILITY_BUNDLES | CAPABILITY_HEARTBEATS | CAPABILITY_CHANGES | \
     CAPABILITY_REPLICAS | CAPABILITY_REGIONS)

bool old_peers_is_old (const node_t *node)
{
    return node->up && node->old_until_us > 0;
}

bool old_peers_is_refused (const node_t *node)
{
    return old_peers_is_old (node) && gossip_cluster (node->actors[ROLE_GOSSIP].core) == 0;
}

void old_peers_start (sim_t *sim, node_t *self)
{
    self->old_until_us = 0;
    bool may = sim->plan.upgrades && !sim->healed && !sim->faults_paused && self->life > 1 &&
               self->nonce / 2 % 2 == 0 && membership_has (self) && !self->clone &&
               !sim->plan.on[FAULT_WIPE] && !sim->plan.on[FAULT_RESTORE] &&
               !sim->plan.on[FAULT_CLONE] && !sim->plan.on[FAULT_DAMAGE];
    for (size_t i = 0; may && i < sim->plan.nodes_count; i++)
        may = !old_peers_is_old (&sim->nodes[i]);
    if (!may)
        return;
    trace_say (&sim->trace, sim->now_us, "node%zu runs release 0.5.0", self->index + 1);
    self->old_until_us = sim->now_us + OLD_US;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (i != self->index)
            sim->links[self->index][i].dead_until_us = sim->links[i][self->index].dead_until_us =
                self->old_until_us + ENDING_US;
}

static uint64_t *s_capabilities (message_t *message)
{
    switch ((int) message->type) {
    case MESSAGE_greet: return &message->greet.hello.capabilities;
    case MESSAGE_greeting: return &message->greeting.hello.capabilities;
    case MESSAGE_refusal: return &message->refusal.hello.capabilities;
    case MESSAGE_ask_join: return &message->ask_join.hello.capabilities;
    case MESSAGE_welcome: return &message->welcome.hello.capabilities;
    case MESSAGE_digest: return &message->digest.hello.capabilities;
    case MESSAGE_probe: return &message->probe.capabilities;
    case MESSAGE_probe_reply: return &message->probe_reply.capabilities;
    default: return NULL;
    }
}

static void s_check_stamps (sim_t *sim, const node_t *self, const peer_status_list_t *peers)
{
    for (size_t i = 0; i < peers->count; i++) {
        const node_t *other = slot_table_node (sim, peers->items[i].node);
        if (other != NULL && peers->items[i].stamp.nonce == other->nonce &&
            (old_peers_is_old (self) || old_peers_is_old (other)))
            sim_fail (sim, "old-peer", "node%zu may write to node%zu, but one of them runs 0.5.0",
                      self->index + 1, other->index + 1);
    }
}

void old_peers_sent (sim_t *sim, node_t *self, message_t *message)
{
    if (sim->plan.upgrades && message->type == MESSAGE_peers)
        s_check_stamps (sim, self, &message->peers.peers);
    if (!old_peers_is_old (self))
        return;
    uint64_t *capabilities = s_capabilities (message);
    if (capabilities != NULL)
        *capabilities &= CAPABILITIES_SAY (OLD_CAPABILITIES, OLD_CAPABILITIES);
    if (sim->now_us >= self->old_until_us || sim->healed || sim->faults_paused)
        self->kill_countdown = 1;
}
