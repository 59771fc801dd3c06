/*  votes.c - see votes.h. */
#include "votes.h"

#include <assert.h>

#include "actors/coordinator/rpc.h"
#include "actors/coordinator/catch_up.h"
#include "core/vote_rule.h"
#include "actors/coordinator/digests.h"
#include "actors/coordinator/fence.h"
#include "actors/coordinator/load/memory_budget.h"
#include "messages/patch.h"
#include "actors/coordinator/load/paths.h"
#include "messages/minmax.h"
#include "phases.h"

/*  A vote always waits for a flush, and gets this extra time. The usual time-outs are learned from
 *  plain writes, which may wait for none. */
constexpr uint64_t FLUSH_US = 100'000;
/* An owner needs longer than a usual vote for such a state. */
constexpr uint64_t SLOW_BYTES = 65'536;
/* An owner gets one more microsecond for so many bytes of a proposal. */
constexpr uint64_t BYTES_A_US = 32;
/* `vote_us` at most doubles, plus this, so one pause counts little. */
constexpr uint64_t RISE_US = 25'000;
#define FALL_VOTES 16u  /* It falls by this share of the difference. */
#define RIVAL_FACTOR 3u /* A rival's vote may have to wait for another flush before its own. */

void votes_end (coordinator_t *self, operation_t *operation)
{
    memory_budget_drop (self, operation, &operation->paxos->sent);
    memory_budget_drop (self, operation, &operation->paxos->patch);
    for (size_t i = 0; i < operation->quorum.count; i++)
        memory_budget_drop (self, operation, &operation->states[i]);
    catch_up_end (self, operation);
    operation->quorum.count = 0;
    operation->paxos->spared = 0;
    operation_renumber (operation, ++self->generation);
}

void votes_note_found (coordinator_t *self, operation_t *operation, bytes_t state,
                       const object_t *seen)
{
    memory_budget_drop (self, operation, &operation->paxos->found);
    if (!settings_is_large (&self->settings,
                            state.size - seen->proposal.size - seen->revisions.size))
        return;
    bytes_t base = paxos_patch_base (state, seen);
    memory_budget_keep (self, operation, &operation->paxos->found, &base);
}

bytes_t votes_make_patch (const operation_t *operation, bytes_t state)
{
    bytes_t base = operation->paxos->found;
    bool may_pay = base.size > 0 && state.size > 0 && state.size / 2 < base.size;
    return may_pay ? patch_make (base, state, state.size / 2) : bytes_view (NULL, 0);
}

void votes_begin (coordinator_t *self, operation_t *operation, bytes_t *state)
{
    votes_end (self, operation);
    memory_budget_keep (self, operation, &operation->paxos->sent, state);
    fence_need (self, operation);
    fence_open (self, operation);
    quorum_init (&operation->quorum, self->ring, operation->partition, 0);
}

void votes_begin_write_back (coordinator_t *self, operation_t *operation, bytes_t *state)
{
    quorum_t *quorum = &operation->quorum;
    unsigned stored = 0;
    for (size_t i = 0; i < quorum->count; i++)
        if (quorum->items[i].result == RESULT_FOUND && bytes_equal (operation->states[i], *state))
            stored |= 1u << quorum->items[i].slot;
    votes_begin (self, operation, state);
    for (size_t i = 0; i < quorum->count; i++)
        if (stored >> quorum->items[i].slot & 1)
            attempts_on_presumed (&quorum->items[i], RESULT_FOUND, 0);
}

/* ---- the time of a vote ---- */

void votes_note_end (coordinator_t *self, const operation_t *operation)
{
    uint64_t took_us = self->now_us - operation->paxos->vote_began_us;
    if (operation->paxos->phase == PROPOSER_WRITE_BACK) /* It may have waited for no flush. */
        return;
    hedge_note (&self->vote_hedge, took_us);
    if (operation->paxos->phase == PROPOSER_READ)
        return;
    uint64_t max_us = 2 * self->vote_us + RISE_US;
    if (took_us > self->vote_us)
        self->vote_us = MIN_OF (took_us, max_us);
    else
        self->vote_us -= (self->vote_us - took_us) / FALL_VOTES;
}

