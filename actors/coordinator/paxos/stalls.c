/*  stalls.c - see stalls.h. */
#include "stalls.h"

#include "core/vote_rule.h"
#include "actors/coordinator/load/paths.h"
#include "actors/coordinator/load/pings.h"
#include "phases.h"
#include "actors/coordinator/reply.h"

/* A request is late after this time, and is then checked so often. */
constexpr uint64_t CHECK_US = 100'000;
constexpr uint64_t SILENCE_US = 500'000; /* A replica is silent after this time, ... */
/* The pause grows by a microsecond for so many bytes of the requests here. */
constexpr uint64_t BYTES_A_US = 16;
/*  An overload or a large write explains a longer silence. */
constexpr uint64_t QUEUED_SILENCE_US = 4 * SILENCE_US;

typedef enum { STALL_NONE, STALL_STORE, STALL_CUT_OFF } stall_t;

static bool s_is_silent (const coordinator_t *self, uint64_t node)
{
    return pings_silence_us (self, node) >=
           SILENCE_US + ring_distance_us (self->ring, node) + self->bytes / BYTES_A_US;
}

static bool s_hears_a_peer (const coordinator_t *self)
{
    for (size_t i = 0; i < self->peer_health.count; i++) {
        const peer_entry_t *peer = &self->peer_health.items[i];
        if (peer->node != ring_self (self->ring) &&
            self->now_us < peer->pings.heard_us + SILENCE_US)
            return true;
    }
    return false;
}

/*  Returns true if the last ping of a replica is long unanswered, however old it is. */
static bool s_is_doubtful (const coordinator_t *self, uint64_t node)
{
    const peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    return peer != NULL && peer->pings.asked_us != 0 &&
           self->now_us >= peer->pings.asked_us + CHECK_US;
}

/*  Returns the other node that owns the slot, or 0. */
static uint64_t s_other_owner (const coordinator_t *self, uint32_t partition, uint8_t slot)
{
    const slot_t *row = ring_slot (self->ring, partition, slot);
    return row_serves (row) && row->owner != ring_self (self->ring) ? row->owner : 0;
}

static bool s_decides (const coordinator_t *self, const operation_t *operation, unsigned slots)
{
    partition_view_t view = voters_view (self->ring, operation->partition);
    vote_rule_t rule = vote_rule (&view, operation->given_quorum);
    return vote_rule_decides (&rule, slots);
}

static stall_t s_judge (const coordinator_t *self, const operation_t *operation)
{
    unsigned others = 0, alive = 0, reachable = 0, silent = 0;
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++) {
        uint64_t node = s_other_owner (self, operation->partition, slot);
        others |= (unsigned) (node != 0) << slot;
        if (node == 0 || !ring_reachable (self->ring, node))
            continue;
        reachable |= 1u << slot;
        alive |= (unsigned) pings_show_alive (self, node) << slot;
        silent |= (unsigned) s_is_silent (self, node) << slot;
    }
    uint64_t own = ring_self (self->ring);
    bool stalled = s_is_silent (self, own);
    bool cut_off = silent != 0 && silent == reachable && pings_show_alive (self, own) &&
                   !s_hears_a_peer (self);
    if (!stalled && !cut_off)
        return STALL_NONE;
    if (!s_decides (self, operation, stalled ? alive : others))
        return STALL_NONE;
    return stalled ? STALL_STORE : STALL_CUT_OFF;
}

/* ---- a majority ---- */

static bool s_is_heard_within (const coordinator_t *self, uint64_t node, uint64_t silence_us)
{
    const peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    return ring_reachable (self->ring, node) && peer != NULL &&
           self->now_us < peer->pings.heard_us + silence_us + ring_distance_us (self->ring, node);
}

static bool s_is_heard (const coordinator_t *self, uint64_t node)
{
    return s_is_heard_within (self, node, SILENCE_US);
}

static bool s_is_heard_behind_queues (const coordinator_t *self, uint64_t node)
{
    return s_is_heard_within (self, node, QUEUED_SILENCE_US);
}

