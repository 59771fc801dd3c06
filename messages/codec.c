/*  codec.c - the catalogue's schemas, and the operations without MessagePack: clear, compare, copy,
 *  print. Each walks a record's fields: runs of bytes, lists, records and numbers.
 */
#include "codec.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "codec_parts.h"
#include "memory.h"

constexpr uint64_t PRINT_RUN_BYTES = 32;
#define PRINT_LIST_COUNT 16u

/*  NULL for a number. */
static inline void s_release_run (bytes_t *run)
{
    if (run != NULL && run->owner != NULL) /* most are views, or empty */
        bytes_clear (run);
}

static inline void s_release_list (void (*free_item) (void *), void *items, size_t count,
                                   size_t size)
{
    if (items == NULL)
        return;
    for (size_t i = 0; i < count; i++)
        free_item ((uint8_t *) items + i * size);
    free (items);
}

/* clang-format off */
/*  A row does not name its record, so the record's part of the initializer is passed as a prefix of
 *  the row's macro. `->` is then followed by the expansion of CODEC_ROW_F, which starts with the
 *  member's name. offsetof is written out, because a parenthesis opened here cannot be closed
 *  there. */
#define CODEC_NAME(member) .name = #member, .name_size = sizeof #member - 1
#define CODEC_ROW_F(which, member, low, high)                                 \
    member, CODEC_NAME (member), .kind = KIND_##which, .min = low, .max = high \
    }                                                                             \
    ,
#define CODEC_ROW_L(record, member, high)                                            \
    member, CODEC_NAME (member), .kind = KIND_LIST, .max = high, .schema = &record##_schema \
    }                                                                                    \
    ,
#define CODEC_ROW_R(record, member)                                      \
    member, CODEC_NAME (member), .kind = KIND_RECORD, .schema = &record##_schema \
    }                                                                        \
    ,
/*  Frees all that a record owns, even fields missing from `has`, such as a partly read list. Each
 *  message passes through these functions, so they are compiled and do not walk the schema. */
#define CODEC_FREE_F(which, member, low, high) \
    s_release_run (_Generic (&item->member, bytes_t *: &item->member, default: NULL));
