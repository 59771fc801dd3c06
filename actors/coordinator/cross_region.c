/*  cross_region.c - see cross_region.h. */
#include "cross_region.h"

#include "actors/coordinator/load/memory_budget.h"
#include "actors/coordinator/load/pings.h"

/* A link is not clear if an unanswered state is this old, ... */
constexpr uint64_t QUEUED_US = 1'000'000;
constexpr uint64_t QUEUED_BYTES = 16 << 20; /* ... or if this many bytes are unanswered. */
constexpr uint64_t LOST_US = 10'000'000; /* A link counts as empty this long after the last send. */
constexpr uint64_t WAIT_US = 5'000'000; /* from the start; the stamp of a hint is still good then */
/* A write gets this time after WAIT_US to store its hint. */
constexpr uint64_t HINT_US = 1'000'000;
constexpr uint64_t LOOK_US = 250'000; /* A waiting write checks s_needs_room this often. */

/* ---- a link ---- */

static bool s_is_empty (const unanswered_t *link, uint64_t now_us)
{
    return link->crossed == link->last.end || now_us >= link->last.sent_us + LOST_US;
}

static bool s_is_clear (const coordinator_t *self, uint64_t node)
{
    const peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    if (peer == NULL || s_is_empty (&peer->link, self->now_us))
        return true;
    return self->now_us < peer->link.watched.sent_us + QUEUED_US &&
           peer->link.last.end - peer->link.crossed < QUEUED_BYTES;
}

static void s_add (unanswered_t *link, uint64_t request, uint64_t bytes, uint64_t now_us)
{
    bool empty = s_is_empty (link, now_us);
    if (empty)
        link->crossed = link->last.end;
    link->last = (link_position_t){request, link->last.end + bytes, now_us};
    if (empty)
        link->watched = link->last;
}

void cross_region_note (coordinator_t *self, const operation_t *operation, attempt_state_t *attempt,
                        uint64_t bytes)
{
    bool own = attempt->node == ring_self (self->ring), large = bytes >= CROSS_REGION_LARGE_BYTES;
    peer_entry_t *peer = own ? NULL : peer_health_entry (&self->peer_health, attempt->node);
    if (peer == NULL)
        return;
    bool crosses =
        attempt->sent_type == MESSAGE_replicate && ring_is_distant (self->ring, attempt->node);
    if (large)
        peer->link.large = operation->id;
    attempts_on_queued (attempt, peer->link.large != 0);
    if (crosses && attempt->relay != attempt->node)
        s_add (&peer->link, operation->id, bytes, attempt->sent_us);
}

/*  Request ids rise, and a connection keeps its order. So an answer shows that all earlier requests
 *  have left the link, even if their own answers were lost. */
void cross_region_hear (unanswered_t *link, uint64_t request)
{
    if ((int64_t) (request - link->large) >= 0)
        link->large = 0;
    if ((int64_t) (request - link->watched.request) < 0)
        return;
    link->crossed = request == link->last.request ? link->last.end : link->watched.end;
    link->watched = link->last;
}

/* ---- an attempt ---- */

/*  Returns true if the attempt is pending at a distant node, and no client waits for it. */
static bool s_is_spare (const coordinator_t *self, const operation_t *operation,
                        const attempt_state_t *attempt)
{
    const quorum_t *quorum = &operation->quorum;
    return attempt->result == RESULT_PENDING && !attempt->minting &&
           (operation->answered || !quorum_counts (quorum, attempt->slot) ||
            (attempt->hint && quorum_is_remote (quorum, attempt->slot))) &&
           ring_is_distant (self->ring, attempt->node);
}

static bool s_was_sent (const attempt_state_t *attempt)
{
    return attempts_was_asked (attempt) && attempt->sent_type == MESSAGE_replicate &&
           !attempt->ring_differs;
}

static bool s_needs_room (const coordinator_t *self)
{
    return self->stopping || self->oversized_count > 0 || memory_budget_is_half_full (self);
}

