/*  failure_detector.c - see failure_detector.h. */
#include "failure_detector.h"

#include <stdlib.h>
#include <string.h>

#include "core/ring.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "peer_clock.h"
#include "probe_budget.h"

constexpr uint64_t INTERVAL_US = 1'000'000;
constexpr uint64_t TIMEOUT_MIN_US = 100'000;
constexpr uint64_t TIMEOUT_MAX_US = 2'000'000;
#define MISSES 3u
#define STRAIN_MAX 8u
constexpr uint64_t PRECISION_US = 500'000; /* of the age of a stamp, in a large cluster */

void failure_detector_init (failure_detector_t *self)
{
    memset (self, 0, sizeof *self);
    self->timeout_factor = 1;
}

void failure_detector_clear (failure_detector_t *self)
{
    free (self->items);
    timers_clear (&self->timers);
    failure_detector_init (self);
}

/* ---- when a peer is due ---- */

static uint64_t s_silent_us (const failure_detector_t *self, const watched_peer_t *peer)
{
    return peer->since_us + (uint64_t) PROBE_BUDGET_SILENCE_US * self->timeout_factor;
}

/*  Whether silence can find the peer down: it is up, or its state is not known yet. */
static bool s_awaited (const watched_peer_t *peer)
{
    return peer->reachable || !peer->settled;
}

bool failure_detector_large (const failure_detector_t *self)
{
    return self->count >= LIMIT_MESH_COUNT;
}

/*  In a large cluster a peer is probed only for a reason. Returns when there is one.
 *  `probe_us` is the earliest time that pause and budget allow. */
static uint64_t s_demand_us (const failure_detector_t *self, const watched_peer_t *peer)
{
    uint64_t due_us = probe_budget_reason_us (self, peer);
    return MAX_OF (due_us, peer->probe_us);
}

/*  Enters in the timers when the peer is due: call it after each change of the peer. */
static void s_appoint (failure_detector_t *self, const watched_peer_t *peer)
{
    bool on_demand = failure_detector_large (self);
    uint64_t due_us = on_demand ? s_demand_us (self, peer) : peer->probe_us;
    if (peer->suspect_us != 0 && peer->suspect_us < due_us)
        due_us = peer->suspect_us;
    if (!on_demand && s_awaited (peer) && s_silent_us (self, peer) < due_us)
        due_us = s_silent_us (self, peer);
    if (on_demand && probe_budget_deadline_us (self, peer) < due_us)
        due_us = probe_budget_deadline_us (self, peer);
    timers_set (&self->timers, (size_t) (peer - self->items), due_us);
}

static void s_appoint_all (failure_detector_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        s_appoint (self, &self->items[i]);
}

/* ---- which peers are watched ---- */

static void s_count (failure_detector_t *self)
{
    self->changes = self->first_change = self->unreported = self->with_data = self->unheard = 0;
    for (size_t i = 0; i < self->count; i++) {
        self->changes += self->items[i].changed;
        self->unreported += !self->items[i].data_reported;
        self->with_data += self->items[i].has_data;
        self->unheard += !self->items[i].heard;
    }
}

void failure_detector_follow (failure_detector_t *self, const cluster_state_t *table, uint64_t own,
                              uint64_t now_us)
{
    watched_peer_t *items = memory_new (table->members_count, sizeof *items);
    size_t count = 0;
    for (size_t i = 0; i < table->members_count; i++) {
        uint64_t node = table->members[i].now.node;
        if (node == own || !cluster_state_active (table, node))
            continue;
        const watched_peer_t *before = failure_detector_find (self, node);
        watched_peer_t first = {.node = node, .probe_us = now_us, .since_us = now_us};
        items[count++] = before != NULL ? *before : first;
    }
    free (self->items);
    timers_clear (&self->timers);
    self->items = items;
    self->count = count;
    timers_init (&self->timers, count);
    s_appoint_all (self);
    s_count (self);
}

static watched_peer_t *s_find (const failure_detector_t *self, uint64_t node)
{
    for (size_t min = 0, max = self->count; min < max;) {
        size_t middle = (min + max) / 2;
        if (self->items[middle].node == node)
            return &self->items[middle];
        if (self->items[middle].node < node)
            min = middle + 1;
        else
            max = middle;
    }
    return NULL;
}

