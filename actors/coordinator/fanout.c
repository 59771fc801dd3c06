/*  fanout.c - see fanout.h. */
#include "fanout.h"
#include "rpc.h"

#include "messages/memory.h"
#include "cross_region.h"
#include "actors/coordinator/load/memory_budget.h"
#include "actors/coordinator/load/pings.h"
#include "fence.h"
#include "core/hash.h"
#include "core/key/changes.h"
#include "core/key/field_index.h"

message_t *fanout_message (const coordinator_t *self, const operation_t *operation, uint8_t slot,
                           uint64_t node, bool hint)
{
    message_t *message = rpc_replicate (self, operation, node, slot, operation->write.state);
    replicate_t *replicate = &message->replicate;
    replicate->hint = hint;
    if (!hint)
        fence_fill (self, operation, &replicate->versions);
    return message;
}

/*  Returns the attempt for `slot` that the relay `first` can serve: the pending owner's, or else a
 *  new hint on the relay itself. Returns NULL if there is neither. */
static attempt_state_t *s_relayed (const coordinator_t *self, quorum_t *quorum,
                                   const attempt_state_t *first, uint8_t slot)
{
    attempt_state_t *owner = quorum_slot (quorum, slot);
    if (owner == NULL || owner->node == first->node || attempts_was_asked (owner))
        return NULL;
    if (owner->result == RESULT_PENDING)
        return owner;
    bool keeps = ring_keeps_hints (self->ring, first->node);
    if (!keeps || !quorum_lacks (quorum, slot) || quorum_find (quorum, slot, first->node) != NULL ||
        quorum->count >= LIMIT_ATTEMPTS_COUNT - LIMIT_N)
        return NULL;
    return quorum_add (quorum, slot, first->node, true);
}

/*  Fills the message's `relays`, so that a remote owner passes the state on within its region. */
static void s_relay (coordinator_t *self, operation_t *operation, const attempt_state_t *attempt,
                     message_t *message)
{
    relay_list_t *relays = &message->replicate.relays;
    unsigned slots = ring_outbox_slots (self->ring, operation->partition, attempt->slot) &
                     operation->quorum.remote & ~(1u << attempt->slot);
    for (uint8_t slot = 0; slots >> slot != 0; slot++) {
        attempt_state_t *other =
            slots >> slot & 1 ? s_relayed (self, &operation->quorum, attempt, slot) : NULL;
        if (other == NULL)
            continue;
        stamp_t stamp = rpc_stamp (self, operation, other->node, NULL);
        relays->items = memory_grow (relays->items, relays->count, sizeof *relays->items);
        relays->items[relays->count++] =
            (relay_t){.slot = slot, .node = other->node, .stamp = stamp};
        attempts_on_partial (other, attempt->partial);
        rpc_ask_through (self, operation, other, message, attempt->node);
    }
}

static void s_send (coordinator_t *self, operation_t *operation, attempt_state_t *attempt)
{
    message_t *message =
        fanout_message (self, operation, attempt->slot, attempt->node, attempt->hint);
    if (operation->write.patch.size > 0)
        rpc_use_patch (self, attempt, operation->write.patch, &message->replicate);
    if (!attempts_was_asked (attempt) && !attempt->hint && operation->quorum.remote != 0)
        s_relay (self, operation, attempt, message);
    rpc_ask (self, operation, attempt, &message);
}

/*  An attempt to keep the hint for a slot at this node. NULL: it is too early for that, or was
 *  tried. */
static attempt_state_t *s_here (coordinator_t *self, operation_t *operation, uint8_t slot)
{
    uint64_t own = ring_self (self->ring);
    const attempt_state_t *owner = quorum_slot (&operation->quorum, slot);
    if (rpc_counts_on (self, owner) || quorum_find (&operation->quorum, slot, own) != NULL)
        return NULL;
    return quorum_add_hint (&operation->quorum, self->ring, slot, own);
}

