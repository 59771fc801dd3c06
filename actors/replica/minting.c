/*  minting.c - see minting.h. */
#include "minting.h"

#include "core/changes.h"
#include "core/hlc.h"
#include "core/key_end.h"
#include "core/mark.h"

dot_t minting_dot (replica_t *self, const minting_t *minting)
{
    const mint_t *mint = minting->mint;
    if (!mint->hint)
        return minter_next (&self->minter, minting->place.partition);
    bool fresh = minting->record.object.size == 0;
    hint_actor_t *own = hints_actor (&self->hints, minting->place, mint->slot, fresh, &self->rng);
    if (context_reach (&mint->context, own->actor) > own->counter ||
        context_reach (&minting->local.context, own->actor) > own->counter)
        own = hints_actor (&self->hints, minting->place, mint->slot, true, &self->rng);
    return (dot_t){.actor = own->actor, .counter = ++own->counter};
}

static dot_source_t s_dots (replica_t *self, const minting_t *minting)
{
    const mint_t *mint = minting->mint;
    dot_source_t dots = {minting_dot (self, minting).actor, &self->minter.counter};
    if (mint->hint)
        dots.counter =
            &hints_actor (&self->hints, minting->place, mint->slot, false, &self->rng)->counter;
    return dots;
}

/*  A time after all that the client, the coordinator or this state has seen. */
static uint64_t s_next_hlc (const minting_t *minting)
{
    uint64_t newest = object_hlc (&minting->local);
    return hlc_next (0, newest > minting->mint->hlc ? newest : minting->mint->hlc);
}

/*  The time of a renewal follows its lookup, and not this state. A late copy of the mint would
 *  otherwise win over the next renewal. */
static uint64_t s_renewal_hlc (const mint_t *mint)
{
    object_t found;
    object_decode (mint->found, &found); /* a malformed one is empty */
    uint64_t newest = object_hlc (&found);
    object_clear (&found);
    return hlc_next (0, newest > mint->hlc ? newest : mint->hlc);
}

/*  The time by which ends are judged: the coordinator's, as in a get, if the mint has it. */
static uint64_t s_time_ms (const minting_t *minting)
{
    return minting->mint->looked_ms > 0 ? minting->mint->looked_ms : minting->wall_ms;
}

static bool s_only_renews (const minting_t *minting)
{
    return minting->mint->several && minting->changes.edits.count == 0;
}

status_t minting_rebase (minting_t *minting, bytes_t state)
{
    if (state.size == 0)
        return STATUS_OK;
    object_clear (&minting->local);
    bytes_clear (&minting->whole);
    minting->whole = state;
    minting->beyond = true;
    return object_decode (state, &minting->local) == 0 ? STATUS_OK : STATUS_INTERNAL;
}

/*  Removes all that a context covers, and marks its shares. */
static status_t s_remove (replica_t *self, minting_t *minting, const context_t *context,
                          bytes_t shares)
{
    object_t left;
    write_t write = {.context = context};
    key_end_remove (&minting->local, context, &left);
    mark_leave (&left, &(marking_t){shares, object_is_replaced, &write, s_dots (self, minting),
                                    s_next_hlc (minting)});
    bytes_t state = object_fits (&left) ? object_encode (&left) : bytes_view (NULL, 0);
    object_clear (&left);
    return state.size > 0 ? minting_rebase (minting, state) : STATUS_TOO_LARGE;
}

status_t minting_begin (replica_t *self, minting_t *minting, mint_reply_t *reply)
{
    const mint_t *mint = minting->mint;
    const object_t *local = &minting->local;
    status_t status = STATUS_OK;
    if (minting->again || s_only_renews (minting) || (mint->add && mint->ticket.size == 0))
        return STATUS_OK;
    if (key_end_is_over (local, s_time_ms (minting)) &&
        !(mint->over && context_includes (&mint->context, &local->context))) {
        reply->over = mint->looked_ms == 0;
        if (reply->over)
            return STATUS_UNAVAILABLE;
        if (!mint->confirmed && object_live (local) > 0)
            return STATUS_NOT_FOUND;
        bytes_t shares = mark_carry (local, NULL);
        status = s_remove (self, minting, &local->context, shares);
        bytes_clear (&shares);
    }
    return status == STATUS_OK && mint->over
               ? s_remove (self, minting, &mint->context, mint->shares)
               : status;
}

void minting_mark (replica_t *self, minting_t *minting, const write_t *write)
{
    bytes_t shares = write != NULL ? minting->mint->shares : bytes_view (NULL, 0);
    if (shares.size == 0 && !object_has (&minting->result, SIBLING_MARK))
        return;
    marking_t marking = {shares, object_is_replaced, write, s_dots (self, minting),
                         s_next_hlc (minting)};
    minting->changed = mark_leave (&minting->result, &marking) || minting->changed;
}

status_t minting_change (replica_t *self, minting_t *minting, bool done, mint_reply_t *reply)
{
    const mint_t *mint = minting->mint;
    bool latest = self->settings.policy == POLICY_LAST_WRITE_WINS;
    if (done)
        object_merge (&minting->local, &(object_t){0}, &minting->result);
    else if (s_only_renews (minting) && key_end_last (&minting->local, NULL) <= s_time_ms (minting))
        return STATUS_NOT_FOUND;
    else {
        changer_t changer = {.context = &mint->context,
                             .shares = mint->shares,
                             .put_id = mint->put_id,
                             .dots = s_dots (self, minting),
                             .hlc = s_only_renews (minting) ? s_renewal_hlc (mint)
                                                            : s_next_hlc (minting),
                             .wall_ms = s_time_ms (minting),
                             .latest = latest};
        if (!changes_apply (&minting->changes, &changer, &minting->local, &minting->result))
            return STATUS_TOO_LARGE;
        /* No owner would copy an empty state, so their hash trees would differ. */
        minting->changed =
            !mint->remove || !codec_equal (&object_schema, &minting->result, &minting->local);
    }
    if (!s_only_renews (minting))
        changes_reply (&minting->result, &mint->context, mint->put_id, &reply->context);
    uint64_t newest = object_hlc (&minting->result);
    reply->hlc = newest > mint->hlc ? newest : mint->hlc;
    return STATUS_OK;
}
