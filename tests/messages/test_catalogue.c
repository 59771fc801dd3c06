/*  test_catalogue.c - each record of the catalogue: round trip, truncation, mutation and memory.
 *
 *  Items are drawn from the schemas with fixed seeds. A new row needs no code here, and a failure
 *  is reproducible.
 */
#include "items.h"
#include "notation.h"

#include <malloc.h>
#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>

#define ROUND_TRIPS 200u
#define TRUNCATIONS 4u
#define MUTATIONS 100000u

/*  The item's bytes, on the heap with exactly their size. */
static bytes_t s_encode (const schema_t *schema, const void *item)
{
    buffer_t buffer;
    buffer_init (&buffer, ITEMS_BUFFER_BYTES);
    cr_assert_eq (codec_encode (schema, item, &buffer), 0, "%s", schema->name);
    bytes_t bytes = bytes_copy (buffer.data, buffer.size);
    buffer_clear (&buffer);
    return bytes;
}

static void s_drop (const schema_t *schema, void *item)
{
    codec_clear (schema, item);
    free (item);
}

static uint64_t s_largest (const field_t *field)
{
    switch (field->kind) {
    case KIND_BOOL: return 1;
    case KIND_U8: return UINT8_MAX;
    case KIND_U16: return UINT16_MAX;
    case KIND_U32:
    case KIND_LIST: return UINT32_MAX;
    case KIND_F64:
    case KIND_RECORD: return 0;
    case KIND_I64: return INT64_MAX;
    case KIND_U64:
    case KIND_BIN:
    case KIND_DATA:
    case KIND_TEXT:
    case KIND_RAW: break;
    }
    return UINT64_MAX;
}

Test (catalogue, rows_are_sound)
{
    for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++) {
        const schema_t *schema = items_schemas[i];
        cr_assert_gt (schema->count, 0, "%s", schema->name);
        cr_assert (schema->shape != SHAPE_BARE || schema->count == 1, "%s", schema->name);
        cr_assert (schema->shape != SHAPE_MAP || schema->fields[0].offset >= sizeof (uint64_t));
        for (size_t j = 0; j < schema->count; j++) {
            const field_t *field = &schema->fields[j];
            cr_assert (field->min <= field->max, "%s.%s", schema->name, field->name);
            cr_assert (field->max <= s_largest (field), "%s.%s: its kind cannot hold its bound",
                       schema->name, field->name);
            cr_assert_lt (field->offset, schema->size);
            cr_assert (j == 0 || field->offset > field[-1].offset, "%s.%s", schema->name,
                       field->name);
            bool nested = field->kind == KIND_LIST || field->kind == KIND_RECORD;
            cr_assert_eq (field->schema != NULL, nested);
            if (nested &&
                field->schema->flat) { /* Its names share one map with the record's own. */
                cr_assert (field->kind == KIND_RECORD && schema->shape == SHAPE_MAP);
                for (const field_t *in = field->schema->fields;
                     in < field->schema->fields + field->schema->count; in++)
                    cr_assert_null (codec_field (schema, in->name, in->name_size, NULL), "%s",
                                    in->name);
                continue;
            }
            size_t index;
            cr_assert_eq (codec_field (schema, field->name, strlen (field->name), &index), field,
                          "%s.%s stands twice", schema->name, field->name);
            cr_assert_eq (index, j);
        }
    }
    cr_assert_eq (CODEC_BIT (dot, counter), 2);
    cr_assert_eq (dot_schema.fields[1].offset, offsetof (dot_t, counter));
    cr_assert_eq (stats_reply_schema.fields[stats_reply_schema.count - 1].offset,
                  offsetof (stats_reply_t, top_keys));
    cr_assert_null (codec_field (&dot_schema, "counte", 6, NULL));
    cr_assert_null (codec_field (&dot_schema, "counters", 8, NULL));
}

/*  Decodes a record of small numbers that are all 0, except for one byte in the named field. */
static int s_decode_byte (const schema_t *schema, const char *name, uint8_t value, void *item)
{
    size_t index;
    cr_assert_not_null (codec_field (schema, name, strlen (name), &index));
    uint8_t input[16] = {(uint8_t) (0x90 + index + 1)}; /* an array that ends with the field */
    input[index + 1] = 0xcc;                            /* an integer of 8 bits */
    input[index + 2] = value;
    return codec_decode (schema, bytes_view (input, index + 3), item, NULL);
}

