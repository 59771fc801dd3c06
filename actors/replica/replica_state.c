/*  replica_state.c - see replica_state.h. */
#include "replica_state.h"

#include "messages/memory.h"

/* The time between two log lines about the same kind of trouble. */
constexpr uint64_t COMPLAINT_US = 10'000'000;

void replica_halt (replica_t *self)
{
    if (!self->halted)
        effects_halt (EFFECTS (self), "%s", store_error (self->store));
    self->halted = true;
}

bool replica_may_complain (replica_t *self)
{
    if (self->complained_us != 0 && self->now_us - self->complained_us < COMPLAINT_US)
        return false;
    self->complained_us = self->now_us;
    return true;
}

bool replica_serves (const replica_t *self, uint32_t partition, uint8_t slot, bool hint)
{
    if (self->ring == NULL || slot >= ring_identity (self->ring)->n ||
        partition >= ring_identity (self->ring)->partitions)
        return false;
    bool owned = ring_slot (self->ring, partition, slot)->owner == ring_self (self->ring);
    return owned != hint;
}

bool replica_awaits (const replica_t *self, uint32_t partition, uint8_t slot)
{
    if (self->ring == NULL || slot >= ring_identity (self->ring)->n ||
        partition >= ring_identity (self->ring)->partitions ||
        ring_slot (self->ring, partition, slot)->pending != ring_self (self->ring))
        return false;
    /* An offer may cross this node's leave. It would never learn that the move was called off. */
    const member_t *own = ring_member (self->ring, ring_self (self->ring));
    return own == NULL || own->state != MEMBER_LEFT;
}

bool replica_has_left (const replica_t *self, uint32_t partition)
{
    if (self->ring == NULL || partition >= ring_identity (self->ring)->partitions)
        return false;
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++)
        if (replica_serves (self, partition, slot, false) || replica_awaits (self, partition, slot))
            return false;
    return true;
}

uint64_t replica_version (const replica_t *self, uint32_t partition, uint8_t slot, bool hint)
{
    if (hint || !replica_serves (self, partition, slot, false))
        return 0;
    return ring_slot (self->ring, partition, slot)->version;
}

bool replica_ready (const replica_t *self, uint32_t partition, uint8_t slot)
{
    return ring_slot (self->ring, partition, slot)->phase == SLOT_READY;
}

bool replica_fenced (const replica_t *self, uint32_t partition, const slot_version_list_t *versions,
                     slot_list_t *rows)
{
    if (versions->count == 0 || self->ring == NULL ||
        partition >= ring_identity (self->ring)->partitions ||
        !ring_is_ahead (self->ring, partition, versions))
        return false;
    ring_rows (self->ring, partition, rows);
    return true;
}

bool replica_has_unflushed_rows (const replica_t *self)
{
    return self->rows_open || self->rows_sequence > self->flushed;
}

void replica_answer (replica_t *self, address_t to, message_t **answer_p, const slot_list_t *rows)
{
    if (rows->count > 0 && replica_has_unflushed_rows (self))
        commit_queue_add (&self->flushes, to, answer_p, true);
    else
        effects_send (EFFECTS (self), to, answer_p);
}

commit_queue_t *replica_acks (replica_t *self, const message_t *ack)
{
    bool votes = ack->type == MESSAGE_replicate_reply &&
                 (ack->replicate_reply.state.size > 0 || ack->replicate_reply.digest != 0);
    return votes ? &self->flushes : &self->acks;
}

void replica_note_time (replica_t *self, uint64_t **times, uint32_t partition)
{
    uint32_t partitions = self->records.merkle.partitions;
    if (*times == NULL)
        *times = memory_new (partitions, sizeof **times);
    if (partition < partitions)
        (*times)[partition] = self->now_us;
}

void replica_use (replica_t *self, uint32_t capabilities)
{
    if ((capabilities & ~ring_identity (self->ring)->used) == 0)
        return;
    message_t *message = message_new (MESSAGE_use_capabilities);
    message->use_capabilities.capabilities = capabilities;
    effects_send_here (EFFECTS (self), ROLE_GOSSIP, &message);
}
