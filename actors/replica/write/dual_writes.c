/*  dual_writes.c - see dual_writes.h. */
#include "dual_writes.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "actors/replica/reads.h"
#include "actors/replica/replica_state.h"
#include "messages/minmax.h"

constexpr uint64_t AGAIN_US = 500'000; /* a forward without an answer is sent again */
/* Likewise after a refusal: the next owner lacks the row. */
constexpr uint64_t REFUSED_US = 100'000;
constexpr uint64_t LINK_MAX_US = 4'000'000;

/* ---- the table ---- */

static void s_free (forwards_t *self, forward_t *forward)
{
    assert (forward->request != 0 && self->count > 0 && self->kib >= forward->kib);
    bytes_clear (&forward->key);
    message_destroy (&forward->reply);
    self->kib -= forward->kib;
    *forward = (forward_t){0};
    self->count--;
}

void dual_writes_clear (forwards_t *self)
{
    for (size_t i = 0; self->places != NULL && i < LIMIT_FORWARDS_COUNT; i++)
        if (self->places[i].request != 0)
            s_free (self, &self->places[i]);
    free (self->places);
    *self = (forwards_t){0};
}

/*  The place for the next request number; NULL if it is in use. */
static forward_t *s_place (replica_t *self)
{
    forwards_t *forwards = &self->forwards;
    if (forwards->places == NULL) {
        forwards->places = memory_new (LIMIT_FORWARDS_COUNT, sizeof *forwards->places);
        forwards->request = rng_next (&self->rng); /* replies to a former process must not match */
        forwards->due_us = UINT64_MAX;
    }
    forwards->request += forwards->request == UINT64_MAX ? 2 : 1;
    forward_t *place = &forwards->places[forwards->request % LIMIT_FORWARDS_COUNT];
    if (place->request != 0)
        return NULL;
    place->request = forwards->request;
    forwards->count++;
    return place;
}

/*  The forward's row, if it is still current; else NULL. */
static const slot_t *s_row (const replica_t *self, const forward_t *forward)
{
    if (!dual_writes_is_on (self, forward->partition, forward->slot))
        return NULL;
    const slot_t *row = ring_slot (self->ring, forward->partition, forward->slot);
    return row->version == forward->version && row->pending == forward->node ? row : NULL;
}

bool dual_writes_is_on (const replica_t *self, uint32_t partition, uint8_t slot)
{
    return replica_serves (self, partition, slot, false) &&
           ring_slot (self->ring, partition, slot)->pending != 0;
}

/* ---- sending and replies ---- */

/*  When a forward that goes now counts as lost. It may wait behind all others on a slow link. */
static uint64_t s_due_us (const replica_t *self)
{
    uint64_t link_us = (uint64_t) self->forwards.kib * LIMIT_LINK_KIB_US;
    return self->now_us + AGAIN_US + MIN_OF (link_us, LINK_MAX_US);
}

/*  The message, with a state that it takes. */
static message_t *s_replicate (replica_t *self, const forward_t *forward, bytes_t state)
{
    message_t *message = message_new (MESSAGE_replicate);
    replicate_t *replicate = &message->replicate;
    uint32_t age_ms;
    replicate->request = forward->request;
    replicate->slot = forward->slot;
    replicate->stamp = ring_stamp (self->ring, forward->node, self->now_us, &age_ms);
    replicate->key = bytes_copy (forward->key.data, forward->key.size);
    replicate->state = state;
    slot_version_list_t *versions = &replicate->versions;
    versions->count = ring_identity (self->ring)->n;
    versions->items = memory_new (versions->count, sizeof *versions->items);
    for (size_t slot = 0; slot < versions->count; slot++)
        versions->items[slot].version =
            ring_slot (self->ring, forward->partition, (uint8_t) slot)->version;
    return message;
}

/*  Queues a forward for the commit. A sole owner waits until the write is durable: if a crash lost
 *  the version here alone, a resent put would make a twin, which a single replica must not have. */
