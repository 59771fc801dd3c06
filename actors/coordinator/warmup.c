/*  warmup.c - see warmup.h. */
#include "warmup.h"

#include "fence.h"
#include "messages/minmax.h"

/* These three times count from the first ring of this process. */
/* By then, all running members have connected and answered. */
constexpr uint64_t GREETINGS_US = 1'000'000;
/* A member that is still silent then counts as down. */
constexpr uint64_t FOUND_DOWN_US = 5'000'000;
constexpr uint64_t WARMUP_US = 6'000'000; /* A slot in doubt waits 5 s for an owner that is down. */

/* A waiting operation checks this often whether it may begin. */
constexpr uint64_t RETRY_US = 10'000;
#define WORK_SHARE 8u

bool warmup_is_unheard (const coordinator_t *self, uint64_t node)
{
    uint32_t age_ms;
    return !ring_reachable (self->ring, node) &&
           ring_stamp (self->ring, node, self->now_us, &age_ms).nonce == 0;
}

bool warmup_is_awaited (const coordinator_t *self, uint64_t node)
{
    return self->now_us - self->joined_us < FOUND_DOWN_US && warmup_is_unheard (self, node);
}

bool warmup_awaits_owner (const coordinator_t *self, const operation_t *operation)
{
    uint64_t since_us = MAX_OF (operation->began_us, self->joined_us);
    if (self->now_us - self->joined_us >= GREETINGS_US ||
        2 * self->now_us >= since_us + operation->deadline_us)
        return false;
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++) {
        uint64_t owner = ring_slot (self->ring, operation->partition, slot)->owner;
        if (owner != 0 && quorum_counts (&operation->quorum, slot) &&
            warmup_is_unheard (self, owner))
            return true;
    }
    return false;
}

bool warmup_has_time (const coordinator_t *self, const operation_t *operation)
{
    uint64_t work_us = (operation->deadline_us - operation->began_us) / WORK_SHARE;
    return !self->stopping && self->now_us + work_us + RETRY_US < operation->deadline_us;
}

/*  Whether the start may still bring a node that answers for this slot. */
static bool s_comes (const coordinator_t *self, const operation_t *operation, const slot_t *row)
{
    size_t members;
    ring_members (self->ring, &members);
    if (row->owner == 0) /* the other nodes of a new cluster join a moment after its founding */
        return operation->began_us < self->joined_us || members < self->settings.seeds_count ||
               ring_fillable (self->ring, row->partition, row->region);
    if (ring_reachable (self->ring, row->owner))
        return row->phase != SLOT_READY;
    return warmup_is_awaited (self, row->owner);
}

bool warmup_awaits_slots (const coordinator_t *self, const operation_t *operation)
{
    if (self->now_us - self->joined_us >= WARMUP_US || operation->op == OP_INSPECT ||
        !warmup_has_time (self, operation))
        return false;
    bool comes = false;
    size_t ready = 0;
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++) {
        const slot_t *row = ring_slot (self->ring, operation->partition, slot);
        if (!quorum_counts (&operation->quorum, slot))
            continue;
        ready += row->phase == SLOT_READY && ring_reachable (self->ring, row->owner);
        comes = comes || s_comes (self, operation, row);
    }
    if (!comes || operation_reads (operation) || operation->handler->needs_majority)
        return comes && ready < operation->need;
    quorum_t quorum = operation->quorum;
    quorum_init (&quorum, self->ring, operation->partition, 0);
    return quorum_available (&quorum, self->ring, operation->strict) < operation->need ||
           (operation->op == OP_ADD && ready == 0);
}

void warmup_postpone (coordinator_t *self, operation_t *operation)
{
    for (size_t i = 0; i < operation->quorum.count; i++)
        fence_expire (self, operation, &operation->quorum.items[i]);
    if (operation->quorum.count > 0)
        operation_renumber (operation, ++self->generation);
    operation->quorum.count = 0;
    operation->phase = PHASE_WAITING;
    operation_wake (operation, self->now_us + RETRY_US);
}