const watched_peer_t *failure_detector_find (const failure_detector_t *self, uint64_t node)
{
    return s_find (self, node);
}

watched_peer_t *failure_detector_edit (failure_detector_t *self, uint64_t node)
{
    return s_find (self, node);
}

bool failure_detector_reachable (const failure_detector_t *self, uint64_t node)
{
    const watched_peer_t *peer = s_find (self, node);
    return peer != NULL && peer->reachable;
}

/* ---- what peers report about themselves ---- */

bool failure_detector_data (const failure_detector_t *self)
{
    return self->with_data > 0;
}

bool failure_detector_empty (const failure_detector_t *self)
{
    return self->unreported == 0 && self->with_data == 0;
}

bool failure_detector_set_data (failure_detector_t *self, uint64_t node, bool data)
{
    watched_peer_t *peer = s_find (self, node);
    if (peer == NULL)
        return false;
    bool some = failure_detector_data (self), empty = failure_detector_empty (self);
    self->unreported -= !peer->data_reported;
    self->with_data += data;
    self->with_data -= peer->has_data;
    peer->data_reported = true;
    peer->has_data = data;
    return some != failure_detector_data (self) || empty != failure_detector_empty (self);
}

bool failure_detector_refuse (failure_detector_t *self, const heartbeat_t *beat)
{
    watched_peer_t *peer = s_find (self, beat->node);
    if (peer == NULL)
        return false;
    bool changed = peer->refuses != beat->refuses;
    peer->refuses = beat->refuses & (uint8_t) ~REFUSES_ADDS;
    peer->stopping_nonce = beat->refuses & REFUSES_ADDS ? beat->nonce : peer->stopping_nonce;
    peer->missed = beat->missed;
    peer->missed_count = beat->missed_count;
    peer->starved = beat->starved;
    peer->shortage = beat->shortage;
    peer->latency = (latency_report_t){LATENCY_REPORT_OF (beat)};
    return changed;
}

bool failure_detector_stops (const watched_peer_t *peer)
{
    return peer->stopping_nonce != 0 && peer->stopping_nonce == peer->stamp.nonce;
}

bool failure_detector_know (failure_detector_t *self, const heartbeat_t *beat, uint64_t now_us)
{
    watched_peer_t *peer = s_find (self, beat->node);
    if (peer == NULL)
        return false;
    bool changed = peer->capabilities != beat->capabilities;
    peer->capabilities = beat->capabilities;
    return peer_clock_note (peer, beat, now_us) || changed;
}

void failure_detector_set_release (failure_detector_t *self, uint64_t node, uint32_t release)
{
    watched_peer_t *peer = s_find (self, node);
    if (peer != NULL)
        peer->release = release;
}

bool failure_detector_all_reachable (const failure_detector_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        if (!self->items[i].reachable)
            return false;
    return true;
}

bool failure_detector_heard (const failure_detector_t *self)
{
    return self->unheard == 0;
}

bool failure_detector_heard_living (const failure_detector_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        if (!self->items[i].heard && s_awaited (&self->items[i]))
            return false;
    return true;
}

void failure_detector_listen (failure_detector_t *self, uint64_t node, uint64_t sent_us)
{
    watched_peer_t *peer = s_find (self, node);
    if (peer == NULL)
        return;
    self->unheard -= !peer->heard;
    peer->heard = true;
    if (sent_us > peer->shown_us)
        peer->shown_us = sent_us;
}

void failure_detector_unhear (failure_detector_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        self->items[i].heard = false;
    self->unheard = self->count;
}

static void s_set_reachable (failure_detector_t *self, watched_peer_t *peer, bool reachable)
{
    if (peer->reachable != reachable) {
        size_t index = (size_t) (peer - self->items);
        self->changes -= peer->changed;
        peer->changed = !peer->changed;
        self->changes += peer->changed;
        if (index < self->first_change)
            self->first_change = index;
    }
    peer->reachable = reachable;
    peer->settled = true;
    peer->suspect_us = 0;
}

/* ---- evidence ---- */

