/*  writes.c - the two ways in which a client's write reaches the store (Dynamo 4.4, 4.5).
 *
 *  A *mint* makes a new version of a key, at the one replica that is the write's home. A *merge*
 *  joins the resulting state with the record of another replica. Both write to a slot of this node,
 *  or to a hint for another node's slot. Both end within one step, in one of three states:
 *
 *  stored    The result is in the open batch. The reply is queued, and replica.c sends it later.
 *  answered  The request only reads, and its reply has left.
 *  refused   The write is not stored. The reply says why.
 *
 *  A function with `reply_p` has taken the reply if and only if it returns STATUS_OK. Otherwise
 *  writes_mint or writes_replicate sends the refusal.
 */
#include "writes.h"

#include <assert.h>
#include <string.h>

#include "messages/memory.h"
#include "acceptor.h"
#include "additions.h"
#include "actors/replica/disk_space.h"
#include "actors/replica/merged_read.h"
#include "dual_writes.h"
#include "key_limits.h"
#include "merging.h"
#include "core/key/changes.h"
#include "core/hash.h"
#include "core/hlc.h"
#include "core/key/counter_share.h"
#include "core/key/witness.h"
#include "own_context.h"
#include "messages/patch.h"
#include "patch_exchange.h"
#include "actors/replica/reads.h"
#include "recent_mints.h"
#include "relay.h"

/*  The path of a plain put. A function that serves only a rarer case says so in its comment.
 *
 *                 at the home        at each other replica
 *  entry          writes_mint        writes_replicate
 *  may it run?    s_judge_mint       s_judge_state
 *  the steps      s_mint             s_merge
 *  read the key   s_load             s_load_and_merge
 *  change it      s_put_or_delete    s_load_and_merge
 *  store it       s_store_mint       s_store_merge
 *  reply          s_answer_mint      s_acknowledge
 *
 *  The steps of a conditional write (acceptor.h) take the path of a merge too. A `replicate` is
 *  plain if it is no `vote`, and its `step` is SHORT_NONE. Repairs and handoffs are plain too. */

/* ---- what mints and merges share ---- */

/*  Decodes a key's state for a write, after reads_load has returned `rc`. The object borrows from
 *  the store until its next call. STATUS_OK, or the reason for a refusal. */
static status_t s_decode (replica_t *self, place_t place, uint8_t slot, bool hint, int rc,
                          stored_t *record, object_t *object, effects_t *effects)
{
    if ((rc == STORE_OK || rc == STORE_ABSENT) && object_decode (record->object, object) != 0) {
        rc = reads_damaged (self, place, slot, hint, record, effects);
        if (rc == STORE_OK && object_decode (record->object, object) != 0)
            rc = RECORDS_DAMAGED;
    }
    if (rc == STORE_FAILED)
        replica_halt (self, effects);
    return rc == STORE_OK || rc == STORE_ABSENT ? STATUS_OK : STATUS_INTERNAL;
}

/*  Stores a key's state over `before`. `state`, unless that is NULL, gets its encoding, owned. */
static status_t s_save (replica_t *self, place_t place, uint8_t slot, bool hint,
                        const object_t *object, encoding_t *encoding, const stored_t *before,
                        uint64_t wall_ms, bytes_t *state, effects_t *effects)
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
    replica_halt (self, effects);
    return STATUS_INTERNAL;
}

/*  A write that changes nothing here still counts toward its quorum, so the change log names it. */
static void s_name_unchanged (replica_t *self, place_t place, bool hint, const stored_t *record)
{
    if (!hint)
        change_log_add (&self->records.changes, place.key, record, true);
}

/*  Whether a message is young enough to be carried out. A local one without a stamp always is. */
static bool s_is_timely (const replica_t *self, const message_t *message, const stamp_t *stamp,
                         uint64_t patience_ms)
{
    if (message->from.node == 0 && stamp->nonce == 0)
        return true;
    if (stamp->nonce != self->nonce || stamp->nonce == 0)
        return false;
    uint64_t now_ms = self->now_us / 1000;
    return now_ms <= stamp->clock_ms || now_ms - stamp->clock_ms <= patience_ms;
}

/*  Draws new actors if a context has events of this process that it does not remember making. */
static void s_check_actors (replica_t *self, uint32_t partition, const context_t *seen,
                            effects_t *effects)
{
    if (!minter_check (&self->minter, partition, seen, &self->rng) && replica_may_complain (self))
        effects_log (effects, LEVEL_WARNING,
                     "a client has seen writes of this node that are missing from its disk; if the "
                     "machine was reverted to a snapshot, and members that are up have all its "
                     "keys, move the data folder aside, keep it, and restart the node");
}

