/*  ring_updates.c - see ring_updates.h. */
#include "ring_updates.h"

#include "core/capabilities.h"
#include "core/replication.h"
#include "cross_region.h"
#include "fence.h"
#include "warmup.h"

/*  Attempts at unreachable nodes are down, and their operations go on at once. */
static void s_reconsider (coordinator_t *self, operation_t *operation)
{
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *attempt = &operation->quorum.items[i];
        if (attempt->result != RESULT_PENDING || ring_reachable (self->ring, attempt->node))
            continue;
        attempts_on_down (attempt);
        operation_wake (operation, self->now_us);
    }
    if (operation->op == OP_INSPECT && operation->get.holders_count > 0)
        operation_wake (operation, self->now_us);
    if (operation->due_us < self->next_due_us)
        self->next_due_us = operation->due_us;
}

/*  Whether a node became unreachable. A node that is back is no longer suspected. */
static bool s_take_peers (coordinator_t *self, const peers_t *peers)
{
    bool lost = false;
    for (size_t i = 0; i < peers->peers.count; i++) {
        const peer_status_t *peer = &peers->peers.items[i];
        bool before = ring_reachable (self->ring, peer->node);
        lost = lost || (before && !peer->reachable);
        uint64_t nonce = ring_peer (self->ring, peer->node)->stamp.nonce;
        if (before && nonce != 0 && nonce != peer->stamp.nonce)
            cross_region_note_restart (self, peer->node);
        if (before || !peer->reachable)
            continue;
        peer_health_reset (&self->peer_health, peer->node);
        /* otherwise this node may have been the one that was cut off */
        if (!warmup_is_unheard (self, peer->node))
            peer_health_back (&self->peer_health, peer->node, self->now_us);
    }
    /* The lost node may have been a relay, so the states in transit may never be answered. */
    for (size_t i = 0; lost && i < self->peer_health.count; i++)
        self->peer_health.items[i].link = (unanswered_t){0};
    return lost;
}

static void s_follow_rule (coordinator_t *self)
{
    if (self->ring == NULL || !(ring_identity (self->ring)->used & CAPABILITY_REPLICAS))
        return;
    bool configured = self->rule.n == self->settings.n;
    self->rule = quorum_rule_min (self->ring, &self->settings);
    replication_t wanted = replication_of (self->ring);
    /* A new region passes through smaller numbers. */
    if (configured && self->rule.n != self->settings.n &&
        replication_in (&wanted, ring_region (self->ring)) != self->settings.n)
        effects_log (
            EFFECTS (self), LEVEL_NOTICE,
            "the cluster has another n than cluster/n = %u, so cluster/r and cluster/w are "
            "not used: r and w follow that n, as `cartwheel replicas` shows",
            self->settings.n);
}

void ring_updates_take (coordinator_t *self, const event_t *event)
{
    const message_t *message = event->message;
    bool look = true;
    if (message->type == MESSAGE_snapshot) {
        bool first = self->ring == NULL;
        if (first)
            self->joined_us = self->now_us;
        ring_survey_clear (&self->survey);
        ring_follow (&self->ring, message, EFFECTS (self));
        if (self->ring != NULL)
            peer_health_follow (&self->peer_health, self->ring);
        s_follow_rule (self);
        if (first && self->ring != NULL && ring_identity (self->ring)->boots > 1)
            peer_health_back (&self->peer_health, ring_self (self->ring), self->now_us);
    } else if (self->ring != NULL) {
        look = s_take_peers (self, &message->peers);
        ring_apply_peers (self->ring, &message->peers, self->now_us);
        self->throttle.withheld_elsewhere = message->peers.withheld;
        self->own_samples.probes = message->peers.probes;
        self->own_samples.late_probes = message->peers.late_probes;
        self->own_samples.late_ms = message->peers.late_ms;
    }
    if (self->ring != NULL)
        self->clocks = wall_clocks_read (self->ring, self->now_us);
    for (size_t i = 0; i < self->capacity && look && self->ring != NULL; i++) {
        if (self->table[i] == NULL)
            continue;
        if (message->type == MESSAGE_snapshot)
            quorum_follow_ring (&self->table[i]->quorum, self->ring);
        if (self->table[i]->handler->follow != NULL)
            self->table[i]->handler->follow (self, self->table[i]);
        else if (message->type == MESSAGE_snapshot)
            fence_follow (self, self->table[i]);
        s_reconsider (self, self->table[i]);
    }
}
