/*  object_codec.c - see object_codec.h. The layout is that of messages/catalogue_versions.h. */
#include "object_codec.h"

#include <stdlib.h>
#include <string.h>

#include "ballot.h"
#include "messages/memory.h"
#include "messages/pack.h"

/*  First bytes of MessagePack values. */
enum {
    FIXINT_END = 0x80,
    FIXARRAY = 0x90,
    BIN_8 = 0xc4,
    BIN_16,
    BIN_32,
    UINT_8 = 0xcc,
    UINT_16,
    UINT_32,
    UINT_64,
    ARRAY_16 = 0xdc
};

/*  The members of an encoded sibling: without its tail, and up to each member of the tail. */
enum { MEMBERS_PLAIN = 5, MEMBERS_ENDS, MEMBERS_FIELD, MEMBERS_NOTE };

/*  The members of an encoded state: without ballots, with revisions, and with a proposal too. */
enum { MEMBERS_DATA = 2, MEMBERS_REVISIONS = 7, MEMBERS_PROPOSAL };

#define FIXARRAY_MOST 15u
#define MOST_DOT_BYTES 19u
#define LEAST_ITEM_BYTES 3u    /* of a dot; scopes and siblings have more */
#define MOST_NUMBERS_BYTES 64u /* of a sibling without the contents of its runs */

/* ---- decode ---- */

/*  After a failure it is at the end, and each read gives 0. */
typedef struct {
    const uint8_t *at;
    const uint8_t *end;
    bool failed;
} reader_t;

static inline bool s_require (reader_t *reader, bool holds)
{
    if (!holds) {
        reader->at = reader->end;
        reader->failed = true;
    }
    return holds;
}

static inline bool s_has (reader_t *reader, uint64_t size)
{
    return s_require (reader, size <= (uint64_t) (reader->end - reader->at));
}

static inline uint64_t s_read_fixed (reader_t *reader, size_t width)
{
    uint64_t number = 0;
    if (!s_has (reader, width))
        return 0;
#pragma GCC unroll 8
    for (size_t i = 0; i < width; i++)
        number = number << 8 | reader->at[i];
    reader->at += width;
    return number;
}

static inline uint64_t s_read_number (reader_t *reader)
{
    uint64_t type = s_read_fixed (reader, 1);
    if (type < FIXINT_END)
        return type;
    switch (type) {
    case UINT_8: return s_read_fixed (reader, 1);
    case UINT_16: return s_read_fixed (reader, 2);
    case UINT_32: return s_read_fixed (reader, 4);
    default: return s_require (reader, type == UINT_64) ? s_read_fixed (reader, 8) : 0;
    }
}

static inline void s_read_run (reader_t *reader, size_t most, bytes_t *run)
{
    uint64_t type = s_read_fixed (reader, 1);
    uint64_t size = type == BIN_8    ? s_read_fixed (reader, 1)
                    : type == BIN_16 ? s_read_fixed (reader, 2)
                    : type == BIN_32 ? s_read_fixed (reader, 4)
                                     : UINT64_MAX;
    if (!s_require (reader, size <= most) || !s_has (reader, size))
        return;
    *run = (bytes_t){.data = (uint8_t *) reader->at, .size = (size_t) size};
    reader->at += size;
}

/*  The head of an array of up to 15 values: how many follow. */
static inline size_t s_read_members (reader_t *reader, size_t least, size_t most)
{
    uint64_t count = s_read_fixed (reader, 1) - FIXARRAY;
    return s_require (reader, count >= least && count <= most) ? (size_t) count : 0;
}

/*  The head of a list. Returns zeroed memory for its items, or NULL for none. */
static void *s_read_list (reader_t *reader, size_t most, size_t item_size, size_t *count)
{
    if (reader->at < reader->end && *reader->at == ARRAY_16) {
        reader->at++;
        *count = (size_t) s_read_fixed (reader, 2);
    } else
        *count = s_read_members (reader, 0, FIXARRAY_MOST);
    if (!s_require (reader, *count <= most) || !s_has (reader, *count * LEAST_ITEM_BYTES))
        *count = 0;
    return *count > 0 ? memory_new (*count, item_size) : NULL;
}