/*  The cluster's time (core/wall_clocks.h). */
static uint64_t s_time_ms (const replica_t *self, const event_t *event)
{
    return wall_clocks_time_ms (&self->clocks, event->wall_ms, event->now_us);
}

/*  Returns false, and logs a warning, if the policy is last-write-wins and `hlc` is far ahead of
 *  the cluster's time. */
static bool s_check_clock (replica_t *self, uint64_t hlc, uint64_t time_ms, effects_t *effects)
{
    if (self->settings.policy != POLICY_LAST_WRITE_WINS || !hlc_is_ahead (hlc, time_ms))
        return true;
    if (replica_may_complain (self))
        effects_log (effects, LEVEL_WARNING,
                     "a write is dated %llu minutes ahead of this node's clock, so with "
                     "last-write-wins it overrides newer writes; set the clocks of all nodes (NTP)",
                     (unsigned long long) (((hlc >> 16) - time_ms) / 60000));
    return false;
}

/*  Whether the slot is moving away, so that its acknowledgements wait for the next owner too. */
static bool s_is_dual (const replica_t *self, place_t place, uint8_t slot, bool hint)
{
    return !hint && dual_writes_is_on (self, place.partition, slot);
}

/*  Queues an acknowledgement until the write is durable, also on the next owner of a moving slot.
 *  Takes the reply. */
static void s_acknowledge (replica_t *self, place_t place, uint8_t slot, bool hint, bytes_t state,
                           address_t to, message_t **reply_p)
{
    if (s_is_dual (self, place, slot, hint)) {
        bytes_t own = bytes_share (state);
        dual_writes_hold (self, place, slot, &own, to, reply_p);
    } else
        commit_queue_add (replica_acks (self, *reply_p), to, reply_p, false);
}

/*  Whether this node is about to leave the cluster, or has: it takes no hints any more. */
static bool s_leaves (const replica_t *self)
{
    const member_t *own = ring_member (self->ring, ring_self (self->ring));
    return own != NULL && own->state > MEMBER_UP;
}

/* ---- a mint: reading the key ---- */

/*  Only an owner increments a counter. A slot that is being rebuilt may lack shares, and so gives
 *  no tickets. */
static bool s_may_increment (const replica_t *self, const mint_t *mint, place_t place)
{
    if (mint->hint)
        return false;
    return mint->ticket.size > 0 || replica_ready (self, place.partition, mint->slot);
}

/*  Returns STATUS_OK if this node may be the mint's home, or the reason for a refusal. */
static status_t s_admit (const replica_t *self, const mint_t *mint, place_t place)
{
    if (!replica_serves (self, place.partition, mint->slot, mint->hint))
        return STATUS_UNAVAILABLE;
    if (mint->hint && s_leaves (self))
        return STATUS_UNAVAILABLE;
    if (mint->add && !s_may_increment (self, mint, place))
        return STATUS_UNAVAILABLE;
    if (self->read_only && !mint->remove)
        return STATUS_READ_ONLY;
    return STATUS_OK;
}

/*  Merges the slot's record with this node's other states of the key, and with the state that the
 *  coordinator has read. The new version then follows all of them, and a repeated put finds its
 *  first try in any slot. */
static status_t s_gather (replica_t *self, minting_t *minting, effects_t *effects)
{
    const mint_t *mint = minting->mint;
    bytes_t all, stored = minting->record.object;
    if (!merged_read_is_due (self, mint->hint))
        return minting_rebase (minting, object_merge_states (stored, mint->found));
    minting->whole = bytes_copy (stored.data, stored.size);
    if (merged_read_merge (self, minting->place, mint->slot, mint->hint, minting->whole, &all) !=
        STORE_OK) {
        replica_halt (self, effects);
        return STATUS_INTERNAL;
    }
    object_clear (&minting->local);
    minting->beyond = all.size > 0;
    if (minting->beyond) {
        bytes_clear (&minting->whole);
        minting->whole = all;
    }
    if (object_decode (minting->whole, &minting->local) != 0)
        return STATUS_INTERNAL;
    return minting_rebase (minting, object_merge_states (minting->whole, mint->found));
}

/*  Reads all that this node knows of the key into minting->local. */
static status_t s_load (replica_t *self, minting_t *minting, effects_t *effects)
{
    const mint_t *mint = minting->mint;
    place_t place = minting->place;
    s_check_actors (self, place.partition, &mint->context, effects);
    int rc = reads_load (self, place, mint->slot, mint->hint, &minting->record, effects);
    status_t status = s_decode (self, place, mint->slot, mint->hint, rc, &minting->record,
                                &minting->local, effects);
    if (status == STATUS_OK)
        status = s_gather (self, minting, effects);
    if (status == STATUS_OK && mint->found.size > 0)
        s_check_actors (self, place.partition, &minting->local.context, effects);
    return status;
}

