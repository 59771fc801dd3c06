/*  codec_decode.c - decodes untrusted bytes into a record, by its schema.
 *
 *  skim_check bounds the input. A reader then takes the values in order, and checks each against
 *  the schema. The item starts zeroed, so it can be cleared after a failure at any point. Client
 *  requests may have any fields, so they are read as a tree.
 */
#include "codec.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "codec_parts.h"
#include "memory.h"
#include "skim.h"
#include "token.h"

typedef struct {
    bytes_t input;
    size_t offset; /* of the value that is looked at */
} reader_t;

static const char *s_read_record (reader_t *reader, const schema_t *schema, void *item);

/*  Takes the next value; of an array or a map only the head. */
static msgpack_object s_take (reader_t *reader)
{
    msgpack_object value = {.via.str = {0}};
    reader->offset += token_read (reader->input, reader->offset, &value);
    return value;
}

/* ---- the tree ---- */

/*  Returns room for the `count` values of the container whose head was just taken. */
static msgpack_object *s_tree_room (tree_t *self, reader_t reader, size_t count)
{
    if (count > self->left) { /* once, because all remaining values then fit */
        for (self->left = 0; reader.offset < reader.input.size; self->left++)
            s_take (&reader);
        self->next = self->more = memory_resize (NULL, self->left, sizeof *self->more);
    }
    self->left -= count;
    self->next += count;
    return self->next - count;
}

/*  Reads `count` values with their contents. skim_check has bounded the depth. */
__attribute__ ((flatten)) static void s_tree_read (tree_t *self, reader_t *reader,
                                                   msgpack_object *values, size_t count)
{
    static_assert (sizeof (msgpack_object_kv) == 2 * sizeof (msgpack_object), "a pair");
    for (msgpack_object *value = values; value < values + count; value++) {
        reader->offset += token_read (reader->input, reader->offset, value);
        bool map = value->type == MSGPACK_OBJECT_MAP;
        if (!map && value->type != MSGPACK_OBJECT_ARRAY)
            continue;
        size_t inside = map ? 2 * (size_t) value->via.map.size : value->via.array.size;
        msgpack_object *items = s_tree_room (self, *reader, inside);
        if (map)
            value->via.map.ptr = (msgpack_object_kv *) items;
        else
            value->via.array.ptr = items;
        s_tree_read (self, reader, items, inside);
    }
}

const char *codec_tree (tree_t *self, bytes_t input, size_t items)
{
    const char *wrong = skim_check (input, LIMIT_NESTING_DEPTH, items);
    if (wrong != NULL)
        return wrong;
    self->more = NULL;
    self->next = self->few;
    self->left = TREE_FEW_COUNT;
    s_tree_read (self, &(reader_t){.input = input}, &self->root, 1);
    return NULL;
}

void codec_tree_clear (tree_t *self)
{
    free (self->more);
}

/* ---- single values ---- */

static const char *s_value_number (const field_t *field, const msgpack_object *value, void *member)
{
    if (value->type != MSGPACK_OBJECT_POSITIVE_INTEGER)
        return "an integer of 0 or more is needed";
    uint64_t number = value->via.u64;
    if (number < field->min || number > field->max)
        return "a number is out of range";
    if (field->kind == KIND_U8)
        *(uint8_t *) member = (uint8_t) number;
    else if (field->kind == KIND_U16)
        *(uint16_t *) member = (uint16_t) number;
    else if (field->kind == KIND_U32)
        *(uint32_t *) member = (uint32_t) number;
    else
        *(uint64_t *) member = number;
    return NULL;
}

static const char *s_value_signed (const field_t *field, const msgpack_object *value,
                                   int64_t *member)
{
    bool negative = value->type == MSGPACK_OBJECT_NEGATIVE_INTEGER;
    if (!negative && value->type != MSGPACK_OBJECT_POSITIVE_INTEGER)
        return "an integer is needed";
    if ((negative ? -value->via.u64 : value->via.u64) > field->max)
        return "a number is out of range";
    *member = value->via.i64;
    return NULL;
}

static const char *s_value_double (const msgpack_object *value, double *member)
{
    if (value->type == MSGPACK_OBJECT_POSITIVE_INTEGER)
        *member = (double) value->via.u64;
    else if (value->type == MSGPACK_OBJECT_NEGATIVE_INTEGER)
        *member = (double) value->via.i64;
    else if (value->type == MSGPACK_OBJECT_FLOAT32 || value->type == MSGPACK_OBJECT_FLOAT64)
        *member = value->via.f64;
    else
        return "a number is needed";
    return isfinite (*member) ? NULL : "a finite number is needed";
}

