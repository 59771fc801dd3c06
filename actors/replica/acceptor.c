/*  acceptor.c - see acceptor.h. */
#include "acceptor.h"

#include "core/capabilities.h"
#include "core/key/decider.h"
#include "core/key/paxos.h"
#include "core/hash.h"
#include "minting.h"

/*  A vote's digest needs a state of this many times the size of a large one. A small key reaches
 *  that size by its revisions and its proposal, and owners of a busy key often differ. */
#define DIGEST_FACTOR 2u
/*  A purged promise is rounded up to this, so that it is seldom written. It stays in the past. */
#define PROMISE_STEP_US (LIMIT_PURGE_AGE_MS * 1000ull / 4)
#define PROMISE_NEAR_US 1000u

bool acceptor_may_vote (const replica_t *self, uint32_t partition)
{
    int slot = ring_slot_of (self->ring, partition, ring_self (self->ring));
    return !ring_may_be_older (self->ring, partition) &&
           (slot < 0 || !ring_slot (self->ring, partition, (uint8_t) slot)->copied);
}

bool acceptor_describe (const replica_t *self, const message_t *message, const object_t *theirs,
                        const object_t *merged, replicate_reply_t *reply)
{
    const replicate_t *replicate = &message->replicate;
    /* A slot that moves or closes hands its promises over, so the receiver flushes them too. */
    bool inherits = message->from.role == ROLE_ANTIENTROPY ||
                    (message->from.role == ROLE_REPLICA && replicate->coordinator == 0);
    if (!replicate->vote && !(inherits && ballot_any (theirs)))
        return false;
    if (replicate->vote && self->read_only)
        reply->status = STATUS_READ_ONLY;
    if (replicate->vote && theirs->proposal.size == 0)
        return true;
    reply->state = paxos_promise (ballot_promised (merged));
    return false;
}

void acceptor_show (const replica_t *self, const replicate_t *vote, bytes_t state, uint64_t hash,
                    replicate_reply_t *reply)
{
    if (vote->digest && replica_is_large (self, state.size / DIGEST_FACTOR))
        reply->digest = hash != 0 ? hash : hash_bytes (state);
    if (reply->digest != 0)
        return;
    reply->state = bytes_share (state);
    if (reply->state.owner == BYTES_ALONE && state.size >= BYTES_SHARED_LEAST)
        reply->state = bytes_own_to_share (reply->state.data, state.size);
}

/*  The start is reckoned back from the present time, so it follows a clock that was set since. */
static bool s_choose_decider (const replica_t *self, minting_t *minting, uint64_t ballot_us)
{
    uint64_t time_us = minting->time_ms * 1000, age_us = self->now_us - self->started_us;
    deciding_t write = {.cluster = ring_identity (self->ring)->cluster,
                        .number = (uint16_t) minting->actor,
                        .started_us = time_us > age_us ? time_us - age_us : 0,
                        .ballot_us = ballot_us};
    return decider_choose (&write, &minting->local, &minting->decided);
}

static status_t s_mint (replica_t *self, const dry_mint_t *dry, minting_t *minting,
                        key_writer_t *writer, mint_reply_t *reply, effects_t *effects)
{
    const mint_t *mint = minting->mint;
    /* A hint would take its dots from another counter. */
    bool malformed = mint->hint || (mint->add && !mint->several);
    status_t status = malformed ? STATUS_BAD_REQUEST : minting_check (minting);
    if (status != STATUS_OK)
        return status;
    if (self->ring == NULL || dry->ballot_us < self->purged_promise_us ||
        object_decode (mint->found, &minting->local) != 0)
        return STATUS_UNAVAILABLE;
    if (mint->found.size > STORE_EXTENTS_MIN_BYTES) /* Each vote changes a little of its record. */
        replica_use (self, CAPABILITY_LARGE_KEYS, effects);
    minting->actor = minter_proposer (&self->minter, &minting->local.context, &self->rng);
    if (!s_choose_decider (self, minting, dry->ballot_us) && mint->add)
        return STATUS_TOO_LARGE;
    status = minting_begin (self, minting, writer, effects);
    if (status == STATUS_OK && mint->several)
        status = minting_change (self, minting, false, reply);
    else if (status == STATUS_OK)
        minting_apply (self, minting, reply);
    if (status != STATUS_OK)
        return status;
    minting_settle (minting);
    status = minting_finish (self, minting, reply);
    return status != STATUS_OK || object_fits (&minting->result) ? status : STATUS_TOO_LARGE;
}

void acceptor_dry_mint (replica_t *self, const event_t *event, effects_t *effects)
{
    const dry_mint_t *dry = &event->message->dry_mint;
    const mint_t *mint = &dry->mint;
    minting_t minting = {
        .mint = mint, .wall_ms = event->wall_ms, .time_ms = mint->looked_ms, .hlc = dry->hlc};
    key_writer_t writer;
    message_t *message = message_new (MESSAGE_mint_reply);
    mint_reply_t *reply = &message->mint_reply;
    reply->request = mint->request;
    reply->status = (uint8_t) s_mint (self, dry, &minting, &writer, reply, effects);
    if (reply->status == STATUS_OK)
        reply->state = object_encode (&minting.result);
    context_own (&reply->context);
    effects_send (effects, event->message->from, &message);
    minting_clear (&minting);
}

/*  After a purge, ballots and revisions begin again at the time of some clock, or at the purged
 *  promise. If that is ahead of the clocks, all ballots are just above it, and it rises in small
 *  steps. A promise far above both is from one wrong clock, and must not spread to other keys. */
static bool s_may_forget (const replica_t *self, uint64_t promise_us, uint64_t wall_ms,
                          uint64_t *purged_us)
{
    const member_t *slow;
    uint64_t slowest_ms = wall_clocks_slowest_ms (self->ring, wall_ms, self->now_us, &slow);
    if (!(ring_identity (self->ring)->used & CAPABILITY_BRIEF))
        return promise_us / 1000 + self->settings.grace_s * 1000 < slowest_ms;
    uint64_t above_us = promise_us + PROMISE_NEAR_US;
    if (promise_us / 1000 + LIMIT_PURGE_AGE_MS < slowest_ms)
        above_us = (promise_us / PROMISE_STEP_US + 2) * PROMISE_STEP_US;
    else if (promise_us >= self->purged_promise_us + PROMISE_STEP_US || above_us > LIMIT_PROMISE_US)
        return false;
    *purged_us = above_us > *purged_us ? above_us : *purged_us;
    return true;
}

bool acceptor_allows_purge (const replica_t *self, bytes_t key, bytes_t state, uint64_t wall_ms,
                            uint64_t *promise_us, effects_t *effects)
{
    object_t object;
    object_decode (state, &object); /* A malformed state decodes as empty; the purge reports it. */
    bool allows = object.proposal.size == 0;
    if (allows && object.promise_us > 0 && object_live (&object) == 0)
        allows = s_may_forget (self, object.promise_us, wall_ms, promise_us);
    if (object.proposal.size > 0) {
        message_t *message = message_new (MESSAGE_decide);
        message->decide.key = bytes_copy (key.data, key.size);
        effects_send_here (effects, ROLE_COORDINATOR, &message);
    }
    object_clear (&object);
    return allows;
}

int acceptor_note_purged (replica_t *self, uint64_t promise_us)
{
    if (promise_us <= self->purged_promise_us)
        return STORE_OK;
    self->purged_promise_us = promise_us;
    self->rows_open = true;
    return metadata_store_save_promise (self->store, promise_us);
}