static inline void s_read_dot (reader_t *reader, dot_t *dot)
{
    s_read_members (reader, 2, 2);
    dot->actor = s_read_number (reader);
    dot->counter = s_read_number (reader);
    s_require (reader, dot->counter > 0);
}

static void s_read_dots (reader_t *reader, size_t most, dot_list_t *dots)
{
    dots->items = s_read_list (reader, most, sizeof (dot_t), &dots->count);
    for (size_t i = 0; i < dots->count; i++)
        s_read_dot (reader, &dots->items[i]);
}

static void s_read_context (reader_t *reader, context_t *context)
{
    scope_list_t *scopes = &context->scopes;
    bool scoped = s_read_members (reader, 2, 3) == 3;
    s_read_dots (reader, LIMIT_ENTRIES_COUNT, &context->vv);
    s_read_dots (reader, LIMIT_SIBLINGS_COUNT, &context->ex);
    if (!scoped)
        return;
    scopes->items = s_read_list (reader, LIMIT_SIBLINGS_COUNT, sizeof (scope_t), &scopes->count);
    for (size_t i = 0; i < scopes->count; i++) {
        s_read_members (reader, 3, 3);
        s_read_run (reader, LIMIT_FIELD_BYTES, &scopes->items[i].field);
        s_read_dots (reader, LIMIT_ENTRIES_COUNT, &scopes->items[i].vv);
        s_read_dots (reader, LIMIT_SIBLINGS_COUNT, &scopes->items[i].ex);
    }
}

/*  Reads the siblings, and returns the advanced reader. `flatten` keeps the reader in registers. */
__attribute__ ((flatten)) static reader_t s_read_siblings (reader_t reader, sibling_list_t siblings)
{
    for (size_t i = 0; i < siblings.count; i++) {
        sibling_t *sibling = &siblings.items[i];
        size_t members = s_read_members (&reader, MEMBERS_PLAIN, MEMBERS_NOTE);
        s_read_dot (&reader, &sibling->dot);
        s_read_run (&reader, LIMIT_PUT_ID_BYTES, &sibling->put_id);
        sibling->hlc = s_read_number (&reader);
        sibling->flags = (uint8_t) s_read_fixed (&reader, 1);
        s_require (&reader, sibling->flags < FIXINT_END);
        s_read_run (&reader, LIMIT_VALUE_BYTES, &sibling->value);
        if (members >= MEMBERS_ENDS)
            sibling->ends = s_read_number (&reader);
        if (members >= MEMBERS_FIELD)
            s_read_run (&reader, LIMIT_FIELD_BYTES, &sibling->field);
        if (members == MEMBERS_NOTE)
            sibling->note = s_read_number (&reader);
    }
    return reader;
}

static void s_read_ballots (reader_t *reader, size_t members, object_t *object)
{
    uint64_t *numbers[] = {&object->promise_us, &object->promise_id, &object->accepted_us,
                           &object->accepted_id};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers && MEMBERS_DATA + i < members; i++)
        *numbers[i] = s_read_number (reader);
    s_require (reader, (object->promise_us | object->accepted_us) <= INT64_MAX);
    if (members >= MEMBERS_REVISIONS)
        s_read_run (reader, LIMIT_REVISIONS_BYTES, &object->revisions);
    if (members == MEMBERS_PROPOSAL)
        s_read_run (reader, LIMIT_STATE_BYTES, &object->proposal);
}