static void s_send (replica_t *self, const forward_t *forward, message_t **message_p)
{
    commit_queue_t *queue =
        ring_owners (self->ring, forward->partition) == 1 ? &self->acks : &self->commits;
    commit_queue_add (queue, (address_t){.node = forward->node, .role = ROLE_REPLICA}, message_p,
                      false);
}

void dual_writes_hold (replica_t *self, place_t place, uint8_t slot, bytes_t *state_p, address_t to,
                       message_t **reply_p)
{
    assert (dual_writes_is_on (self, place.partition, slot));
    forward_t *forward = s_place (self);
    if (forward == NULL) {
        bytes_clear (state_p);
        message_destroy (reply_p);
        return;
    }
    const slot_t *row = ring_slot (self->ring, place.partition, slot);
    forward->node = row->pending;
    forward->version = row->version;
    forward->partition = place.partition;
    forward->slot = slot;
    forward->key = bytes_copy (place.key.data, place.key.size);
    forward->kib = state_p->size / 1024;
    self->forwards.kib += forward->kib;
    forward->due_us = s_due_us (self);
    forward->to = to;
    forward->reply = *reply_p;
    *reply_p = NULL;
    if (forward->due_us < self->forwards.due_us)
        self->forwards.due_us = forward->due_us;
    message_t *message = s_replicate (self, forward, bytes_take (state_p));
    s_send (self, forward, &message);
}

void dual_writes_answer (replica_t *self, const message_t *message)
{
    forwards_t *forwards = &self->forwards;
    const replicate_reply_t *reply = &message->replicate_reply;
    if (forwards->places == NULL || reply->request == 0)
        return;
    forward_t *forward = &forwards->places[reply->request % LIMIT_FORWARDS_COUNT];
    if (forward->request != reply->request || forward->node != message->from.node)
        return;
    if (s_row (self, forward) == NULL)
        s_free (forwards, forward);
    else if (reply->result == RESULT_STORED) {
        commit_queue_add (replica_acks (self, forward->reply), forward->to, &forward->reply, false);
        s_free (forwards, forward);
    } else {
        forward->due_us = self->now_us + REFUSED_US;
        if (forward->due_us < forwards->due_us)
            forwards->due_us = forward->due_us;
    }
}

void dual_writes_follow (replica_t *self)
{
    forwards_t *forwards = &self->forwards;
    for (size_t i = 0; forwards->count > 0 && i < LIMIT_FORWARDS_COUNT; i++)
        if (forwards->places[i].request != 0 && s_row (self, &forwards->places[i]) == NULL)
            s_free (forwards, &forwards->places[i]);
}

/*  Reads the record again and sends it, because a state must not be older than its stamp. */
static int s_send_again (replica_t *self, forward_t *forward)
{
    forward->due_us = s_due_us (self);
    if (!ring_reachable (self->ring, forward->node))
        return STORE_OK;
    stored_t record;
    place_t place = place_of (self->settings.partitions, forward->key);
    int rc = reads_load (self, place, forward->slot, false, &record);
    if (rc == STORE_FAILED)
        return rc;
    if (rc == STORE_OK) {
        message_t *message =
            s_replicate (self, forward, bytes_copy (record.object.data, record.object.size));
        s_send (self, forward, &message);
    }
    return STORE_OK;
}

int dual_writes_tick (replica_t *self)
{
    forwards_t *forwards = &self->forwards;
    if (forwards->count == 0)
        return STORE_OK;
    if (self->now_us >= forwards->due_us) {
        forwards->due_us = UINT64_MAX;
        for (size_t i = 0; i < LIMIT_FORWARDS_COUNT; i++) {
            forward_t *forward = &forwards->places[i];
            if (forward->request == 0)
                continue;
            if (s_row (self, forward) == NULL) {
                s_free (forwards, forward);
                continue;
            }
            if (forward->due_us <= self->now_us && s_send_again (self, forward) != STORE_OK)
                return STORE_FAILED;
            if (forward->due_us < forwards->due_us)
                forwards->due_us = forward->due_us;
        }
    }
    return STORE_OK;
}