/*  A frame may have waited while this node was suspended. So its time of arrival is only a bound:
 *  the peer's clock tells how much later than the last stamp it was made. */
static void s_restamp (watched_peer_t *peer, uint64_t clock_ms, uint64_t now_us)
{
    uint64_t later_ms = clock_ms - peer->stamp.clock_ms;
    bool waited = later_ms < (now_us - peer->stamp_us) / 1000;
    peer->stamp_us = waited ? peer->stamp_us + later_ms * 1000 : now_us;
    peer->stamp.clock_ms = clock_ms;
}

bool failure_detector_stale (const failure_detector_t *self, uint64_t node, uint64_t now_us)
{
    const watched_peer_t *peer = s_find (self, node);
    return peer != NULL && (now_us - peer->stamp_us) / 1000 > LIMIT_MESSAGE_AGE_MS / 2;
}

/*  In a large cluster: the process `sign.nonce` of the peer ran at `sign.clock_ms`. */
static void s_sign (failure_detector_t *self, watched_peer_t *peer, stamp_t sign, uint64_t now_us)
{
    if (sign.nonce != peer->stamp.nonce)
        peer->wants_probe = true;
    else if (sign.clock_ms > peer->stamp.clock_ms) {
        /* If the stamp seems to be from the future, only an answer can tell its age. */
        uint64_t possible_ms = (now_us - peer->stamp_us + PRECISION_US) / 1000;
        peer->wants_probe |= !peer->reachable || sign.clock_ms - peer->stamp.clock_ms > possible_ms;
        s_restamp (peer, sign.clock_ms, now_us);
        bool slow = peer->delay_us > PROBE_BUDGET_TIMELY_US &&
                    now_us - peer->unanswered_us < peer->delay_us;
        bool owes = peer->stamp_uncertain || (peer->probed_us > peer->newest_us && !slow) ||
                    probe_budget_unanswered (self, now_us);
        if (peer->reachable && !owes && peer->since_us < peer->stamp_us)
            peer->since_us = peer->stamp_us;
    }
    s_appoint (self, peer);
}

bool failure_detector_relayed (failure_detector_t *self, uint64_t node, stamp_t said,
                               uint64_t now_us)
{
    watched_peer_t *peer = s_find (self, node);
    if (peer == NULL || said.nonce == 0 || !failure_detector_large (self))
        return false;
    s_sign (self, peer, said, now_us);
    return said.nonce == peer->stamp.nonce &&
           (said.nonce != peer->said.nonce || said.clock_ms > peer->said.clock_ms);
}

void failure_detector_date (failure_detector_t *self, uint64_t node, stamp_t said)
{
    watched_peer_t *peer = s_find (self, node);
    if (peer != NULL)
        peer->said = said;
}

/*  In a small cluster, a frame of an unknown process brings the next probe forward. Late answers
 *  are such frames too, so the least pause doubles with every second try, until it saves no
 *  time. */
static void s_hasten (failure_detector_t *self, watched_peer_t *peer, uint64_t nonce,
                      uint64_t now_us)
{
    if (nonce != peer->other_nonce)
        peer->tries = 0;
    peer->other_nonce = nonce;
    if (peer->tries >= 2 * PROBE_BUDGET_TRIES || peer->probe_us <= now_us ||
        now_us - peer->probed_us < (uint64_t) TIMEOUT_MIN_US << peer->tries / 2)
        return;
    peer->tries++;
    peer->probe_us = now_us;
    s_appoint (self, peer);
}

bool failure_detector_hear (failure_detector_t *self, uint64_t node, const origin_t *origin,
                            uint64_t now_us)
{
    watched_peer_t *peer = s_find (self, node);
    if (peer == NULL)
        return false;
    peer->heard_us = now_us;
    if (failure_detector_large (self)) {
        if (origin->nonce != peer->stamp.nonce && origin->nonce != peer->other_nonce) {
            peer->other_nonce = origin->nonce;
            peer->tries = 0;
            peer->probe_us = peer->probed_us + TIMEOUT_MIN_US;
        }
        s_sign (self, peer, (stamp_t){.nonce = origin->nonce, .clock_ms = origin->clock_ms},
                now_us);
    } else if (peer->stamp.nonce == origin->nonce) {
        if (peer->stamp.clock_ms < origin->clock_ms)
            s_restamp (peer, origin->clock_ms, now_us);
    } else
        s_hasten (self, peer, origin->nonce, now_us);
    return true;
}