/*  Returns the key's slots whose owners pass the test. */
static unsigned s_slots (const coordinator_t *self, const operation_t *operation,
                         bool (*passes) (const coordinator_t *, uint64_t))
{
    unsigned slots = 0;
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++) {
        const slot_t *row = ring_slot (self->ring, operation->partition, slot);
        slots |= (unsigned) (row_serves (row) && passes (self, row->owner)) << slot;
    }
    return slots;
}

bool stalls_has_majority (const coordinator_t *self, const operation_t *operation)
{
    return s_decides (self, operation, s_slots (self, operation, paths_serves));
}

bool stalls_is_only_late (const coordinator_t *self, const operation_t *operation)
{
    bool expired =
        operation_is_expired (operation, self->now_us) && !operation_is_minted (operation);
    if (self->ring == NULL || operation->key.size == 0 || operation->answered ||
        (self->now_us < operation->deadline_us && !expired))
        return false;
    bool queued = overload_lasts (&self->overload, self->now_us) ||
                  (operation_writes (operation) && operation->work_bytes >= OVERLOAD_LARGE_BYTES);
    unsigned heard = s_slots (self, operation, queued ? s_is_heard_behind_queues : s_is_heard);
    /* Silence proves nothing after a pause of this thread, or if the owner here shares it. */
    if (self->lag_us >= SILENCE_US / 2 ||
        (heard == 0 &&
         ring_slot_of (self->ring, operation->partition, ring_self (self->ring)) >= 0))
        heard = ~0u;
    /* If all disks are stalled, no smaller quorum would be served either. */
    unsigned serving = s_slots (self, operation, paths_serves);
    return s_decides (self, operation, serving != 0 ? heard & serving : heard);
}

/* ---- a late request ---- */

static void s_ping (coordinator_t *self, uint64_t node)
{
    const peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    if (peer == NULL || self->now_us >= peer->pings.heard_us + CHECK_US / 2)
        pings_send (self, node, CHECK_US / 2);
}

static stall_t s_find_stall (coordinator_t *self, operation_t *operation)
{
    if (operation->client.size == 0 || operation->answered)
        return STALL_NONE;
    operation_wake (operation, self->now_us + CHECK_US);
    uint8_t n = ring_identity (self->ring)->n;
    bool doubt = true; /* of all other owners */
    for (uint8_t slot = 0; slot < n && doubt; slot++) {
        uint64_t node = s_other_owner (self, operation->partition, slot);
        doubt = node == 0 || !ring_reachable (self->ring, node) || s_is_doubtful (self, node);
    }
    if (!doubt && !s_is_doubtful (self, ring_self (self->ring)) &&
        self->now_us < operation->began_us + CHECK_US)
        return STALL_NONE;
    /* After a pause of this thread, the answers may be waiting in its own queues. */
    stall_t stall = self->lag_us < CHECK_US ? s_judge (self, operation) : STALL_NONE;
    unsigned pinged = 0;
    for (uint8_t slot = 0; slot < n; slot++) {
        uint64_t node = s_other_owner (self, operation->partition, slot);
        if (node != 0 && ring_reachable (self->ring, node)) {
            s_ping (self, node);
            pinged++;
        }
    }
    if (pinged > 0)
        s_ping (self, ring_self (self->ring));
    return stall;
}

void stalls_check (coordinator_t *self, operation_t *operation)
{
    stall_t stall = s_find_stall (self, operation);
    bool has_proposal = phases_is_accepting (operation) || operation_is_minted (operation);
    /* A proposal and a commit need no replica here. */
    if (stall == STALL_NONE || (stall == STALL_STORE && has_proposal))
        return;
    operation->late = stall == STALL_STORE;
    const char *why = stall == STALL_STORE ? "this node's store does not answer"
                                           : "this node hears no other node";
    if (operation->paxos->proposed || operation_is_minted (operation))
        reply_send_failure (
            self, operation, STATUS_UNKNOWN,
            "%s; the write may still take effect; send it again with the same put_id "
            "and tag, and with `again`",
            why);
    else
        reply_send_failure_for (self, operation, REASON_ASK_ANOTHER,
                                "%s; nothing was written; ask another one", why);
}
