/*  announce.c - see announce.h. */
#include "announce.h"

#include <string.h>

#include "gossip_state.h"
#include "messages/memory.h"
#include "hello.h"
#include "last_copy.h"
#include "core/capabilities.h"
#include "core/ring.h"
#include "actors/gossip/detector/hint_news.h"
#include "actors/gossip/detector/peer_clock.h"

/*  The actors that need the ring. */
static const role_id_t s_listeners[] = {ROLE_COORDINATOR, ROLE_REPLICA, ROLE_HANDOFF,
                                        ROLE_ANTIENTROPY};
#define LISTENERS (sizeof s_listeners / sizeof *s_listeners)
#define MOMENT_PEERS 64u /* for so many peers, the pause between two `peers` is 1 ms longer */

static bool s_heard_near (const gossip_t *self)
{
    bool heard = self->used_capabilities & CAPABILITY_REGIONS;
    for (size_t i = 0; heard && self->detector.unheard > 0 && i < self->detector.count; i++) {
        const watched_peer_t *peer = &self->detector.items[i];
        const member_t *row = peer->heard ? NULL : cluster_state_member (&self->table, peer->node);
        heard = row == NULL || !gossip_is_near (self, row);
    }
    return heard;
}

bool announce_is_late (const gossip_t *self)
{
    return self->announce.ring_due || self->announce.heard_near != s_heard_near (self) ||
           self->announce.heard != failure_detector_heard (&self->detector);
}

void announce_ring (gossip_t *self)
{
    self->announce.sequence++;
    self->announce.ring_due = false;
    self->announce.heard = failure_detector_heard (&self->detector);
    self->announce.heard_near = s_heard_near (self);
    memset (self->announce.seen, 0, sizeof self->announce.seen);
    announce_again (self);
}

void announce_none (gossip_t *self)
{
    self->announce.sequence++;
    for (size_t i = 0; i < LISTENERS; i++) {
        message_t *message = message_new (MESSAGE_snapshot);
        snapshot_t *snapshot = &message->snapshot;
        snapshot->sequence = self->announce.sequence;
        snapshot->identity.node = self->node;
        snapshot->identity.partitions = self->settings.partitions;
        snapshot->identity.n = self->settings.n;
        effects_send_here (EFFECTS (self), s_listeners[i], &message);
    }
}

static message_t *s_snapshot (const gossip_t *self)
{
    message_t *message = message_new (MESSAGE_snapshot);
    snapshot_t *snapshot = &message->snapshot;
    cluster_state_snapshot (&self->table, snapshot);
    snapshot->sequence = self->announce.sequence;
    snapshot->settled = self->placement.settled;
    snapshot->unconfirmed = self->incarnation.unconfirmed;
    snapshot->heard = self->announce.heard;
    snapshot->heard_near = self->announce.heard_near;
    for (size_t i = 0; i < snapshot->members.count; i++) {
        member_t *member = &snapshot->members.items[i];
        member->reachable = member->node == self->node ||
                            failure_detector_reachable (&self->detector, member->node);
    }
    return message;
}

void announce_again (gossip_t *self)
{
    self->announce.ring_us = self->now_us;
    message_t *original = NULL;
    for (size_t i = 0; i < LISTENERS; i++) {
        if (self->announce.seen[s_listeners[i]])
            continue;
        if (original == NULL)
            original = s_snapshot (self);
        message_t *message = message_share_slots (original);
        effects_send_here (EFFECTS (self), s_listeners[i], &message);
    }
    message_destroy (&original);
}

void announce_seen (gossip_t *self, role_id_t role, uint64_t sequence)
{
    if (sequence == self->announce.sequence && role < ROLE_COUNT)
        self->announce.seen[role] = true;
}

/*  Fills in what the removal of a peer that is down would risk. */
static void s_note_risks (const gossip_t *self, peer_status_t *peer)
{
    peer->too_many_down = last_copy_too_many_down (self, peer->node, NULL);
    peer->last_copy =
        peer->too_many_down || removal_vote_count_lost (self, peer->node, self->node) > 0;
}

