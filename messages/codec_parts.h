/*  codec_parts.h - internals that the codec's files share with request.c and record_field.c. No
 *  other file includes it.
 */
#ifndef CARTWHEEL_CODEC_PARTS_H
#define CARTWHEEL_CODEC_PARTS_H

#include <msgpack.h>

#include "codec.h"

/*  A list of any record: a pointer and a count. It is accessed by memcpy, because the types
 *  differ. */
typedef struct {
    void *items;
    size_t count;
} list_t;

list_t codec_list (const void *member);
/*  Item number `index` of a list of `schema`. */
void *codec_list_item (const schema_t *schema, list_t list, size_t index);

/*  Where a field of `item` lies. */
void *codec_member (const field_t *field, const void *item);

/*  Whether the field is a FLAT record. */
static inline bool codec_is_flat (const field_t *field)
{
    return field->kind == KIND_RECORD && field->schema->flat;
}

/*  Which fields of a record are there: all of them, or what the `has` of a MAP record says. */
bool codec_has (const schema_t *schema, const void *item, size_t index);

/*  The member as a number; its kind is BOOL or U8 to I64. */
uint64_t codec_number (const field_t *field, const void *member);

/*  A RAW value as it is on the wire: nil when it is empty. */
bytes_t codec_raw (bytes_t raw);

#define TREE_FEW_COUNT 32u /* Most requests have no more names and values. */

/*  The values of bytes that skim_check has passed, as msgpack-c's objects. It must not be moved. */
typedef struct {
    msgpack_object root; /* its runs of bytes point into the input */
    msgpack_object few[TREE_FEW_COUNT];
    msgpack_object *more; /* on the heap, if `few` is too small */
    msgpack_object *next; /* the first free object in `few` or `more` */
    size_t left;          /* the number of free objects from `next` on */
} tree_t;

/*  NULL, or what is wrong with the input; then there is nothing to clear. */
const char *codec_tree (tree_t *self, bytes_t input, size_t items);
void codec_tree_clear (tree_t *self);

/*  The value of any kind but RAW, LIST and RECORD into the member. NULL, or what is wrong. */
const char *codec_value (const field_t *field, const msgpack_object *value, void *member);

#endif
