/*  hint_news.c - see hint_news.h. */
#include "hint_news.h"

/* A write waits up to 5 s for a link before it enters an outbox. */
constexpr uint64_t RETURN_US = 6'000'000;
/* A peer may find this node down after so long a silence. */
constexpr uint64_t ABSENT_US = 400'000;
/* A remote member has noticed a return, and counted its outbox anew. */
constexpr uint64_t NOTICE_US = 500'000;

static bool s_is_near (const gossip_t *self, uint64_t node)
{
    const member_t *row = cluster_state_member (&self->table, node);
    return row == NULL || gossip_is_near (self, row);
}

/* ---- hints that this node holds ---- */

static void s_hold (gossip_t *self, watched_peer_t *peer, hinted_owner_t now)
{
    peer_hints_t *hints = &peer->hints;
    bool gains = (now.hinted & ~hints->held) != 0;
    bool ends = (now.hinted == 0 && (hints->held != 0 || self->detector.hints_uncounted)) ||
                (now.hinted_early == 0 && hints->held_early != 0);
    hints->held = now.hinted;
    hints->held_early = now.hinted_early;
    if (ends || (gains && (hints->returning || s_is_near (self, peer->node))))
        failure_detector_hurry (&self->detector, peer, self->now_us);
}

void hint_news_take_report (gossip_t *self, const hint_report_t *report)
{
    const hinted_owner_list_t *owners = &report->owners;
    for (size_t i = 0, next = 0; i < self->detector.count; i++) {
        watched_peer_t *peer = &self->detector.items[i];
        while (next < owners->count && owners->items[next].node < peer->node)
            next++;
        bool named = next < owners->count && owners->items[next].node == peer->node;
        s_hold (self, peer, named ? owners->items[next] : (hinted_owner_t){0});
    }
    self->detector.hints_uncounted = false;
}

void hint_news_take_stats (gossip_t *self, const store_stats_reply_t *stats)
{
    if ((stats->hinted_0 | stats->hinted_1 | stats->hinted_2) == 0)
        hint_news_take_report (self, &(hint_report_t){0});
    else if (!self->store.known)
        self->detector.hints_uncounted = true;
}

/* ---- hints that this node awaits ---- */

/*  The members of this node's region may have written without it. */
static void s_return_nearby (gossip_t *self)
{
    for (size_t i = 0; i < self->detector.count; i++) {
        watched_peer_t *peer = &self->detector.items[i];
        if (!s_is_near (self, peer->node))
            continue;
        self->announce.peers_due |= peer->hints.awaited != peer->hints.offered;
        peer->hints.awaited = peer->hints.offered;
        peer->hints.return_ends_us = self->now_us + RETURN_US;
    }
}

void hint_news_note_answer (gossip_t *self, const watched_peer_t *peer, uint64_t sent_us)
{
    bool lost = !peer->reachable || self->now_us > sent_us + ABSENT_US ||
                (peer->unanswered > 1 && self->now_us > peer->unanswered_us + ABSENT_US);
    /* Many peers may answer together, and one pass over them all is enough. */
    bool renewed = peer->hints.return_ends_us + GOSSIP_SECOND_US > self->now_us + RETURN_US;
    if (peer->settled && lost && !renewed && s_is_near (self, peer->node))
        s_return_nearby (self);
}

void hint_news_return (gossip_t *self, bool paused)
{
    self->returned_us = self->now_us;
    for (size_t i = 0; i < self->detector.count; i++) {
        watched_peer_t *peer = &self->detector.items[i];
        peer->hints.return_ends_us = self->now_us + RETURN_US;
        peer->hints.unheard |=
            !paused || (peer->reachable && !failure_detector_large (&self->detector));
    }
    self->announce.peers_due |= paused;
}

uint64_t hint_news_awaited (const gossip_t *self, const watched_peer_t *peer)
{
    bool down = peer->settled && !peer->reachable;
    bool unknown = peer->hints.unheard || self->now_us < peer->hints.noticed_us;
    return unknown && !down ? UINT64_MAX : peer->hints.awaited;
}

void hint_news_hear (gossip_t *self, const message_t *message)
{
    watched_peer_t *peer = failure_detector_edit (&self->detector, message->from.node);
    if (peer == NULL)
        return;
    peer_hints_t *hints = &peer->hints;
    const origin_t *origin = &message->origin;
    if (origin->nonce == hints->said.nonce && origin->clock_ms < hints->said.clock_ms)
        return; /* A later message has overtaken this one. */
    hints->said = (stamp_t){.nonce = origin->nonce, .clock_ms = origin->clock_ms};
    const probe_t *probe = &message->probe;
    const probe_reply_t *reply = &message->probe_reply;
    bool answers = message->type == MESSAGE_probe_reply, near = s_is_near (self, peer->node);
    uint64_t before = hint_news_awaited (self, peer);
    /* Any other message may have waited in a queue since before the return. */
    if (hints->unheard && answers && reply->sent_us >= self->returned_us) {
        hints->unheard = false;
        hints->return_ends_us = self->now_us + RETURN_US;
        hints->noticed_us = near ? 0 : self->now_us + NOTICE_US;
    }
    hints->offered = answers ? reply->hinted : probe->hinted;
    if (failure_detector_returns (peer, self->now_us))
        hints->awaited = hints->offered;
    else
        hints->awaited &= answers ? reply->hinted_early : probe->hinted_early;
    hints->returning = answers ? reply->returning : probe->returning;
    self->announce.returning |= hints->returning;
    self->announce.peers_due |= hint_news_awaited (self, peer) != before;
}

void hint_news_beat (gossip_t *self)
{
    watched_peer_t *oldest = NULL;
    bool absent = (self->store.refuses | self->paths.refuses) & (REFUSES_WRITES | REFUSES_STALLED);
    for (size_t i = 0; i < self->detector.count; i++) {
        watched_peer_t *peer = &self->detector.items[i];
        if (!peer->reachable)
            continue;
        absent |= peer->missed_count > 0 && s_is_near (self, peer->node) &&
                  (peer->missed == self->node || peer->missed_count > self->paths.missed_count);
        if ((peer->hints.awaited != 0 || peer->hints.unheard) &&
            (oldest == NULL || peer->probed_us < oldest->probed_us))
            oldest = peer;
    }
    if (absent)
        s_return_nearby (self);
    if (oldest != NULL && failure_detector_large (&self->detector))
        failure_detector_hurry (&self->detector, oldest, self->now_us);
}
