/*  bypass.c - see bypass.h. */
#include "bypass.h"

#include "rpc.h"
#include "fanout.h"

/* A bypass has this time in addition to the owner's own time-out. */
constexpr uint64_t BYPASS_US = 200'000;
constexpr uint64_t SILENT_US = 5'000'000; /* Gossip finds a frozen owner down within this time. */

/*  Returns the other node of the region that has last answered this operation, or 0. Its link from
 *  here is the most likely to work. */
static uint64_t s_relay (const coordinator_t *self, const quorum_t *quorum)
{
    uint64_t relay = 0, latest_us = 0;
    for (size_t i = 0; i < quorum->count; i++) {
        const attempt_state_t *other = &quorum->items[i];
        if (!(QUORUM_RESULT (other->result) & QUORUM_GOOD) ||
            quorum_is_remote (quorum, other->slot) || other->bypassed ||
            other->node == ring_self (self->ring) || other->asked_us + other->took_us < latest_us)
            continue;
        relay = other->node;
        latest_us = other->asked_us + other->took_us;
    }
    return relay;
}

static void s_send (coordinator_t *self, const operation_t *operation, const attempt_state_t *owner,
                    uint64_t relay)
{
    message_t *inner;
    if (operation->op == OP_GET)
        inner = rpc_read (self, operation, owner);
    else {
        inner = fanout_message (self, operation, owner->slot, relay, false);
        inner->replicate.bypass = true;
    }
    message_t *message = message_wrap (inner, operation->id, owner->slot, owner->node);
    message_destroy (&inner);
    rpc_send (self, relay, &message);
}

/*  Starts the bypass to an owner. This node's own replica only gets the time of one. */
static void s_begin (coordinator_t *self, const operation_t *operation, attempt_state_t *owner)
{
    attempts_on_bypass (owner);
    if (owner->node != ring_self (self->ring)) {
        uint64_t relay = s_relay (self, &operation->quorum);
        if (relay == 0)
            return;
        s_send (self, operation, owner, relay);
        attempts_on_bypass_sent (owner, operation->edition, self->now_us);
    }
    const peer_entry_t *peer = peer_health_find (&self->peer_health, owner->node);
    if (peer != NULL && self->now_us < peer->silent_us)
        return;
    peer_health_kind_t kind = operation->op == OP_GET ? PEER_HEALTH_QUICK : PEER_HEALTH_FLUSH;
    uint64_t timeout_us = peer_health_timeout (&self->peer_health, owner->node, kind, 0);
    attempts_on_bypass_wait (owner, self->now_us + BYPASS_US + timeout_us);
}

/*  Ends the wait for a bypass that is overdue, or would end after `last_us`. */
static void s_note_overdue (coordinator_t *self, attempt_state_t *owner, uint64_t last_us)
{
    if (owner->bypass_us == 0 || (self->now_us < owner->bypass_us && self->now_us < last_us))
        return;
    attempts_on_bypass_wait (owner, 0);
    peer_entry_t *peer = peer_health_entry (&self->peer_health, owner->node);
    if (peer != NULL)
        peer->silent_us = self->now_us + SILENT_US;
}

/*  Returns the owners that have answered, or may do so within a time-out, as a bit for each
 *  attempt. `untried` gets the local owners that only a bypass can still reach. */
static uint32_t s_expected (const quorum_t *quorum, uint32_t *untried)
{
    uint32_t expected = 0;
    *untried = 0;
    for (size_t i = 0; i < quorum->count; i++) {
        const attempt_state_t *owner = &quorum->items[i];
        bool timely =
            owner->result == RESULT_PENDING && !owner->late && !attempts_awaits_try (owner);
        if (owner->hint || owner->result == RESULT_REFUSED)
            continue;
        if ((QUORUM_RESULT (owner->result) & QUORUM_GOOD) || timely || owner->bypass_us != 0)
            expected |= (uint32_t) 1 << i;
        else if (!owner->bypassed && !quorum_is_remote (quorum, owner->slot))
            *untried |= (uint32_t) 1 << i;
    }
    return expected;
}

static bool s_has_fallback (const quorum_t *quorum)
{
    for (size_t i = 0; i < quorum->count; i++)
        if (quorum->items[i].hint)
            return true;
    return false;
}

bool bypass_wait_for_owners (coordinator_t *self, operation_t *operation)
{
    quorum_t *quorum = &operation->quorum;
    if (!s_has_fallback (quorum) || quorum_count (quorum, QUORUM_GOOD, true) >= operation->need)
        return false;
    uint64_t last_us = (operation->began_us + operation->deadline_us) / 2;
    for (size_t i = 0; i < quorum->count; i++)
        s_note_overdue (self, &quorum->items[i], last_us);
    if (self->now_us >= last_us || (operation->op != OP_GET && operation->write.state.size == 0))
        return false;
    uint32_t untried, expected = s_expected (quorum, &untried);
    if (quorum_count_set (quorum, expected) < operation->need &&
        quorum_count_set (quorum, expected | untried) >= operation->need) {
        for (size_t i = 0; i < quorum->count; i++)
            if (untried >> i & 1)
                s_begin (self, operation, &quorum->items[i]);
        expected = s_expected (quorum, &untried);
    }
    if (quorum_count_set (quorum, expected) < operation->need)
        return false;
    operation_wake (operation, last_us);
    for (size_t i = 0; i < quorum->count; i++)
        if (quorum->items[i].bypass_us != 0)
            operation_wake (operation, quorum->items[i].bypass_us);
    return true;
}

message_t *bypass_take (coordinator_t *self, operation_t *operation, const bypass_t *bypass)
{
    peer_entry_t *peer = peer_health_find (&self->peer_health, bypass->owner);
    if (peer != NULL && bypass->body.size > 0)
        peer->silent_us = 0;
    attempt_state_t *owner =
        operation != NULL ? quorum_find (&operation->quorum, bypass->slot, bypass->owner) : NULL;
    if (owner == NULL || !owner->bypassed)
        return NULL;
    attempts_on_bypass_wait (owner, 0);
    operation_wake (operation, self->now_us); /* A reply that does not count also ends the wait. */
    message_t *reply = message_unwrap (bypass, operation->op == OP_GET ? MESSAGE_read_reply
                                                                       : MESSAGE_replicate_reply);
    if (reply != NULL)
        reply->from = (address_t){.node = bypass->owner, .role = ROLE_REPLICA};
    return reply;
}