/* ---- a mint: what the key's state changes in the request ---- */

/*  What a minting_t may point to after s_adapt. Only `replaces` needs a first value. */
typedef struct {
    bool replaces;       /* `own` is in use, and must be cleared. */
    mint_t own;          /* the request with this node's context, for a write with `replace` */
    key_writer_t writer; /* for a key with an expiry time */
    mint_t renamed;      /* the request with another put_id, ... */
    uint8_t put_id[LIMIT_PUT_ID_BYTES]; /* ... which is this one */
} adaptation_t;

/*  If the client's context covers a witness of the put_id, moves on to the next put_id
 *  (witness_next_id). minting->mint then points to `copy`, whose put_id is stored in `id`. */
static void s_choose_id (minting_t *minting, mint_t *copy, uint8_t id[LIMIT_PUT_ID_BYTES])
{
    for (unsigned i = 1; i < WITNESS_IDS_COUNT && minting->mint->put_id.size > 0; i++) {
        const mint_t *mint = minting->mint;
        uint8_t next[LIMIT_PUT_ID_BYTES];
        memcpy (next, mint->put_id.data, sizeof next);
        if (!witness_next_id (&mint->context, next) ||
            (mint->several
                 ? changes_are_in (&minting->changes, &minting->local, mint->put_id)
                 : object_find_put (&minting->local, mint->field, mint->put_id, 0) != NULL))
            return;
        *copy = *mint;
        copy->put_id = bytes_view (memcpy (id, next, sizeof next), sizeof next);
        minting->mint = copy;
    }
}

/*  Adapts the mint to the loaded state. This changes nothing for a plain put. */
static status_t s_adapt (replica_t *self, minting_t *minting, adaptation_t *adaptation,
                         mint_reply_t *reply, effects_t *effects)
{
    status_t status = own_context_take (self, minting, &adaptation->own, reply);
    adaptation->replaces = minting->mint == &adaptation->own;
    if (status == STATUS_OK)
        status = minting_begin (self, minting, &adaptation->writer, effects);
    if (status == STATUS_OK)
        s_choose_id (minting, &adaptation->renamed, adaptation->put_id);
    return status;
}

/* ---- a mint: storing its result ---- */

typedef enum {
    ANSWER_DURABLE,  /* No other slot needs the state. One reply leaves once it is durable. */
    ANSWER_COMBINED, /* Both are due at the commit, and stay on this node: one reply has both. */
    ANSWER_SEPARATE  /* The state leaves at the commit, and the acknowledgement when durable. */
} answer_t;

/*  A coordinator needs two things of the home: the new state, and an acknowledgement. */
static answer_t s_choose_answer (const replica_t *self, place_t place, const message_t *message)
{
    const mint_t *mint = &message->mint;
    if (!mint->state_wanted)
        return ANSWER_DURABLE;
    if (message->from.node != 0 || self->settings.durability == DURABILITY_BATCH)
        return ANSWER_SEPARATE;
    return s_is_dual (self, place, mint->slot, mint->hint) ? ANSWER_SEPARATE : ANSWER_COMBINED;
}

/*  Returns the acknowledgement of a mint, which looks like that of a merge. */
static message_t *s_new_ack (const mint_t *mint, uint64_t version)
{
    message_t *ack = message_new (MESSAGE_replicate_reply);
    ack->replicate_reply.request = mint->request;
    ack->replicate_reply.slot = mint->slot;
    ack->replicate_reply.version = version;
    ack->replicate_reply.result = RESULT_STORED;
    return ack;
}

/*  Queues the answers to a stored mint. Takes the reply, and the state if a reply carries it. */
static void s_answer_mint (replica_t *self, place_t place, const message_t *message,
                           message_t **reply_p, bytes_t *state_p)
{
    const mint_t *mint = &message->mint;
    mint_reply_t *reply = &(*reply_p)->mint_reply;
    self->hints.sole += mint->hint; /* A minted hint may be the only copy of the write. */
    switch (s_choose_answer (self, place, message)) {
    case ANSWER_DURABLE:
        reply->durable = true;
        s_acknowledge (self, place, mint->slot, mint->hint, *state_p, message->from, reply_p);
        return;
    case ANSWER_COMBINED: reply->durable = true; break;
    case ANSWER_SEPARATE: {
        message_t *ack = s_new_ack (mint, reply->version);
        reply->durable = false;
        s_acknowledge (self, place, mint->slot, mint->hint, *state_p, message->from, &ack);
        break;
    }
    }
    reply->state = bytes_take (state_p);
    commit_queue_add (&self->commits, message->from, reply_p, false);
}

/*  Completes minting->result and the reply's context. Returns STATUS_OK if they are within the
 *  limits of a key, so that the result may be stored. */
