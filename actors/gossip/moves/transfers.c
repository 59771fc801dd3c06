/*  transfers.c - gossip's part in a slot's move, at the owner and at the next owner (transfers.h).
 *
 *  The slot's row and three lists in memory make the state of a move from node A to node B:
 *
 *  state    row: owner, pending  in memory                            ends by
 *  offered  A, none              A: a proposal; B: a promise, if any  transfers_answered at A
 *  copying  A, B                 nothing that the move needs          transfers_merged at B
 *  copied   A, B                 B: the row's version, in `merged`    transfers_done at A
 *  moved    B, none              nothing
 *
 *  Only A writes the row (s_write), and only over the version that is in effect (s_row). Each
 *  message names a version, and moves nothing if the row has another. Until the slot has moved, A
 *  may give up (s_abort). A restart empties the lists: A offers again, or B copies again.
 */
#include "transfers.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "actors/gossip/push.h"
#include "actors/gossip/gossip_state.h"
#include "core/ring.h"
#include "messages/minmax.h"

/* The wait after a change of the membership, before slots with data move. */
constexpr uint64_t CALM_US = 1'000'000;
/* The time from the end of a move to the next offer, while clients wait. */
constexpr uint64_t WAVE_US = 20'000;
constexpr uint64_t OFFER_US = 2'000'000;    /* when an offer without an answer may be repeated */
constexpr uint64_t DECLINED_US = 1'000'000; /* likewise a declined offer */
constexpr uint64_t PROMISE_US = 5'000'000;
/* The time between two store_stats of a node that is about to have left, ... */
constexpr uint64_t HASTE_US = 100'000;
#define HASTY_STATS 20u /* ... so many times after its last slots */
#define BARE_STATS 3u   /* store_stats in a row without a record, before a leaving node has left */

void transfers_clear (transfers_t *self)
{
    free (self->merged);
    *self = (transfers_t){0};
}

static bool s_same (slot_id_t one, slot_id_t other)
{
    return one.partition == other.partition && one.slot == other.slot;
}

static slot_id_t s_id (const slot_t *row)
{
    return (slot_id_t){.partition = row->partition, .slot = row->slot};
}

static bool s_lists (const slot_list_t *slots, slot_id_t id)
{
    for (size_t i = 0; i < slots->count; i++)
        if (s_same (s_id (&slots->items[i]), id))
            return true;
    return false;
}

bool transfers_gives (const gossip_t *self, slot_id_t id)
{
    return s_lists (&self->persist.empty_moves, id) ||
           (self->persist.in_flight != NULL &&
            s_lists (&self->persist.in_flight->persist_rows.empty_moves, id));
}

/*  The row in effect of a slot, if it has that version, and neither a newer row nor an empty move
 *  waits. NULL otherwise. */
static const slot_t *s_row (const gossip_t *self, slot_id_t id, uint64_t version)
{
    const identity_t *identity = &self->table.identity;
    if (gossip_cluster (self) == 0 || id.partition >= identity->partitions ||
        id.slot >= identity->n)
        return NULL;
    const slot_t *row = cluster_state_slot (&self->table, id.partition, id.slot);
    const slot_t *newest = cluster_state_newest_slot (&self->table, id.partition, id.slot);
    bool newer = newest->version != version || transfers_gives (self, id);
    return row->version == version && !newer ? row : NULL;
}

/*  Whether the member stays, so that it may get slots. */
static bool s_may_hold (const gossip_t *self, uint64_t node)
{
    const member_t *member = cluster_state_member (&self->table, node);
    return member != NULL && member->state <= MEMBER_UP;
}

/*  Whether the row has this node as owner, or as next owner of a slot whose owner is still a
 *  member. */
static bool s_concerns_us (const gossip_t *self, const slot_t *row)
{
    return row->owner == self->node ||
           (row->pending == self->node && !cluster_state_gone (&self->table, row->owner));
}

