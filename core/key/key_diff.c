/*  key_diff.c - see key_diff.h. */
#include "key_diff.h"

#include <stdlib.h>

#include "core/hash.h"
#include "object_codec.h"
#include "messages/memory.h"

constexpr uint64_t HASHED_MIN_BYTES = 64; /* A shorter value is not worth its item in an outline. */
#define EXPIRY_PART 1u
constexpr uint64_t HASH_BYTES = 8;
constexpr uint64_t NUMBER_BYTES = 4;

typedef struct key_outline_item item_t;

/*  This is a decoded diff, or a state in the same form. It points into the encoded bytes. */
typedef struct {
    uint32_t check;  /* the lower half of the new state's hash */
    item_t *removed; /* the parts that have gone */
    size_t removed_count;
    object_t object; /* the new context, and the versions of the changed parts */
    bool *hashed;    /* by version: it has the hash of a value in place of that value */
} diff_t;

/* ---- sets of hashes ---- */

static int s_by_name (const void *a, const void *b)
{
    const item_t *one = a, *other = b;
    return (one->name > other->name) - (one->name < other->name);
}

/*  Sorts the items, and adds up those of one name. Returns how many are left. */
static size_t s_sort (item_t *items, size_t count)
{
    size_t kept = 0;
    qsort (items, count, sizeof *items, s_by_name);
    for (size_t i = 0; i < count; i++)
        if (kept > 0 && items[kept - 1].name == items[i].name)
            items[kept - 1].digest += items[i].digest;
        else
            items[kept++] = items[i];
    return kept;
}

static const item_t *s_find (const item_t *items, size_t count, uint64_t name)
{
    return bsearch (&(item_t){.name = name}, items, count, sizeof *items, s_by_name);
}

static uint64_t s_part (const sibling_t *version)
{
    return sibling_is (version, KIND_EXPIRY) ? EXPIRY_PART : hash_bytes (version->field);
}

/*  The hash is inverted, because a value may equal the name of a field. */
static uint64_t s_value_name (bytes_t value)
{
    return ~hash_bytes (value);
}

key_outline_t *key_diff_outline (const object_t *object)
{
    key_outline_t *self =
        memory_new (1, sizeof *self + 2 * object->siblings.count * sizeof (item_t));
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *version = &object->siblings.items[i];
        const uint64_t words[] = {s_value_name (version->value),
                                  hash_bytes (version->put_id),
                                  version->dot.actor,
                                  version->dot.counter,
                                  version->hlc,
                                  version->flags,
                                  version->ends,
                                  version->note};
        self->items[self->count++] =
            (item_t){s_part (version), hash_bytes (bytes_view (words, sizeof words))};
        if (version->value.size >= HASHED_MIN_BYTES)
            self->items[self->count++] = (item_t){.name = words[0]};
    }
    self->count = s_sort (self->items, self->count);
    return memory_resize (self, 1, sizeof *self + self->count * sizeof (item_t));
}

/* ---- bytes ---- */

/*  Returns an empty diff with room for so many removed parts and versions. */
static diff_t s_new (size_t removed, size_t versions)
{
    return (diff_t){.removed = memory_new (removed, sizeof (item_t)),
                    .object.siblings.items = memory_new (versions, sizeof (sibling_t)),
                    .hashed = memory_new (versions, sizeof (bool))};
}

static void s_clear (diff_t *self)
{
    free (self->removed);
    free (self->hashed);
    object_clear (&self->object);
}

static void s_add (diff_t *self, const sibling_t *version, bool hashed)
{
    self->hashed[self->object.siblings.count] = hashed;
    self->object.siblings.items[self->object.siblings.count++] = object_lend (version);
}

static void s_append_number (buffer_t *buffer, uint64_t number, size_t width)
{
    uint8_t bytes[HASH_BYTES];
    bytes_write_number (bytes, number, width);
    buffer_append (buffer, bytes, width);
}

static bytes_t s_encode (const diff_t *self)
{
    size_t hashed = 0;
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_STATE_BYTES);
    s_append_number (&buffer, self->check, NUMBER_BYTES);
    s_append_number (&buffer, self->removed_count, NUMBER_BYTES);
    for (size_t i = 0; i < self->removed_count; i++)
        s_append_number (&buffer, self->removed[i].name, HASH_BYTES);
    for (size_t i = 0; i < self->object.siblings.count; i++)
        hashed += self->hashed[i];
    s_append_number (&buffer, hashed, NUMBER_BYTES);
    for (size_t i = 0; i < self->object.siblings.count; i++)
        if (self->hashed[i])
            s_append_number (&buffer, i, NUMBER_BYTES);
    bool fits =
        object_codec_encode (&self->object, (bytes_t){0}, &buffer) == 0 && !buffer.overflowed;
    bytes_t bytes = bytes_copy (buffer.data, fits ? buffer.size : 0);
    buffer_clear (&buffer);
    return bytes;
}