uint64_t votes_patience_us (const coordinator_t *self)
{
    return RIVAL_FACTOR * self->vote_us;
}

/* ---- counting ---- */

static vote_rule_t s_rule (const coordinator_t *self, const operation_t *operation)
{
    partition_view_t view = voters_view (self->ring, operation->partition);
    return vote_rule (&view, operation->given_quorum);
}

/*  Returns the slots whose owners have one of these results, without the spared ones. */
static unsigned s_slots (const operation_t *operation, unsigned results)
{
    return quorum_owners (&operation->quorum, results) & ~operation->paxos->spared;
}

/*  Returns the slots whose owners have answered, or have no known fault that keeps them from it. */
static unsigned s_expected (const coordinator_t *self, const operation_t *operation)
{
    unsigned slots = s_slots (operation, QUORUM_PENDING);
    for (uint8_t slot = 0; slots >> slot != 0; slot++)
        if (!paths_serves (self, ring_slot (self->ring, operation->partition, slot)->owner))
            slots &= ~(1u << slot);
    return slots | s_slots (operation, QUORUM_GOOD);
}

/*  Returns true if the attempts with these results are a quorum. */
static bool s_is_quorum (const vote_rule_t *rule, const operation_t *operation, unsigned results)
{
    return vote_rule_decides (rule, s_slots (operation, results));
}

/*  Returns true if the answers are a quorum, and no further region is expected to agree. */
static bool s_is_complete (const coordinator_t *self, const vote_rule_t *rule,
                           const operation_t *operation)
{
    unsigned answered = s_slots (operation, QUORUM_READ);
    return vote_rule_decides (rule, answered) &&
           (rule->count == 1 || vote_rule_agreed (rule, answered) ==
                                    vote_rule_agreed (rule, s_expected (self, operation)));
}

/*  Returns true if all answers have the same state. */
static bool s_are_equal (const operation_t *operation)
{
    const bytes_t *first = NULL;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        if (!(QUORUM_RESULT (operation->quorum.items[i].result) & QUORUM_READ))
            continue;
        if (first != NULL && !bytes_equal (*first, operation->states[i]))
            return false;
        first = &operation->states[i];
    }
    return true;
}

static uint64_t s_last_revision (bytes_t state)
{
    object_t object;
    object_decode_or_empty (state, &object);
    uint64_t last = revisions_last (object.revisions);
    object_data_release (&object);
    return last;
}

bool votes_show_stored (const coordinator_t *self, const operation_t *operation,
                        const object_t *seen)
{
    assert (phases_is_reading (operation));
    uint64_t revision = revisions_last (seen->revisions);
    if (revision == 0 || (s_are_equal (operation) && catch_up_found (operation).size == 0))
        return true;
    unsigned answered = s_slots (operation, QUORUM_READ), stored = 0;
    for (size_t i = 0; i < operation->quorum.count; i++)
        if (s_last_revision (operation->states[i]) >= revision)
            stored |= answered & 1u << operation->quorum.items[i].slot;
    vote_rule_t rule = s_rule (self, operation);
    return vote_rule_decides (&rule, stored) &&
           vote_rule_agreed (&rule, stored) == vote_rule_agreed (&rule, answered);
}

void votes_need_commit (const coordinator_t *self, operation_t *operation)
{
    quorum_t *quorum = &operation->quorum;
    if (quorum->parts_count == 0)
        return;
    fence_need (self, operation);
    vote_rule_t rule = s_rule (self, operation);
    for (uint8_t i = 0; i < rule.count; i++) /* A slot in rebuild keeps a commit like any write. */
        rule.regions[i].ready = rule.regions[i].slots;
    unsigned expected = s_expected (self, operation), agreed = vote_rule_agreed (&rule, expected);
    for (size_t i = 0; i < quorum->parts_count && vote_rule_decides (&rule, expected); i++)
        if ((quorum->parts[i].slots & agreed) == 0) {
            operation->need -= quorum->parts[i].need;
            quorum->parts[i].need = 0;
        }
}

/* ---- asking ---- */

