/*  object_codec.c - see object_codec.h. The layout is that of messages/catalogue_versions.h. */
#include "object_codec.h"

#include <stdlib.h>
#include <string.h>

#include "ballot.h"
#include "context.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/pack.h"
#include "messages/patch.h"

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

#define FIXARRAY_MAX 15u
constexpr uint64_t MAX_DOT_BYTES = 19;
constexpr uint64_t MIN_ITEM_BYTES = 3;     /* of a dot; scopes and siblings have more */
constexpr uint64_t MAX_NUMBERS_BYTES = 64; /* of a sibling without the contents of its runs */
constexpr uint64_t MIN_SIBLING_BYTES = 10;
constexpr uint64_t USUAL_MAX_BYTES = MAX_NUMBERS_BYTES + LIMIT_PUT_ID_BYTES + 2 * UINT8_MAX;
static_assert (LIMIT_FIELD_BYTES >= UINT8_MAX, "a usual sibling is within the limits");

/*  With these hints, a usual sibling is read almost without a jump. */
#define LIKELY(condition) __builtin_expect ((condition), 1)

/*  The canonical form leaves out the empty members at the end of a record. */
static inline unsigned s_sibling_members (const sibling_t *sibling)
{
    return sibling->note > 0         ? MEMBERS_NOTE
           : sibling->field.size > 0 ? MEMBERS_FIELD
           : sibling->ends > 0       ? MEMBERS_ENDS
                                     : MEMBERS_PLAIN;
}

static size_t s_object_members (const object_t *object)
{
    const uint64_t tail[] = {object->promise_us,  object->promise_id,     object->accepted_us,
                             object->accepted_id, object->revisions.size, object->proposal.size};
    size_t members = MEMBERS_PROPOSAL;
    while (members > MEMBERS_DATA && tail[members - MEMBERS_DATA - 1] == 0)
        members--;
    return members;
}

/* ---- decode ---- */

/*  It takes only the canonical form. After a failure it is at the end, and each read gives 0. */
typedef struct {
    const uint8_t *at;
    const uint8_t *end;
    bool failed;
} reader_t;

