/*  test_object_codec.c - the codec of states has the results of the generic one, for any input. */
#include <criterion/criterion.h>

#include "core/key/object_codec.h"
#include "core/key/object_data.h"
#include "core/rng.h"
#include "messages/memory.h"

static const uint8_t s_filler[UINT16_MAX + 2] = "some bytes of a value, an id or a name";

/*  A number next to a change of width. */
static uint64_t s_number (rng_t *rng)
{
    static const uint64_t edges[] = {1, 127, UINT8_MAX, UINT16_MAX, UINT32_MAX, UINT64_MAX - 1};
    return edges[rng_below (rng, 6)] + rng_below (rng, 2);
}

/*  Rarely one byte more than `max`. */
static bytes_t s_run (rng_t *rng, size_t max)
{
    size_t size = rng_below (rng, 40) ? rng_below (rng, 4) : max + rng_below (rng, 2);
    return bytes_copy (s_filler, size);
}

static dot_list_t s_dots (rng_t *rng)
{
    size_t count = rng_below (rng, 20) ? rng_below (rng, 3) : 15 + rng_below (rng, 2);
    dot_list_t dots = {.items = memory_new (count, sizeof (dot_t)), .count = count};
    for (size_t i = 0; i < dots.count; i++)
        dots.items[i] = (dot_t){s_number (rng), rng_below (rng, 99) ? s_number (rng) : 0};
    return dots;
}

static object_t s_object (rng_t *rng, size_t siblings, size_t value_bytes)
{
    object_t object = {.context = {.vv = s_dots (rng), .ex = s_dots (rng)}};
    scope_list_t *scopes = &object.context.scopes;
    scopes->items = memory_new (1, sizeof (scope_t));
    if (rng_below (rng, 2))
        scopes->items[scopes->count++] =
            (scope_t){.field = s_run (rng, 8), .vv = s_dots (rng), .ex = s_dots (rng)};
    object.siblings.items = memory_new (siblings, sizeof (sibling_t));
    while (object.siblings.count < siblings)
        object.siblings.items[object.siblings.count++] =
            (sibling_t){.dot = {s_number (rng), rng_below (rng, 99) ? s_number (rng) : 0},
                        .put_id = s_run (rng, LIMIT_PUT_ID_BYTES),
                        .hlc = s_number (rng),
                        .flags = (uint8_t) rng_below (rng, 130),
                        .value = s_run (rng, value_bytes),
                        .ends = rng_below (rng, 2) ? s_number (rng) : 0,
                        .field = s_run (rng, LIMIT_FIELD_BYTES),
                        .note = rng_below (rng, 2) ? s_number (rng) : 0};
    switch (rng_below (rng, 9)) {                       /* The tail may end at each member. */
    case 0: object.proposal = s_run (rng, value_bytes); /* fall through */
    case 1: object.revisions = s_run (rng, LIMIT_REVISIONS_BYTES);     /* fall through */
    case 2: object.accepted_id = s_number (rng);                       /* fall through */
    case 3: object.accepted_us = s_number (rng) >> rng_below (rng, 4); /* fall through */
    case 4: object.promise_id = s_number (rng);                        /* fall through */
    case 5: object.promise_us = s_number (rng) >> rng_below (rng, 4); break;
    default: break;
    }
    return object;
}

/*  The input is copied, so that a sanitizer sees a read past its end. */
static bool s_decodes_alike (const uint8_t *data, size_t size)
{
    bytes_t input = bytes_copy (data, size);
    object_t ours, generic;
    bytes_t known;
    bool alike = object_codec_decode (input, &ours, &known) ==
                 codec_decode (&object_schema, input, &generic, NULL);
    if (known.size > 0) { /* Only the canonical form has data. */
        bytes_t anew = object_encode (&ours), copied = object_data_encode (&ours, known);
        alike = alike && bytes_equal (anew, input) && bytes_equal (copied, input);
        object_t outline;
        alike = alike && bytes_equal (object_codec_outline (input, &outline), known) &&
                ballot_equal (&outline, &ours);
        object_codec_clear (&outline);
        bytes_clear (&anew);
        bytes_clear (&copied);
    }
    alike = alike && codec_equal (&object_schema, &ours, &generic);
    object_codec_clear (&ours);
    object_codec_clear (&generic);
    bytes_clear (&input);
    return alike;
}