static bool s_reachable (const gossip_t *self, uint64_t node)
{
    return node == self->node || failure_detector_reachable (&self->detector, node);
}

static bytes_t s_name (const gossip_t *self, uint64_t node)
{
    const member_t *member = cluster_state_member (&self->table, node);
    return member != NULL ? bytes_lend (member->name) : bytes_view (NULL, 0);
}

/*  Publishes a step of an own slot's move. */
static void s_publish (gossip_t *self, const slot_t *row, uint64_t to, const char *phase)
{
    transfer_event_t event = {0};
    GIVE (transfer_event, &event, node, bytes_text (self->settings.name));
    GIVE (transfer_event, &event, time, self->wall_ms);
    GIVE (transfer_event, &event, partition, row->partition);
    GIVE (transfer_event, &event, slot, row->slot);
    GIVE (transfer_event, &event, from, bytes_text (self->settings.name));
    GIVE (transfer_event, &event, to, s_name (self, to));
    GIVE (transfer_event, &event, phase, bytes_text (phase));
    GIVE (transfer_event, &event, done, 0);
    GIVE (transfer_event, &event, total, 0);
    effects_publish (EFFECTS (self), "transfer", &transfer_event_schema, &event);
}

/*  Writes the next row of an own slot. */
static void s_write (gossip_t *self, const slot_t *now, uint64_t owner, uint64_t pending)
{
    assert (now->owner == self->node);
    assert (owner == self->node || pending == 0); /* Only the new owner may begin its next move. */
    slot_t row = *now;
    row.version++;
    row.owner = owner;
    row.pending = pending;
    if (row_slot_valid (&self->table.identity, &row))
        cluster_state_offer_slot (&self->table, &row);
}

static size_t s_window (const transfers_t *self)
{
    uint64_t slot_bytes = self->bytes / (self->owned > 0 ? self->owned : 1);
    uint64_t slots = TRANSFERS_WINDOW_BYTES / (slot_bytes > 0 ? slot_bytes : 1);
    if (slots < TRANSFERS_WINDOW_MIN)
        return TRANSFERS_WINDOW_MIN;
    return (size_t) MIN_OF (slots, TRANSFERS_WINDOW_MAX);
}

/* ---- offers, at the owner ---- */

static proposal_t *s_find (transfers_t *self, slot_id_t id)
{
    for (size_t i = 0; i < self->proposals_count; i++)
        if (s_same (self->proposals[i].id, id))
            return &self->proposals[i];
    return NULL;
}

static void s_forget (transfers_t *self, proposal_t *proposal)
{
    assert (proposal >= self->proposals && proposal < self->proposals + self->proposals_count);
    *proposal = self->proposals[--self->proposals_count];
}

/*  Drops overdue offers, and those of slots that have moved. Returns how many of the others have no
 *  answer yet, or no row in effect. */
static size_t s_expire (gossip_t *self)
{
    transfers_t *transfers = &self->transfers;
    size_t open = 0;
    for (size_t i = transfers->proposals_count; i-- > 0;) {
        proposal_t *proposal = &transfers->proposals[i];
        const slot_t *row =
            cluster_state_slot (&self->table, proposal->id.partition, proposal->id.slot);
        if (proposal->due_us <= self->now_us || row->owner != self->node)
            s_forget (transfers, proposal);
        else
            open += !proposal->declined && row->pending == 0;
    }
    return open;
}

static void s_offer (gossip_t *self, const slot_t *row, uint64_t to)
{
    transfers_t *transfers = &self->transfers;
    assert (transfers->proposals_count < TRANSFERS_NOTES);
    transfers->proposals[transfers->proposals_count++] = (proposal_t){
        .id = s_id (row), .version = row->version, .node = to, .due_us = self->now_us + OFFER_US};
    message_t *message = message_new (MESSAGE_offer);
    message->offer.id = s_id (row);
    message->offer.version = row->version;
    gossip_send (self, to, bytes_view (NULL, 0), &message);
    s_publish (self, row, to, "offer");
}

