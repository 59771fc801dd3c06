/*  codec_encode.c - encodes a record as MessagePack, by its schema.
 *
 *  It writes nothing that codec_decode would refuse. So a field out of bounds fails at its source,
 *  and not at the node that reads it.
 */
#include "codec.h"

#include <math.h>

#include "codec_parts.h"
#include "pack.h"

static int s_encode_record (const schema_t *schema, const void *item, buffer_t *buffer);

static bool s_within (const field_t *field, uint64_t number)
{
    return number >= field->min && number <= field->max;
}

static int s_encode_run (const field_t *field, bytes_t run, buffer_t *buffer)
{
    if (!s_within (field, run.size) || run.size > UINT32_MAX)
        return -1;
    if (field->kind != KIND_RAW)
        return field->kind == KIND_TEXT ? pack_text (buffer, run) : pack_bin (buffer, run);
    bytes_t raw = codec_raw (run);
    return buffer_append (buffer, raw.data, raw.size);
}

static int s_encode_double (double number, buffer_t *buffer)
{
    return isfinite (number) ? pack_double (buffer, number) : -1;
}

static int s_encode_signed (const field_t *field, int64_t number, buffer_t *buffer)
{
    uint64_t size = number < 0 ? -(uint64_t) number : (uint64_t) number;
    return size <= field->max ? pack_int (buffer, number) : -1;
}

static int s_encode_list (const field_t *field, list_t list, buffer_t *buffer)
{
    if (!s_within (field, list.count) || pack_array (buffer, list.count) != 0)
        return -1;
    for (size_t i = 0; i < list.count; i++)
        if (s_encode_record (field->schema, codec_list_item (field->schema, list, i), buffer) != 0)
            return -1;
    return 0;
}

static int s_encode_field (const field_t *field, const void *member, buffer_t *buffer)
{
    switch (field->kind) {
    case KIND_BIN:
    case KIND_DATA:
    case KIND_TEXT:
    case KIND_RAW: return s_encode_run (field, *(const bytes_t *) member, buffer);
    case KIND_RECORD: return s_encode_record (field->schema, member, buffer);
    case KIND_LIST: return s_encode_list (field, codec_list (member), buffer);
    case KIND_F64: return s_encode_double (*(const double *) member, buffer);
    case KIND_I64: return s_encode_signed (field, *(const int64_t *) member, buffer);
    case KIND_BOOL: return pack_bool (buffer, *(const bool *) member);
    case KIND_U8:
    case KIND_U16:
    case KIND_U32:
    case KIND_U64: break;
    }
    uint64_t number = codec_number (field, member);
    return s_within (field, number) ? pack_uint (buffer, number) : -1;
}

static int s_encode_fields (const schema_t *schema, const void *item, size_t count,
                            buffer_t *buffer)
{
    for (const field_t *field = schema->fields; field < schema->fields + count; field++)
        if (s_encode_field (field, codec_member (field, item), buffer) != 0)
            return -1;
    return 0;
}

/*  Returns the bits of the 64 fields from `first` on. The loops visit only the set bits, because a
 *  request uses few of its many fields. */
static uint64_t s_has (const schema_t *schema, const void *item, size_t first)
{
    size_t left = schema->count - first;
    uint64_t has = ((const uint64_t *) item)[first / 64];
    return left < 64 ? has & (((uint64_t) 1 << left) - 1) : has;
}

static size_t s_count_pairs (const schema_t *schema, const void *item)
{
    size_t count = 0;
    for (size_t first = 0; first < schema->count; first += 64)
        for (uint64_t has = s_has (schema, item, first); has != 0; has &= has - 1) {
            const field_t *field = schema->fields + first + __builtin_ctzll (has);
            count += codec_is_flat (field)
                         ? s_count_pairs (field->schema, codec_member (field, item))
                         : 1;
        }
    return count;
}

static int s_encode_pairs (const schema_t *schema, const void *item, buffer_t *buffer)
{
    for (size_t first = 0; first < schema->count; first += 64)
        for (uint64_t has = s_has (schema, item, first); has != 0; has &= has - 1) {
            const field_t *field = schema->fields + first + __builtin_ctzll (has);
            const void *member = codec_member (field, item);
            if (codec_is_flat (field)) {
                if (s_encode_pairs (field->schema, member, buffer) != 0)
                    return -1;
            } else if (pack_text (buffer, bytes_view (field->name, field->name_size)) != 0 ||
                       s_encode_field (field, member, buffer) != 0)
                return -1;
        }
    return 0;
}

static int s_encode_map (const schema_t *schema, const void *item, buffer_t *buffer)
{
    if (pack_map (buffer, s_count_pairs (schema, item)) != 0)
        return -1;
    return s_encode_pairs (schema, item, buffer);
}

/*  Whether a field of a tail is 0 or empty. */
static bool s_is_empty (const field_t *field, const void *member)
{
    switch (field->kind) {
    case KIND_BIN:
    case KIND_DATA:
    case KIND_TEXT:
    case KIND_RAW: return ((const bytes_t *) member)->size == 0;
    case KIND_LIST: return codec_list (member).count == 0;
    case KIND_F64: return *(const double *) member == 0;
    case KIND_RECORD: return false;
    case KIND_BOOL:
    case KIND_U8:
    case KIND_U16:
    case KIND_U32:
    case KIND_U64:
    case KIND_I64: break;
    }
    return codec_number (field, member) == 0;
}

/*  How many fields an ARRAY record is written with. */
static size_t s_length (const schema_t *schema, const void *item)
{
    size_t count = schema->count, min = schema->count - schema->tail;
    while (count > min &&
           s_is_empty (&schema->fields[count - 1], codec_member (&schema->fields[count - 1], item)))
        count--;
    return count;
}

/*  It is flattened, because a call for each field would cost more than the field's bytes. */
__attribute__ ((flatten)) static int s_encode_record (const schema_t *schema, const void *item,
                                                      buffer_t *buffer)
{
    if (schema->shape == SHAPE_MAP)
        return s_encode_map (schema, item, buffer);
    if (schema->shape == SHAPE_BARE)
        return s_encode_fields (schema, item, schema->count, buffer);
    size_t count = s_length (schema, item);
    return pack_array (buffer, count) != 0 ? -1 : s_encode_fields (schema, item, count, buffer);
}

int codec_encode (const schema_t *schema, const void *item, buffer_t *buffer)
{
    size_t before = buffer->size;
    if (s_encode_record (schema, item, buffer) == 0)
        return 0;
    buffer->size = before;
    return -1;
}

bytes_t codec_encode_or_empty (const schema_t *schema, const void *item, size_t max_bytes)
{
    buffer_t buffer;
    buffer_init (&buffer, max_bytes);
    if (codec_encode (schema, item, &buffer) != 0)
        buffer_clear (&buffer);
    return buffer_take (&buffer);
}
