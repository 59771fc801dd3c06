/*  exported_state.c - see exported_state.h. */
#include "exported_state.h"

#include <stdlib.h>

#include "core/bytes_map.h"
#include "messages/memory.h"

object_t exported_state_select (const object_t *object)
{
    object_t kept = {.context = object->context};
    kept.siblings.items = memory_new (object->siblings.count, sizeof (sibling_t));
    for (size_t i = 0; i < object->siblings.count; i++)
        if (!sibling_is (&object->siblings.items[i], KIND_DAMAGE))
            kept.siblings.items[kept.siblings.count++] = object_lend (&object->siblings.items[i]);
    return kept;
}

/*  Returns the index of a sibling's value in the list. Equal values of a field share an entry.
 *  `last` is 1 more than the index of the field's latest entry, or 0; `before` has the same for the
 *  entry before each one. */
static uint32_t s_place (value_list_t *values, uint32_t *before, uint32_t *last, bytes_t value)
{
    for (uint32_t other = *last; other > 0; other = before[other - 1])
        if (bytes_equal (values->items[other - 1].bytes, value))
            return other - 1;
    before[values->count] = *last;
    values->items[values->count++].bytes = bytes_lend (value);
    *last = (uint32_t) values->count;
    return *last - 1;
}

void exported_state_split (const object_t *object, export_record_t *record)
{
    value_list_t *values = &record->values, *others = &record->ends_and_marks;
    exported_version_list_t *versions = &record->versions;
    size_t count = object->siblings.count;
    *values = (value_list_t){.items = memory_new (count, sizeof *values->items)};
    *versions = (exported_version_list_t){.items = memory_new (count, sizeof *versions->items)};
    uint32_t *before = memory_new (count, sizeof *before);
    bytes_map_t fields;
    bytes_map_init (&fields, count);
    for (size_t i = 0; i < count; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        if (sibling_is (sibling, KIND_DAMAGE))
            continue;
        bool deleted = !sibling_is (sibling, KINDS_LIVE);
        uint32_t *last = bytes_map_add (&fields, sibling->field, 0);
        uint32_t place = deleted ? 0 : s_place (values, before, last, sibling->value);
        if (sibling_is (sibling, KINDS_METADATA)) {
            place = (uint32_t) others->count;
            others->items = memory_grow (others->items, others->count++, sizeof *others->items);
            others->items[place].bytes = bytes_lend (sibling->value);
        }
        versions->items[versions->count++] =
            (exported_version_t){.dot = sibling->dot,
                                 .put_id = bytes_lend (sibling->put_id),
                                 .hlc = sibling->hlc,
                                 .flags = sibling->flags,
                                 .value = place,
                                 .ends = sibling->ends,
                                 .note = sibling->note,
                                 .field = bytes_lend (sibling->field)};
    }
    bytes_map_clear (&fields);
    free (before);
}

int exported_state_join (const export_record_t *record, bytes_t *state, bool *lacks_expiry)
{
    const exported_version_list_t *versions = &record->versions;
    object_t object = {0}, whole;
    codec_copy (&context_schema, &record->context, &object.context);
    object.siblings.items = memory_new (versions->count, sizeof *object.siblings.items);
    bool sound = context_valid (&object.context);
    for (size_t i = 0; i < versions->count && sound; i++) {
        const exported_version_t *exported = &versions->items[i];
        sibling_t version = {.dot = exported->dot,
                             .put_id = bytes_lend (exported->put_id),
                             .hlc = exported->hlc,
                             .flags = exported->flags,
                             .ends = exported->ends,
                             .note = exported->note,
                             .field = bytes_lend (exported->field)};
        bool apart = sibling_is (&version, KINDS_METADATA);
        if (apart && !HAS (export_record, record, ends_and_marks)) {
            context_except_in (&object.context, exported->field, exported->dot);
            *lacks_expiry = true;
            continue;
        }
        const value_list_t *values = apart ? &record->ends_and_marks : &record->values;
        if (apart || sibling_is (&version, KINDS_LIVE)) {
            sound = exported->value < values->count;
            if (sound)
                version.value = bytes_lend (values->items[exported->value].bytes);
        }
        object.siblings.items[object.siblings.count++] = version;
    }
    sound = sound && object_fits (&object);
    if (sound)
        *state = object_encode (&object);
    object_clear (&object);
    sound = sound && object_decode (*state, &whole) == 0;
    if (!sound) {
        bytes_clear (state);
        return -1;
    }
    object_clear (&whole);
    return 0;
}