Test (catalogue, an_enum_is_refused_beyond_the_bounds_of_its_row)
{
    replicate_reply_t reply;
    static_assert (_Generic (reply.status, status_t: sizeof reply.status == 1, default: false));
    static_assert (_Generic (reply.result, result_t: sizeof reply.result == 1, default: false));
    for (unsigned value = 0; value <= UINT8_MAX; value++) {
        int rc = s_decode_byte (&replicate_reply_schema, "status", (uint8_t) value, &reply);
        cr_assert_eq (rc, value < STATUS_COUNT ? 0 : -1, "status %u", value);
        cr_assert_eq (reply.status, rc == 0 ? value : 0, "status %u", value);
        rc = s_decode_byte (&replicate_reply_schema, "result", (uint8_t) value, &reply);
        cr_assert_eq (rc, value < RESULT_COUNT ? 0 : -1, "result %u", value);
        cr_assert_eq (reply.result, rc == 0 ? value : 0, "result %u", value);
    }
}

Test (catalogue, an_enum_whose_row_allows_any_byte_keeps_the_value_of_a_newer_release)
{
    for (unsigned value = 0; value <= UINT8_MAX; value++) {
        turn_t turn;
        cr_assert_eq (s_decode_byte (&turn_schema, "step", (uint8_t) value, &turn), 0);
        cr_assert_eq (turn.step, value);
    }
    turn_t turn;
    const uint8_t too_wide[] = {0x95, 0, 0, 0, 0, 0xcd, 1, 0}; /* The step is 256. */
    cr_assert_eq (codec_decode (&turn_schema, bytes_view (too_wide, sizeof too_wide), &turn, NULL),
                  -1);
}

Test (catalogue, a_failure_is_empty_for_a_caller_that_asks_for_that)
{
    dot_t dot = {.actor = 7, .counter = 9};
    bytes_t bytes = codec_encode_or_empty (&dot_schema, &dot, 3);
    cr_assert (bytes_equal (bytes, bytes_text ("\x92\x07\x09")));
    cr_assert_eq (codec_encode_or_empty (&dot_schema, &dot, 2).size, 0);
    codec_decode_or_empty (&dot_schema, bytes_view (bytes.data, 2), &dot);
    cr_assert (dot.actor == 0 && dot.counter == 0);
    codec_decode_or_empty (&dot_schema, bytes, &dot);
    cr_assert (dot.actor == 7 && dot.counter == 9);
    bytes_clear (&bytes);
}

static void s_round_trip (const schema_t *schema, uint64_t *seed)
{
    void *item = items_new (seed, schema);
    bytes_t bytes = s_encode (schema, item);
    void *decoded = memory_new (1, schema->size);
    memset (decoded, 0xaa, schema->size); /* old content does not matter */
    const char *why;
    cr_assert_eq (codec_decode (schema, bytes, decoded, &why), 0, "%s: %s", schema->name, why);
    cr_assert_null (why);
    cr_assert (codec_equal (schema, item, decoded), "%s", schema->name);

    void *copy = memory_new (1, schema->size);
    codec_copy (schema, decoded, copy);
    bytes_t again = s_encode (schema, decoded);
    cr_assert (bytes_equal (bytes, again), "%s: equal records gave other bytes", schema->name);
    s_drop (schema, decoded);
    memset (bytes.data, 0xc1, bytes.size); /* a copy has no views into the frame */
    cr_assert (codec_equal (schema, item, copy), "%s", schema->name);
    codec_clear (schema, copy);
    s_drop (schema, copy); /* clear may be called twice */

    buffer_t line;
    buffer_init (&line, ITEMS_BUFFER_BYTES);
    codec_print (schema, item, &line);
    cr_assert_gt (line.size, strlen (schema->name));
    for (size_t i = 0; i < line.size; i++)
        cr_assert (line.data[i] >= 0x20 && line.data[i] < 0x7f);
    buffer_clear (&line);
    bytes_clear (&bytes);
    bytes_clear (&again);
    s_drop (schema, item);
}

Test (catalogue, each_record_comes_back)
{
    uint64_t seed = 1;
    for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++)
        for (size_t j = 0; j < ROUND_TRIPS; j++)
            s_round_trip (items_schemas[i], &seed);
}