/*  Cuts a list of numbers off `rest`, behind their count. Returns false if it is too short. */
static bool s_cut_list (bytes_t *rest, size_t width, bytes_t *list)
{
    if (rest->size < NUMBER_BYTES)
        return false;
    uint64_t size = bytes_read_number (rest->data, NUMBER_BYTES) * width;
    if (size > rest->size - NUMBER_BYTES)
        return false;
    *list = bytes_view (rest->data + NUMBER_BYTES, size);
    *rest = bytes_view (rest->data + NUMBER_BYTES + size, rest->size - NUMBER_BYTES - size);
    return true;
}

/*  Returns false if the diff is malformed. The caller clears `self` in any case. */
static bool s_decode (bytes_t bytes, diff_t *self)
{
    *self = (diff_t){0};
    if (bytes.size < NUMBER_BYTES)
        return false;
    self->check = (uint32_t) bytes_read_number (bytes.data, NUMBER_BYTES);
    bytes_t rest = bytes_view (bytes.data + NUMBER_BYTES, bytes.size - NUMBER_BYTES);
    bytes_t removed, hashed;
    if (!s_cut_list (&rest, HASH_BYTES, &removed) || !s_cut_list (&rest, NUMBER_BYTES, &hashed) ||
        object_codec_decode (rest, &self->object, &(bytes_t){0}) != 0 ||
        !context_valid (&self->object.context))
        return false;
    const sibling_list_t *versions = &self->object.siblings;
    self->removed = memory_new (removed.size / HASH_BYTES, sizeof (item_t));
    for (size_t at = 0; at < removed.size; at += HASH_BYTES)
        self->removed[self->removed_count++].name =
            bytes_read_number (removed.data + at, HASH_BYTES);
    self->hashed = memory_new (versions->count, sizeof (bool));
    for (size_t at = 0; at < hashed.size; at += NUMBER_BYTES) {
        uint64_t index = bytes_read_number (hashed.data + at, NUMBER_BYTES);
        if (index >= versions->count || versions->items[index].value.size != HASH_BYTES)
            return false;
        self->hashed[index] = true;
    }
    return true;
}

/* ---- making a diff ---- */

bytes_t key_diff_make (const key_outline_t *before, key_outline_t *after, const object_t *object,
                       bytes_t state)
{
    diff_t diff = s_new (before->count, object->siblings.count);
    uint8_t *hashes = memory_new (object->siblings.count, HASH_BYTES);
    diff.check = (uint32_t) hash_bytes (state);
    codec_copy (&context_schema, &object->context, &diff.object.context);
    for (const item_t *item = before->items; item < before->items + before->count; item++)
        if (item->digest != 0 && !s_find (after->items, after->count, item->name))
            diff.removed[diff.removed_count++] = *item;
    for (size_t i = 0; i < object->siblings.count; i++) {
        sibling_t version = object_lend (&object->siblings.items[i]);
        uint64_t part = s_part (&version);
        const item_t *old = s_find (before->items, before->count, part);
        if (old && old->digest == s_find (after->items, after->count, part)->digest)
            continue;
        uint64_t name = s_value_name (version.value);
        bool known =
            version.value.size >= HASHED_MIN_BYTES && s_find (before->items, before->count, name);
        if (known) {
            bytes_write_number (hashes + i * HASH_BYTES, name, HASH_BYTES);
            version.value = bytes_view (hashes + i * HASH_BYTES, HASH_BYTES);
        }
        s_add (&diff, &version, known);
    }
    /* A join keeps each removed name, so that of a queue would grow without end. */
    after->removed = before->removed + diff.removed_count;
    bytes_t bytes = after->removed <= LIMIT_FIELDS_COUNT ? s_encode (&diff) : bytes_view (NULL, 0);
    s_clear (&diff);
    free (hashes);
    return bytes;
}

/* ---- using a diff ---- */

/*  Replaces each hash in `newer` by its value, if `older` has that. */
static void s_fill_values (const diff_t *older, diff_t *newer)
{
    const sibling_list_t *known = &older->object.siblings;
    item_t *values = memory_new (known->count, sizeof *values); /* `digest` is an index. */
    size_t count = 0;
    for (size_t i = 0; i < known->count; i++)
        if (known->items[i].value.size >= HASHED_MIN_BYTES)
            values[count++] = (item_t){s_value_name (known->items[i].value), i};
    qsort (values, count, sizeof *values, s_by_name);
    for (size_t i = 0; i < newer->object.siblings.count; i++) {
        bytes_t *value = &newer->object.siblings.items[i].value;
        const item_t *found =
            newer->hashed[i] ? s_find (values, count, bytes_read_number (value->data, HASH_BYTES))
                             : NULL;
        if (found) {
            *value = bytes_lend (known->items[found->digest].value);
            newer->hashed[i] = false;
        }
    }
    free (values);
}