static status_t s_complete (replica_t *self, minting_t *minting, mint_reply_t *reply,
                            effects_t *effects)
{
    if (minting_reuses_id (minting))
        return STATUS_BAD_REQUEST;
    if (minting->changed)
        minting_settle (minting);
    status_t status = minting_finish (self, minting, reply);
    pruning_trim (&self->pruning, minting->place, false, self->now_us, &minting->result,
                  &reply->context);
    if (status != STATUS_OK)
        return status;
    if (!object_fits (&minting->result))
        return STATUS_TOO_LARGE;
    key_limits_warn (self, minting, effects);
    return STATUS_OK;
}

/*  Stores the completed result, unless it equals the record, and queues the answers. */
static status_t s_store_mint (replica_t *self, const message_t *message, minting_t *minting,
                              message_t **reply_p, effects_t *effects)
{
    const mint_t *mint = minting->mint;
    bool wanted = mint->state_wanted || s_is_dual (self, minting->place, mint->slot, mint->hint);
    bytes_t state = bytes_view (NULL, 0);
    acceptor_note_mint (self, minting);
    bytes_t base = patch_exchange_base (self, minting);
    status_t status = STATUS_OK;
    if (minting->changed || minting->beyond)
        status = s_save (self, minting->place, mint->slot, mint->hint, &minting->result,
                         &(encoding_t){0}, &minting->record, minting->wall_ms,
                         wanted ? &state : NULL, effects);
    else {
        s_name_unchanged (self, minting->place, mint->hint, &minting->record);
        state = wanted ? object_encode (&minting->result) : state;
    }
    if (base.size > 0 && replica_is_large (self, state.size))
        (*reply_p)->mint_reply.patch = patch_make (base, state, state.size / 2);
    bytes_clear (&base);
    if (status == STATUS_OK)
        s_answer_mint (self, minting->place, message, reply_p, &state);
    bytes_clear (&state);
    return status;
}

/* ---- a mint: a put or delete ---- */

/*  Whether the mint's time is acceptable. A version with a future time, from a client's context or
 *  another node's clock, would win until then. If such a version is already stored, others may
 *  follow it. */
static bool s_accepts_time (replica_t *self, const minting_t *minting, effects_t *effects)
{
    uint64_t hlc = minting->mint->hlc;
    return hlc <= object_hlc (&minting->local) ||
           s_check_clock (self, hlc, minting->time_ms, effects);
}

/*  Whether the key still has the versions that an earlier copy of this mint has made. */
static bool s_is_done (const replica_t *self, const minting_t *minting)
{
    const mint_t *mint = minting->mint;
    if (mint->several)
        return changes_are_in (&minting->changes, &minting->local, mint->put_id);
    return minting->again &&
           object_find_put (&minting->local, mint->field, mint->put_id, minting_flags (self, mint));
}

/*  Whether the mint makes a version. A delete does so only for a whole key under last-write-wins,
 *  where it leaves a marker. */
static bool s_makes_version (const replica_t *self, const minting_t *minting)
{
    const mint_t *mint = minting->mint;
    if (!mint->remove)
        return true;
    if (minting_flags (self, mint) == 0)
        return false;
    return !mint->several || changes_delete_key (&minting->changes);
}

/*  Applies a put, a delete, or several of them to the loaded state, and stores the result. */
static status_t s_put_or_delete (replica_t *self, const message_t *message, minting_t *minting,
                                 message_t **reply_p, effects_t *effects)
{
    assert (!minting->mint->add);
    mint_reply_t *reply = &(*reply_p)->mint_reply;
    bool done = s_is_done (self, minting);
    /* A repeated mint whose version was already replaced must not make it again. */
    if (minting->again && !done && s_makes_version (self, minting))
        return STATUS_UNAVAILABLE;
    if (!s_accepts_time (self, minting, effects))
        return STATUS_UNAVAILABLE;
    status_t status = STATUS_OK;
    if (minting->mint->several)
        status = minting_change (self, minting, done, reply);
    else
        minting_apply (self, minting, reply);
    if (status == STATUS_OK)
        status = s_complete (self, minting, reply, effects);
    if (status == STATUS_OK)
        status = s_store_mint (self, message, minting, reply_p, effects);
    return status;
}

/* ---- a mint: an increment of a counter (additions.h) ---- */

