/*  object_data.c - see object_data.h. */
#include "object_data.h"

#include <assert.h>

#include "object_codec.h"
#include "messages/minmax.h"

bool object_data_is_sound (const object_t *object)
{
    const sibling_list_t *siblings = &object->siblings;
    unsigned latest = 0;
    if (!context_valid (&object->context))
        return false;
    const sibling_t *items = siblings->items;
    for (size_t i = 0, count = siblings->count; i < count;) {
        if ((i > 0 && context_compare_dots (items[i - 1].dot, items[i].dot) >= 0) ||
            !context_covers (&object->context, items[i].dot))
            return false;
        /* One search in the context serves a whole run of dots. */
        dot_t last =
            i + 1 < count ? context_last_covered (&object->context, items[i].dot) : items[i].dot;
        do {
            latest += sibling_is_latest (&items[i]);
            bool plain = items[i].flags == 0 && items[i].put_id.size == LIMIT_PUT_ID_BYTES;
            if (__builtin_expect (!plain, 0) && !sibling_is_sound (&items[i]))
                return false;
        } while (++i < count && items[i].dot.actor == last.actor &&
                 items[i].dot.counter <= last.counter &&
                 items[i].dot.counter > items[i - 1].dot.counter);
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

void object_data_decode_or_empty (bytes_t state, object_t *object, bytes_t *data)
{
    (void) object_data_decode (state, object, data); /* A failure leaves both empty. */
}

void object_data_release (object_t *object)
{
    object->siblings.count = 0;
    object_codec_clear (object);
}

/*  Upper bounds for the encoding of a sibling without its value, and of a dot. */
constexpr uint64_t SIBLING_BYTES = 80;
constexpr uint64_t DOT_BYTES = 20;

bool object_data_fits (const object_t *object, bytes_t data)
{
    const context_t *context = &object->context;
    uint64_t siblings = object->siblings.count;
    if (siblings > LIMIT_SIBLINGS_COUNT || context->vv.count > LIMIT_ENTRIES_COUNT ||
        context->ex.count > LIMIT_SIBLINGS_COUNT)
        return false;
    /* A put's reply may except each sibling. */
    uint64_t excepted = MIN_OF (siblings, LIMIT_VERSIONS_COUNT);
    uint64_t context_bytes = (context->vv.count + context->ex.count + excepted + 4) * DOT_BYTES;
    for (size_t i = 0; i < context->scopes.count; i++) {
        const scope_t *scope = &context->scopes.items[i];
        context_bytes += scope->field.size + (scope->vv.count + scope->ex.count + 1) * DOT_BYTES;
    }
    uint64_t bytes = siblings * SIBLING_BYTES + context_bytes;
    if (ballot_any (object))
        bytes += object->proposal.size + object->revisions.size + SIBLING_BYTES;
    if (data.size == 0 || bytes + data.size > LIMIT_STATE_BYTES) /* The data includes these runs. */
        for (size_t i = 0; i < siblings; i++)
            bytes += object->siblings.items[i].value.size + object->siblings.items[i].field.size;
    return bytes <= LIMIT_STATE_BYTES && context_bytes <= LIMIT_CONTEXT_BYTES;
}

bytes_t object_data_encode (const object_t *object, bytes_t data)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    int rc = object_codec_encode (object, data, &buffer);
    assert (rc == 0);
    return buffer_take (&buffer);
}
