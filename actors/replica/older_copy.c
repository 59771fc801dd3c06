/*  older_copy.c - see older_copy.h. */
#include "older_copy.h"

#include "core/hlc.h"
#include "messages/memory.h"
#include "records.h"

/*  Witnesses have no time and no value, and stay. */
static bool s_is_old (const sibling_t *sibling, uint64_t kept_hlc)
{
    return sibling->hlc < kept_hlc && !sibling_is (sibling, KIND_WITNESS);
}

uint64_t older_copy_kept_hlc (const ring_t *ring, uint32_t partition)
{
    return ring_may_be_older (ring, partition) ? hlc_at (ring_identity (ring)->unconfirmed_ms, 0)
                                               : 0;
}

bool older_copy_would_lose (const object_t *before, const object_t *after, uint64_t kept_hlc)
{
    for (size_t i = 0; kept_hlc > 0 && i < after->siblings.count; i++) {
        const sibling_t *version = &after->siblings.items[i];
        const sibling_t *former = object_at (before, version->dot);
        if (s_is_old (version, kept_hlc) &&
            (former == NULL || former->flags != version->flags || former->note != version->note))
            return true;
    }
    return false;
}

/*  The result borrows its values from `object`. */
static void s_forget (const object_t *object, uint64_t cutoff_ms, object_t *result)
{
    if (object->accepted_us / 1000 >= cutoff_ms) /* An older proposal may have purged versions. */
        *result = ballot_keep (object);
    codec_copy (&context_schema, &object->context, &result->context);
    result->siblings.items = memory_new (object->siblings.count, sizeof (sibling_t));
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        if (s_is_old (sibling, hlc_at (cutoff_ms, 0)))
            context_except_in (&result->context, sibling->field, sibling->dot);
        else
            result->siblings.items[result->siblings.count++] = object_lend (sibling);
    }
}

bytes_t older_copy_prune (bytes_t record, bool hint, uint64_t cutoff_ms, buffer_t *buffer)
{
    stored_t before, after;
    object_t object, recent = {0};
    if (record_decode (record, &before, NULL) != 0 || object_decode (before.object, &object) != 0)
        return record;
    s_forget (&object, cutoff_ms, &recent);
    if (!codec_equal (&object_schema, &recent, &object) && object_fits (&recent) &&
        records_encode (&recent, buffer, &after) == 0) {
        if (hint)
            after.seen_ms = before.seen_ms;
        else
            records_set_time (&after, &recent, cutoff_ms);
        record_head (&after, buffer->data);
        record = buffer_view (buffer);
    }
    object_clear (&recent);
    object_clear (&object);
    return record;
}

bytes_t older_copy_recent (bytes_t state, uint64_t cutoff_ms)
{
    object_t object, recent = {0};
    if (cutoff_ms == 0 || object_decode (state, &object) != 0)
        return bytes_copy (state.data, state.size);
    s_forget (&object, cutoff_ms, &recent);
    bytes_t result =
        object_fits (&recent) ? object_encode (&recent) : bytes_copy (state.data, state.size);
    object_clear (&recent);
    object_clear (&object);
    return result;
}
