/*  short_path.c - see short_path.h. */
#include "short_path.h"

#include <assert.h>

#include "actors/coordinator/rpc.h"
#include "condition.h"
#include "actors/coordinator/fanout.h"
#include "actors/coordinator/fence.h"
#include "actors/coordinator/home.h"
#include "key_queue.h"
#include "actors/coordinator/load/memory_budget.h"
#include "actors/coordinator/load/paths.h"
#include "messages/minmax.h"
#include "phases.h"
#include "votes.h"

#define OWNERS_COUNT 3u
constexpr uint64_t MARGIN_US = 4'000; /* A step waits for this time, and ... */
#define FLUSH_FACTOR 3u               /* ... for so many of its owner's usual flushes. */
#define HOME_FACTOR 2u   /* The home gets more time, since all its work is lost if it is late. */
#define TIMEOUT_SHARE 8u /* A step may take this part of the time-out, so a vote can follow. */

/*  Returns how long a step waits for the node's flush. */
static uint64_t s_patience_us (const coordinator_t *self, uint64_t node)
{
    const peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    return MARGIN_US + (peer != NULL ? FLUSH_FACTOR * (uint64_t) peer->flush_us : 0);
}

static attempt_state_t *s_home (const coordinator_t *self, operation_t *operation)
{
    for (size_t i = 0; i < operation->quorum.count; i++)
        if (operation->quorum.items[i].node == ring_self (self->ring))
            return &operation->quorum.items[i];
    return NULL;
}

static bool s_has_steady_owners (const coordinator_t *self, const operation_t *operation)
{
    const quorum_t *quorum = &operation->quorum;
    uint64_t max_us = (operation->deadline_us - self->now_us) / TIMEOUT_SHARE;
    for (size_t i = 0; i < quorum->count; i++) {
        const attempt_state_t *owner = &quorum->items[i];
        if (owner->result != RESULT_PENDING || !paths_serves (self, owner->node) ||
            s_patience_us (self, owner->node) > max_us)
            return false;
    }
    unsigned owners = 0;
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++) {
        const slot_t *row = ring_slot (self->ring, operation->partition, slot);
        if (row->pending != 0 || (row->owner != 0 && (row->phase != SLOT_READY || row->copied)))
            return false;
        owners += row->owner != 0;
    }
    return owners == OWNERS_COUNT && quorum->count == OWNERS_COUNT &&
           !quorum_has_coshards (quorum) && operation->need == OWNERS_COUNT - 1 &&
           peer_health_is_even (&self->peer_health, quorum);
}

void short_path_try (coordinator_t *self, operation_t *operation)
{
    proposer_state_t *paxos = operation->paxos;
    attempt_state_t *home = s_home (self, operation), *peer = NULL;
    /* With another durability, a vote waits for only two flushes. */
    if (home == NULL || self->settings.durability != DURABILITY_BATCH ||
        ring_has_regions (self->ring) ||
        !settings_allow_short_path (&self->settings, operation->write.value.size) ||
        self->now_us >= operation->deadline_us ||
        key_queue_is_long (&self->key_queue, operation, self->now_us) ||
        !s_has_steady_owners (self, operation))
        return;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *owner = &operation->quorum.items[i];
        if (owner != home && (peer == NULL || peer->node == self->late_voter))
            peer = owner;
    }
    if (peer == NULL)
        return;
    phases_enter (operation, PROPOSER_SHORT_PREPARE);
    paxos->spared = ~(1u << peer->slot);
    paxos->resume_us = self->now_us + s_patience_us (self, peer->node);
}

static short_path_outcome_t s_leave (coordinator_t *self, operation_t *operation)
{
    key_queue_note_long (&self->key_queue, operation, self->now_us);
    return SHORT_PATH_LEFT;
}

/*  Waits until `until_us`. A node that is late then counts as slower, and is spared next. So a hung
 *  disk closes the path, although it gives no answers to measure. */