/*  Two items that differ are not equal: the checker above can fail. */
Test (catalogue, other_items_are_not_equal)
{
    uint64_t seed = 2;
    for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++) {
        const schema_t *schema = items_schemas[i];
        size_t equal = 0;
        for (size_t j = 0; j < 100; j++) {
            void *a = items_new (&seed, schema);
            void *b = items_new (&seed, schema);
            bytes_t a_bytes = s_encode (schema, a);
            bytes_t b_bytes = s_encode (schema, b);
            cr_assert_eq (codec_equal (schema, a, b), bytes_equal (a_bytes, b_bytes), "%s",
                          schema->name);
            equal += bytes_equal (a_bytes, b_bytes);
            bytes_clear (&a_bytes);
            bytes_clear (&b_bytes);
            s_drop (schema, a);
            s_drop (schema, b);
        }
        /* Two draws of a single bool are equal half of the time. */
        cr_assert_lt (equal, 75, "%s: the generator draws the same", schema->name);
    }
}

/*  A refusal leaves nothing in the item, however far it had come. */
static bool s_zeroed (const schema_t *schema, const uint8_t *item)
{
    for (size_t i = 0; i < schema->size; i++)
        if (item[i] != 0)
            return false;
    return true;
}

static bool s_refused (const schema_t *schema, bytes_t bytes)
{
    uint8_t *item = memory_new (1, schema->size);
    memset (item, 0xaa, schema->size);
    const char *why = NULL;
    int rc = codec_decode (schema, bytes, item, &why);
    cr_assert (rc == 0 || s_zeroed (schema, item), "%s", schema->name);
    cr_assert_eq (rc != 0, why != NULL);
    codec_clear (schema, item);
    free (item);
    return rc != 0;
}

Test (catalogue, each_truncation_is_refused)
{
    uint64_t seed = 3;
    for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++)
        for (size_t j = 0; j < TRUNCATIONS; j++) {
            const schema_t *schema = items_schemas[i];
            void *item = items_new (&seed, schema);
            bytes_t bytes = s_encode (schema, item);
            for (size_t size = 0; size < bytes.size; size++) {
                bytes_t cut = bytes_copy (bytes.data, size);
                cr_assert (s_refused (schema, cut), "%s: %zu of %zu bytes", schema->name, size,
                           bytes.size);
                bytes_clear (&cut);
            }
            buffer_t longer;
            buffer_init (&longer, ITEMS_BUFFER_BYTES);
            buffer_append (&longer, bytes.data, bytes.size);
            buffer_append (&longer, "\xc0", 1);
            cr_assert (s_refused (schema, buffer_view (&longer)), "%s", schema->name);
            buffer_clear (&longer);
            bytes_clear (&bytes);
            s_drop (schema, item);
        }
}

/*  Whether all runs that an item lends lie in its input; lists are walked by their schema. */
static bool s_inside (const schema_t *schema, const void *item, bytes_t input)
{
    bool inside = true;
    for (size_t i = 0; i < schema->count; i++) {
        const field_t *field = &schema->fields[i];
        const uint8_t *member = (const uint8_t *) item + field->offset;
        if (field->kind >= KIND_BIN && field->kind <= KIND_RAW) {
            const bytes_t *run = (const void *) member;
            inside = inside && !run->owner &&
                     (run->data == NULL || (run->data >= input.data &&
                                            run->data + run->size <= input.data + input.size));
        } else if (field->kind == KIND_RECORD)
            inside = inside && s_inside (field->schema, member, input);
        else if (field->kind == KIND_LIST) {
            struct {
                void *items;
                size_t count;
            } list;
            memcpy (&list, member, sizeof list);
            for (size_t j = 0; j < list.count; j++)
                inside =
                    inside && s_inside (field->schema,
                                        (uint8_t *) list.items + j * field->schema->size, input);
        }
    }
    return inside;
}

/*  1 when the input decodes, and then it must encode to an equal record. */
static size_t s_mutant (const schema_t *schema, bytes_t input)
{
    void *item = memory_new (1, schema->size);
    const char *why;
    size_t decoded = codec_decode (schema, input, item, &why) == 0;
    if (decoded == 1) {
        cr_assert (s_inside (schema, item, input), "%s: a run is not a view", schema->name);
        bytes_t bytes = s_encode (schema, item);
        void *again = memory_new (1, schema->size);
        cr_assert_eq (codec_decode (schema, bytes, again, &why), 0, "%s: %s", schema->name, why);
        cr_assert (codec_equal (schema, item, again), "%s", schema->name);
        s_drop (schema, again);
        bytes_clear (&bytes);
    } else
        cr_assert (s_zeroed (schema, item), "%s", schema->name);
    s_drop (schema, item);
    return decoded;
}

