/*  pings.c - see pings.h. */
#include "pings.h"

#include "actors/coordinator/cross_region.h"
#include "messages/minmax.h"

constexpr uint64_t REPEAT_MAX_US = 250'000; /* between two pings without an answer */
constexpr uint64_t RECENT_US = 400'000;     /* An older ping says nothing about a silence. */
/* A longer time without any answer counts only so much as work. */
constexpr uint64_t GAP_MAX_US = 150'000;
/* A replica counts as busy for so long after an answer, ... */
constexpr uint64_t BUSY_US = 100'000;
constexpr uint64_t ALIVE_US = 250'000; /* ... and as alive for so long. */
/* The time between two answers of a loaded replica, beside its flush. */
constexpr uint64_t LOADED_US = 600'000;
#define BUSY_FACTOR 4u /* of a flush over the queue of a busy replica, if the disk is to blame */
constexpr uint64_t QUEUE_US = 20'000; /* A shorter `flush_us` is one usual flush, and no queue. */

static const pings_t *s_find (const coordinator_t *self, uint64_t node)
{
    static const pings_t none;
    const peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    return peer != NULL ? &peer->pings : &none;
}

void pings_probe (coordinator_t *self, uint64_t node)
{
    message_t *ping = message_new (MESSAGE_roots);
    ping->roots.request = self->now_us;
    effects_send (EFFECTS (self), (address_t){.node = node, .role = ROLE_REPLICA}, &ping);
}

void pings_send (coordinator_t *self, uint64_t node, uint64_t interval_us)
{
    peer_entry_t *peer = peer_health_entry (&self->peer_health, node);
    if (peer == NULL)
        return;
    pings_t *pings = &peer->pings;
    if (self->now_us >= pings->sent_us + PEER_HEALTH_PING_US)
        pings->open_us = pings->waited_us = pings->delay_us = pings->parked_us = pings->flush_us =
            0;
    if (pings->open_us != 0)
        interval_us = MIN_OF (peer_health_timeout (&self->peer_health, node, PEER_HEALTH_QUICK,
                                                   PEER_HEALTH_MARGIN_US) +
                                  (pings->sent_us - pings->open_us),
                              REPEAT_MAX_US);
    if (self->now_us < pings->sent_us + interval_us)
        return;
    pings->sent_us = self->now_us;
    if (pings->open_us == 0)
        pings->open_us = self->now_us;
    if (pings->asked_us == 0)
        pings->asked_us = self->now_us;
    pings_probe (self, node == ring_self (self->ring) ? 0 : node);
}

void pings_hear (pings_t *self, uint64_t now_us)
{
    if (self->open_us != 0) {
        uint64_t since_us = MAX_OF (self->heard_us, self->open_us);
        self->waited_us += MIN_OF (now_us - since_us, GAP_MAX_US);
    }
    if (self->asked_us != 0 && now_us - self->asked_us > RECENT_US)
        self->woke_us = now_us;
    self->asked_us = 0;
    self->heard_us = now_us;
}

void pings_take (coordinator_t *self, uint64_t node, const roots_reply_t *reply)
{
    peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    uint64_t sent_us = reply->request;
    if (peer == NULL || sent_us > self->now_us)
        return;
    pings_t *pings = &peer->pings;
    pings_hear (pings, self->now_us);
    if (sent_us < pings->drained_us)
        return;
    pings->drained_us = sent_us;
    pings->held = reply->held;
    pings->parked_us = reply->parked_us;
    pings->flush_us = reply->flush_us;
    pings->disk_bound = reply->disk_bound;
    pings->idle = reply->idle;
    if (pings->open_us == 0 || sent_us < pings->open_us)
        return;
    pings->delay_us = MIN_OF (pings->waited_us, self->now_us - sent_us);
    pings->open_us = pings->waited_us = 0;
}

bool pings_show_gone (const coordinator_t *self, uint64_t node, uint64_t request, uint64_t sent_us)
{
    const pings_t *pings = s_find (self, node);
    return pings->drained_us > sent_us &&
           (pings->held == 0 || (int64_t) (request - pings->held) < 0);
}