static const char *s_value_run (const field_t *field, const msgpack_object *value, bytes_t *member)
{
    bool is_str = value->type == MSGPACK_OBJECT_STR && field->kind != KIND_BIN;
    bool is_bin = value->type == MSGPACK_OBJECT_BIN && field->kind != KIND_TEXT;
    if (!is_str && !is_bin)
        return "a str or bin has the wrong type";
    bytes_t run = is_str ? bytes_view (value->via.str.ptr, value->via.str.size)
                         : bytes_view (value->via.bin.ptr, value->via.bin.size);
    if (run.size < field->min || run.size > field->max)
        return "a str or bin is too short or too long";
    *member = run;
    return NULL;
}

const char *codec_value (const field_t *field, const msgpack_object *value, void *member)
{
    switch (field->kind) {
    case KIND_U8:
    case KIND_U16:
    case KIND_U32:
    case KIND_U64: return s_value_number (field, value, member);
    case KIND_I64: return s_value_signed (field, value, member);
    case KIND_F64: return s_value_double (value, member);
    case KIND_BIN:
    case KIND_DATA:
    case KIND_TEXT: return s_value_run (field, value, member);
    case KIND_BOOL:
        if (value->type != MSGPACK_OBJECT_BOOLEAN)
            return "a bool is needed";
        *(bool *) member = value->via.boolean;
        return NULL;
    case KIND_RAW:
    case KIND_LIST:
    case KIND_RECORD: break;
    }
    assert (false);
    return "it cannot be read alone";
}

/* ---- records ---- */

static void s_skip (reader_t *reader)
{
    reader->offset += skim_value (reader->input, reader->offset);
}

static const char *s_read_raw (reader_t *reader, const field_t *field, bytes_t *member)
{
    size_t size = skim_value (reader->input, reader->offset);
    if (size < field->min || size > field->max)
        return "a value is too short or too long";
    *member = bytes_view (reader->input.data + reader->offset, size);
    reader->offset += size;
    return NULL;
}

/*  Whether an array may end before this field, as records of an older version do. The field is then
 *  0 or empty. */
static bool s_may_lack (const field_t *field)
{
    return field->min == 0 && field->kind != KIND_RECORD;
}

/*  The fewest bytes that a record can be encoded in. */
static size_t s_min_bytes (const schema_t *schema)
{
    if (schema->shape == SHAPE_MAP)
        return 1;
    size_t bytes = schema->shape == SHAPE_ARRAY ? 1 : 0;
    size_t count = schema->count;
    while (schema->shape == SHAPE_ARRAY && count > 0 && s_may_lack (&schema->fields[count - 1]))
        count--;
    for (size_t i = 0; i < count; i++) {
        const field_t *field = &schema->fields[i];
        if (field->kind == KIND_RECORD)
            bytes += s_min_bytes (field->schema);
        else if (field->kind == KIND_BIN || field->kind == KIND_DATA || field->kind == KIND_TEXT)
            bytes += 1 + (size_t) field->min;
        else
            bytes += 1;
    }
    return bytes;
}

static const char *s_read_list (reader_t *reader, const field_t *field, void *member)
{
    size_t left = reader->input.size - reader->offset;
    const msgpack_object head = s_take (reader);
    if (head.type != MSGPACK_OBJECT_ARRAY)
        return "an array is needed";
    list_t list = {.count = head.via.array.size};
    if (list.count == 0)
        return NULL;
    if (list.count > field->max)
        return "a list is too long";
    if (list.count * s_min_bytes (field->schema) > left)
        return "a list is shorter than its declared length";
    list.items = memory_new (list.count, field->schema->size);
    memcpy (member, &list, sizeof list); /* codec_clear frees it after any failure */
    const char *wrong = NULL;
    for (size_t i = 0; wrong == NULL && i < list.count; i++)
        wrong = s_read_record (reader, field->schema, codec_list_item (field->schema, list, i));
    return wrong;
}

/*  Without calls the value stays in registers. */
__attribute__ ((flatten)) static const char *s_read_single (reader_t *reader, const field_t *field,
                                                            void *member)
{
    const msgpack_object value = s_take (reader);
    return codec_value (field, &value, member);
}

/*  Reads one field and moves on to the value behind it. */
static inline const char *s_read_field (reader_t *reader, const field_t *field, void *member)
{
    if (field->kind == KIND_RAW)
        return s_read_raw (reader, field, member);
    if (field->kind == KIND_LIST)
        return s_read_list (reader, field, member);
    if (field->kind == KIND_RECORD)
        return s_read_record (reader, field->schema, member);
    return s_read_single (reader, field, member);
}