/*  Asks fallbacks for a slot until an answer of one is awaited. */
static void s_cover (coordinator_t *self, operation_t *operation, uint8_t slot)
{
    if (quorum_is_remote (&operation->quorum, slot) &&
        (quorum_has (&operation->quorum, slot, QUORUM_PENDING) ||
         (cross_region_outbox (self, operation, ~0u) >> slot & 1)))
        return;
    while (quorum_lacks (&operation->quorum, slot)) {
        attempt_state_t *attempt = quorum_add_fallback (&operation->quorum, self->ring, slot);
        if (attempt == NULL)
            attempt = s_here (self, operation, slot);
        if (attempt == NULL)
            return;
        cross_region_give_up (self, operation);
        if (attempt->result == RESULT_PENDING && !cross_region_defers (self, operation, attempt))
            s_send (self, operation, attempt);
    }
}

/*  Returns true if the attempt's slot still needs a copy. While the client waits, a hint on this
 *  node does not replace the owner, because this node may count toward the quorum already. */
static bool s_is_needed (const coordinator_t *self, const operation_t *operation,
                         const attempt_state_t *attempt)
{
    const quorum_t *quorum = &operation->quorum;
    if (attempt->hint)
        return !quorum_has (quorum, attempt->slot, QUORUM_STORED);
    return !fence_is_stored (operation, attempt->slot) ||
           (!operation->answered && !quorum_is_remote (quorum, attempt->slot) &&
            quorum_place (quorum, attempt->slot, ring_self (self->ring)) < quorum->count);
}

void fanout_state (coordinator_t *self, operation_t *operation)
{
    quorum_t *quorum = &operation->quorum;
    if (operation->write.state.size == 0)
        return;
    fence_add_owners (self, operation);
    cross_region_give_up (self, operation);
    unsigned troubled = 0; /* a bit for each slot that may need a fallback */
    for (size_t i = 0; i < quorum->count; i++) {
        attempt_state_t *attempt = &quorum->items[i];
        if (attempts_awaits_try (attempt) && s_is_needed (self, operation, attempt) &&
            !cross_region_defers (self, operation, attempt))
            s_send (self, operation, attempt);
        if (attempt->result != RESULT_STORED &&
            (attempt->result != RESULT_PENDING || attempt->late))
            troubled |= 1u << attempt->slot;
    }
    for (uint8_t slot = 0; troubled >> slot != 0; slot++)
        if ((troubled >> slot & 1) && quorum_slot (quorum, slot) != NULL)
            s_cover (self, operation, slot);
}

/*  Whether a sibling of the merged state is a twin of a version in `ours`, and is to go. The client
 *  may know only that version, and a twin would come back when it deletes the value. If another
 *  coordinator handles the same put, it does likewise, so both keep the first of the two. */
static bool s_is_twin (const operation_t *operation, field_index_t *ours, const object_t *kept,
                       const sibling_t *sibling)
{
    if (!changes_made (sibling, operation->write.put_id) ||
        (!operation->write.has_changes && !bytes_equal (sibling->field, operation->field)))
        return false;
    if (operation->write.repeats.wants_witnesses && !sibling_is (sibling, KIND_EXPIRY))
        return false; /* The twin is removed together with its witness. */
    const sibling_t *held = object_find_twin (field_index_narrow (ours, sibling->field), sibling);
    int order = held != NULL ? context_compare_dots (sibling->dot, held->dot) : 0;
    bool there = order > 0 && object_at (kept, held->dot) != NULL;
    return order != 0 && (operation->write.own_id || there);
}

static void s_drop_twins (const operation_t *operation, const object_t *ours, object_t *both)
{
    sibling_list_t *siblings = &both->siblings;
    object_t kept = {.siblings.items = siblings->items};
    field_index_t index = {.object = ours};
    for (size_t i = 0; i < siblings->count; i++)
        if (!s_is_twin (operation, &index, &kept, &siblings->items[i]))
            siblings->items[kept.siblings.count++] = siblings->items[i];
    siblings->count = kept.siblings.count;
    field_index_clear (&index);
}

void fanout_twin (coordinator_t *self, operation_t *operation, bytes_t state)
{
    object_t ours, theirs, both;
    if (operation->write.state.size == 0 || state.size == 0 || object_decode (state, &theirs) != 0)
        return;
    if (object_decode (operation->write.state, &ours) != 0) {
        object_clear (&theirs);
        return;
    }
    object_merge (&ours, &theirs, &both);
    s_drop_twins (operation, &ours, &both);
    bytes_t merged = object_fits (&both) ? object_encode (&both) : bytes_view (NULL, 0);
    object_clear (&both);
    object_clear (&ours);
    object_clear (&theirs);
    if (merged.size == 0)
        return;
    memory_budget_drop (self, operation, &operation->write.state);
    memory_budget_keep (self, operation, &operation->write.state, &merged);
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *attempt = &operation->quorum.items[i];
        if (!attempts_was_asked (attempt) || attempt->result == RESULT_DOWN ||
            attempt->result == RESULT_REFUSED)
            continue;
        message_t *message =
            fanout_message (self, operation, attempt->slot, attempt->node, attempt->hint);
        rpc_send (self, attempt->node, &message);
        attempts_on_newer_state (attempt, self->now_us);
    }
}