/*  Whether the move's next owner can be asked, and was not asked lately. */
static bool s_may_offer (gossip_t *self, const slot_t *move)
{
    transfers_t *transfers = &self->transfers;
    return s_reachable (self, move->pending) && s_find (transfers, s_id (move)) == NULL &&
           transfers->proposals_count < TRANSFERS_NOTES;
}

void transfers_disturb (gossip_t *self)
{
    self->transfers.offer_us = self->now_us + CALM_US;
}

void transfers_consider (gossip_t *self, const slot_list_t *moves, size_t moving)
{
    transfers_t *transfers = &self->transfers;
    transfers->wanted = moves->count > 0;
    if (self->now_us < transfers->offer_us || transfers->paused)
        return;
    size_t busy = moving + s_expire (self);
    size_t window = backpressure_window (&self->backpressure, s_window (transfers));
    for (size_t i = 0; i < moves->count && busy < window; i++) {
        const slot_t *move = &moves->items[i];
        const slot_t *row = s_row (self, s_id (move), move->version);
        if (row == NULL || !s_may_offer (self, move))
            continue;
        s_offer (self, row, move->pending);
        busy++;
    }
}

/*  Gives up the move of an own slot. */
static void s_abort (gossip_t *self, const slot_t *row)
{
    assert (row->owner == self->node && row->pending != 0);
    s_publish (self, row, row->pending, "aborted");
    s_write (self, row, self->node, 0);
}

/*  Whether an own slot may begin to move to this node, or go on with that. */
static bool s_may_move (const gossip_t *self, const slot_t *row, uint64_t to)
{
    return slot_is_whole (row) && s_may_hold (self, to) && !self->transfers.paused;
}

typedef enum {
    OFFER_STALE,     /* The reply fits no open offer and no move. */
    OFFER_WITHDRAWN, /* The next owner of a moving slot can no longer take it. */
    OFFER_DECLINED,
    OFFER_OVERTAKEN, /* It is accepted, but the slot may no longer move there. */
    OFFER_ACCEPTED
} offer_outcome_t;

/*  Classifies an offer_reply. `row` is from s_row, and `proposal` from s_find. Both may be NULL. */
static offer_outcome_t s_judge_reply (const gossip_t *self, const message_t *message,
                                      const slot_t *row, const proposal_t *proposal)
{
    const offer_reply_t *reply = &message->offer_reply;
    uint64_t node = message->from.node;
    if (row == NULL || row->owner != self->node)
        return OFFER_STALE;
    if (row->pending != 0)
        return row->pending == node && !reply->accepted ? OFFER_WITHDRAWN : OFFER_STALE;
    if (proposal == NULL || proposal->node != node || proposal->version != reply->version)
        return OFFER_STALE;
    if (!reply->accepted)
        return OFFER_DECLINED;
    return s_may_move (self, row, node) ? OFFER_ACCEPTED : OFFER_OVERTAKEN;
}

/*  Keeps an answered offer for a while, so that it is not repeated at once. */
static void s_note_answer (const gossip_t *self, proposal_t *proposal, bool declined)
{
    assert (proposal != NULL);
    proposal->declined = declined;
    proposal->due_us = self->now_us + DECLINED_US;
}

void transfers_answered (gossip_t *self, const message_t *message)
{
    const offer_reply_t *reply = &message->offer_reply;
    const slot_t *row = s_row (self, reply->id, reply->version);
    proposal_t *proposal = s_find (&self->transfers, reply->id);
    switch (s_judge_reply (self, message, row, proposal)) {
    case OFFER_STALE: break;
    case OFFER_WITHDRAWN: s_abort (self, row); break;
    case OFFER_DECLINED: s_note_answer (self, proposal, true); break;
    case OFFER_OVERTAKEN: s_note_answer (self, proposal, false); break;
    case OFFER_ACCEPTED:
        s_note_answer (self, proposal, false);
        s_write (self, row, self->node, message->from.node);
        break;
    }
}