/*  Makes this node's new share of the counter. An increment that was `counted` changes nothing. */
static status_t s_count (replica_t *self, minting_t *minting, bool counted, mint_reply_t *reply)
{
    const mint_t *mint = minting->mint;
    object_t *result = &minting->result;
    if (mint->several)
        return minting_change (self, minting, counted, reply);
    if (counted)
        object_merge (&minting->local, &(object_t){0}, result);
    else {
        uint64_t time_ms = minting->writer != NULL ? minting->writer->time_ms : minting->time_ms;
        addition_t addition = {.dot = minting_dot (self, minting),
                               .hlc = hlc_next (time_ms, object_hlc (&minting->local)),
                               .field = mint->field,
                               .amount = mint->amount,
                               .writer = minting->writer};
        if (!counter_share_add (&minting->local, &addition, result))
            return STATUS_TOO_LARGE;
        minting->changed = true;
        minting_mark (self, minting, NULL);
    }
    reply->hlc = object_hlc (result);
    return STATUS_OK;
}

/*  Counts an increment once for its ticket, and stores the result. A request without a ticket only
 *  gets one. */
static status_t s_increment (replica_t *self, const message_t *message, minting_t *minting,
                             message_t **reply_p, effects_t *effects)
{
    const mint_t *mint = minting->mint;
    assert (mint->add && !mint->hint); /* s_admit refuses an increment at a fallback. */
    mint_reply_t *reply = &(*reply_p)->mint_reply;
    if (mint->ticket.size == 0) {
        additions_answer (self, minting, &minting->local, reply);
        effects_send (effects, message->from, reply_p);
        return STATUS_OK;
    }
    addition_ticket_t ticket;
    status_t status = additions_open (self, minting->place, mint, &ticket);
    if (status != STATUS_OK)
        return status;
    if (!ticket.counted && !s_accepts_time (self, minting, effects))
        return STATUS_UNAVAILABLE;
    status = s_count (self, minting, ticket.counted, reply);
    if (status == STATUS_OK)
        status = s_complete (self, minting, reply, effects);
    if (status != STATUS_OK)
        return status;
    additions_answer (self, minting, &minting->result, reply);
    status = s_store_mint (self, message, minting, reply_p, effects);
    if (status == STATUS_OK && !ticket.counted)
        tickets_take (&self->tickets, ticket.number);
    return status;
}

/* ---- a mint, from its arrival to its reply ---- */

/*  Carries a mint out. `again`: an earlier copy of the message was carried out. */
static status_t s_mint (replica_t *self, const event_t *event, place_t place, bool again,
                        message_t **reply_p, effects_t *effects)
{
    const mint_t *mint = &event->message->mint;
    minting_t minting = {.mint = mint,
                         .place = place,
                         .wall_ms = event->wall_ms,
                         .time_ms = s_time_ms (self, event),
                         .hlc = mint->hlc,
                         .again = again};
    status_t status = s_admit (self, mint, place);
    if (status == STATUS_OK)
        status = minting_check (&minting);
    if (status != STATUS_OK)
        return status;
    adaptation_t adaptation;
    adaptation.replaces = false;
    status = s_load (self, &minting, effects);
    if (status == STATUS_OK)
        status = s_adapt (self, &minting, &adaptation, &(*reply_p)->mint_reply, effects);
    if (status == STATUS_OK)
        status = mint->add ? s_increment (self, event->message, &minting, reply_p, effects)
                           : s_put_or_delete (self, event->message, &minting, reply_p, effects);
    minting_clear (&minting);
    if (adaptation.replaces)
        own_context_clear (&adaptation.own);
    assert ((status == STATUS_OK) == (*reply_p == NULL));
    return status;
}

typedef enum {
    MINT_NEW,            /* It comes for the first time, and in time. */
    MINT_REPEATED,       /* An earlier copy was carried out, and this one is in time. */
    MINT_REPEATED_LATE,  /* An earlier copy was carried out, and this one is too old. */
    MINT_REFUSED_BEFORE, /* An earlier copy was refused. */
    MINT_LATE,           /* It is too old, or was meant for a former process. */
    MINT_LATE_INCREMENT  /* Likewise, and it has a counter's ticket. */
} mint_verdict_t;

/*  `taken` is the outcome of an earlier copy of the message, or NULL. */
static mint_verdict_t s_judge_mint (const replica_t *self, const message_t *message,
                                    const taken_t *taken)
{
    const mint_t *mint = &message->mint;
    if (taken != NULL && taken->status != STATUS_OK)
        return MINT_REFUSED_BEFORE;
    uint64_t patience_ms =
        mint->patience_ms < LIMIT_MESSAGE_AGE_MS ? mint->patience_ms : LIMIT_MESSAGE_AGE_MS;
    bool timely = s_is_timely (self, message, &mint->stamp, patience_ms);
    if (taken != NULL)
        return timely ? MINT_REPEATED : MINT_REPEATED_LATE;
    if (timely)
        return MINT_NEW;
    return mint->ticket.size > 0 ? MINT_LATE_INCREMENT : MINT_LATE;
}