void announce_peers (gossip_t *self)
{
    const failure_detector_t *detector = &self->detector;
    self->announce.peers_due = false;
    uint64_t next_us = self->now_us + detector->count / MOMENT_PEERS * 1000;
    if (next_us > self->announce.peers_us)
        self->announce.peers_us = next_us;
    for (size_t i = 0; i < LISTENERS && detector->count > 0; i++) {
        message_t *message = message_new (MESSAGE_peers);
        message->peers = (peers_t){LATENCY_REPORT_OF (&self->sampler.report)};
        message->peers.withheld = backpressure_max (&self->backpressure);
        peer_status_list_t *list = &message->peers.peers;
        list->items = memory_new (detector->count, sizeof *list->items);
        for (size_t k = 0; k < detector->count; k++) {
            const watched_peer_t *peer = &detector->items[k];
            uint8_t stops = failure_detector_stops (peer) ? REFUSES_ADDS : 0;
            list->items[list->count++] =
                (peer_status_t){.node = peer->node,
                                .reachable = peer->reachable,
                                .stamp = peer->stamp,
                                .stamp_us = peer->stamp_us,
                                .heard_us = peer->heard_us,
                                .refuses = peer->refuses | stops,
                                .missed = peer->missed,
                                .missed_count = peer->missed_count,
                                .starved = peer->starved,
                                .shortage = peer->shortage,
                                LATENCY_REPORT_OF (&peer->latency),
                                .capabilities = peer->capabilities,
                                .release = peer->release,
                                .rtt_us = peer->distance_us,
                                .mark = peer->store_watermark,
                                .awaited = hint_news_awaited (self, peer),
                                .empty_folder = last_copy_holds_back (self, peer),
                                .found_down = peer->settled && !peer->reachable,
                                .wall_ms = peer_clock_wall_ms (peer, self->now_us)};
            if (s_listeners[i] == ROLE_COORDINATOR && list->items[k].found_down)
                s_note_risks (self, &list->items[k]);
        }
        message->peers.at_us = self->now_us;
        if (self->drain.draining && (self->used_capabilities & CAPABILITY_BRIEF))
            message->peers.cutoff_ms = self->drain.cutoff_ms;
        message->peers.purged_promise_us = self->store.purged_promise_us;
        message->peers.returning = self->announce.returning;
        effects_send_here (EFFECTS (self), s_listeners[i], &message);
    }
    self->announce.returning = false;
}

void announce_peers_late (gossip_t *self)
{
    if (self->announce.peers_due && self->now_us >= self->announce.peers_us)
        announce_peers (self);
}

/* ---- events ---- */

void announce_changes (gossip_t *self)
{
    const watched_peer_t *peer;
    while ((peer = failure_detector_change (&self->detector))) {
        const member_t *member = cluster_state_member (&self->table, peer->node);
        if (member == NULL)
            continue;
        self->announce.peers_due = true;
        peer_event_t event = {0};
        GIVE (peer_event, &event, node, bytes_text (self->settings.name));
        GIVE (peer_event, &event, time, self->wall_ms);
        GIVE (peer_event, &event, peer, bytes_lend (member->name));
        GIVE (peer_event, &event, reachable, peer->reachable);
        effects_publish (EFFECTS (self), "peer", &peer_event_schema, &event);
        effects_log (EFFECTS (self), LEVEL_NOTICE, "%.*s %s", HELLO_TEXT (member->name),
                     peer->reachable ? "answers" : "does not answer");
    }
}

void announce_members (gossip_t *self, const member_list_t *rows)
{
    for (size_t i = 0; i < rows->count; i++) {
        const member_t *row = &rows->items[i];
        const member_t *before = cluster_state_member (&self->table, row->node);
        if ((before != NULL && before->state == row->state) || row->state == MEMBER_FORGOTTEN)
            continue;
        member_event_t event = {0};
        GIVE (member_event, &event, node, bytes_text (self->settings.name));
        GIVE (member_event, &event, time, self->wall_ms);
        GIVE (member_event, &event, member, bytes_lend (row->name));
        GIVE (member_event, &event, state, bytes_text (member_state_name (row->state)));
        effects_publish (EFFECTS (self), "member", &member_event_schema, &event);
        effects_log (EFFECTS (self), LEVEL_NOTICE, "%.*s %s %s", HELLO_TEXT (row->name),
                     row->state == MEMBER_LEFT ? "has" : "is", member_state_name (row->state));
    }
}