/*  An owner lacks the base of the patch, so all further messages carry the state. A relay has then
 *  passed nothing on. Returns false for a late or repeated refusal. */
static bool s_drop_patch (coordinator_t *self, operation_t *operation, attempt_state_t *attempt)
{
    if (!attempt->partial || attempt->result != RESULT_PENDING)
        return false;
    memory_budget_drop (self, operation, &operation->write.patch);
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *other = &operation->quorum.items[i];
        if (other == attempt || (other->relay == attempt->node && other->result == RESULT_PENDING))
            attempts_on_reset (other);
    }
    return true;
}

bool fanout_take (coordinator_t *self, operation_t *operation, const message_t *message)
{
    const replicate_reply_t *reply = &message->replicate_reply;
    attempt_state_t *attempt = rpc_find (self, operation, message, reply->slot);
    if (attempt == NULL)
        return false;
    bool stored = reply->result == RESULT_STORED;
    if (!stored && reply->status == STATUS_NOT_FOUND)
        return s_drop_patch (self, operation, attempt);
    /* A replica that was asked to mint may acknowledge a twin, or a state without the witnesses. */
    bool minter = attempt->minting || operation->write.repeats.added_witnesses;
    if (stored && minter && reply->hash != hash_bytes (operation->write.state)) {
        attempts_on_carried (attempt, self->now_us); /* The right state may still be queued. */
        return false;
    }
    if (stored && !fence_counts (operation, attempt, reply->version))
        return false;
    if (!stored && fence_take_refusal (self, operation, attempt, reply->status, &reply->rows))
        return true;
    attempts_on_status (attempt, reply->status);
    if (stored) {
        attempts_on_stored (attempt);
        rpc_learn (self, attempt, PEER_HEALTH_FLUSH, message);
    } else if (attempt->status != STATUS_UNAVAILABLE ||
               fence_is_elsewhere (self, operation, attempt))
        attempts_on_result (attempt, RESULT_REFUSED);
    /* The stamp was too old, which counts as a lost message: the state is sent again with a newer
     * one. */
    return true;
}

void fanout_end (coordinator_t *self, operation_t *operation)
{
    uint64_t own = ring_self (self->ring);
    if (operation->write.state.size == 0)
        return;
    unsigned kept = cross_region_outbox (self, operation, ~0u);
    /* Such a write has promised no copy, and its hints would make the next ones fail too. */
    bool failed = operation->handler->spares_loaded && !operation->answered &&
                  quorum_count (&operation->quorum, QUORUM_STORED, false) < operation->need;
    for (uint8_t slot = 0; slot < LIMIT_N; slot++) {
        const attempt_state_t *owner = quorum_slot (&operation->quorum, slot);
        const attempt_state_t *here = quorum_find (&operation->quorum, slot, own);
        if (owner == NULL || quorum_has (&operation->quorum, slot, QUORUM_STORED) ||
            (here != NULL && !here->minting) || (kept >> slot & 1) ||
            (failed && pings_show_loaded (self, operation, owner,
                                          overload_lasts (&self->overload, self->now_us))))
            continue;
        kept |=
            ring_outbox_slots (self->ring, operation->partition, slot) & operation->quorum.remote;
        message_t *message = fanout_message (self, operation, slot, own, owner->node != own);
        rpc_send (self, own, &message);
    }
}

bool fanout_done (const operation_t *operation)
{
    const quorum_t *quorum = &operation->quorum;
    for (size_t i = 0; i < quorum->count && operation->write.state.size > 0; i++)
        if (quorum->items[i].result == RESULT_PENDING &&
            !quorum_has (quorum, quorum->items[i].slot, QUORUM_STORED))
            return false;
    return true;
}
