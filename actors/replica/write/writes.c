/*  writes.c - see writes.h. */
#include "writes.h"

#include <assert.h>

#include "actors/replica/reads.h"
#include "core/hlc.h"
#include "dual_writes.h"

status_t writes_decode (replica_t *self, place_t place, uint8_t slot, bool hint, int rc,
                        stored_t *record, object_t *object)
{
    if ((rc == STORE_OK || rc == STORE_ABSENT) && object_decode (record->object, object) != 0) {
        rc = reads_damaged (self, place, slot, hint, record);
        if (rc == STORE_OK && object_decode (record->object, object) != 0)
            rc = RECORDS_DAMAGED;
    }
    if (rc == STORE_FAILED)
        replica_halt (self);
    return rc == STORE_OK || rc == STORE_ABSENT ? STATUS_OK : STATUS_INTERNAL;
}

status_t writes_save (replica_t *self, place_t place, uint8_t slot, bool hint,
                      const object_t *object, encoding_t *encoding, const stored_t *before,
                      uint64_t wall_ms, bytes_t *state)
{
    assert (self->ring != NULL); /* Without a ring, no write is admitted. */
    uint64_t bytes = encoding->data.size > 0 ? encoding->data.size : object_value_bytes (object);
    int rc = store_afford (self->store, before->bytes + 2 * bytes);
    if (rc == STORE_OK)
        rc = hint ? hints_save (&self->hints, place, slot, object, before, wall_ms, state)
                  : records_save_as (&self->records, place, object, encoding, before, wall_ms,
                                     state);
    if (rc == STORE_OK)
        return STATUS_OK;
    if (rc == STORE_FULL)
        return STATUS_READ_ONLY;
    if (rc == HINTS_FULL)
        return STATUS_OVERLOADED;
    replica_halt (self);
    return STATUS_INTERNAL;
}

void writes_name_unchanged (replica_t *self, place_t place, bool hint, const stored_t *record)
{
    if (!hint)
        change_log_add (&self->records.changes, place.key, record, true);
}

bool writes_is_timely (const replica_t *self, const message_t *message, const stamp_t *stamp,
                       uint64_t patience_ms)
{
    if (message->from.node == 0 && stamp->nonce == 0)
        return true;
    if (stamp->nonce != self->nonce || stamp->nonce == 0)
        return false;
    uint64_t now_ms = self->now_us / 1000;
    return now_ms <= stamp->clock_ms || now_ms - stamp->clock_ms <= patience_ms;
}

void writes_check_actors (replica_t *self, uint32_t partition, const context_t *seen)
{
    if (!minter_check (&self->minter, partition, seen, &self->rng) && replica_may_complain (self))
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "a client has seen writes of this node that are missing from its disk; if the "
                     "machine was reverted to a snapshot, and members that are up have all its "
                     "keys, move the data directory aside, keep it, and restart the node");
}

uint64_t writes_time_ms (const replica_t *self, const event_t *event)
{
    return wall_clocks_time_ms (&self->clocks, event->wall_ms, self->now_us);
}

bool writes_check_clock (replica_t *self, uint64_t hlc, uint64_t time_ms)
{
    if (self->settings.policy != POLICY_LAST_WRITE_WINS || !hlc_is_ahead (hlc, time_ms))
        return true;
    if (replica_may_complain (self))
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "a write is dated %llu minutes ahead of this node's clock, so with "
                     "last-write-wins it overrides newer writes; set the clocks of all nodes (NTP)",
                     (unsigned long long) (((hlc >> 16) - time_ms) / 60000));
    return false;
}

bool writes_is_dual (const replica_t *self, place_t place, uint8_t slot, bool hint)
{
    return !hint && dual_writes_is_on (self, place.partition, slot);
}

void writes_acknowledge (replica_t *self, place_t place, uint8_t slot, bool hint, bytes_t state,
                         address_t to, message_t **reply_p)
{
    if (writes_is_dual (self, place, slot, hint)) {
        bytes_t own = bytes_share (state);
        dual_writes_hold (self, place, slot, &own, to, reply_p);
    } else
        commit_queue_add (replica_acks (self, *reply_p), to, reply_p, false);
}

bool writes_is_leaving (const replica_t *self)
{
    const member_t *own = ring_member (self->ring, ring_self (self->ring));
    return own != NULL && own->state > MEMBER_UP;
}