bool pings_confirm_loss (coordinator_t *self, uint64_t node, uint64_t request, uint64_t sent_us)
{
    if (pings_show_gone (self, node, request, sent_us))
        return true;
    pings_send (self, node, PEER_HEALTH_MARGIN_US / 2);
    return false;
}

uint64_t pings_show_busy (const coordinator_t *self, uint64_t node, uint64_t sent_us)
{
    const pings_t *pings = s_find (self, node);
    bool busy = pings->heard_us > sent_us && pings->drained_us <= sent_us;
    return busy ? pings->heard_us + BUSY_US : 0;
}

bool pings_show_loaded (const coordinator_t *self, const operation_t *operation,
                        const attempt_state_t *attempt, bool overloaded)
{
    const pings_t *pings = s_find (self, attempt->node);
    uint64_t sent_us = attempt->carried_us;
    bool queue = pings->flush_us >= QUEUE_US;
    if (operation->work_bytes < CROSS_REGION_LARGE_BYTES &&
        !((queue || overloaded) && pings_show_alive (self, attempt->node)))
        return false;
    if (sent_us == 0 || pings_show_gone (self, attempt->node, operation->id, sent_us))
        return false;
    bool awaited = !operation->answered && self->now_us < operation->deadline_us;
    if (self->now_us < pings->heard_us + PEER_HEALTH_PING_US &&
        (!awaited || (overloaded && pings_delay_us (self, attempt->node, true) >= QUEUE_US)))
        return true;
    /* A replica whose disk hangs still answers pings. One whose read hangs even stores other keys,
     * but it has passed the mint. */
    bool passed = attempt->minting && pings->drained_us > sent_us && !queue;
    bool explained = self->now_us < sent_us + pings->flush_us; /* by the bytes before it */
    if ((pings->stored_us <= sent_us || passed) && !explained && !operation->answered &&
        2 * self->now_us >= operation->began_us + operation->deadline_us)
        return false; /* Another node needs time to stand in. */
    uint64_t worked_us = attempt->minting ? pings->heard_us : pings->stored_us;
    return self->now_us < MAX_OF (worked_us, sent_us) + LOADED_US + pings->flush_us;
}

uint64_t pings_delay_us (const coordinator_t *self, uint64_t node, bool write)
{
    const pings_t *pings = s_find (self, node);
    if (self->now_us >= pings->sent_us + PEER_HEALTH_PING_US)
        return 0;
    uint64_t delay_us = MAX_OF (pings->waited_us, pings->delay_us);
    return delay_us - MIN_OF (delay_us, ring_distance_us (self->ring, node)) + pings->parked_us +
           (write ? pings->flush_us : 0);
}

shortage_t pings_blame (const coordinator_t *self, uint64_t node, bool write)
{
    const pings_t *pings = s_find (self, node);
    uint64_t delay_us = pings_delay_us (self, node, false);
    /* A busy replica hears late of its flushes, so they only seem long. */
    bool flushes = write && pings->flush_us > (pings->idle ? 1 : BUSY_FACTOR) * delay_us;
    if (pings->disk_bound || flushes || 2 * (uint64_t) pings->parked_us > delay_us)
        return SHORTAGE_DISK;
    /* If the replica waits for messages, they queue on their way, or for a processor. */
    bool link_bound = pings->idle && node != ring_self (self->ring) &&
                      !self->paths.report.starved &&
                      2 * pings_delay_us (self, ring_self (self->ring), false) < delay_us;
    return link_bound ? SHORTAGE_LINK : SHORTAGE_CPU;
}

uint64_t pings_silence_us (const coordinator_t *self, uint64_t node)
{
    const pings_t *pings = s_find (self, node);
    bool silent = pings->asked_us != 0 && self->now_us < pings->sent_us + RECENT_US;
    return silent ? self->now_us - pings->asked_us : 0;
}

bool pings_show_alive (const coordinator_t *self, uint64_t node)
{
    const pings_t *pings = s_find (self, node);
    return self->now_us < pings->heard_us + ALIVE_US + ring_distance_us (self->ring, node) &&
           self->now_us >= pings->woke_us + ALIVE_US;
}
