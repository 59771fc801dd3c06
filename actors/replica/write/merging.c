/*  merging.c - see merging.h. */
#include "merging.h"

#include "core/key/object_codec.h"
#include "core/key/fast_forward.h"

/*  A state gains from the comparison by its number of siblings, and not by their size. It counts as
 *  large if it would be with so many bytes in each. */
constexpr uint64_t NOMINAL_BYTES = 48;
/*  Up to this size a state passes object_fits, whatever its siblings are. */
constexpr uint64_t FITTING_BYTES = LIMIT_STATE_BYTES / 16;

static bool s_have_same_ballots (const object_t *a, const object_t *b)
{
    return ballot_equal (a, b) && bytes_equal (a->revisions, b->revisions) &&
           bytes_equal (a->proposal, b->proposal);
}

/*  Returns true if pruning would change the context of this merge. */
static bool s_is_pruned (replica_t *self, place_t place, const object_t *merged)
{
    object_t trimmed = *merged;
    trimmed.context = (context_t){0};
    codec_copy (&context_schema, &merged->context, &trimmed.context);
    pruning_trim (&self->pruning, place, true, self->now_us, &trimmed, NULL);
    bool pruned = !codec_equal (&context_schema, &trimmed.context, &merged->context);
    context_clear (&trimmed.context);
    return pruned;
}

/*  Replaces the ballots of a record whose header depends on nothing else than its data. */
static bool s_vote (merging_t *merging)
{
    const stored_t *record = &merging->record;
    if (record->live == 0 || (record->flags & (RECORD_TYPED | RECORD_WIDE)) != RECORD_TYPED ||
        record->bytes + merging->theirs.proposal.size > FITTING_BYTES)
        return false;
    bytes_t data = object_codec_outline (record->object, &merging->local);
    if (data.size == 0)
        return false;
    merging->merged = ballot_apply (&merging->local, &merging->theirs);
    merging->encoding = (encoding_t){.data = data, .unchanged = true};
    merging->same = s_have_same_ballots (&merging->merged, &merging->local);
    return true;
}

static bool s_adopt (replica_t *self, place_t place, uint64_t hash, merging_t *merging)
{
    object_t *theirs = &merging->theirs, *local = &merging->local;
    if (!replica_is_large (self, theirs->siblings.count * NOMINAL_BYTES))
        return false;
    bytes_t data = fast_forward_check (merging->record.object, theirs, merging->their_data, local);
    if (data.size == 0)
        return false;
    object_t merged = ballot_apply (theirs, local);
    if (s_is_pruned (self, place, &merged)) {
        object_clear (local);
        return false;
    }
    merging->merged = merged;
    merging->encoding = (encoding_t){.data = merging->their_data,
                                     .hash = s_have_same_ballots (&merged, theirs) ? hash : 0};
    merging->same = s_have_same_ballots (&merged, local) && bytes_equal (data, merging->their_data);
    return true;
}

bool merging_try_fast_path (replica_t *self, place_t place, const replicate_t *replicate,
                            uint64_t hash, merging_t *merging)
{
    /* A full disk judges a state by all siblings of the record. */
    if (replicate->hint || self->read_only || merging->record.object.size == 0)
        return false;
    merging->borrows = replicate->vote && ballot_alone (&merging->theirs)
                           ? s_vote (merging)
                           : s_adopt (self, place, hash, merging);
    return merging->borrows;
}

void merging_merge (replica_t *self, place_t place, bool vote, merging_t *merging)
{
    const object_t *local = &merging->local;
    object_t *merged = &merging->merged;
    merging->borrows = vote && ballot_alone (&merging->theirs);
    if (merging->borrows)
        *merged = ballot_apply (local, &merging->theirs);
    else {
        object_merge (local, &merging->theirs, merged);
        pruning_trim (&self->pruning, place, true, self->now_us, merged, NULL);
    }
    merging->same = s_have_same_ballots (merged, local) &&
                    (merging->borrows || codec_equal (&object_schema, merged, local));
}

void merging_clear (merging_t *merging)
{
    if (!merging->borrows)
        object_data_release (&merging->merged);
    object_data_release (&merging->local);
    object_data_release (&merging->theirs);
}