int object_codec_decode (bytes_t state, object_t *object)
{
    /* A longer input may have too many values, and the generic codec counts them. */
    if (state.size > 0 && state.size <= LIMIT_FRAME_ITEMS) {
        reader_t reader = {.at = state.data, .end = state.data + state.size};
        sibling_list_t *list = &object->siblings;
        memset (object, 0, sizeof *object);
        size_t members = s_read_members (&reader, MEMBERS_DATA, MEMBERS_PROPOSAL);
        s_read_context (&reader, &object->context);
        list->items = s_read_list (&reader, LIMIT_SIBLINGS_COUNT, sizeof (sibling_t), &list->count);
        reader = s_read_siblings (reader, *list);
        if (members > MEMBERS_DATA)
            s_read_ballots (&reader, members, object);
        if (!reader.failed && reader.at == reader.end)
            return 0;
        object_codec_clear (object);
    }
    return codec_decode (&object_schema, state, object, NULL);
}

/* ---- encode; each s_write returns the place behind its output ---- */

static inline uint8_t *s_write_fixed (uint8_t *at, uint8_t type, uint64_t number, size_t width)
{
    *at++ = type;
#pragma GCC unroll 8
    for (size_t i = 0; i < width; i++)
        at[i] = (uint8_t) (number >> 8 * (width - 1 - i));
    return at + width;
}

static inline uint8_t *s_write_number (uint8_t *at, uint64_t number)
{
    return number > UINT32_MAX    ? s_write_fixed (at, UINT_64, number, 8)
           : number < FIXINT_END  ? s_write_fixed (at, (uint8_t) number, 0, 0)
           : number <= UINT8_MAX  ? s_write_fixed (at, UINT_8, number, 1)
           : number <= UINT16_MAX ? s_write_fixed (at, UINT_16, number, 2)
                                  : s_write_fixed (at, UINT_32, number, 4);
}

static inline uint8_t *s_write_size (uint8_t *at, size_t size)
{
    return size <= UINT8_MAX    ? s_write_fixed (at, BIN_8, size, 1)
           : size <= UINT16_MAX ? s_write_fixed (at, BIN_16, size, 2)
                                : s_write_fixed (at, BIN_32, size, 4);
}

static inline uint8_t *s_write_run (uint8_t *at, const bytes_t *run)
{
    at = s_write_size (at, run->size);
    if (run->size > 0)
        memmove (at, run->data, run->size); /* gcc expands a bounded memcpy to a slow `rep movs` */
    return at + run->size;
}

static inline uint8_t *s_write_dot (uint8_t *at, dot_t dot)
{
    *at++ = FIXARRAY + 2;
    return s_write_number (s_write_number (at, dot.actor), dot.counter);
}

/*  Most contexts are a short vector. The generic codec takes all others. */
static int s_append_context (const context_t *context, buffer_t *buffer)
{
    const dot_list_t *vv = &context->vv;
    bool usual = vv->count <= FIXARRAY_MOST && context->ex.count + context->scopes.count == 0 &&
                 (vv->count + 1) * MOST_DOT_BYTES < buffer->capacity - buffer->size;
    for (size_t i = 0; usual && i < vv->count; i++)
        usual = vv->items[i].counter > 0;
    if (!usual)
        return codec_encode (&context_schema, context, buffer);
    uint8_t *at = buffer->data + buffer->size;
    *at++ = FIXARRAY + 2;
    *at++ = (uint8_t) (FIXARRAY + vv->count);
    for (size_t i = 0; i < vv->count; i++)
        at = s_write_dot (at, vv->items[i]);
    *at++ = FIXARRAY;
    buffer->size = (size_t) (at - buffer->data);
    return 0;
}

static uint8_t *s_write_sibling (uint8_t *at, const sibling_t *sibling)
{
    unsigned members = sibling->note > 0         ? MEMBERS_NOTE
                       : sibling->field.size > 0 ? MEMBERS_FIELD
                       : sibling->ends > 0       ? MEMBERS_ENDS
                                                 : MEMBERS_PLAIN;
    *at++ = (uint8_t) (FIXARRAY + members);
    at = s_write_dot (at, sibling->dot);
    at = s_write_run (at, &sibling->put_id);
    at = s_write_number (at, sibling->hlc);
    at = s_write_number (at, sibling->flags);
    at = s_write_run (at, &sibling->value);
    if (members >= MEMBERS_ENDS)
        at = s_write_number (at, sibling->ends);
    if (members >= MEMBERS_FIELD)
        at = s_write_run (at, &sibling->field);
    return members == MEMBERS_NOTE ? s_write_number (at, sibling->note) : at;
}

