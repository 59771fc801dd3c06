/*  overwrite.c - see overwrite.h. */
#include "overwrite.h"

#include "core/key/changes.h"
#include "core/key/witness.h"
#include "lookup.h"

/*  Returns true if a read of the key would ask only local owners, and no slot opens or closes. */
static bool s_reads_locally (const coordinator_t *self, const operation_t *operation)
{
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++) {
        slot_stage_t stage = row_stage (ring_slot (self->ring, operation->partition, slot));
        if (stage == STAGE_OPENING || stage == STAGE_CLOSING)
            return false;
    }
    return !(operation->each_region && ring_has_regions (self->ring));
}

bool overwrite_open (const coordinator_t *self, operation_t *operation)
{
    overwrite_t *overwrite = &operation->write.overwrite;
    if (!overwrite->wanted)
        return true;
    overwrite->has_read = s_reads_locally (self, operation) && lookup_is_quorum (operation);
    return overwrite->has_read || operation->write.repeats.may_have_twin;
}

/*  Returns the end of the lease on this node's clock. */
static int64_t s_lease_ms (const operation_t *operation)
{
    int64_t timeout_ms = (int64_t) (operation->deadline_us - operation->began_us) / 1000;
    uint64_t until_ms = operation->deadline_us / 1000;
    if (operation->until_ms > 0 && operation->until_ms < until_ms)
        until_ms = operation->until_ms;
    return (int64_t) until_ms -
           (timeout_ms > OVERWRITE_LEASE_MS ? timeout_ms - OVERWRITE_LEASE_MS : 0);
}

void overwrite_describe (const coordinator_t *self, const operation_t *operation, uint64_t node,
                         mint_t *mint)
{
    if (!operation->write.overwrite.wanted)
        return;
    int64_t left_ms = s_lease_ms (operation) - (int64_t) (self->now_us / 1000);
    uint32_t age_ms = 0;
    /* The home's clock shows at least its stamp plus the stamp's age. */
    uint64_t clock_ms = node == ring_self (self->ring)
                            ? self->now_us / 1000
                            : ring_stamp (self->ring, node, self->now_us, &age_ms).clock_ms;
    mint->lease_ms = left_ms > 0 ? clock_ms + age_ms + (uint64_t) left_ms : 1;
    mint->insists = operation->write.repeats.may_have_twin;
    mint->completes = operation->write.overwrite.completes;
}

void overwrite_note (operation_t *operation, const attempt_state_t *home, bool replaced)
{
    overwrite_t *overwrite = &operation->write.overwrite;
    overwrite->replaced = overwrite->has_read && replaced && lookup_informs (operation, home);
}

static uint64_t s_safe_us (const operation_t *operation)
{
    return operation->began_us + OVERWRITE_WAIT_MS * (uint64_t) 1000;
}

bool overwrite_is_early (const operation_t *operation, uint64_t now_us)
{
    return operation->write.overwrite.wanted && operation->write.repeats.may_have_twin &&
           now_us < s_safe_us (operation);
}

bool overwrite_wait (operation_t *operation, uint64_t now_us)
{
    if (!overwrite_is_early (operation, now_us))
        return false;
    operation_wake (operation, s_safe_us (operation));
    return true;
}

/*  Returns the index of the first sibling from `from` on that the floor does not cover, or their
 *  count. Siblings are sorted by dot, so a binary search skips each run of covered ones. */
static size_t s_next_uncovered (const context_t *floor, const object_t *object, size_t from)
{
    const sibling_t *items = object->siblings.items;
    while (from < object->siblings.count && object_covers (floor, &items[from])) {
        dot_t last = context_last_covered (floor, items[from].dot);
        from++;
        for (size_t high = object->siblings.count; from < high;) {
            size_t middle = (from + high) / 2;
            if (context_compare_dots (items[middle].dot, last) <= 0)
                from = middle + 1;
            else
                high = middle;
        }
    }
    return from;
}

bool overwrite_covers (const context_t *floor, const object_t *object)
{
    const sibling_t *items = object->siblings.items, *twin = NULL;
    size_t count = object->siblings.count, first = s_next_uncovered (floor, object, 0);
    for (size_t i = first; i < count; i = s_next_uncovered (floor, object, i + 1)) {
        if (sibling_is (&items[i], KINDS_OF_COUNTERS)) /* They have no twins. */
            return false;
        if (witness_applies (&items[i])) {
            twin = &items[i];
            break;
        }
    }
    if (twin != NULL &&
        !context_covers_in (floor, twin->field, witness_dot (twin->put_id, twin->field)))
        return false;
    for (size_t i = first; i < count; i = s_next_uncovered (floor, object, i + 1))
        if (twin == NULL || !changes_made (&items[i], twin->put_id))
            return false;
    return true;
}