Test (catalogue, mutations_are_refused_or_come_back)
{
    uint64_t seed = 4;
    size_t decoded = 0;
    size_t tried = 0;
    while (tried < MUTATIONS)
        for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++) {
            const schema_t *schema = items_schemas[i];
            void *item = items_new (&seed, schema);
            bytes_t bytes = s_encode (schema, item);
            for (size_t j = 0; j < 25; j++, tried++) {
                bytes_t mutant = items_mutate (&seed, bytes);
                decoded += s_mutant (schema, mutant);
                bytes_clear (&mutant);
            }
            /* The same bytes for a record that they are not. */
            s_mutant (items_schemas[items_below (&seed, ITEMS_SCHEMAS_COUNT)], bytes);
            bytes_clear (&bytes);
            s_drop (schema, item);
        }
    cr_assert (decoded > MUTATIONS / 20 && decoded < MUTATIONS / 10 * 9, "%zu decoded", decoded);
}

/* ---- memory ---- */

/*  Limits the address space of this test's process to its current size plus `more`. */
static void s_limit_memory (size_t more)
{
    unsigned long pages = 0;
    FILE *file = fopen ("/proc/self/statm", "r");
    cr_assert_not_null (file);
    cr_assert_eq (fscanf (file, "%lu", &pages), 1);
    fclose (file);
    rlim_t bytes = (rlim_t) pages * (rlim_t) sysconf (_SC_PAGESIZE) + more;
    struct rlimit limit = {.rlim_cur = bytes, .rlim_max = bytes};
    cr_assert_eq (setrlimit (RLIMIT_AS, &limit), 0);
}

/*  Each place of a record's encoding is replaced by heads that declare far more than there is. */
Test (catalogue, no_memory_for_what_the_bytes_cannot_hold)
{
#ifdef INSTRUMENTED
    cr_skip_test ("a sanitizer needs the address space for itself: `make check` does this");
#endif
    static const char *const greedy[] = {"h'dd0fffffff'", "h'ddffffffff'", "h'df0fffffff'",
                                         "h'c60fffffff'", "h'db0fffffff'", "h'dcffff'"};
    s_limit_memory (16u << 20);
    void *volatile probe = malloc (64u << 20); /* volatile: clang would do without it */
    cr_assert_null (probe, "the limit holds");
    uint64_t seed = 5;
    for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++) {
        const schema_t *schema = items_schemas[i];
        void *item = items_new (&seed, schema);
        bytes_t bytes = s_encode (schema, item);
        for (size_t at = 0; at < bytes.size && at < 200; at++)
            for (size_t which = 0; which < sizeof greedy / sizeof greedy[0]; which++) {
                bytes_t head = notation (greedy[which]);
                buffer_t input;
                buffer_init (&input, ITEMS_BUFFER_BYTES);
                buffer_append (&input, bytes.data, at);
                buffer_append (&input, head.data, head.size);
                buffer_append (&input, bytes.data + at, bytes.size - at);
                s_mutant (schema, buffer_view (&input)); /* ends the process if it takes memory */
                buffer_clear (&input);
                bytes_clear (&head);
            }
        bytes_clear (&bytes);
        s_drop (schema, item);
    }
}

/* This is far less than one list for each refusal would come to. */
constexpr uint64_t LEAK_BYTES = 64 * 1024;

/*  A failed decode frees its partial result. malloc retains some memory, but that must not grow. */
Test (catalogue, refusals_leave_no_memory_behind)
{
    uint64_t seed = 6;
    bytes_t inputs[ITEMS_SCHEMAS_COUNT];
    for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++) {
        void *item = items_new (&seed, items_schemas[i]);
        inputs[i] = s_encode (items_schemas[i], item);
        s_drop (items_schemas[i], item);
    }
    size_t before = 0;
    for (size_t round = 0; round < 400; round++) {
        if (round == 100)
            before = mallinfo2 ().uordblks;
        for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++) {
            bytes_t mutant = items_mutate (&seed, inputs[i]);
            s_mutant (items_schemas[i], mutant);
            bytes_clear (&mutant);
        }
    }
    size_t used = mallinfo2 ().uordblks;
    cr_assert (used < before + LEAK_BYTES, "%zu bytes became %zu", before, used);
    for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++)
        bytes_clear (&inputs[i]);
}