/*  Sends the reply as a refusal, and takes it. */
static void s_refuse_mint (address_t to, status_t status, message_t **reply_p, effects_t *effects)
{
    assert (status != STATUS_OK);
    codec_clear (&context_schema, &(*reply_p)->mint_reply.context);
    (*reply_p)->mint_reply.status = (uint8_t) status;
    effects_send (effects, to, reply_p);
}

void writes_mint (replica_t *self, const event_t *event, effects_t *effects)
{
    const message_t *message = event->message;
    assert (message->type == MESSAGE_mint);
    const mint_t *mint = &message->mint;
    place_t place = place_of (self->settings.partitions, mint->key);
    message_t *reply = message_new (MESSAGE_mint_reply);
    reply->mint_reply.request = mint->request;
    reply->mint_reply.slot = mint->slot;
    reply->mint_reply.version = replica_version (self, place.partition, mint->slot, mint->hint);
    /* The sender's ring is out of date. This refusal is not remembered, because the sender repeats
     * the mint once it has these rows. */
    if (replica_fenced (self, place.partition, &mint->versions, &reply->mint_reply.rows)) {
        reply->mint_reply.status = STATUS_UNAVAILABLE;
        replica_answer (self, message->from, &reply, &reply->mint_reply.rows, effects);
        return;
    }
    const taken_t *taken = recent_mints_find (self, message);
    switch (s_judge_mint (self, message, taken)) {
    case MINT_NEW: {
        status_t status = s_mint (self, event, place, false, &reply, effects);
        recent_mints_note (self, message, status);
        if (status != STATUS_OK)
            s_refuse_mint (message->from, status, &reply, effects);
        break;
    }
    case MINT_REPEATED:
        /* It is never refused: the coordinator would ask another home, which would make a twin. */
        if (s_mint (self, event, place, true, &reply, effects) != STATUS_OK)
            message_destroy (&reply);
        break;
    case MINT_REPEATED_LATE: message_destroy (&reply); break;
    case MINT_REFUSED_BEFORE:
        /* A client may have been told that nothing was stored. */
        assert (taken != NULL);
        s_refuse_mint (message->from, (status_t) taken->status, &reply, effects);
        break;
    case MINT_LATE: s_refuse_mint (message->from, STATUS_UNAVAILABLE, &reply, effects); break;
    case MINT_LATE_INCREMENT:
        /* The process before this one may have counted another copy. */
        s_refuse_mint (message->from, STATUS_UNKNOWN, &reply, effects);
        break;
    }
    assert (reply == NULL);
}

/* ---- a merge of another replica's state ---- */

/*  Reads the key's record, and merges the received state with it into merging->merged. `hash` is
 *  that of the received state. */
static status_t s_load_and_merge (replica_t *self, place_t place, const replicate_t *replicate,
                                  uint64_t hash, merging_t *merging, effects_t *effects)
{
    int rc = reads_load (self, place, replicate->slot, replicate->hint, &merging->record, effects);
    if (rc == STORE_OK && merging_try_fast_path (self, place, replicate, hash, merging))
        return STATUS_OK;
    status_t status = s_decode (self, place, replicate->slot, replicate->hint, rc, &merging->record,
                                &merging->local, effects);
    if (status == STATUS_OK)
        merging_merge (self, place, replicate->vote, merging);
    return status;
}

/*  Stores the merged state, unless it equals the record (`same`). STATUS_OK covers both cases. If
 *  `wanted`, `state` gets its encoding, which the caller clears. */
static status_t s_save_merged (replica_t *self, const event_t *event, place_t place,
                               merging_t *merging, bool wanted, bytes_t *state, effects_t *effects)
{
    const replicate_t *replicate = &event->message->replicate;
    if (!merging->same)
        return s_save (self, place, replicate->slot, replicate->hint, &merging->merged,
                       &merging->encoding, &merging->record, event->wall_ms, wanted ? state : NULL,
                       effects);
    if (merging->record.object.size > 0) {
        *state = merging->record.object;
        merging->encoding.hash = merging->record.hash;
    } else if (wanted)
        *state = object_encode (&merging->merged);
    return STATUS_OK;
}

/*  Does what a step of a conditional write needs after its merge is stored (acceptor.h). `shows`:
 *  the reply needs the resulting `state`. Takes the reply if the step gets none. A client's plain
 *  write needs nothing here. */
static void s_follow_vote (replica_t *self, const replicate_t *replicate, place_t place,
                           const merging_t *merging, bool shows, bytes_t state, message_t **reply_p)
{
    if (replicate->step == SHORT_DECIDE && !merging->same)
        unflushed_add (self, place.hash);
    if (shows)
        acceptor_show (self, replicate, place, state, merging->encoding.hash,
                       &(*reply_p)->replicate_reply);
    if (replicate->step == SHORT_COMMIT)
        message_destroy (reply_p);
}