/*  Spares the owner if the others can still be a quorum. */
static void s_try_sparing (const vote_rule_t *rule, operation_t *operation,
                           const attempt_state_t *owner)
{
    unsigned before = operation->paxos->spared;
    operation->paxos->spared |= 1u << owner->slot;
    if (!s_is_quorum (rule, operation, QUORUM_PENDING))
        operation->paxos->spared = before;
}

void votes_spare (coordinator_t *self, operation_t *operation)
{
    quorum_t *quorum = &operation->quorum;
    /* Asking a spared owner later would cost a second round trip between regions. */
    if (ring_has_regions (self->ring))
        return;
    vote_rule_t rule = s_rule (self, operation);
    peer_health_order (&self->peer_health, ring_self (self->ring), 0, quorum, self->now_us);
    for (size_t i = 0; i < quorum->count; i++)
        if (quorum->items[i].node == self->late_voter)
            s_try_sparing (&rule, operation, &quorum->items[i]);
    for (size_t i = quorum->count; i-- > 0;)
        s_try_sparing (&rule, operation, &quorum->items[i]);
    operation->paxos->hedge_us =
        self->now_us + operation->paxos->sent.size / BYTES_A_US +
        hedge_begin_within (&self->vote_hedge, operation->deadline_us - operation->began_us);
}

/*  Lets the vote ask the spared owners too, once an asked owner is late or has refused. */
static void s_hedge (coordinator_t *self, const vote_rule_t *rule, operation_t *operation)
{
    proposer_state_t *paxos = operation->paxos;
    if (self->now_us < paxos->hedge_us &&
        s_is_quorum (rule, operation, QUORUM_READ | QUORUM_PENDING)) {
        operation_wake (operation, paxos->hedge_us);
        return;
    }
    paxos->spared = 0;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *owner = &operation->quorum.items[i];
        if (!attempts_was_asked (owner) || owner->digest != 0 ||
            (QUORUM_RESULT (owner->result) & QUORUM_READ))
            continue;
        self->late_voter = owner->node;
        /* A large state makes each owner late, so this node stays the source until it times out. */
        if (owner->source && owner->node != ring_self (self->ring))
            digests_hedge (operation);
    }
}

/*  Counts the digests that have their state. The owners of the others become due again. */
static void s_resolve (coordinator_t *self, operation_t *operation)
{
    for (attempt_state_t *owner; (owner = digests_resolve (self, operation)) != NULL;) {
        attempts_on_hashed (owner, 0);
        attempts_on_try_ended (owner);
    }
}

void votes_ask (coordinator_t *self, operation_t *operation, attempt_state_t *owner)
{
    const proposer_state_t *paxos = operation->paxos;
    assert (phases_is_voting (operation));
    assert (!owner->hint && owner->result == RESULT_PENDING && !(paxos->spared >> owner->slot & 1));
    message_t *message = rpc_replicate (self, operation, owner->node, owner->slot, paxos->sent);
    message->replicate.vote = paxos->phase != PROPOSER_WRITE_BACK;
    rpc_set_deadline (self, operation, owner->node, &message->replicate.until_ms,
                      &message->replicate.until_nonce);
    fence_fill (self, operation, &message->replicate.versions);
    if (paxos->phase == PROPOSER_SHORT_PREPARE) {
        message->replicate.step = SHORT_PROMISE;
        message->replicate.if_revision = paxos->write.tag.revision;
        message->replicate.if_digest = paxos->write.merges ? 0 : paxos->write.tag.digest;
    } else if (paxos->phase == PROPOSER_SHORT_DECIDE)
        message->replicate.step = SHORT_DECIDE;
    else if (phases_is_reading (operation))
        message->replicate.digest = digests_ask (operation, owner);
    else if (paxos->patch.size > 0)
        rpc_use_patch (self, owner, paxos->patch, &message->replicate);
    rpc_ask (self, operation, owner, &message);
    if (paxos->sent.size > 0 && self->settings.durability != DURABILITY_BATCH)
        attempts_on_deadline (owner, owner->due_us + FLUSH_US);
    if (owner->partial)
        attempts_on_deadline (owner, owner->due_us + paxos->sent.size / BYTES_A_US);
}