static const char *s_read_array (reader_t *reader, const schema_t *schema, void *item)
{
    const msgpack_object head = s_take (reader);
    if (head.type != MSGPACK_OBJECT_ARRAY)
        return "a record is not an array";
    for (size_t i = 0; i < schema->count; i++) {
        const field_t *field = &schema->fields[i];
        if (i >= head.via.array.size) {
            if (!s_may_lack (field))
                return "a record lacks fields";
            continue;
        }
        const char *wrong = s_read_field (reader, field, codec_member (field, item));
        if (wrong != NULL)
            return wrong;
    }
    /* Skips the fields that a newer version has appended. */
    for (size_t i = schema->count; i < head.via.array.size; i++)
        s_skip (reader);
    return NULL;
}

/*  Finds the field of that name, or the FLAT record that has it. The search begins at `*index`. */
static const field_t *s_find (const schema_t *schema, msgpack_object_str name, size_t *index)
{
    const field_t *field = codec_field_from (schema, name.ptr, name.size, *index, index);
    if (field != NULL)
        return field;
    for (*index = 0; *index < schema->count; ++*index) {
        field = &schema->fields[*index];
        if (codec_is_flat (field) && codec_field (field->schema, name.ptr, name.size, NULL) != NULL)
            return field;
    }
    return NULL;
}

/*  Reads the value that follows a name in a map. `*index` moves from the last field to this one. */
static const char *s_read_named (reader_t *reader, const schema_t *schema, msgpack_object_str name,
                                 void *item, size_t *index)
{
    const field_t *field = s_find (schema, name, index);
    if (field == NULL) {
        s_skip (reader);
        return NULL;
    }
    bool repeated = codec_has (schema, item, *index);
    codec_mark (item, *index);
    if (codec_is_flat (field))
        return s_read_named (reader, field->schema, name, codec_member (field, item), &(size_t){0});
    return repeated ? "a field is given twice"
                    : s_read_field (reader, field, codec_member (field, item));
}

static const char *s_read_map (reader_t *reader, const schema_t *schema, void *item)
{
    const msgpack_object head = s_take (reader);
    if (head.type != MSGPACK_OBJECT_MAP)
        return "a record is not a map";
    for (size_t i = 0, index = 0; i < head.via.map.size; i++) {
        const msgpack_object name = s_take (reader);
        if (name.type != MSGPACK_OBJECT_STR)
            return "a field's name is not a str";
        const char *wrong = s_read_named (reader, schema, name.via.str, item, &index);
        if (wrong != NULL)
            return wrong;
    }
    return NULL;
}

static const char *s_read_record (reader_t *reader, const schema_t *schema, void *item)
{
    switch (schema->shape) {
    case SHAPE_ARRAY: return s_read_array (reader, schema, item);
    case SHAPE_MAP: return s_read_map (reader, schema, item);
    case SHAPE_BARE: break;
    }
    return s_read_field (reader, schema->fields, codec_member (schema->fields, item));
}

int codec_decode (const schema_t *schema, bytes_t input, void *item, const char **why)
{
    memset (item, 0, schema->size);
    const char *wrong = skim_check (input, LIMIT_NESTING_DEPTH, LIMIT_FRAME_ITEMS);
    if (wrong == NULL) {
        reader_t reader = {.input = input};
        wrong = s_read_record (&reader, schema, item);
        assert (wrong != NULL || reader.offset == input.size); /* both walks saw the same values */
    }
    if (wrong != NULL)
        codec_clear (schema, item);
    if (why != NULL)
        *why = wrong;
    return wrong == NULL ? 0 : -1;
}

void codec_decode_or_empty (const schema_t *schema, bytes_t input, void *item)
{
    (void) codec_decode (schema, input, item, NULL); /* A failure zeroes the item. */
}

bytes_t codec_unknown_field (const schema_t *schema, bytes_t input)
{
    tree_t tree;
    bytes_t name = {0};
    if (codec_tree (&tree, input, LIMIT_FRAME_ITEMS) != NULL)
        return name;
    const msgpack_object_map *map = &tree.root.via.map;
    for (size_t i = 0; tree.root.type == MSGPACK_OBJECT_MAP && i < map->size; i++) {
        const msgpack_object_str *key = &map->ptr[i].key.via.str;
        size_t index = 0;
        if (s_find (schema, *key, &index) == NULL)
            name = bytes_view (key->ptr, key->size);
    }
    codec_tree_clear (&tree);
    return name;
}