Test (object_codec, knows_each_member)
{
    cr_expect (object_schema.count == 8 && sibling_schema.count == 8 && dot_schema.count == 2,
               "a record of a state has changed: change core/key/object_codec.c with it");
}

Test (object_codec, writes_and_reads_the_bytes_of_the_generic_codec)
{
    rng_t rng;
    unsigned refused = 0;
    rng_seed (&rng, 1);
    for (unsigned i = 0; i < 2000; i++) {
        object_t object = s_object (&rng, i % 19, i % 2 ? UINT8_MAX : UINT16_MAX);
        buffer_t ours, generic;
        buffer_init (&ours, i % 5 ? SIZE_MAX : rng_below (&rng, 600));
        buffer_init (&generic, ours.maximum);
        int rc = codec_encode (&object_schema, &object, &generic);
        refused += rc != 0;
        for (unsigned grown = 0; grown < 2; grown++) {
            ours.size = 0;
            cr_assert_eq (object_codec_encode (&object, (bytes_t){0}, &ours), rc);
            cr_assert (bytes_equal (buffer_view (&ours), buffer_view (&generic)));
        }
        cr_assert (s_decodes_alike (ours.data, ours.size));
        buffer_clear (&ours);
        buffer_clear (&generic);
        object_codec_clear (&object);
    }
    cr_expect (refused > 100 && refused < 1000, "%u", refused);
}

Test (object_codec, judges_each_truncation_and_changed_byte_as_the_generic_codec_does)
{
    rng_t rng;
    size_t tried = 0;
    rng_seed (&rng, 2);
    while (tried < 400) {
        object_t object = s_object (&rng, 2, 8);
        buffer_t state;
        buffer_init (&state, SIZE_MAX);
        (void) object_codec_encode (&object, (bytes_t){0}, &state);
        for (size_t at = 0; at < state.size; at++, tried++) {
            bool alike = s_decodes_alike (state.data, at);
            for (unsigned step = 0; step <= UINT8_MAX; step++) {
                state.data[at]++;
                alike = alike && s_decodes_alike (state.data, state.size);
            }
            cr_assert (alike, "at byte %zu", at);
        }
        buffer_clear (&state);
        object_codec_clear (&object);
    }
}

/*  The proposal leaves so much input behind the sibling that its length is checked only once. The
 *  least numbers of each width become too wide by one changed byte. */
Test (object_codec, judges_each_fault_of_a_usual_sibling_as_the_generic_codec_does)
{
    const uint64_t wide = (uint64_t) UINT32_MAX + 1, counters[] = {1, UINT8_MAX + 1, wide};
    for (size_t i = 0; i < 3; i++) {
        bytes_t run = bytes_view (s_filler, i < 2 ? 1 : UINT8_MAX);
        sibling_t sibling = {.dot = {wide, counters[i]},
                             .put_id = bytes_view (s_filler, LIMIT_PUT_ID_BYTES),
                             .hlc = wide,
                             .value = run,
                             .ends = i * wide,
                             .field = run,
                             .note = i * wide};
        object_t object = {.siblings = {&sibling, 1}, .proposal = bytes_view (s_filler, 600)};
        bytes_t state = object_encode (&object);
        for (size_t at = 0; at <= state.size; at++) {
            bool alike = s_decodes_alike (state.data, at);
            for (unsigned step = 0; step <= UINT8_MAX && at < 80; step++) {
                state.data[at]++;
                alike = alike && s_decodes_alike (state.data, state.size);
            }
            cr_assert (alike, "sibling %zu, at byte %zu", i, at);
        }
        bytes_clear (&state);
    }
}

Test (object_codec, a_sound_state_has_ascending_dots_that_its_context_covers)
{
    dot_t vv[] = {{1, 4}, {2, 2}}, ex = {1, 3};
    for (unsigned choice = 0; choice < 2000; choice++) {
        sibling_t items[3] = {0};
        object_t object = {.context = {.vv = {vv, 2}, .ex = {&ex, choice / 1000}},
                           .siblings = {items, 3}};
        bool sound = true;
        for (unsigned i = 0, rest = choice; i < 3; i++, rest /= 10) {
            items[i].dot = (dot_t){1 + rest % 2, 1 + rest % 5};
            sound = sound && context_covers (&object.context, items[i].dot) &&
                    (i == 0 || context_compare_dots (items[i - 1].dot, items[i].dot) < 0);
        }
        cr_assert_eq (object_data_is_sound (&object), sound, "choice %u", choice);
    }
}