void transfers_done (gossip_t *self, const message_t *message)
{
    const transfer_done_t *done = &message->transfer_done;
    const slot_t *row = s_row (self, done->id, done->version);
    if (row == NULL || row->owner != self->node || row->pending != message->from.node ||
        !slot_is_whole (row))
        return;
    s_publish (self, row, row->pending, "retire");
    s_write (self, row, row->pending, 0);
    /* Each row wakes all nodes for a flush. Two such waves delay clients less if apart. */
    if (backpressure_is_on (&self->backpressure) && self->transfers.offer_us <= self->now_us)
        self->transfers.offer_us = self->now_us + WAVE_US;
}

/* ---- promises and copies, at the next owner ---- */

bool transfers_has (const transfers_t *self, slot_id_t id, uint64_t version)
{
    for (size_t i = 0; i < self->merged_count; i++)
        if (s_same (self->merged[i].id, id) && self->merged[i].version == version)
            return true;
    return false;
}

/*  Whether a promise stands, and the slot is not on its way yet. */
static bool s_is_open (const gossip_t *self, const promise_t *promise)
{
    const slot_t *row =
        cluster_state_newest_slot (&self->table, promise->id.partition, promise->id.slot);
    return promise->due_us > self->now_us && row->owner != self->node && row->pending != self->node;
}

/*  Whether this node owns another slot of the partition, waits for one, or has promised to take
 *  one. */
static bool s_has_another (const gossip_t *self, slot_id_t id)
{
    const transfers_t *transfers = &self->transfers;
    for (size_t i = 0; i < transfers->promises_count; i++)
        if (transfers->promises[i].id.partition == id.partition &&
            transfers->promises[i].id.slot != id.slot && s_is_open (self, &transfers->promises[i]))
            return true;
    for (uint8_t slot = 0; slot < self->table.identity.n; slot++) {
        const slot_t *row = cluster_state_newest_slot (&self->table, id.partition, slot);
        if (slot != id.slot && s_concerns_us (self, row))
            return true;
    }
    return false;
}

/*  Whether a promised slot has arrived: this node owns it, or has reported its copy as complete.
 *  The owner's next offer may come before the row that ends the move. */
static bool s_is_fulfilled (const gossip_t *self, slot_id_t id)
{
    const slot_t *row = cluster_state_slot (&self->table, id.partition, id.slot);
    return row->owner == self->node ||
           (row->pending == self->node && transfers_has (&self->transfers, id, row->version));
}

/*  Notes a promise, in place of an older one for the slot. Returns false if there are too many. */
static bool s_promise (gossip_t *self, slot_id_t id)
{
    transfers_t *transfers = &self->transfers;
    size_t kept = 0;
    for (size_t i = 0; i < transfers->promises_count; i++) {
        const promise_t *promise = &transfers->promises[i];
        bool fulfilled = s_is_fulfilled (self, promise->id);
        if (promise->due_us > self->now_us && !fulfilled && !s_same (promise->id, id))
            transfers->promises[kept++] = *promise;
    }
    transfers->promises_count = kept;
    if (kept >= TRANSFERS_IN_WINDOWS * s_window (transfers))
        return false;
    assert (kept < sizeof transfers->promises / sizeof *transfers->promises);
    transfers->promises[transfers->promises_count++] =
        (promise_t){.id = id, .due_us = self->now_us + PROMISE_US};
    return true;
}

/*  Why this node cannot take a slot; NULL: it can. */
static const char *s_objection (const gossip_t *self, slot_id_t id)
{
    if (!s_may_hold (self, self->node))
        return "it is leaving";
    if (self->store.refuses & REFUSES_SLOTS)
        return "its disk is nearly full";
    if (s_has_another (self, id))
        return "it has another slot of that partition";
    return NULL;
}

