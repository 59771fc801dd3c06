/*  peer_health.c - see peer_health.h. */
#include "peer_health.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t MAX_US = 2'000'000;
#define MISSES_MAX 3u
constexpr uint64_t SUSPECT_EVERY_US = 250'000;
#define FLUSHES_COUNT 512u
constexpr uint64_t CATCH_UP_US = 20'000'000; /* hints and a comparison take seconds */
#define SLOW_FACTOR 2u
constexpr uint64_t SLOW_MARGIN_US = 1'000; /* smaller differences do not justify an uneven load */
/* Likewise for this node's replica, which costs no messages. */
constexpr uint64_t OWN_MARGIN_US = 100'000;
#define MEAN_BITS 48u /* hold any mean of rtt.h */

void peer_health_clear (peer_health_t *self)
{
    free (self->items);
    memset (self, 0, sizeof *self);
}

/*  The place of the node's entry, or the place where it would be. */
static size_t s_index (const peer_health_t *self, uint64_t node)
{
    size_t min = 0, max = self->count;
    while (min < max) {
        size_t middle = (min + max) / 2;
        if (self->items[middle].node < node)
            min = middle + 1;
        else
            max = middle;
    }
    return min;
}

peer_entry_t *peer_health_find (const peer_health_t *self, uint64_t node)
{
    size_t index = s_index (self, node);
    return index < self->count && self->items[index].node == node ? &self->items[index] : NULL;
}

peer_entry_t *peer_health_entry (peer_health_t *self, uint64_t node)
{
    peer_entry_t *peer = peer_health_find (self, node);
    if (peer != NULL || self->count == LIMIT_MEMBERS_COUNT)
        return peer;
    size_t index = s_index (self, node);
    self->items = memory_resize (self->items, self->count + 1, sizeof *self->items);
    peer = &self->items[index];
    memmove (peer + 1, peer, (self->count++ - index) * sizeof *peer);
    *peer = (peer_entry_t){.node = node};
    return peer;
}

peer_entry_t *peer_health_reached (peer_health_t *self, uint64_t node)
{
    peer_entry_t *peer = peer_health_entry (self, node);
    if (peer != NULL) {
        peer->path.silent_ticks = 0;
        peer->path.awaited = false;
    }
    return peer;
}

peer_entry_t *peer_health_heard (peer_health_t *self, uint64_t node)
{
    peer_entry_t *peer = peer_health_reached (self, node);
    if (peer != NULL) {
        peer->misses = 0;
        peer->silent_us = 0;
    }
    return peer;
}

void peer_health_answer (peer_health_t *self, uint64_t node, peer_health_kind_t kind,
                         uint64_t took_us)
{
    peer_entry_t *peer = peer_health_entry (self, node);
    if (peer == NULL)
        return;
    peer->misses = 0;
    rtt_answer (&peer->rtt[kind], took_us);
    if (kind == PEER_HEALTH_FLUSH)
        peer_health_note_flush (peer, took_us);
}

void peer_health_note_flush (peer_entry_t *peer, uint64_t took_us)
{
    peer->flushes += peer->flushes < FLUSHES_COUNT;
    peer->flush_us += ((double) took_us - peer->flush_us) / peer->flushes;
}

void peer_health_late (peer_health_t *self, uint64_t node, uint64_t waited_us)
{
    peer_entry_t *peer = peer_health_find (self, node);
    if (peer != NULL && waited_us > peer->rtt[PEER_HEALTH_QUICK].mean_us)
        rtt_answer (&peer->rtt[PEER_HEALTH_QUICK], waited_us);
}

bool peer_health_miss (peer_health_t *self, uint64_t node, uint64_t sent_us, uint64_t now_us)
{
    peer_entry_t *peer = peer_health_entry (self, node);
    if (peer == NULL)
        return false;
    if (sent_us >= peer->missed_us) {
        peer->misses++;
        peer->missed_us = now_us;
    }
    if (peer->misses < MISSES_MAX ||
        (peer->suspected_us != 0 && now_us - peer->suspected_us < SUSPECT_EVERY_US))
        return false;
    peer->suspected_us = now_us;
    return true;
}

void peer_health_reset (peer_health_t *self, uint64_t node)
{
    peer_entry_t *peer = peer_health_find (self, node);
    if (peer == NULL)
        return;
    peer->misses = 0;
    peer->suspected_us = 0;
    peer->link = (unanswered_t){0};
    peer->pings = (pings_t){0};
}

void peer_health_back (peer_health_t *self, uint64_t node, uint64_t now_us)
{
    peer_entry_t *peer = peer_health_entry (self, node);
    if (peer != NULL)
        peer->back_us = now_us;
}

bool peer_health_suspects (const peer_health_t *self, uint64_t node)
{
    const peer_entry_t *peer = peer_health_find (self, node);
    return peer != NULL && peer->misses >= MISSES_MAX;
}

uint64_t peer_health_timeout (const peer_health_t *self, uint64_t node, peer_health_kind_t kind,
                              uint64_t first_us)
{
    const peer_entry_t *peer = peer_health_find (self, node);
    if (peer == NULL || peer->rtt[kind].mean_us == 0)
        return first_us;
    return rtt_timeout (&peer->rtt[kind], PEER_HEALTH_MARGIN_US, MAX_US);
}