bool cross_region_is_behind (const coordinator_t *self, const operation_t *operation,
                             const attempt_state_t *attempt)
{
    return operation->handler->spares_loaded && attempt->relay == 0 &&
           attempt->result == RESULT_PENDING && !attempt->late &&
           self->now_us <
               (operation->answered ? operation->began_us + WAIT_US : operation->deadline_us) &&
           !s_needs_room (self) &&
           pings_show_loaded (self, operation, attempt,
                              overload_lasts (&self->overload, self->now_us));
}

bool cross_region_give_up (coordinator_t *self, operation_t *operation)
{
    bool any = false;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *attempt = &operation->quorum.items[i];
        if (!s_is_spare (self, operation, attempt))
            continue;
        bool remote = quorum_is_remote (&operation->quorum, attempt->slot);
        bool vain =
            s_was_sent (attempt)
                ? attempt->phase == ATTEMPT_AWAITS_RETRY || attempt->status != STATUS_OK
                : !s_is_clear (self, attempt->node) ||
                      (remote && (ring_refuses (self->ring, attempt->node) & REFUSES_WRITES));
        if (vain || (remote && operation->answered && s_needs_room (self))) {
            attempts_on_down (attempt);
            any = true;
        }
    }
    return any;
}

void cross_region_note_restart (coordinator_t *self, uint64_t node)
{
    for (size_t place = 0; place < self->capacity; place++) {
        operation_t *operation = self->table[place];
        if (operation == NULL || !operation_is_minted (operation))
            continue;
        for (size_t i = 0; i < operation->quorum.count; i++) {
            attempt_state_t *attempt = &operation->quorum.items[i];
            if ((attempt->node != node && attempt->relay != node) ||
                !s_is_spare (self, operation, attempt))
                continue;
            attempts_on_down (attempt);
            operation_wake (operation, self->now_us);
            if (operation->due_us < self->next_due_us)
                self->next_due_us = operation->due_us;
        }
    }
}

bool cross_region_defers (const coordinator_t *self, const operation_t *operation,
                          const attempt_state_t *attempt)
{
    const quorum_t *quorum = &operation->quorum;
    if (attempts_was_asked (attempt) || operation->answered || quorum->parts_count > 0 ||
        s_is_clear (self, attempt->node) || !ring_is_distant (self->ring, attempt->node))
        return false;
    size_t others = 0;
    for (const attempt_state_t *other = quorum->items; other < quorum->items + quorum->count;
         other++)
        others +=
            !other->hint && quorum_counts (quorum, other->slot) &&
            (other->result == RESULT_STORED ||
             (other->result == RESULT_PENDING && !other->late && s_is_clear (self, other->node)));
    return others >= (size_t) operation->need + operation->extra;
}

uint64_t cross_region_wait_us (const coordinator_t *self, const operation_t *operation,
                               const attempt_state_t *attempt)
{
    bool waits = s_was_sent (attempt) && s_is_spare (self, operation, attempt) &&
                 self->now_us < operation->began_us + WAIT_US && !s_needs_room (self);
    return waits ? self->now_us + LOOK_US : 0;
}

/* ---- an operation ---- */

bool cross_region_prolong (const coordinator_t *self, operation_t *operation)
{
    uint64_t end_us = operation->began_us + WAIT_US + HINT_US;
    if (!operation->answered || self->now_us >= end_us || s_needs_room (self))
        return false;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *attempt = &operation->quorum.items[i];
        if (((s_was_sent (attempt) && ring_is_distant (self->ring, attempt->node)) ||
             cross_region_is_behind (self, operation, attempt)) &&
            !quorum_has (&operation->quorum, attempt->slot, QUORUM_STORED)) {
            operation_wake (operation, end_us);
            return true;
        }
    }
    return false;
}

unsigned cross_region_outbox (const coordinator_t *self, const operation_t *operation,
                              unsigned results)
{
    unsigned slots = 0;
    for (size_t i = 0; operation->quorum.remote != 0 && i < operation->quorum.count; i++) {
        const attempt_state_t *attempt = &operation->quorum.items[i];
        if (attempt->hint && attempt->node == ring_self (self->ring) &&
            (QUORUM_RESULT (attempt->result) & results))
            slots |= ring_outbox_slots (self->ring, operation->partition, attempt->slot);
    }
    return slots & operation->quorum.remote;
}