static void s_reply (gossip_t *self, uint64_t node, slot_id_t id, uint64_t version,
                     const char *objection)
{
    message_t *message = message_new (MESSAGE_offer_reply);
    offer_reply_t *reply = &message->offer_reply;
    reply->id = id;
    reply->version = version;
    reply->accepted = objection == NULL;
    if (objection != NULL)
        reply->message = bytes_copy (objection, strlen (objection));
    gossip_send (self, node, bytes_view (NULL, 0), &message);
}

void transfers_offered (gossip_t *self, const message_t *message)
{
    const offer_t *offer = &message->offer;
    const slot_t *row = s_row (self, offer->id, offer->version);
    const char *objection = NULL;
    if (row == NULL || row->owner != message->from.node)
        objection = "its ring differs for this slot";
    else
        objection = s_objection (self, offer->id);
    if (objection == NULL && !s_promise (self, offer->id))
        objection = "it is already receiving too many slots";
    s_reply (self, message->from.node, offer->id, offer->version, objection);
}

/*  Drops the notes of complete copies whose slot has a newer row in effect. */
static void s_prune_merged (gossip_t *self)
{
    transfers_t *transfers = &self->transfers;
    size_t kept = 0;
    for (size_t i = 0; i < transfers->merged_count; i++) {
        const merged_t *merged = &transfers->merged[i];
        if (cluster_state_slot (&self->table, merged->id.partition, merged->id.slot)->version <=
            merged->version)
            transfers->merged[kept++] = *merged;
    }
    transfers->merged_count = kept;
}

void transfers_merged (gossip_t *self, const slot_rebuilt_t *merged)
{
    transfers_t *transfers = &self->transfers;
    const slot_t *row = s_row (self, merged->id, merged->version);
    if (row == NULL || row->pending != self->node || s_objection (self, merged->id) != NULL)
        return;
    if (!transfers_has (transfers, merged->id, merged->version)) {
        s_prune_merged (self);
        transfers->merged =
            memory_grow (transfers->merged, transfers->merged_count, sizeof *transfers->merged);
        transfers->merged[transfers->merged_count++] =
            (merged_t){.id = merged->id, .version = merged->version};
    }
    message_t *message = message_new (MESSAGE_transfer_done);
    message->transfer_done.id = merged->id;
    message->transfer_done.version = merged->version;
    gossip_send (self, row->owner, bytes_view (NULL, 0), &message);
}

/* ---- moves under way ---- */

void transfers_persisted (gossip_t *self, const slot_list_t *rows, const slot_t *before)
{
    push_t *pushes = memory_new (rows->count, sizeof *pushes);
    size_t count = 0;
    for (size_t i = 0; i < rows->count; i++) {
        const slot_t *row = &rows->items[i];
        uint64_t other = row->owner == self->node ? row->pending : row->owner;
        if (before[i].owner != self->node || other == 0 || other == self->node)
            continue;
        if (row->pending != 0)
            s_publish (self, row, other, "dual");
        else if (!s_may_hold (self, self->node) && !self->transfers.wanted) {
            self->transfers.extra_stats = HASTY_STATS;
            self->transfers.extra_stats_us = self->now_us + HASTE_US;
        }
        pushes[count++] = (push_t){.node = other, .partition = row->partition};
    }
    push_partitions (self, pushes, count);
    free (pushes);
}

/*  Gives up a move from or to this node if it cannot go on. */
static void s_look_at (gossip_t *self, const slot_t *row)
{
    assert (row->pending != 0);
    slot_id_t id = s_id (row);
    if (s_row (self, id, row->version) == NULL)
        return;
    if (row->owner == self->node) {
        if (!s_may_move (self, row, row->pending) || !s_reachable (self, row->pending))
            s_abort (self, row);
    } else if (row->pending == self->node) {
        const char *objection = s_objection (self, id);
        if (objection != NULL)
            s_reply (self, row->owner, id, row->version, objection);
    }
}