votes_outcome_t votes_advance (coordinator_t *self, operation_t *operation)
{
    assert (phases_is_voting (operation) && operation->paxos->phase != PROPOSER_SHORT_PREPARE);
    vote_rule_t rule = s_rule (self, operation);
    s_resolve (self, operation);
    if (s_is_complete (self, &rule, operation)) {
        bool reads = phases_is_reading (operation);
        bool waits = reads && catch_up_search (self, operation, s_slots (operation, QUORUM_READ));
        return waits ? VOTES_AWAITED : VOTES_ENOUGH;
    }
    if (operation->paxos->spared != 0) {
        s_hedge (self, &rule, operation);
        s_resolve (self, operation);
    }
    if (!s_is_quorum (&rule, operation, QUORUM_READ | QUORUM_PENDING))
        return VOTES_TOO_FEW;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *owner = &operation->quorum.items[i];
        if (attempts_awaits_try (owner) && !(operation->paxos->spared >> owner->slot & 1))
            votes_ask (self, operation, owner);
    }
    return VOTES_AWAITED;
}

void votes_take (coordinator_t *self, operation_t *operation, message_t *message)
{
    replicate_reply_t *reply = &message->replicate_reply;
    attempt_state_t *owner = rpc_find (self, operation, message, reply->slot);
    if (owner == NULL || (reply->digest != 0 && !owner->partial))
        return;
    bool stored = reply->result == RESULT_STORED;
    if (!stored && reply->status == STATUS_NOT_FOUND) { /* The owner lacks the patch's base. */
        memory_budget_drop (self, operation, &operation->paxos->patch);
        if (owner->partial && owner->result == RESULT_PENDING)
            attempts_on_reset (owner);
        return;
    }
    if (!stored && reply->status == STATUS_UNAVAILABLE) { /* The owner is asked again. */
        fence_take_refusal (self, operation, owner, reply->status, &reply->rows);
        return;
    }
    if (stored && !fence_counts (operation, owner, reply->version))
        return;
    /* A put that a full disk would refuse ends at its promise, so its outcome is certain. */
    bool full = reply->status == STATUS_READ_ONLY && operation->paxos->phase == PROPOSER_PREPARE &&
                operation->op == OP_PUT && !operation->paxos->write.doubtful;
    attempts_on_read_status (owner, reply->status, false);
    if (!stored || full || !memory_budget_request (self, operation, reply->state.size)) {
        attempts_on_result (owner, RESULT_REFUSED);
        return;
    }
    catch_up_note (self, operation, owner->slot, &reply->holders);
    if (reply->digest != 0) {
        attempts_on_digest (owner, reply->digest);
        return;
    }
    /* The size explains why this node was late. Without it, the next large state would travel. */
    if (reply->state.size >= SLOW_BYTES && self->late_voter == ring_self (self->ring))
        self->late_voter = 0;
    if (operation->paxos->phase == PROPOSER_SHORT_DECIDE)
        rpc_learn (self, owner, PEER_HEALTH_FLUSH, message);
    bool has_state = reply->state.size > 0 || operation->paxos->phase == PROPOSER_WRITE_BACK;
    attempts_on_result (owner, has_state ? RESULT_FOUND : RESULT_ABSENT);
    bytes_t state = message_keep (message, &reply->state);
    memory_budget_keep (self, operation, &operation->states[owner - operation->quorum.items],
                        &state);
}

status_t votes_refusal (const operation_t *operation)
{
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *owner = &operation->quorum.items[i];
        if (owner->result == RESULT_REFUSED &&
            (owner->status == STATUS_READ_ONLY || owner->status == STATUS_TOO_LARGE))
            return owner->status;
    }
    return STATUS_UNAVAILABLE;
}

void votes_tell (coordinator_t *self, const operation_t *operation, bytes_t state)
{
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *owner = &operation->quorum.items[i];
        if (owner->result == RESULT_DOWN)
            continue;
        message_t *message = rpc_replicate (self, operation, owner->node, owner->slot, state);
        rpc_send (self, owner->node, &message);
    }
}