static short_path_outcome_t s_await (coordinator_t *self, operation_t *operation, uint64_t node,
                                     uint64_t until_us)
{
    if (self->now_us < until_us) {
        operation_wake (operation, until_us);
        return SHORT_PATH_AWAITED;
    }
    peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    if (peer != NULL)
        peer_health_note_flush (peer, until_us - operation->paxos->vote_began_us);
    self->late_voter = node;
    return SHORT_PATH_LEFT;
}

/* ---- PROPOSER_SHORT_PREPARE ---- */

/*  Counts the peer's answer in a look, which asks the home too. */
static short_path_outcome_t s_look (coordinator_t *self, operation_t *operation)
{
    proposer_state_t *paxos = operation->paxos;
    key_queue_note_long (&self->key_queue, operation, self->now_us);
    memory_budget_drop (self, operation, &paxos->sent);
    paxos->spared &= ~(1u << s_home (self, operation)->slot);
    paxos->declined = true;
    phases_enter (operation, PROPOSER_READ);
    return SHORT_PATH_VOTES;
}

/*  Enters PROPOSER_SHORT_ACCEPT. `base` and `data` are those of the peer's state, `seen`. */
static void s_ask_home (coordinator_t *self, operation_t *operation, const object_t *seen,
                        const object_t *base, bytes_t data)
{
    proposer_state_t *paxos = operation->paxos;
    uint64_t until_us = self->now_us + HOME_FACTOR * s_patience_us (self, ring_self (self->ring));
    uint8_t slot = s_home (self, operation)->slot;
    condition_note_ballots (operation, seen, base);
    message_t *message = condition_apply (self, operation, base, data);
    dry_mint_t *dry = &message->dry_mint;
    dry->mint.slot = slot;
    fence_fill (self, operation, &dry->mint.versions);
    dry->ballot_id = paxos->ballot.id;
    dry->accepted_us = paxos->previous.us;
    dry->accepted_id = paxos->previous.id;
    dry->accept_until_us = MIN_OF (until_us, operation->deadline_us);
    paxos->vote_began_us = self->now_us;
    paxos->resume_us = dry->accept_until_us;
    paxos->proposed = paxos->write.doubtful = true;
    phases_enter (operation, PROPOSER_SHORT_ACCEPT);
    /* If a later look finds this proposal open, it must not wait for another request's commit. */
    paxos->rival = paxos->ballot;
    paxos->rival_us = 0;
    operation_wake (operation, paxos->resume_us);
    effects_send_here (EFFECTS (self), ROLE_REPLICA, &message);
}

static short_path_outcome_t s_on_promise (coordinator_t *self, operation_t *operation,
                                          bytes_t state)
{
    object_t seen;
    bytes_t data;
    if (object_data_decode (state, &seen, &data) != 0)
        return s_leave (self, operation);
    object_t base = paxos_committed (&seen);
    short_path_outcome_t outcome = SHORT_PATH_AWAITED;
    if (ballot_compare (ballot_promised (&seen), operation->paxos->ballot) != 0)
        outcome = s_look (self, operation);
    else if (operation->catch_up != NULL) /* The peer may lack a plain write, and the home too. */
        outcome = SHORT_PATH_LEFT;
    else if (seen.proposal.size == 0 && condition_judge (self, operation, &base) == PAXOS_APPLY)
        s_ask_home (self, operation, &seen, &base, data);
    else
        outcome = s_leave (self, operation);
    object_data_release (&seen);
    return outcome;
}

static short_path_outcome_t s_advance_promise (coordinator_t *self, operation_t *operation)
{
    size_t place = 0;
    while (operation->paxos->spared >> operation->quorum.items[place].slot & 1)
        place++;
    attempt_state_t *peer = &operation->quorum.items[place];
    if (QUORUM_RESULT (peer->result) & QUORUM_READ)
        return s_on_promise (self, operation, operation->states[place]);
    bool fails = peer->result != RESULT_PENDING || peer->ring_differs;
    if (!fails && !attempts_was_asked (peer))
        votes_ask (self, operation, peer);
    return fails ? s_leave (self, operation)
                 : s_await (self, operation, peer->node, operation->paxos->resume_us);
}

/* ---- PROPOSER_SHORT_ACCEPT ---- */