/*  Looks at each moving slot, and counts the own slots. A ring without moves is walked once. */
static void s_look_at_all (gossip_t *self)
{
    const identity_t *identity = &self->table.identity;
    if (self->transfers.still_sequence == self->announce.sequence && self->announce.sequence != 0)
        return;
    self->transfers.still_sequence = self->announce.sequence;
    self->transfers.owned = 0;
    for (uint32_t partition = 0; partition < identity->partitions; partition++)
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            const slot_t *row = cluster_state_slot (&self->table, partition, slot);
            self->transfers.owned += row->owner == self->node;
            if (row->pending == 0)
                continue;
            self->transfers.still_sequence = 0;
            s_look_at (self, row);
        }
}

void transfers_pause (gossip_t *self, bool paused)
{
    bool begins = paused && !self->transfers.paused;
    self->transfers.paused = paused;
    if (begins && gossip_cluster (self) != 0)
        s_look_at_all (self);
}

void transfers_beat (gossip_t *self)
{
    s_look_at_all (self);
    s_prune_merged (self);
}

/* ---- leaving ---- */

/*  Whether this node owns a slot, or waits for one. */
static bool s_holds_slots (const gossip_t *self)
{
    const identity_t *identity = &self->table.identity;
    for (uint32_t partition = 0; partition < identity->partitions; partition++)
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            const slot_t *row = cluster_state_newest_slot (&self->table, partition, slot);
            const slot_t *now = cluster_state_slot (&self->table, partition, slot);
            if (s_concerns_us (self, row) || s_concerns_us (self, now))
                return true;
        }
    return false;
}

/*  Whether a member that stays has shown the same slots as this node's table. */
static bool s_handed_on (const gossip_t *self)
{
    for (size_t i = 0; i < self->detector.count; i++)
        if (self->detector.items[i].heard && s_may_hold (self, self->detector.items[i].node))
            return true;
    return false;
}

/*  Ends the membership of a leaving node without records. One store_stats may have been on its way
 *  when the last slot went, so several must find none. Another member must know the new owners
 *  first, because no node asks one that has left. */
void transfers_store_stats (gossip_t *self, uint64_t bytes)
{
    self->transfers.bytes = bytes;
    const entry_t *own =
        gossip_cluster (self) != 0 ? cluster_state_find (&self->table, self->node) : NULL;
    bool leaves = own != NULL && own->newest.state == MEMBER_LEAVING;
    if (!leaves || self->store.has_data || s_holds_slots (self)) {
        self->transfers.empty_stats = 0;
        return;
    }
    if (self->transfers.empty_stats++ == 0)
        failure_detector_unhear (&self->detector);
    else if (self->transfers.empty_stats >= BARE_STATS && s_handed_on (self) &&
             !shard_duty_waits (self))
        gossip_set_state (self, MEMBER_LEFT);
}

/*  Sends a digest to a member that stays, so that it shows its table. */
static void s_ask_heir (gossip_t *self)
{
    for (size_t i = 0; i < self->detector.count; i++) {
        const watched_peer_t *peer = &self->detector.items[i];
        if (peer->reachable && s_may_hold (self, peer->node)) {
            push_digest (self, peer->node, bytes_view (NULL, 0), false);
            return;
        }
    }
}

uint64_t transfers_wake (const gossip_t *self)
{
    bool hastens =
        self->transfers.extra_stats > 0 && gossip_cluster (self) != 0 && !gossip_has_left (self);
    return hastens ? self->transfers.extra_stats_us : UINT64_MAX;
}

void transfers_tick (gossip_t *self)
{
    if (self->now_us < transfers_wake (self))
        return;
    self->transfers.extra_stats--;
    self->transfers.extra_stats_us = self->now_us + HASTE_US;
    if (self->transfers.empty_stats > 0 && !s_handed_on (self))
        s_ask_heir (self);
    gossip_ask_stats (self);
}