/*  Whether the answer is from the peer's present process: from the process that we know, or to a
 *  newer probe than that process answered. */
static bool s_counts (const watched_peer_t *peer, const origin_t *origin, uint64_t sent_us)
{
    return origin->nonce != 0 && (peer->stamp.nonce == origin->nonce || sent_us > peer->newest_us);
}

bool failure_detector_answer (failure_detector_t *self, uint64_t node, const origin_t *origin,
                              uint64_t sent_us, uint64_t now_us)
{
    watched_peer_t *peer = s_find (self, node);
    if (peer == NULL || sent_us == 0 || sent_us > now_us || !s_counts (peer, origin, sent_us))
        return false;
    probe_budget_answered (self, peer, now_us - sent_us, now_us);
    for (size_t i = 0; i < FAILURE_DETECTOR_PROBES; i++) {
        if (peer->sent_us[i] != sent_us)
            continue;
        peer->sent_us[i] = 0;
        bool fresh = peer->stamp.nonce != origin->nonce;
        if (fresh) {
            peer->stamp = (stamp_t){.nonce = origin->nonce, .clock_ms = origin->clock_ms};
            peer->first_ms = origin->clock_ms;
            peer->rtt = (rtt_t){0};
            peer->store_watermark = 0;
        }
        if (fresh || peer->stamp_us < sent_us) /* this also takes out the drift of the clocks */
            peer->stamp_us = sent_us;
        /* Nor was the reply's wall clock read before the probe was sent. */
        if (peer->said.nonce == origin->nonce && peer->said.clock_ms == origin->clock_ms &&
            peer->wall_us > 0 && peer->wall_us < sent_us)
            peer->wall_us = sent_us;
        bool longer = peer->delay_us > 0 && now_us - sent_us > peer->delay_us;
        peer->distance_us = longer ? peer->delay_us : now_us - sent_us;
        peer->delay_us = now_us - sent_us;
        rtt_answer (&peer->rtt, peer->delay_us);
        if (sent_us > peer->newest_us)
            peer->newest_us = sent_us;
        peer->since_us = now_us;
        peer->tries = peer->unanswered = 0;
        peer->unanswered_us = peer->probed_us;
        peer->wants_probe = false;
        peer->stamp_uncertain = (fresh || peer->stamp_uncertain) && now_us - sent_us > PRECISION_US;
        s_set_reachable (self, peer, true);
        s_appoint (self, peer);
        if (peer->hurried)
            failure_detector_hurry (self, peer, now_us);
        return fresh;
    }
    return false;
}

bool failure_detector_recent (const failure_detector_t *self, uint64_t node, const origin_t *origin)
{
    const watched_peer_t *peer = s_find (self, node);
    return peer != NULL && peer->stamp.nonce == origin->nonce && origin->nonce != 0 &&
           origin->clock_ms >= peer->first_ms;
}

uint64_t failure_detector_sent_us (const failure_detector_t *self, uint64_t node,
                                   const origin_t *origin, uint64_t now_us)
{
    const watched_peer_t *peer = s_find (self, node);
    if (peer == NULL)
        return 0;
    /* A stamp was made up to a round trip after `stamp_us`, and its clock is rounded down. */
    uint64_t made_us = peer->stamp_us + peer->distance_us + 1000;
    if (origin->clock_ms < peer->stamp.clock_ms) {
        uint64_t earlier_ms = peer->stamp.clock_ms - origin->clock_ms;
        made_us = earlier_ms < made_us / 1000 ? made_us - earlier_ms * 1000 : 0;
    } else {
        uint64_t later_ms = origin->clock_ms - peer->stamp.clock_ms;
        made_us = later_ms < now_us / 1000 ? made_us + later_ms * 1000 : now_us;
    }
    return MIN_OF (made_us, now_us);
}

