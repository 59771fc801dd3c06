/*  codec.h - one engine for all records of the catalogue: encode, decode, clear, compare, print.
 *
 *  The rows of catalogue.h expand to structs here, and to schemas in codec.c. Decoding is safe on
 *  any bytes. A bounded pre-walk (skim.h) runs first, because msgpack-c allocates by the count that
 *  an array declares. The schema defines all checks of kind, bounds and field order.
 */
/* clang-format off */
#ifndef CARTWHEEL_CODEC_H
#define CARTWHEEL_CODEC_H

#include "catalogue.h"
#include "reason.h"
#include "status.h"

/* ---- what the rows expand to: NAME_t, NAME_list_t, FIELD_NAME_FIELD, NAME_schema ---- */

#define CODEC_TYPE_BOOL bool
#define CODEC_TYPE_U8 uint8_t
#define CODEC_TYPE_ENUM(name) enum name
#define CODEC_TYPE_U16 uint16_t
#define CODEC_TYPE_U32 uint32_t
#define CODEC_TYPE_U64 uint64_t
#define CODEC_TYPE_I64 int64_t
#define CODEC_TYPE_F64 double
#define CODEC_TYPE_BIN bytes_t
#define CODEC_TYPE_DATA bytes_t
#define CODEC_TYPE_TEXT bytes_t
#define CODEC_TYPE_RAW bytes_t

/*  A struct with one byte a field, so that a field's offset is its position at compile time. */
#define CODEC_INDEX_F(kind, name, min, max) char name;
#define CODEC_INDEX_L(record, name, max) char name;
#define CODEC_INDEX_R(record, name) char name;
#define CODEC_INDEX(record, shape)                                    \
    typedef struct {                                                  \
        FIELDS_##record (CODEC_INDEX_F, CODEC_INDEX_L, CODEC_INDEX_R) \
    } record##_index_t;
RECORDS (CODEC_INDEX)
#undef CODEC_INDEX

/*  A MAP record begins with a bit for each field, which says that the field is there. `has` holds
 *  the bits of the first 64 fields. */