/* ---- order ---- */

enum { RANK_OWN, RANK_FAVOURITE, RANK_HEALTHY, RANK_SLOW, RANK_LACKING, RANK_SUSPECTED };

/*  A near peer that has never answered has 0, so that it is asked once. A distant one has its round
 *  trip: to ask it would risk a request, and a busy link may never bring an answer in time. */
static uint64_t s_mean (const peer_health_t *self, const attempt_state_t *attempt)
{
    const peer_entry_t *peer = peer_health_find (self, attempt->node);
    uint64_t mean_us = peer != NULL ? peer->rtt[PEER_HEALTH_QUICK].mean_us : 0;
    return mean_us != 0 ? mean_us : attempt->far_us;
}

static bool s_lacks (const peer_health_t *self, uint64_t node, uint64_t now_us)
{
    const peer_entry_t *peer = peer_health_find (self, node);
    return peer != NULL && peer->back_us > 0 && now_us < peer->back_us + CATCH_UP_US;
}

static bool s_is_slow (uint64_t mean_us, uint64_t fastest_us)
{
    return mean_us > fastest_us && (mean_us > fastest_us * SLOW_FACTOR + SLOW_MARGIN_US ||
                                    rtt_is_farther (mean_us, fastest_us));
}

/*  Returns the time that the last ping has waited in the peer's queue, or `unknown_us`. */
static uint64_t s_queued_us (const peer_health_t *self, uint64_t node, uint64_t now_us,
                             uint64_t unknown_us)
{
    const peer_entry_t *peer = peer_health_find (self, node);
    if (peer == NULL || now_us >= peer->pings.sent_us + PEER_HEALTH_PING_US)
        return unknown_us;
    const pings_t *pings = &peer->pings;
    return MAX_OF (pings->waited_us, pings->delay_us);
}

/*  Returns true if the queue of this node's replica is much longer than that of another owner. */
static bool s_is_backed_up (const peer_health_t *self, uint64_t own, const quorum_t *quorum,
                            uint64_t now_us)
{
    uint64_t own_us = s_queued_us (self, own, now_us, 0);
    for (size_t i = 0; own_us > OWN_MARGIN_US && i < quorum->count; i++)
        if (quorum->items[i].result == RESULT_PENDING &&
            s_queued_us (self, quorum->items[i].node, now_us, own_us) <
                (own_us - OWN_MARGIN_US) / SLOW_FACTOR)
            return true;
    return false;
}

void peer_health_order (const peer_health_t *self, uint64_t own, uint64_t favourite,
                        quorum_t *quorum, uint64_t now_us)
{
    uint64_t fastest = UINT64_MAX, means[LIMIT_N], keys[LIMIT_N];
    size_t count = quorum->count;
    bool unmeasured = false;
    bool backed_up = s_is_backed_up (self, own, quorum, now_us);
    for (size_t i = 0; i < count; i++) {
        const attempt_state_t *attempt = &quorum->items[i];
        means[i] = s_mean (self, attempt);
        if (attempt->node == own || attempt->result != RESULT_PENDING)
            continue;
        unmeasured |= means[i] == 0;
        if (means[i] != 0 && means[i] < fastest)
            fastest = means[i];
    }
    for (size_t i = 0; i < count; i++) {
        attempt_state_t attempt = quorum->items[i];
        uint64_t node = attempt.node;
        bool lacks = attempt.unready || s_lacks (self, node, now_us);
        bool distant = unmeasured && rtt_is_farther (means[i], 0);
        bool slow = node == own ? backed_up : distant || s_is_slow (means[i], fastest);
        uint64_t rank = peer_health_suspects (self, node) ? RANK_SUSPECTED
                        : lacks                           ? RANK_LACKING
                        : slow                            ? RANK_SLOW
                        : node == own                     ? RANK_OWN
                        : node == favourite               ? RANK_FAVOURITE
                                                          : RANK_HEALTHY;
        uint64_t key = rank << MEAN_BITS | (slow ? means[i] : 0);
        size_t place = i;
        for (; place > 0 && keys[place - 1] > key; place--) {
            keys[place] = keys[place - 1];
            quorum->items[place] = quorum->items[place - 1];
        }
        keys[place] = key;
        quorum->items[place] = attempt;
    }
}

bool peer_health_is_even (const peer_health_t *self, const quorum_t *quorum)
{
    uint64_t slowest_us = 0, next_us = 0;
    for (size_t i = 0; i < quorum->count; i++) {
        const peer_entry_t *peer = peer_health_find (self, quorum->items[i].node);
        if (peer == NULL || peer->flushes == 0 || peer->misses > 0)
            return false;
        uint64_t mean_us = (uint64_t) peer->flush_us;
        uint64_t lesser_us = MIN_OF (mean_us, slowest_us);
        slowest_us = MAX_OF (mean_us, slowest_us);
        next_us = MAX_OF (lesser_us, next_us);
    }
    return !s_is_slow (slowest_us, next_us);
}

void peer_health_follow (peer_health_t *self, const ring_t *ring)
{
    size_t kept = 0;
    for (size_t i = 0; i < self->count; i++)
        if (ring_member (ring, self->items[i].node) != NULL)
            self->items[kept++] = self->items[i];
    self->count = kept;
}
