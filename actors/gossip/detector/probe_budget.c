/*  probe_budget.c - see probe_budget.h. */
#include "probe_budget.h"

#include "messages/minmax.h"

/* The silence before the first probe; the last probe ends at 5 s. */
constexpr uint64_t DOUBT_US = 3'500'000;
/* A stamp of this age causes a probe. */
constexpr uint64_t REFRESH_US = LIMIT_MESSAGE_AGE_MS * 1'000 / 3;

/* A small cluster forgets a probe after this time too. */
constexpr uint64_t OWED_MAX_US = 8'000'000;

constexpr uint64_t COST_US = 200'000;    /* the budget grows by one probe in this time */
constexpr uint64_t RETRY_US = 1'000'000; /* for a probe that the budget refused */
constexpr uint64_t LAG_US = 1'500'000;   /* without a timely answer: more than a round of probes */
#define VAIN_MAX 32u
#define HOPS 4u /* a heartbeat ages on its way by up to so many delays of an answer */

/* ---- late answers ---- */

void probe_budget_answered (failure_detector_t *self, watched_peer_t *peer, uint64_t delay_us,
                            uint64_t now_us)
{
    self->delay_us = delay_us;
    self->unanswered = 0;
    if (delay_us <= PROBE_BUDGET_TIMELY_US) {
        self->timely_answer_us = now_us;
        self->probes_since_timely = 0;
        peer->slowed_us = 0;
    } else {
        self->late_answer_us = peer->late_answer_us = now_us;
        if (peer->slowed_us == 0)
            peer->slowed_us = now_us;
    }
}

bool probe_budget_lags (const failure_detector_t *self, uint64_t now_us)
{
    return self->late_answer_us > self->timely_answer_us &&
           now_us - self->timely_answer_us >= LAG_US &&
           now_us - self->late_answer_us < PROBE_BUDGET_SILENCE_US;
}

bool probe_budget_unanswered (const failure_detector_t *self, uint64_t now_us)
{
    return self->unanswered > PROBE_BUDGET_TRIES &&
           self->late_answer_us <= self->timely_answer_us &&
           now_us - self->timely_answer_us >= DOUBT_US;
}

bool probe_budget_rations (const failure_detector_t *self, uint64_t now_us)
{
    bool unanswered = self->probes_since_timely >= VAIN_MAX &&
                      now_us - self->timely_answer_us >= PROBE_BUDGET_SILENCE_US + LAG_US;
    return unanswered || probe_budget_lags (self, now_us);
}

bool probe_budget_answered_late (const watched_peer_t *peer, uint64_t now_us)
{
    return peer->late_answer_us != 0 && now_us - peer->late_answer_us < PROBE_BUDGET_SILENCE_US;
}

/* ---- probes on demand ---- */

static uint64_t s_doubt_us (const failure_detector_t *self, const watched_peer_t *peer)
{
    return peer->since_us + (uint64_t) DOUBT_US * self->timeout_factor;
}

/*  From when on the delay of answers does not explain the peer's silence. */
static uint64_t s_missing_us (const failure_detector_t *self, const watched_peer_t *peer)
{
    return s_doubt_us (self, peer) + HOPS * self->delay_us;
}

uint64_t probe_budget_reason_us (const failure_detector_t *self, const watched_peer_t *peer)
{
    if (peer->wants_probe || !peer->settled)
        return 0;
    if (!peer->reachable)
        return UINT64_MAX;
    /* A timely answer ages its heartbeats a little too. */
    uint64_t delay_us = MIN_OF (self->delay_us, PROBE_BUDGET_TIMELY_US);
    uint64_t due_us = s_doubt_us (self, peer) + 2 * delay_us;
    return MIN_OF (peer->stamp_us + REFRESH_US, due_us);
}

bool probe_budget_exhausted (const failure_detector_t *self, const watched_peer_t *peer,
                             uint64_t now_us)
{
    return peer->tries >= PROBE_BUDGET_TRIES ||
           (probe_budget_rations (self, now_us) && probe_budget_unanswered (self, now_us));
}

uint64_t probe_budget_deadline_us (const failure_detector_t *self, const watched_peer_t *peer)
{
    if (!peer->reachable || peer->unanswered < PROBE_BUDGET_TRIES)
        return UINT64_MAX;
    if (peer->slowed_us != 0 && peer->newest_us > peer->slowed_us)
        return UINT64_MAX;
    uint64_t deadline_us = peer->unanswered_us + (uint64_t) OWED_MAX_US * self->timeout_factor;
    /* If the probes were far apart, the one that completes the tries needs time for its answer. */
    uint64_t answer_us = peer->probed_us + probe_budget_pause_us (self, peer);
    return peer->unanswered == PROBE_BUDGET_TRIES && answer_us > deadline_us ? answer_us
                                                                             : deadline_us;
}

/*  The budget holds all tries for each peer. */
static bool s_take (failure_detector_t *self, uint64_t now_us)
{
    if (self->budget_us < now_us)
        self->budget_us = now_us;
    if (self->budget_us - now_us >= (uint64_t) self->count * PROBE_BUDGET_TRIES * COST_US)
        return false;
    self->budget_us += COST_US;
    return true;
}

/*  With timely answers the budget only delays finding a peer down: it never keeps a peer down, or a
 *  stamp useless. A new member or process needs a probe however late answers come. */
bool probe_budget_spend (failure_detector_t *self, const watched_peer_t *peer, uint64_t now_us)
{
    if (!probe_budget_rations (self, now_us))
        return !peer->reachable || peer->wants_probe || s_take (self, now_us);
    bool unknown = peer->other_nonce != 0 && peer->other_nonce != peer->stamp.nonce;
    if (!peer->settled || (peer->wants_probe && unknown && peer->tries == 0))
        return true;
    return peer->reachable && probe_budget_lags (self, now_us) &&
           now_us >= s_missing_us (self, peer) && s_take (self, now_us);
}

uint64_t probe_budget_retry_us (const failure_detector_t *self, const watched_peer_t *peer,
                                uint64_t now_us)
{
    /* A peer that was probed in vain comes first. All others wake this node together. */
    uint64_t step_us = peer->tries > 0 ? PROBE_BUDGET_SOON_US : RETRY_US;
    uint64_t retry_us = now_us - now_us % step_us + step_us;
    uint64_t missing_us = s_missing_us (self, peer);
    return missing_us > now_us && missing_us < retry_us ? missing_us : retry_us;
}

uint64_t probe_budget_pause_us (const failure_detector_t *self, const watched_peer_t *peer)
{
    unsigned doublings = peer->tries / 2;
    if (doublings > PROBE_BUDGET_TRIES)
        doublings = PROBE_BUDGET_TRIES;
    uint64_t pause_us = ((uint64_t) PROBE_BUDGET_SOON_US << doublings) * self->timeout_factor;
    if (pause_us < peer->rtt.mean_us)
        pause_us = peer->rtt.mean_us;
    return MIN_OF (pause_us, PROBE_BUDGET_PAUSE_MAX_US);
}