static inline bool s_require (reader_t *reader, bool holds)
{
    if (!LIKELY (holds)) {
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

/*  Reads a number that must need its width, because it is above `narrower`. */
static inline uint64_t s_read_above (reader_t *reader, size_t width, uint64_t narrower)
{
    uint64_t number = s_read_fixed (reader, width);
    s_require (reader, number > narrower);
    return number;
}

static inline uint64_t s_read_number (reader_t *reader)
{
    uint64_t type = s_read_fixed (reader, 1);
    if (LIKELY (type < FIXINT_END))
        return type;
    switch (type) {
    case UINT_8: return s_read_above (reader, 1, FIXINT_END - 1);
    case UINT_16: return s_read_above (reader, 2, UINT8_MAX);
    case UINT_32: return s_read_above (reader, 4, UINT16_MAX);
    default: return s_require (reader, type == UINT_64) ? s_read_above (reader, 8, UINT32_MAX) : 0;
    }
}

/*  gcc would copy a returned run through the stack, and the processor stalls at that. */
static inline const uint8_t *s_set_run (const uint8_t *at, size_t size, bytes_t *run)
{
    run->data = (uint8_t *) at;
    run->size = size;
    run->owner = NULL;
    return at + size;
}

static inline void s_read_run (reader_t *reader, size_t max, bytes_t *run)
{
    uint64_t type = s_read_fixed (reader, 1);
    uint64_t size = LIKELY (type == BIN_8) ? s_read_fixed (reader, 1)
                    : type == BIN_16       ? s_read_above (reader, 2, UINT8_MAX)
                    : type == BIN_32       ? s_read_above (reader, 4, UINT16_MAX)
                                           : UINT64_MAX;
    if (!s_require (reader, size <= max) || !s_has (reader, size))
        size = 0;
    reader->at = s_set_run (reader->at, (size_t) size, run);
}

/*  The head of an array of up to 15 values: how many follow. */
static inline size_t s_read_members (reader_t *reader, size_t min, size_t max)
{
    uint64_t count = s_read_fixed (reader, 1) - FIXARRAY;
    return s_require (reader, count >= min && count <= max) ? (size_t) count : 0;
}

/*  The head of a list: how many items follow. */
static size_t s_read_count (reader_t *reader, size_t max)
{
    size_t count;
    if (reader->at < reader->end && *reader->at == ARRAY_16) {
        reader->at++;
        count = (size_t) s_read_above (reader, 2, FIXARRAY_MAX);
    } else
        count = s_read_members (reader, 0, FIXARRAY_MAX);
    return s_require (reader, count <= max) && s_has (reader, count * MIN_ITEM_BYTES) ? count : 0;
}

/*  Likewise. Returns memory for the items, which the caller must fill, or NULL for none. */
static void *s_read_list (reader_t *reader, size_t max, size_t item_size, size_t *count)
{
    *count = s_read_count (reader, max);
    return *count > 0 ? memory_resize (NULL, *count, item_size) : NULL;
}

static inline void s_read_dot (reader_t *reader, dot_t *dot)
{
    s_read_members (reader, 2, 2);
    dot->actor = s_read_number (reader);
    dot->counter = s_read_number (reader);
    s_require (reader, dot->counter > 0);
}

static void s_read_dots (reader_t *reader, size_t max, dot_list_t *dots)
{
    dots->items = s_read_list (reader, max, sizeof (dot_t), &dots->count);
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
    s_require (reader, scopes->count > 0);
    for (size_t i = 0; i < scopes->count; i++) {
        s_read_members (reader, 3, 3);
        scopes->items[i] = (scope_t){0};
        s_read_run (reader, LIMIT_FIELD_BYTES, &scopes->items[i].field);
        s_read_dots (reader, LIMIT_ENTRIES_COUNT, &scopes->items[i].vv);
        s_read_dots (reader, LIMIT_SIBLINGS_COUNT, &scopes->items[i].ex);
    }
}

/*  Reads a number from input that has room for the widest one. Returns false if it is malformed. */
static inline bool s_take_number (const uint8_t **at, uint64_t *number)
{
    reader_t reader = {.at = *at, .end = *at + 1 + sizeof *number};
    *number = s_read_number (&reader);
    *at = reader.at;
    return !reader.failed;
}

/*  Likewise for a number that needs 64 bits. */
static inline bool s_take_wide (const uint8_t **at, uint64_t *number)
{
    return LIKELY (**at == UINT_64) && s_take_number (at, number);
}

/*  Likewise for a run of up to 255 bytes. */
static inline bool s_take_run (const uint8_t **at, bytes_t *run)
{
    bool is_short = **at == BIN_8;
    *at = s_set_run (*at + 2, (*at)[1], run);
    return is_short;
}

/*  Reads the usual sibling of a large key, which has a field, a put_id and short runs. One check of
 *  the input's length serves all its members. For any other input, it returns false and the reader
 *  stays in place. */
static inline bool s_read_usual (reader_t *reader, sibling_t *sibling)
{
    const uint8_t *at = reader->at;
    if (!LIKELY ((size_t) (reader->end - at) >= USUAL_MAX_BYTES))
        return false;
    unsigned members = *at++ - (unsigned) FIXARRAY;
    if (!LIKELY ((members == MEMBERS_FIELD || members == MEMBERS_NOTE) && *at++ == FIXARRAY + 2 &&
                 s_take_wide (&at, &sibling->dot.actor) &&
                 s_take_number (&at, &sibling->dot.counter) && sibling->dot.counter > 0 &&
                 bytes_read_number (at, 2) == (BIN_8 << 8 | LIMIT_PUT_ID_BYTES)))
        return false;
    at = s_set_run (at + 2, LIMIT_PUT_ID_BYTES, &sibling->put_id);
    if (!LIKELY (s_take_wide (&at, &sibling->hlc) && *at < FIXINT_END))
        return false;
    sibling->flags = *at++;
    sibling->note = 0;
    if (!LIKELY (s_take_run (&at, &sibling->value) && s_take_number (&at, &sibling->ends) &&
                 s_take_run (&at, &sibling->field) && sibling->field.size > 0))
        return false;
    if (!LIKELY (members == MEMBERS_FIELD) && !s_take_wide (&at, &sibling->note))
        return false;
    reader->at = at;
    return true;
}

static inline void s_read_sibling (reader_t *reader, sibling_t *sibling)
{
    if (LIKELY (s_read_usual (reader, sibling)))
        return;
    size_t members = s_read_members (reader, MEMBERS_PLAIN, MEMBERS_NOTE);
    s_read_dot (reader, &sibling->dot);
    s_read_run (reader, LIMIT_PUT_ID_BYTES, &sibling->put_id);
    sibling->hlc = s_read_number (reader);
    uint64_t flags = s_read_number (reader);
    s_require (reader, flags <= UINT8_MAX);
    sibling->flags = (uint8_t) flags;
    s_read_run (reader, LIMIT_VALUE_BYTES, &sibling->value);
    sibling->ends = members >= MEMBERS_ENDS ? s_read_number (reader) : 0;
    if (members >= MEMBERS_FIELD)
        s_read_run (reader, LIMIT_FIELD_BYTES, &sibling->field);
    else
        sibling->field = (bytes_t){0};
    sibling->note = members == MEMBERS_NOTE ? s_read_number (reader) : 0;
    s_require (reader, members == s_sibling_members (sibling));
}

/*  Reads the siblings, and returns the advanced reader. `flatten` keeps the reader in registers. */
__attribute__ ((flatten)) static reader_t s_read_siblings (reader_t reader, sibling_list_t siblings)
{
    for (size_t i = 0; i < siblings.count; i++)
        s_read_sibling (&reader, &siblings.items[i]);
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
    s_require (reader, members == s_object_members (object));
}

/*  Reads a state up to its siblings, and returns the number of its members. */
static size_t s_read_start (reader_t *reader, bytes_t state, object_t *object)
{
    *reader = (reader_t){.at = state.data, .end = state.data + state.size};
    memset (object, 0, sizeof *object);
    size_t members = s_read_members (reader, MEMBERS_DATA, MEMBERS_PROPOSAL);
    s_read_context (reader, &object->context);
    return members;
}

/*  Reads what follows the siblings. Returns the state's data, or clears the object. */
static bytes_t s_read_end (reader_t *reader, bytes_t state, size_t members, object_t *object)
{
    bytes_t data = {.data = state.data + 1, .size = (size_t) (reader->at - state.data) - 1};
    if (members > MEMBERS_DATA)
        s_read_ballots (reader, members, object);
    if (!reader->failed && reader->at == reader->end)
        return data;
    object_codec_clear (object);
    return (bytes_t){0};
}

int object_codec_decode (bytes_t state, object_t *object, bytes_t *data)
{
    *data = (bytes_t){0};
    /* A longer input may have too many values, and the generic codec counts them. */
    if (state.size > 0 && state.size <= LIMIT_FRAME_ITEMS) {
        reader_t reader;
        sibling_list_t *list = &object->siblings;
        size_t members = s_read_start (&reader, state, object);
        list->items = s_read_list (&reader, LIMIT_SIBLINGS_COUNT, sizeof (sibling_t), &list->count);
        reader = s_read_siblings (reader, *list);
        *data = s_read_end (&reader, state, members, object);
    }
    return data->size > 0 ? 0 : codec_decode (&object_schema, state, object, NULL);
}

__attribute__ ((flatten)) static reader_t s_skip_siblings (reader_t reader, size_t count)
{
    for (sibling_t unused; count > 0; count--)
        s_read_sibling (&reader, &unused);
    return reader;
}

bytes_t object_codec_outline (bytes_t state, object_t *outline)
{
    reader_t reader;
    size_t members = s_read_start (&reader, state, outline);
    size_t count = s_read_count (&reader, LIMIT_SIBLINGS_COUNT);
    reader = s_skip_siblings (reader, count);
    return s_read_end (&reader, state, members, outline);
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
    if (run->size == LIMIT_PUT_ID_BYTES) /* A constant size needs no call. */
        memcpy (at, run->data, LIMIT_PUT_ID_BYTES);
    else if (run->size > 0)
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
    bool usual = vv->count <= FIXARRAY_MAX && context->ex.count + context->scopes.count == 0 &&
                 (vv->count + 1) * MAX_DOT_BYTES < buffer->capacity - buffer->size;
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
    unsigned members = s_sibling_members (sibling);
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
    size_t max =
        MAX_NUMBERS_BYTES + sibling->put_id.size + sibling->value.size + sibling->field.size;
    if (!valid || max >= buffer->capacity - buffer->size)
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
    const uint64_t tail[] = {object->promise_us, object->promise_id, object->accepted_us,
                             object->accepted_id};
    size_t members = s_object_members (object);
    buffer->data[start] = (uint8_t) (FIXARRAY + members);
    uint8_t numbers[MAX_NUMBERS_BYTES], *at = numbers;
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

static bool s_append_data (const object_t *object, buffer_t *buffer)
{
    const sibling_list_t *siblings = &object->siblings;
    bool fits = siblings->count <= LIMIT_SIBLINGS_COUNT &&
                s_append_context (&object->context, buffer) == 0 &&
                pack_array (buffer, siblings->count) == 0;
    for (size_t i = 0; i < siblings->count && fits; i++)
        fits = s_append_sibling (&siblings->items[i], buffer) == 0;
    return fits;
}

int object_codec_encode (const object_t *object, bytes_t data, buffer_t *buffer)
{
    size_t before = buffer->size;
    /* A buffer that grew for the proposal would copy the data once more. */
    bool failed = (object->proposal.size > 0 &&
                   buffer_reserve (buffer, data.size + object->proposal.size) != 0) ||
                  pack_array (buffer, MEMBERS_DATA) != 0 ||
                  (data.size > 0 ? buffer_append (buffer, data.data, data.size) != 0
                                 : !s_append_data (object, buffer)) ||
                  (ballot_any (object) && s_append_ballots (object, before, buffer) != 0);
    if (failed)
        buffer->size = before;
    return failed ? -1 : 0;
}

/* ---- compare ---- */

/*  Returns where the encoding of a sibling begins, or for `index` = count the end of `data`. */
static const uint8_t *s_start_of (const sibling_list_t *siblings, size_t index, bytes_t data)
{
    if (index == siblings->count)
        return data.data + data.size;
    const sibling_t *sibling = &siblings->items[index];
    uint8_t head[MAX_NUMBERS_BYTES];
    const uint8_t *end = s_write_size (s_write_dot (head + 1, sibling->dot), sibling->put_id.size);
    return sibling->put_id.data - (end - head);
}

/*  Skips the siblings from `first` on that the reader has in the same bytes, `max` at most.
 *  Returns their number. Both sides are at the start of a sibling, so equal bytes decode alike. */
static size_t s_skip_common (reader_t *reader, size_t max, const sibling_list_t *siblings,
                             size_t first, bytes_t data)
{
    const uint8_t *from = s_start_of (siblings, first, data);
    size_t common = patch_common (bytes_view (from, (size_t) (data.data + data.size - from)),
                                  bytes_view (reader->at, (size_t) (reader->end - reader->at)));
    size_t low = 0, high = MIN_OF (max, siblings->count - first);
    high = MIN_OF (high, common / MIN_SIBLING_BYTES);
    while (low < high) {
        size_t middle = (low + high + 1) / 2;
        if (s_start_of (siblings, first + middle, data) <= from + common)
            low = middle;
        else
            high = middle - 1;
    }
    reader->at += s_start_of (siblings, first + low, data) - from;
    return low;
}

static sibling_t *s_push (sibling_list_t *list)
{
    list->items = memory_grow (list->items, list->count, sizeof *list->items);
    return &list->items[list->count++];
}

bytes_t object_codec_compare (bytes_t former, const object_t *object, bytes_t data, object_t *rest,
                              sibling_list_t *fresh)
{
    const sibling_list_t *siblings = &object->siblings;
    reader_t reader;
    size_t members = s_read_start (&reader, former, rest), next = 0;
    s_require (&reader, context_valid (&rest->context) &&
                            context_includes (&object->context, &rest->context));
    *fresh = (sibling_list_t){0};
    for (size_t left = s_read_count (&reader, LIMIT_SIBLINGS_COUNT); left > 0 && !reader.failed;) {
        size_t common = s_skip_common (&reader, left, siblings, next, data);
        next += common;
        left -= common;
        if (left == 0)
            break;
        sibling_t *differing = s_push (&rest->siblings);
        s_read_sibling (&reader, differing);
        left--;
        /* If only new siblings have ended the run, both lists get this one. */
        while (next < siblings->count &&
               context_compare_dots (siblings->items[next].dot, differing->dot) <= 0)
            *s_push (fresh) = siblings->items[next++];
    }
    bytes_t former_data = s_read_end (&reader, former, members, rest);
    while (next < siblings->count && former_data.size > 0)
        *s_push (fresh) = siblings->items[next++];
    return former_data;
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