/*  Stores the merge, and acknowledges it. The limits on client puts do not apply, because a refusal
 *  would keep replicas different for ever. Only a state too large for a record, or a hint beyond
 *  limits/hints, is refused for its size. A merge that changes nothing passes the same checks, and
 *  is acknowledged in the same way. */
static status_t s_store_merge (replica_t *self, const event_t *event, place_t place,
                               merging_t *merging, message_t **reply_p, effects_t *effects)
{
    const message_t *message = event->message;
    const replicate_t *replicate = &message->replicate;
    if (merging->same && replicate->state.size > 0)
        s_name_unchanged (self, place, replicate->hint, &merging->record);
    if (!disk_space_takes (self, &merging->local, &merging->merged))
        return STATUS_READ_ONLY;
    if (!object_data_fits (&merging->merged, merging->encoding.data))
        return STATUS_TOO_LARGE;
    bool shows = acceptor_describe (self, message, &merging->theirs, &merging->merged,
                                    &(*reply_p)->replicate_reply);
    bool wanted = shows || s_is_dual (self, place, replicate->slot, replicate->hint);
    bytes_t state = bytes_view (NULL, 0);
    acceptor_note_merge (self, replicate, place, merging);
    status_t status = s_save_merged (self, event, place, merging, wanted, &state, effects);
    if (status == STATUS_OK) {
        s_follow_vote (self, replicate, place, merging, shows, state, reply_p);
        if (*reply_p != NULL)
            s_acknowledge (self, place, replicate->slot, replicate->hint, state, message->from,
                           reply_p);
    }
    bytes_clear (&state);
    return status;
}

/*  Decodes the received state, merges it with the record, and stores the result. */
static status_t s_merge (replica_t *self, const event_t *event, place_t place, message_t **reply_p,
                         effects_t *effects)
{
    const replicate_t *replicate = &event->message->replicate;
    replicate_reply_t *reply = &(*reply_p)->replicate_reply;
    merging_t merging = {0};
    const object_t *theirs = &merging.theirs;
    if (object_data_decode (replicate->state, &merging.theirs, &merging.their_data) != 0)
        return STATUS_BAD_REQUEST;
    s_check_actors (self, place.partition, &theirs->context, effects);
    if (self->settings.policy == POLICY_LAST_WRITE_WINS) /* It only warns: the version exists. */
        s_check_clock (self, object_hlc (theirs), s_time_ms (self, event), effects);
    /* A write with `replace` asks whether it covers all that this replica has. */
    bool confirms = own_context_may_confirm (self, place, replicate, &theirs->context);
    status_t status = s_load_and_merge (self, place, replicate, reply->hash, &merging, effects);
    if (status == STATUS_OK) {
        if (acceptor_takes_step (self, event, place, &merging)) { /* true for each plain write */
            reply->covered =
                confirms && context_includes (&theirs->context, &merging.local.context);
            status = s_store_merge (self, event, place, &merging, reply_p, effects);
        } else
            status = acceptor_decline (self, event->message, place, &merging, reply_p, effects);
    }
    merging_clear (&merging);
    return status;
}

/* ---- a replicate, from its arrival to its reply ---- */

/*  Answers a look, which is a vote of a conditional write that only reads. */
static status_t s_answer_look (replica_t *self, const message_t *message, place_t place,
                               message_t **reply_p, effects_t *effects)
{
    const replicate_t *vote = &message->replicate;
    assert (vote->vote && vote->state.size == 0);
    stored_t record;
    int rc = reads_load (self, place, vote->slot, vote->hint, &record, effects);
    if (rc == STORE_FAILED)
        replica_halt (self, effects);
    if (rc != STORE_OK && rc != STORE_ABSENT)
        return STATUS_INTERNAL;
    acceptor_show (self, vote, place, record.object, record.hash, &(*reply_p)->replicate_reply);
    acceptor_answer_look (self, message, reply_p, effects);
    return STATUS_OK;
}

/*  Whether this node accepts states for the slot: it owns or awaits the slot. For a hint: it does
 *  not own the slot, and is not leaving. */
static bool s_takes_slot (const replica_t *self, uint32_t partition, uint8_t slot, bool hint)
{
    if (hint)
        return replica_serves (self, partition, slot, true) && !s_leaves (self);
    return replica_serves (self, partition, slot, false) || replica_awaits (self, partition, slot);
}

/*  Whether this node may take the part in a conditional write that the message asks for, if any. */
static bool s_may_vote (const replica_t *self, const replicate_t *replicate, uint32_t partition)
{
    if (replicate->vote && !acceptor_may_vote (self, partition))
        return false;
    return replicate->step != SHORT_DECIDE ||
           acceptor_may_decide (self, partition, replicate->slot, &replicate->versions);
}

