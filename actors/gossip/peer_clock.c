/*  peer_clock.c - see peer_clock.h. */
#include "peer_clock.h"

#define CLOCK_STEP_MS 1000ull /* A larger jump of a wall clock means that it was set. */
#define DELAYED_US 20000u     /* A report that is so late says nothing about a drift. */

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

bool peer_clock_note (watched_peer_t *peer, const heartbeat_t *beat, uint64_t now_us)
{
    uint64_t known_ms = failure_detector_wall_ms (peer, now_us);
    if (peer->stamp.nonce != 0 && beat->nonce != peer->stamp.nonce && beat->wall_ms < known_ms)
        return false; /* the report may be late: its process has ended, or has not answered yet */
    uint64_t steady_ms = beat->clock_ms - peer->said.clock_ms; /* wraps for an older report */
    bool follows = peer->wall_us > 0 && beat->nonce == peer->said.nonce;
    bool set = beat->wall_ms - peer->wall_ms - steady_ms + CLOCK_STEP_MS > 2 * CLOCK_STEP_MS;
    uint64_t made_us = peer->wall_us + steady_ms * 1001; /* allows for a drift of 0.1 % */
    if (made_us + DELAYED_US < now_us) /* A run of such reports must not add up that allowance. */
        made_us -= steady_ms;
    peer->wall_ms = beat->wall_ms;
    bool overtaken = peer->wall_us > 0 && !follows; /* by a report of the next process */
    if (!follows || set)
        made_us = s_made_by_us (peer, beat, now_us, overtaken ? DELAYED_US : CLOCK_STEP_MS * 1000);
    peer->wall_us = made_us < now_us ? made_us : now_us;
    return set && beat->wall_ms > 0;
}