void failure_detector_raise (failure_detector_t *self, uint64_t node, uint64_t nonce, uint64_t mark)
{
    watched_peer_t *peer = s_find (self, node);
    if (peer != NULL && peer->stamp.nonce == nonce && peer->store_watermark < mark)
        peer->store_watermark = mark;
}

uint64_t failure_detector_watermark (const failure_detector_t *self, uint64_t node, uint64_t nonce)
{
    const watched_peer_t *peer = s_find (self, node);
    return peer != NULL && peer->stamp.nonce == nonce ? peer->store_watermark : 0;
}

/* ---- probes ---- */

void failure_detector_hurry (failure_detector_t *self, watched_peer_t *peer, uint64_t now_us)
{
    peer->hurried = true;
    if (!peer->reachable || peer->unanswered > 0)
        return;
    peer->wants_probe = true;
    peer->probe_us = now_us;
    s_appoint (self, peer);
}

bool failure_detector_returns (const watched_peer_t *peer, uint64_t now_us)
{
    return peer->hints.unheard || now_us < peer->hints.return_ends_us;
}

void failure_detector_send (const failure_detector_t *self, const watched_peer_t *peer,
                            uint64_t now_us, const probe_t *said, effects_t *effects)
{
    message_t *probe = message_new (MESSAGE_probe);
    codec_copy (&probe_schema, said, &probe->probe);
    probe->probe.sent_us = now_us;
    probe->probe.your_nonce = peer->stamp.nonce;
    probe->probe.your_mark = peer->store_watermark;
    FAILURE_DETECTOR_TELL (self, peer, now_us, &probe->probe);
    effects_send (effects, (address_t){.node = peer->node, .role = ROLE_GOSSIP}, &probe);
}

static void s_probe (const failure_detector_t *self, watched_peer_t *peer, uint64_t now_us,
                     const probe_t *said, effects_t *effects)
{
    failure_detector_send (self, peer, now_us, said, effects);
    peer->hurried = false;
    if (peer->unanswered++ == 0)
        peer->unanswered_us = now_us;
    peer->sent_us[peer->probes_sent++ % FAILURE_DETECTOR_PROBES] = peer->probed_us = now_us;
}

/*  A new peer, or one that answered a moment ago, is probed more often: the connection may not be
 *  open yet. */
static uint64_t s_interval (const watched_peer_t *peer, uint64_t now_us)
{
    bool soon = !peer->reachable && now_us - peer->since_us < PROBE_BUDGET_SILENCE_US;
    return soon ? PROBE_BUDGET_SOON_US : INTERVAL_US;
}

static uint64_t s_timeout (const failure_detector_t *self, const watched_peer_t *peer)
{
    return self->timeout_factor * rtt_timeout (&peer->rtt, TIMEOUT_MIN_US, TIMEOUT_MAX_US);
}

void failure_detector_ask (failure_detector_t *self, uint64_t node, uint64_t now_us,
                           const probe_t *said, effects_t *effects)
{
    watched_peer_t *peer = s_find (self, node);
    self->unanswered++;
    if (peer == NULL)
        return;
    s_probe (self, peer, now_us, said, effects);
    s_appoint (self, peer);
}

void failure_detector_suspect (failure_detector_t *self, uint64_t node, uint64_t now_us,
                               const probe_t *said, effects_t *effects)
{
    watched_peer_t *peer = s_find (self, node);
    if (peer == NULL || !peer->reachable || peer->suspect_us != 0)
        return;
    peer->rtt.misses = 0;
    s_probe (self, peer, now_us, said, effects);
    peer->suspect_us = now_us + s_timeout (self, peer);
    s_appoint (self, peer);
}

static void s_try (failure_detector_t *self, watched_peer_t *peer, uint64_t now_us,
                   const probe_t *said, effects_t *effects)
{
    uint64_t silent_us = s_silent_us (self, peer);
    s_probe (self, peer, now_us, said, effects);
    peer->probe_us = now_us + probe_budget_pause_us (self, peer);
    peer->tries++;
    self->probes_since_timely++;
    peer->wants_probe = peer->wants_probe && peer->tries < PROBE_BUDGET_TRIES;
    if (s_awaited (peer) && peer->tries > PROBE_BUDGET_TRIES && silent_us < peer->probe_us)
        peer->probe_us = silent_us;
}