#define CODEC_WORDS(count) (((count) + 63) / 64)
#define CODEC_HAS_ARRAY(record)
#define CODEC_HAS_TAILED(record)
#define CODEC_HAS_BARE(record)
#define CODEC_HAS_MAP(record)                                       \
    union {                                                         \
        uint64_t has;                                               \
        uint64_t has_words[CODEC_WORDS (sizeof (record##_index_t))]; \
    };
#define CODEC_HAS_FLAT CODEC_HAS_MAP

#define CODEC_MEMBER_F(kind, name, min, max) CODEC_TYPE_##kind name;
#define CODEC_MEMBER_L(record, name, max) record##_list_t name;
#define CODEC_MEMBER_R(record, name) record##_t name;
#define CODEC_STRUCT(record, shape)                                                        \
    typedef struct {                                                                       \
        CODEC_HAS_##shape (record)                                                         \
        FIELDS_##record (CODEC_MEMBER_F, CODEC_MEMBER_L, CODEC_MEMBER_R)                   \
    } record##_t;                                                                          \
    typedef struct {                                                                       \
        record##_t *items; /* on the heap, freed by codec_clear */                         \
        size_t count;                                                                      \
    } record##_list_t;
RECORDS (CODEC_STRUCT)
#undef CODEC_STRUCT

typedef enum {
    SHAPE_ARRAY,
    SHAPE_BARE,
    SHAPE_MAP,
    SHAPE_TAILED = SHAPE_ARRAY,
    SHAPE_FLAT = SHAPE_MAP
} shape_t;
typedef enum {
    KIND_BOOL,
    KIND_U8,
    KIND_U16,
    KIND_U32,
    KIND_U64,
    KIND_I64,
    KIND_F64,
    KIND_BIN,
    KIND_DATA,
    KIND_TEXT,
    KIND_RAW,
    KIND_LIST,
    KIND_RECORD
} kind_t;
#define KIND_ENUM(name) KIND_U8

typedef struct schema schema_t;

typedef struct {
    const char *name;
    size_t name_size;
    kind_t kind;
    size_t offset;      /* of the member in the struct */
    uint64_t min;     /* smallest number, or size in bytes */
    uint64_t max;      /* largest number (of I64 either way), size in bytes, or count of a list */
    const schema_t *schema; /* of LIST and RECORD */
} field_t;

struct schema {
    const char *name;
    shape_t shape;
    size_t size; /* of the struct */
    void (*free) (void *item); /* codec_clear without the zeroing */
    const field_t *fields;
    size_t count;
    size_t tail; /* the last fields, written only up to the last non-empty one */
    bool flat;   /* As a field it has no name and no map of its own. */
};

#define CODEC_SCHEMA(record, shape) extern const schema_t record##_schema;
RECORDS (CODEC_SCHEMA)
#undef CODEC_SCHEMA

/*  The bit of `field` in `has`: CODEC_BIT (request, key). The field must be among the first 64. */
#define CODEC_BIT(record, field) ((uint64_t) 1 << offsetof (record##_index_t, field))
/*  The word and the bit of any field. */
#define CODEC_WORD(record, item, field) (item)->has_words[offsetof (record##_index_t, field) / 64]
#define CODEC_MASK(record, field) ((uint64_t) 1 << offsetof (record##_index_t, field) % 64)
/*  Whether a field of a MAP record is there: HAS (request, &request, key). */
#define HAS(record, item, field) \
    ((CODEC_WORD (record, item, field) & CODEC_MASK (record, field)) != 0)
/*  Gives a field of a MAP record its value: GIVE (got, &reply, stale, true). */
#define GIVE(record, item, field, ...)                                  \
    do {                                                                \
        (item)->field = __VA_ARGS__;                                    \
        CODEC_WORD (record, item, field) |= CODEC_MASK (record, field); \
    } while (0)
/*  Marks a field as absent. Its value stays for codec_clear. */
#define OMIT(record, item, field) (CODEC_WORD (record, item, field) &= ~CODEC_MASK (record, field))
/*  HAS and GIVE for the operators' fields of a request: GIVE_ADMIN (&request, watch, true). */
#define HAS_ADMIN(item, field) HAS (admin_request, &(item)->admin, field)
#define GIVE_ADMIN(item, field, ...)                              \
    do {                                                          \
        GIVE (admin_request, &(item)->admin, field, __VA_ARGS__); \
        (item)->has |= CODEC_BIT (request, admin);                \
    } while (0)

/* ---- the engine ---- */

/*  Appends the record's MessagePack to `buffer`. Numbers take their shortest form, so equal records
 *  give equal bytes. A MAP record writes the fields in `has`, in the order of the rows. 0, or -1
 *  with nothing appended if the buffer's maximum or a field's bounds are exceeded. */
[[nodiscard]] int codec_encode (const schema_t *schema, const void *item, buffer_t *buffer);
/*  Returns that encoding, which the caller owns, or no bytes if codec_encode would fail with a
 *  buffer of `max_bytes`. */
[[nodiscard]] bytes_t codec_encode_or_empty (const schema_t *schema, const void *item, size_t max_bytes);

/*  Decodes the one value that fills `input` into the struct `item`, whose old content is not freed.
 *  Runs of bytes are views into `input`; lists are on the heap until codec_clear. Input is refused
 *  if it is malformed, incomplete, deeper than LIMIT_NESTING_DEPTH, of another kind, or out of
 *  bounds. A MAP record ignores unknown fields, and refuses a repeated one. 0, or -1 with `item`
 *  zeroed; `why`, unless NULL, then points to a constant sentence. */
[[nodiscard]] int codec_decode (const schema_t *schema, bytes_t input, void *item, const char **why);
/*  Works as codec_decode, for a caller to whom malformed input means a zeroed record. */
void codec_decode_or_empty (const schema_t *schema, bytes_t input, void *item);

/*  The name of an unknown field of a MAP record, as a view into `input`; empty if there is none.
 *  `input` must have passed codec_decode. For records that must lose nothing when they are read. */
bytes_t codec_unknown_field (const schema_t *schema, bytes_t input);

/*  Marks the field with this index of a MAP record as there. */
static inline void codec_mark (void *item, size_t index)
{
    ((uint64_t *) item)[index / 64] |= (uint64_t) 1 << index % 64;
}

/*  Frees what the record owns and zeroes it. May be called twice. */
void codec_clear (const schema_t *schema, void *item);

/*  Whether two records have equal fields (and, for MAP, the same fields). */
bool codec_equal (const schema_t *schema, const void *a, const void *b);

/*  A deep copy into `to`, which owns all of it. */
void codec_copy (const schema_t *schema, const void *from, void *to);

/*  Appends a readable line: `name {field: value, ...}`. Unprintable bytes become \xNN, and long
 *  runs are cut. */
void codec_print (const schema_t *schema, const void *item, buffer_t *buffer);

/*  The schema's field of that name, or NULL; `index` may be NULL. A FLAT record has no name. */
const field_t *codec_field (const schema_t *schema, const char *name, size_t size, size_t *index);
/*  Works as codec_field, but the search begins at index `first`. Most maps have the order of their
 *  schema. */
const field_t *codec_field_from (const schema_t *schema, const char *name, size_t size, size_t first, size_t *index);

#endif