/*  The generic codec takes a sibling that is out of bounds, or for which the buffer has to grow. */
static int s_append_sibling (const sibling_t *sibling, buffer_t *buffer)
{
    bool valid = sibling->dot.counter > 0 && sibling->put_id.size <= LIMIT_PUT_ID_BYTES &&
                 sibling->value.size <= LIMIT_VALUE_BYTES &&
                 sibling->field.size <= LIMIT_FIELD_BYTES;
    size_t most =
        MOST_NUMBERS_BYTES + sibling->put_id.size + sibling->value.size + sibling->field.size;
    if (!valid || most >= buffer->capacity - buffer->size)
        return codec_encode (&sibling_schema, sibling, buffer);
    buffer->size = (size_t) (s_write_sibling (buffer->data + buffer->size, sibling) - buffer->data);
    return 0;
}

static int s_append_run (bytes_t run, size_t max_bytes, buffer_t *buffer)
{
    return run.size <= max_bytes ? pack_bin (buffer, run) : -1;
}

/*  Appends the tail of the state that begins at `start`, and counts its members in the head. */
static int s_append_ballots (const object_t *object, size_t start, buffer_t *buffer)
{
    const uint64_t tail[] = {object->promise_us,  object->promise_id,     object->accepted_us,
                             object->accepted_id, object->revisions.size, object->proposal.size};
    size_t members = MEMBERS_PROPOSAL;
    while (members > MEMBERS_DATA && tail[members - MEMBERS_DATA - 1] == 0)
        members--;
    buffer->data[start] = (uint8_t) (FIXARRAY + members);
    uint8_t numbers[MOST_NUMBERS_BYTES], *at = numbers;
    for (size_t i = MEMBERS_DATA; i < members && i + 1 < MEMBERS_REVISIONS; i++)
        at = s_write_number (at, tail[i - MEMBERS_DATA]);
    if ((object->promise_us | object->accepted_us) > INT64_MAX ||
        buffer_append (buffer, numbers, (size_t) (at - numbers)) != 0 ||
        (members >= MEMBERS_REVISIONS &&
         s_append_run (object->revisions, LIMIT_REVISIONS_BYTES, buffer) != 0))
        return -1;
    return members == MEMBERS_PROPOSAL ? s_append_run (object->proposal, LIMIT_STATE_BYTES, buffer)
                                       : 0;
}

int object_codec_encode (const object_t *object, buffer_t *buffer)
{
    const sibling_list_t *siblings = &object->siblings;
    size_t before = buffer->size;
    bool failed = siblings->count > LIMIT_SIBLINGS_COUNT ||
                  pack_array (buffer, MEMBERS_DATA) != 0 ||
                  s_append_context (&object->context, buffer) != 0 ||
                  pack_array (buffer, siblings->count) != 0;
    for (size_t i = 0; i < siblings->count && !failed; i++)
        failed = s_append_sibling (&siblings->items[i], buffer) != 0;
    failed = failed || (ballot_any (object) && s_append_ballots (object, before, buffer) != 0);
    if (failed)
        buffer->size = before;
    return failed ? -1 : 0;
}

/* ---- clear ---- */

static inline void s_clear_run (bytes_t *run)
{
    if (run->owner != NULL)
        bytes_clear (run);
}

void object_codec_clear (object_t *object)
{
    for (size_t i = 0; i < object->siblings.count; i++) {
        s_clear_run (&object->siblings.items[i].put_id);
        s_clear_run (&object->siblings.items[i].value);
        s_clear_run (&object->siblings.items[i].field);
    }
    free (object->siblings.items);
    codec_clear (&context_schema, &object->context);
    s_clear_run (&object->revisions);
    s_clear_run (&object->proposal);
    *object = (object_t){0};
}