bool failure_detector_ask_overdue (failure_detector_t *self, uint64_t now_us, const probe_t *said,
                                   effects_t *effects)
{
    watched_peer_t *chosen = NULL;
    for (size_t i = 0; i < self->count; i++) {
        watched_peer_t *peer = &self->items[i];
        bool pauses = (!peer->reachable || peer->tries >= PROBE_BUDGET_TRIES) &&
                      now_us - peer->probed_us < PROBE_BUDGET_PAUSE_MAX_US;
        if (failure_detector_large (self) && probe_budget_reason_us (self, peer) <= now_us &&
            !pauses && (chosen == NULL || peer->since_us < chosen->since_us))
            chosen = peer;
    }
    if (chosen == NULL)
        return false;
    s_try (self, chosen, now_us, said, effects);
    s_appoint (self, chosen);
    return true;
}

/*  There is a reason to probe the peer. */
static void s_demand (failure_detector_t *self, watched_peer_t *peer, uint64_t now_us,
                      const probe_t *said, effects_t *effects)
{
    if (s_awaited (peer) && probe_budget_exhausted (self, peer, now_us) &&
        now_us >= s_silent_us (self, peer)) {
        s_set_reachable (self, peer, false);
        return;
    }
    if (probe_budget_spend (self, peer, now_us))
        s_try (self, peer, now_us, said, effects);
    else
        peer->probe_us = probe_budget_retry_us (self, peer, now_us);
}

/*  Does what is due for one peer. */
static void s_visit (failure_detector_t *self, watched_peer_t *peer, uint64_t now_us,
                     const probe_t *said, effects_t *effects)
{
    if (peer->suspect_us != 0 && now_us >= peer->suspect_us) {
        rtt_miss (&peer->rtt);
        peer->suspect_us = now_us + s_timeout (self, peer);
        if (peer->rtt.misses >= MISSES)
            s_set_reachable (self, peer, false);
        else
            s_probe (self, peer, now_us, said, effects);
    }
    if (failure_detector_large (self)) {
        if (now_us >= s_demand_us (self, peer))
            s_demand (self, peer, now_us, said, effects);
        if (now_us >= probe_budget_deadline_us (self, peer))
            s_set_reachable (self, peer, false);
        s_appoint (self, peer);
        return;
    }
    if (now_us >= peer->probe_us) {
        s_probe (self, peer, now_us, said, effects);
        peer->probe_us = now_us + s_interval (peer, now_us);
    }
    if (s_awaited (peer) && now_us >= s_silent_us (self, peer))
        s_set_reachable (self, peer, false);
    s_appoint (self, peer);
}

void failure_detector_tick (failure_detector_t *self, uint64_t now_us, const probe_t *said,
                            effects_t *effects)
{
    while (timers_due (&self->timers) <= now_us)
        s_visit (self, &self->items[timers_first (&self->timers)], now_us, said, effects);
}

uint64_t failure_detector_wake (const failure_detector_t *self)
{
    return timers_due (&self->timers);
}

/* ---- delays of this node ---- */

void failure_detector_late (failure_detector_t *self, uint64_t late_us, uint64_t now_us)
{
    if (self->timeout_factor < STRAIN_MAX)
        self->timeout_factor *= 2;
    for (size_t i = 0; i < self->count; i++) {
        watched_peer_t *peer = &self->items[i];
        peer->since_us += MIN_OF (late_us, now_us - peer->since_us);
        peer->unanswered_us += MIN_OF (late_us, now_us - peer->unanswered_us);
        if (peer->suspect_us != 0)
            peer->suspect_us += late_us;
    }
    s_appoint_all (self);
}

void failure_detector_punctual (failure_detector_t *self)
{
    if (self->timeout_factor == 1)
        return;
    self->timeout_factor /= 2;
    s_appoint_all (self);
}

const watched_peer_t *failure_detector_change (failure_detector_t *self)
{
    if (self->changes == 0) {
        self->first_change = self->count;
        return NULL;
    }
    while (!self->items[self->first_change].changed)
        self->first_change++;
    watched_peer_t *peer = &self->items[self->first_change];
    peer->changed = false;
    self->changes--;
    return peer;
}