/*  Removes the parts that still lack a value, so that their older versions stay. */
static void s_drop_unfilled (diff_t *self)
{
    sibling_list_t *versions = &self->object.siblings;
    item_t *parts = memory_new (versions->count, sizeof *parts);
    size_t count = 0, all = versions->count;
    for (size_t i = 0; i < all; i++)
        if (self->hashed[i])
            parts[count++].name = s_part (&versions->items[i]);
    count = s_sort (parts, count);
    versions->count = 0;
    for (size_t i = 0; i < all; i++)
        if (!s_find (parts, count, s_part (&versions->items[i])))
            s_add (self, &versions->items[i], false);
    free (parts);
}

/*  Returns the versions of `newer`, and those of `older` whose parts it leaves alone. The result
 *  has no context yet. */
static diff_t s_join (const diff_t *older, const diff_t *newer)
{
    const sibling_list_t *old = &older->object.siblings, *new = &newer->object.siblings;
    diff_t result = s_new (older->removed_count + newer->removed_count, old->count + new->count);
    item_t *replaced = memory_new (newer->removed_count + new->count, sizeof *replaced);
    size_t count = 0, next = 0;
    for (size_t i = 0; i < older->removed_count; i++)
        result.removed[result.removed_count++] = older->removed[i];
    for (size_t i = 0; i < newer->removed_count; i++)
        result.removed[result.removed_count++] = replaced[count++] = newer->removed[i];
    result.removed_count = s_sort (result.removed, result.removed_count);
    for (size_t i = 0; i < new->count; i++)
        replaced[count++].name = s_part (&new->items[i]);
    count = s_sort (replaced, count);
    for (size_t i = 0; i <= old->count; i++) { /* Both lists are in the order of their dots. */
        for (;
             next < new->count && (i == old->count || context_compare_dots (new->items[next].dot,
                                                                            old->items[i].dot) < 0);
             next++)
            s_add (&result, &new->items[next], newer->hashed[next]);
        if (i < old->count && !s_find (replaced, count, s_part (&old->items[i])))
            s_add (&result, &old->items[i], older->hashed[i]);
    }
    free (replaced);
    result.check = newer->check;
    return result;
}

bytes_t key_diff_join (bytes_t older, bytes_t newer)
{
    diff_t first, second = {0};
    bytes_t bytes = {0};
    if (s_decode (older, &first) && s_decode (newer, &second)) {
        s_fill_values (&first, &second);
        diff_t both = s_join (&first, &second);
        codec_copy (&context_schema, &second.object.context, &both.object.context);
        bytes = s_encode (&both);
        s_clear (&both);
    }
    s_clear (&first);
    s_clear (&second);
    return bytes;
}

/*  Returns the encoding of a valid state, or nothing. */
static bytes_t s_encode_state (const object_t *object)
{
    object_t decoded;
    bytes_t state = object_fits (object) ? object_encode (object) : bytes_view (NULL, 0);
    if (object_decode (state, &decoded) != 0)
        bytes_clear (&state);
    object_clear (&decoded);
    return state;
}

bool key_diff_apply (bytes_t base, bytes_t diff, bytes_t *state)
{
    diff_t old = {0}, change;
    bool exact = false;
    *state = bytes_view (NULL, 0);
    if (s_decode (diff, &change) && object_decode (base, &old.object) == 0) {
        old.hashed = memory_new (old.object.siblings.count, sizeof (bool));
        s_fill_values (&old, &change);
        s_drop_unfilled (&change);
        diff_t new = s_join (&old, &change);
        codec_copy (&context_schema, &change.object.context, &new.object.context);
        *state = s_encode_state (&new.object);
        exact = state->size > 0 && (uint32_t) hash_bytes (*state) == change.check;
        if (state->size == 0) { /* The new context may have forgotten a version that has stayed. */
            codec_clear (&context_schema, &new.object.context);
            context_join (&old.object.context, &change.object.context, &new.object.context);
            *state = s_encode_state (&new.object);
        }
        if (object_live (&new.object) == 0 && !exact)
            bytes_clear (state);
        s_clear (&new);
    }
    if (state->size == 0)
        *state = bytes_copy (base.data, base.size);
    s_clear (&old);
    s_clear (&change);
    return exact;
}
