/*  object_data.c - see object_data.h. */
#include "object_data.h"

#include <assert.h>

#include "object_codec.h"

bool object_data_is_sound (const object_t *object)
{
    const sibling_list_t *siblings = &object->siblings;
    unsigned latest = 0;
    if (!context_valid (&object->context))
        return false;
    for (size_t i = 0; i < siblings->count; i++) {
        const sibling_t *sibling = &siblings->items[i];
        if (i > 0 && context_compare_dots (siblings->items[i - 1].dot, sibling->dot) >= 0)
            return false;
        /* Without exceptions the last dot of an actor stands for its earlier ones. */
        bool implied = object->context.ex.count == 0 && i + 1 < siblings->count &&
                       siblings->items[i + 1].dot.actor == sibling->dot.actor;
        if (!implied && !context_covers (&object->context, sibling->dot))
            return false;
        latest += sibling_is_latest (sibling);
        if (!sibling_is_sound (sibling))
            return false;
    }
    return latest <= 1;
}

int object_data_decode (bytes_t state, object_t *object, bytes_t *data)
{
    memset (object, 0, sizeof *object);
    *data = (bytes_t){0};
    if (state.size == 0)
        return 0;
    if (object_codec_decode (state, object, data) != 0)
        return -1;
    if (object_data_is_sound (object))
        return 0;
    object_codec_clear (object);
    *data = (bytes_t){0};
    return -1;
}

void object_data_release (object_t *object)
{
    object->siblings.count = 0;
    object_codec_clear (object);
}

bytes_t object_data_encode (const object_t *object, bytes_t data)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    int rc = object_codec_encode (object, data, &buffer);
    assert (rc == 0);
    return buffer_take (&buffer);
}