#define CODEC_FREE_L(record, member, high) \
    s_release_list (s_free_##record, item->member.items, item->member.count, sizeof (record##_t));
#define CODEC_FREE_R(record, member) s_free_##record (&item->member);
#define CODEC_FREE(record, form)                                   \
    static void s_free_##record (void *memory)                     \
    {                                                              \
        record##_t *item = memory;                                 \
        (void) item;                                               \
        FIELDS_##record (CODEC_FREE_F, CODEC_FREE_L, CODEC_FREE_R) \
    }
RECORDS (CODEC_FREE)
/*  How many fields the tail has. */
#define CODEC_ONE_F(which, member, low, high) +1
#define CODEC_ONE_L(record, member, high) +1
#define CODEC_ONE_R(record, member) +1
#define CODEC_TAIL_ARRAY(record) 0
#define CODEC_TAIL_BARE(record) 0
#define CODEC_TAIL_MAP(record) 0
#define CODEC_TAIL_FLAT(record) 0
#define CODEC_TAIL_TAILED(record) TAIL_##record (CODEC_ONE_F, CODEC_ONE_L, CODEC_ONE_R)
#define CODEC_FLAT_ARRAY false
#define CODEC_FLAT_BARE false
#define CODEC_FLAT_MAP false
#define CODEC_FLAT_FLAT true
#define CODEC_FLAT_TAILED false
#define CODEC_TABLE(record, form)                \
    static const field_t s_fields_##record[] = {                               \
        FIELDS_##record ({.offset = (size_t) &((record##_t *) 0)->CODEC_ROW_F, \
                         {.offset = (size_t) &((record##_t *) 0)->CODEC_ROW_L, \
                         {.offset = (size_t) &((record##_t *) 0)->CODEC_ROW_R) \
    };                                                                         \
    const schema_t record##_schema = {                                         \
        .name = #record,                                                       \
        .shape = SHAPE_##form,                                                 \
        .size = sizeof (record##_t),                                           \
        .free = s_free_##record,                                               \
        .fields = s_fields_##record,                                           \
        .count = sizeof s_fields_##record / sizeof s_fields_##record[0],       \
        .tail = CODEC_TAIL_##form (record),                                    \
        .flat = CODEC_FLAT_##form,                                             \
    };
RECORDS (CODEC_TABLE)
static_assert (sizeof (request_index_t) <= 64 && sizeof (admin_request_index_t) <= 64,
                "request.c has the fields of an op in one word");
/* clang-format on */

/* ---- parts ---- */

list_t codec_list (const void *member)
{
    list_t list;
    memcpy (&list, member, sizeof list);
    return list;
}

void *codec_list_item (const schema_t *schema, list_t list, size_t index)
{
    return (uint8_t *) list.items + index * schema->size;
}

void *codec_member (const field_t *field, const void *item)
{
    return (uint8_t *) item + field->offset;
}

bool codec_has (const schema_t *schema, const void *item, size_t index)
{
    const uint64_t *words = item; /* the first member of a MAP record */
    return schema->shape != SHAPE_MAP || (words[index / 64] >> index % 64 & 1) != 0;
}

uint64_t codec_number (const field_t *field, const void *member)
{
    if (field->kind == KIND_BOOL)
        return *(const bool *) member ? 1 : 0;
    if (field->kind == KIND_U8)
        return *(const uint8_t *) member;
    if (field->kind == KIND_U16)
        return *(const uint16_t *) member;
    if (field->kind == KIND_U32)
        return *(const uint32_t *) member;
    return *(const uint64_t *) member;
}

bytes_t codec_raw (bytes_t raw)
{
    return raw.size == 0 ? bytes_view ("\xc0", 1) : raw;
}

const field_t *codec_field_from (const schema_t *schema, const char *name, size_t size,
                                 size_t first, size_t *index)
{
    for (size_t left = schema->count, i = first; left > 0; left--, i++) {
        i = i < schema->count ? i : 0;
        const field_t *field = &schema->fields[i];
        if (field->name_size != size || field->name[0] != name[0] ||
            memcmp (field->name, name, size) != 0 || codec_is_flat (field))
            continue;
        if (index != NULL)
            *index = i;
        return field;
    }
    return NULL;
}

const field_t *codec_field (const schema_t *schema, const char *name, size_t size, size_t *index)
{
    return codec_field_from (schema, name, size, 0, index);
}

/* ---- clear ---- */

void codec_clear (const schema_t *schema, void *item)
{
    schema->free (item);
    memset (item, 0, schema->size);
}

/* ---- compare ---- */

static bool s_equal_field (const field_t *field, const void *a, const void *b)
{
    switch (field->kind) {
    case KIND_BIN:
    case KIND_DATA:
    case KIND_TEXT: return bytes_equal (*(const bytes_t *) a, *(const bytes_t *) b);
    case KIND_RAW:
        return bytes_equal (codec_raw (*(const bytes_t *) a), codec_raw (*(const bytes_t *) b));
    case KIND_RECORD: return codec_equal (field->schema, a, b);
    case KIND_LIST: {
        list_t left = codec_list (a);
        list_t right = codec_list (b);
        bool equal = left.count == right.count;
        for (size_t i = 0; equal && i < left.count; i++)
            equal = codec_equal (field->schema, codec_list_item (field->schema, left, i),
                                 codec_list_item (field->schema, right, i));
        return equal;
    }
    case KIND_F64: return memcmp (a, b, sizeof (double)) == 0; /* equal on the wire */
    case KIND_BOOL:
    case KIND_U8:
    case KIND_U16:
    case KIND_U32:
    case KIND_U64:
    case KIND_I64: break;
    }
    return codec_number (field, a) == codec_number (field, b);
}

bool codec_equal (const schema_t *schema, const void *a, const void *b)
{
    for (size_t i = 0; i < schema->count; i++) {
        const field_t *field = &schema->fields[i];
        bool there = codec_has (schema, a, i);
        if (there != codec_has (schema, b, i))
            return false;
        if (there && !s_equal_field (field, codec_member (field, a), codec_member (field, b)))
            return false;
    }
    return true;
}

/* ---- copy ---- */

static void s_copy_field (const field_t *field, const void *from, void *to)
{
    switch (field->kind) {
    case KIND_BIN:
    case KIND_DATA:
    case KIND_TEXT:
    case KIND_RAW: {
        const bytes_t *run = from;
        *(bytes_t *) to = bytes_copy (run->data, run->size);
        break;
    }
    case KIND_RECORD: codec_copy (field->schema, from, to); break;
    case KIND_LIST: {
        list_t source = codec_list (from);
        list_t copy = {.count = source.count};
        if (source.count > 0)
            copy.items = memory_new (source.count, field->schema->size);
        for (size_t i = 0; i < source.count; i++)
            codec_copy (field->schema, codec_list_item (field->schema, source, i),
                        codec_list_item (field->schema, copy, i));
        memcpy (to, &copy, sizeof copy);
        break;
    }
    case KIND_BOOL:
    case KIND_U8:
    case KIND_U16:
    case KIND_U32:
    case KIND_U64:
    case KIND_I64:
    case KIND_F64: break; /* copied with the struct */
    }
}

void codec_copy (const schema_t *schema, const void *from, void *to)
{
    memcpy (to, from, schema->size);
    for (size_t i = 0; i < schema->count; i++) {
        const field_t *field = &schema->fields[i];
        s_copy_field (field, codec_member (field, from), codec_member (field, to));
    }
}

/* ---- print ---- */

static void s_print_run (bytes_t run, buffer_t *buffer)
{
    buffer_print (buffer, "\"");
    for (size_t i = 0; i < run.size && i < PRINT_RUN_BYTES; i++) {
        uint8_t byte = run.data[i];
        bool plain = byte >= 0x20 && byte < 0x7f && byte != '"' && byte != '\\';
        buffer_print (buffer, plain ? "%c" : "\\x%02x", byte);
    }
    buffer_print (buffer, "\"");
    if (run.size > PRINT_RUN_BYTES)
        buffer_print (buffer, "... (%zu bytes)", run.size);
}

static void s_print_list (const schema_t *schema, list_t list, buffer_t *buffer)
{
    buffer_print (buffer, "[");
    for (size_t i = 0; i < list.count && i < PRINT_LIST_COUNT; i++) {
        buffer_print (buffer, i == 0 ? "" : ", ");
        codec_print (schema, codec_list_item (schema, list, i), buffer);
    }
    if (list.count > PRINT_LIST_COUNT)
        buffer_print (buffer, ", ... (%zu items)", list.count);
    buffer_print (buffer, "]");
}

static void s_print_field (const field_t *field, const void *member, buffer_t *buffer)
{
    switch (field->kind) {
    case KIND_BIN:
    case KIND_DATA:
    case KIND_TEXT:
    case KIND_RAW: s_print_run (*(const bytes_t *) member, buffer); break;
    case KIND_RECORD: codec_print (field->schema, member, buffer); break;
    case KIND_LIST: s_print_list (field->schema, codec_list (member), buffer); break;
    case KIND_F64: buffer_print (buffer, "%g", *(const double *) member); break;
    case KIND_BOOL:
        buffer_print (buffer, "%s", codec_number (field, member) != 0 ? "true" : "false");
        break;
    case KIND_U8:
    case KIND_U16:
    case KIND_U32:
    case KIND_U64: buffer_print (buffer, "%" PRIu64, codec_number (field, member)); break;
    case KIND_I64: buffer_print (buffer, "%" PRId64, *(const int64_t *) member); break;
    }
}

static void s_print_fields (const schema_t *schema, const void *item, bool *first, buffer_t *buffer)
{
    for (size_t i = 0; i < schema->count; i++) {
        const field_t *field = &schema->fields[i];
        if (!codec_has (schema, item, i))
            continue;
        if (codec_is_flat (field)) {
            s_print_fields (field->schema, codec_member (field, item), first, buffer);
            continue;
        }
        buffer_print (buffer, "%s%s: ", *first ? "" : ", ", field->name);
        s_print_field (field, codec_member (field, item), buffer);
        *first = false;
    }
}

void codec_print (const schema_t *schema, const void *item, buffer_t *buffer)
{
    bool first = true;
    buffer_print (buffer, "%s {", schema->name);
    s_print_fields (schema, item, &first, buffer);
    buffer_print (buffer, "}");
}