/*  After s_unpack: whether the message had a patch from which no state could be made. */
static bool s_is_misfit (const replicate_t *replicate)
{
    return replicate->patched != 0 && replicate->state.size == 0;
}

typedef enum {
    STATE_TO_MERGE,  /* Nothing stands against it. */
    STATE_LOOK,      /* It is a vote without a state, and only reads. */
    STATE_MISFIT,    /* It came as a patch, which does not fit the record here. */
    STATE_FENCED,    /* The sender's ring is out of date. */
    STATE_LATE,      /* It is too old, or the sender's deadline has passed. */
    STATE_MISPLACED, /* This node takes no state for that slot. */
    STATE_NO_VOTER,  /* It is a vote that this node must not give. */
    STATE_DISK_FULL  /* It is part of a copy for which the disk has no room. */
} state_verdict_t;

/*  With STATE_FENCED, `rows` gets this node's rows of the partition. */
static state_verdict_t s_judge_state (replica_t *self, const message_t *message, place_t place,
                                      slot_list_t *rows)
{
    const replicate_t *replicate = &message->replicate;
    if (s_is_misfit (replicate))
        return STATE_MISFIT;
    if (replica_fenced (self, place.partition, &replicate->versions, rows))
        return STATE_FENCED;
    if (!s_is_timely (self, message, &replicate->stamp, LIMIT_MESSAGE_AGE_MS))
        return STATE_LATE;
    if (replicate->until_nonce == self->nonce && self->now_us / 1000 > replicate->until_ms)
        return STATE_LATE;
    if (!s_takes_slot (self, place.partition, replicate->slot, replicate->hint))
        return STATE_MISPLACED;
    if (!s_may_vote (self, replicate, place.partition))
        return STATE_NO_VOTER;
    if (disk_space_stops_copy (self, message, (slot_id_t){place.partition, replicate->slot}))
        return STATE_DISK_FULL;
    return replicate->vote && replicate->state.size == 0 ? STATE_LOOK : STATE_TO_MERGE;
}

/*  Replaces a patch in the message by the state that it stands for (patch_exchange.h). If this node
 *  is the relay of its region, it also passes the message on (relay.h). */
static void s_unpack (replica_t *self, message_t *message, place_t place, effects_t *effects)
{
    replicate_t *replicate = &message->replicate;
    bytes_t sent = replicate->state;
    if (replicate->patched != 0)
        replicate->state = patch_exchange_expand (self, place, replicate);
    if (!s_is_misfit (replicate))
        relay_forward (message, sent, self->ring != NULL ? ring_self (self->ring) : 0, effects);
    if (replicate->patched != 0)
        bytes_clear (&sent);
}

/*  Returns a reply that says RESULT_STORED, with the hash of the received state. A vote needs no
 *  hash, and may get 0. */
static message_t *s_new_reply (const replica_t *self, const replicate_t *replicate, place_t place)
{
    message_t *message = message_new (MESSAGE_replicate_reply);
    replicate_reply_t *reply = &message->replicate_reply;
    reply->version = replica_version (self, place.partition, replicate->slot, replicate->hint);
    reply->request = replicate->request;
    reply->coordinator = replicate->coordinator;
    reply->outbox = replicate->outbox;
    reply->bypass = replicate->bypass;
    reply->slot = replicate->slot;
    reply->result = RESULT_STORED;
    reply->hash = replicate->patched;
    if (reply->hash == 0 && !replicate->vote)
        reply->hash = hash_bytes (replicate->state);
    return message;
}

void writes_replicate (replica_t *self, const event_t *event, effects_t *effects)
{
    message_t *message = event->message;
    assert (message->type == MESSAGE_replicate);
    place_t place = place_of (self->settings.partitions, message->replicate.key);
    s_unpack (self, message, place, effects);
    message_t *reply = s_new_reply (self, &message->replicate, place);
    status_t status = STATUS_INTERNAL;
    switch (s_judge_state (self, message, place, &reply->replicate_reply.rows)) {
    case STATE_TO_MERGE: status = s_merge (self, event, place, &reply, effects); break;
    case STATE_LOOK: status = s_answer_look (self, message, place, &reply, effects); break;
    case STATE_MISFIT: status = STATUS_NOT_FOUND; break; /* The sender then sends the state. */
    case STATE_FENCED:
    case STATE_LATE:
    case STATE_MISPLACED:
    case STATE_NO_VOTER: status = STATUS_UNAVAILABLE; break;
    case STATE_DISK_FULL: status = STATUS_READ_ONLY; break;
    }
    assert ((status == STATUS_OK) == (reply == NULL));
    if (status == STATUS_OK)
        return;
    reply->replicate_reply.result = RESULT_REFUSED;
    reply->replicate_reply.status = (uint8_t) status;
    replica_answer (self, message->from, &reply, &reply->replicate_reply.rows, effects);
}
