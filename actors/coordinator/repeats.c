/*  repeats.c - see repeats.h. */
#include "repeats.h"

#include <string.h>

#include "core/key/witness.h"
#include "actors/coordinator/load/memory_budget.h"

void repeats_describe (const coordinator_t *self, operation_t *operation,
                       const attempt_state_t *home, bool doubt, mint_t *mint)
{
    repeats_t *repeats = &operation->write.repeats;
    if (operation->op != OP_PUT)
        return;
    if (repeats->begun_ms == 0)
        repeats->begun_ms = self->time_ms;
    repeats->may_have_twin |= doubt && (home->mints == 0 || mint->stamp.nonce != repeats->nonce);
    repeats->nonce = mint->stamp.nonce;
    repeats->wants_witnesses |= repeats->may_have_twin;
    mint->state_wanted |= repeats->wants_witnesses;
    /* The time of a repeated put's first try is not known, so it gets the earliest time, 1. */
    mint->begun_ms = repeats->wants_witnesses ? BEGUN_REPEATED_MS : repeats->begun_ms;
}

bool repeats_witness (coordinator_t *self, operation_t *operation)
{
    if (!operation->write.repeats.wants_witnesses)
        return false;
    const bytes_t *field = operation->write.has_changes ? NULL : &operation->field;
    context_t *reply = &operation->write.context;
    uint8_t id[LIMIT_PUT_ID_BYTES];
    bytes_t state;
    unsigned ids = 0;
    memcpy (id, operation->write.put_id.data, sizeof id);
    do /* The home may have moved on to a later put_id (witness_next_id). */
        state = witness_add (operation->write.state, bytes_view (id, sizeof id), field, reply);
    while (state.size == 0 && ++ids < WITNESS_IDS_COUNT && witness_next_id (reply, id));
    if (state.size == 0)
        return false;
    memory_budget_drop (self, operation, &operation->write.state);
    memory_budget_keep (self, operation, &operation->write.state, &state);
    operation->write.repeats.added_witnesses = true;
    return true;
}

bool repeats_may_be_hidden (const operation_t *operation, const object_t *object)
{
    const get_part_t *get = &operation->get;
    if (operation->handler->needs_majority || get->whole || get->shorten > 0)
        return false;
    bool sloppy = quorum_count (&operation->quorum, QUORUM_READ, true) < operation->need;
    return sloppy || (get->has_floor && !context_includes (&object->context, &get->floor));
}