bool short_path_may_accept (const coordinator_t *self, const operation_t *operation)
{
    return operation->paxos->phase == PROPOSER_SHORT_ACCEPT &&
           self->now_us < operation->paxos->resume_us;
}

void short_path_take (coordinator_t *self, operation_t *operation, mint_reply_t *reply)
{
    proposer_state_t *paxos = operation->paxos;
    assert (paxos->phase == PROPOSER_SHORT_ACCEPT && paxos->proposed);
    paxos->resume_us = 0;
    if (reply->status != STATUS_OK) { /* An ordinary vote finds the reason, if it still holds. */
        paxos->proposed = paxos->write.doubtful = false;
        return;
    }
    peer_health_answer (&self->peer_health, ring_self (self->ring), PEER_HEALTH_FLUSH,
                        self->now_us - paxos->vote_began_us);
    if (fence_has_changed (self, operation))
        return;
    home_keep_context (operation, reply);
    bytes_t value = bytes_take (&reply->state), commit = paxos_commit (paxos->ballot, value);
    memory_budget_keep (self, operation, &paxos->value, &value);
    votes_begin (self, operation, &commit);
    paxos->minted = true;
    phases_enter (operation, PROPOSER_SHORT_DECIDE);
    paxos->vote_began_us = self->now_us;
    /* The home has accepted, and shows no state. */
    attempts_on_presumed (s_home (self, operation), RESULT_ABSENT, 0);
}

/* ---- PROPOSER_SHORT_DECIDE ---- */

unsigned short_path_stored (const operation_t *operation)
{
    unsigned slots = 0;
    for (size_t i = 0;
         operation->paxos->phase == PROPOSER_SHORT_DECIDE && i < operation->quorum.count; i++)
        if (operation->quorum.items[i].result == RESULT_FOUND)
            slots |= 1u << operation->quorum.items[i].slot;
    return slots;
}

/*  One peer's answer ends the vote. The other is worth a wait, as it spares the home's flush. */
static short_path_outcome_t s_advance_decision (coordinator_t *self, operation_t *operation)
{
    for (size_t i = 0; short_path_stored (operation) != 0 && i < operation->quorum.count; i++) {
        const attempt_state_t *peer = &operation->quorum.items[i];
        uint64_t until_us = operation->paxos->vote_began_us + s_patience_us (self, peer->node);
        if (peer->result == RESULT_PENDING &&
            s_await (self, operation, peer->node, until_us) == SHORT_PATH_AWAITED)
            return SHORT_PATH_AWAITED;
    }
    return SHORT_PATH_VOTES;
}

short_path_outcome_t short_path_advance (coordinator_t *self, operation_t *operation)
{
    if (operation->paxos->phase == PROPOSER_SHORT_PREPARE)
        return s_advance_promise (self, operation);
    if (operation->paxos->phase == PROPOSER_SHORT_DECIDE)
        return s_advance_decision (self, operation);
    assert (operation->paxos->phase == PROPOSER_SHORT_ACCEPT);
    uint64_t until_us = operation->paxos->resume_us;
    return until_us == 0 ? s_leave (self, operation)
                         : s_await (self, operation, ring_self (self->ring), until_us);
}

/* ---- PROPOSER_COMMIT ---- */

void short_path_commit (coordinator_t *self, operation_t *operation, unsigned stored)
{
    assert (operation->paxos->phase == PROPOSER_COMMIT);
    unsigned count = 0;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *peer = &operation->quorum.items[i];
        if (stored >> peer->slot & 1) {
            attempts_on_presumed (peer, RESULT_STORED,
                                  self->now_us - operation->paxos->vote_began_us);
            count++;
        }
    }
    if (count < operation->need)
        return;
    attempt_state_t *home = s_home (self, operation);
    message_t *message = fanout_message (self, operation, home->slot, home->node, false);
    message->replicate.step = SHORT_COMMIT;
    rpc_send (self, home->node, &message);
    attempts_on_commit (home, self->now_us, operation->deadline_us);
    operation->paxos->at_peers = true;
}
