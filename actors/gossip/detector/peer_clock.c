/*  peer_clock.c - see peer_clock.h. */
#include "peer_clock.h"

#include "messages/minmax.h"

constexpr uint64_t CLOCK_STEP_MS = 1'000; /* A larger jump of a wall clock means that it was set. */
constexpr uint64_t DELAYED_US = 20'000;   /* A report that is so late says nothing about a drift. */

/*  Returns the latest time at which a report can have been made, by the peer's stamp. A report that
 *  is at most `late_us` old counts as made now. */
static uint64_t s_made_by_us (const watched_peer_t *peer, const heartbeat_t *beat, uint64_t now_us,
                              uint64_t late_us)
{
    if (peer->stamp.nonce == 0 || beat->nonce != peer->stamp.nonce)
        return now_us;
    uint64_t later_ms = beat->clock_ms - peer->stamp.clock_ms; /* wraps for an older report */
    uint64_t made_us = peer->stamp_us + peer->delay_us + later_ms * 1000;
    return made_us < now_us && now_us - made_us > late_us ? made_us : now_us;
}

/*  A wall clock outlives a process, so the reports of another process can date this one. Returns
 *  that date if the peer's stamp allows it. Otherwise the clock was set: returns UINT64_MAX. */
static uint64_t s_made_by_wall_us (const watched_peer_t *peer, const heartbeat_t *beat)
{
    if (peer->wall_ms == 0 || peer->stamp.nonce == 0 || beat->nonce != peer->stamp.nonce)
        return UINT64_MAX;
    /* Both differences wrap for an older report. */
    uint64_t made_us = peer->wall_us + (beat->wall_ms - peer->wall_ms) * 1000;
    uint64_t earliest_us = peer->stamp_us + (beat->clock_ms - peer->stamp.clock_ms) * 1000;
    if (made_us + DELAYED_US < earliest_us)
        return UINT64_MAX;
    return MAX_OF (made_us, earliest_us);
}

bool peer_clock_note (watched_peer_t *peer, const heartbeat_t *beat, uint64_t now_us)
{
    uint64_t known_ms = peer_clock_wall_ms (peer, now_us);
    if (peer->stamp.nonce != 0 && beat->nonce != peer->stamp.nonce && beat->wall_ms < known_ms)
        return false; /* the report may be late: its process has ended, or has not answered yet */
    uint64_t steady_ms = beat->clock_ms - peer->said.clock_ms; /* wraps for an older report */
    bool follows = peer->wall_us > 0 && beat->nonce == peer->said.nonce;
    bool set = beat->wall_ms - peer->wall_ms - steady_ms + CLOCK_STEP_MS > 2 * CLOCK_STEP_MS;
    uint64_t made_us = peer->wall_us + steady_ms * 1001; /* allows for a drift of 0.1 % */
    if (made_us + DELAYED_US < now_us) /* A run of such reports must not add up that allowance. */
        made_us -= steady_ms;
    bool overtaken = peer->wall_us > 0 && !follows; /* by a report of the next process */
    if (!follows || set)
        made_us = s_made_by_us (peer, beat, now_us, overtaken ? DELAYED_US : CLOCK_STEP_MS * 1000);
    uint64_t by_wall_us = overtaken ? s_made_by_wall_us (peer, beat) : UINT64_MAX;
    made_us = MIN_OF (by_wall_us, made_us);
    peer->wall_ms = beat->wall_ms;
    peer->wall_us = MIN_OF (made_us, now_us);
    return set && beat->wall_ms > 0;
}
