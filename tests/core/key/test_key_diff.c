/*  test_key_diff.c - diffs between seeded states of a key: alone, joined, lost and malformed. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "core/key/key_expiry.h"
#include "core/rng.h"
#include "core/key/key_diff.h"

#define FIELDS 6u
#define STATES 12u

static const char s_names[] = "-abcde";
static uint8_t s_values[3][200] = {{1}, {2}, {3}};

/*  A field has the counter of its version and one of the values. The counter 0 is no version. */
typedef struct {
    uint64_t counter, expiry;
    uint64_t counters[FIELDS];
    size_t values[FIELDS];
} model_t;

static bytes_t s_encode (const model_t *model)
{
    sibling_t versions[FIELDS + 1];
    dot_t reach = {7, model->counter};
    object_t object = {.context.vv = {.items = &reach, .count = 1}, .siblings.items = versions};
    sibling_t expiry = key_expiry_make ((dot_t){7, model->expiry}, 1, model->expiry);
    for (size_t i = 0; i < FIELDS; i++)
        if (model->counters[i] > 0)
            object_insert (&object.siblings,
                           (sibling_t){.dot = {7, model->counters[i]},
                                       .field = bytes_view (&s_names[i], i > 0),
                                       .value = bytes_view (s_values[model->values[i]],
                                                            model->values[i] == 2 ? 1 : 200)});
    if (model->expiry > 0)
        object_insert (&object.siblings, object_lend (&expiry));
    bytes_t state = object_encode (&object);
    bytes_clear (&expiry.value);
    return state;
}

static bytes_t s_diff (bytes_t before, bytes_t after)
{
    object_t old, new;
    cr_assert (object_decode (before, &old) == 0 && object_decode (after, &new) == 0);
    key_outline_t *outlines[] = {key_diff_outline (&old), key_diff_outline (&new)};
    bytes_t diff = key_diff_make (outlines[0], outlines[1], &new, after);
    free (outlines[0]);
    free (outlines[1]);
    object_clear (&old);
    object_clear (&new);
    return diff;
}

static void s_expect (bytes_t base, bytes_t diff, bool exact, bytes_t wanted)
{
    bytes_t state;
    cr_assert_eq (key_diff_apply (base, diff, &state), exact);
    cr_assert (bytes_equal (state, wanted));
    bytes_clear (&state);
}

static void s_change (model_t *model, rng_t *rng)
{
    size_t field = rng_below (rng, FIELDS + 1);
    uint64_t counter = rng_below (rng, 4) > 0 ? model->counter + 1 : 0;
    model->counter++;
    *(field < FIELDS ? &model->counters[field] : &model->expiry) = counter;
    if (field < FIELDS)
        model->values[field] = rng_below (rng, 3);
}

Test (key_diff, joined_diffs_lead_from_any_state_to_any_later_one)
{
    rng_t rng;
    rng_seed (&rng, 1);
    for (int run = 0; run < 40; run++) {
        model_t model = {0};
        bytes_t states[STATES];
        for (size_t i = 0; i < STATES; i++) {
            for (uint64_t changes = 1 + rng_below (&rng, 3); changes > 0; changes--)
                s_change (&model, &rng);
            states[i] = s_encode (&model);
        }
        for (size_t last = 1; last < STATES; last++) {
            bytes_t joined = {0};
            for (size_t first = last; first-- > 0;) {
                bytes_t diff = s_diff (states[first], states[first + 1]);
                bytes_t both = joined.size > 0 ? key_diff_join (diff, joined) : bytes_take (&diff);
                bytes_clear (&joined);
                bytes_clear (&diff);
                joined = both;
                s_expect (states[first], joined, true, states[last]);
            }
            bytes_clear (&joined);
        }
        for (size_t i = 0; i < STATES; i++)
            bytes_clear (&states[i]);
    }
}

Test (key_diff, a_renewal_and_a_rewrite_store_no_value)
{
    bytes_t old = s_encode (&(model_t){2, 2, {1}, {0}});
    const model_t models[] = {{3, 3, {1}, {0}}, {4, 4, {3}, {0}}};
    for (size_t i = 0; i < 2; i++) {
        bytes_t new = s_encode (&models[i]), diff = s_diff (old, new);
        cr_assert_lt (diff.size, 64);
        s_expect (old, diff, true, new);
        bytes_clear (&new);
        bytes_clear (&diff);
    }
    bytes_clear (&old);
}

Test (key_diff, a_lost_diff_costs_only_its_fields)
{
    /* The lost diff has replaced field 1, whose value the next one gives to field 2. */
    bytes_t first = s_encode (&(model_t){2, 0, {0, 1, 2}, {0, 0, 2}});
    bytes_t second = s_encode (&(model_t){3, 0, {0, 3, 2}, {0, 1, 2}});
    bytes_t third = s_encode (&(model_t){5, 0, {0, 3, 4, 5}, {0, 1, 1, 2}});
    bytes_t wanted = s_encode (&(model_t){5, 0, {0, 1, 2, 5}, {0, 0, 2, 2}});
    bytes_t alone = s_encode (&(model_t){5, 0, {0, 0, 0, 5}, {0, 0, 0, 2}});
    bytes_t diff = s_diff (second, third);
    s_expect (first, diff, false, wanted);
    s_expect (bytes_view (NULL, 0), diff, false, alone);
    bytes_t *all[] = {&first, &second, &third, &wanted, &alone, &diff};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++)
        bytes_clear (all[i]);
}

Test (key_diff, a_malformed_diff_gives_a_valid_state)
{
    bytes_t old = s_encode (&(model_t){3, 3, {1, 2}, {0, 2}});
    bytes_t new = s_encode (&(model_t){6, 6, {4, 0, 5}, {0, 0, 2}}), diff = s_diff (old, new);
    for (size_t bit = 0; bit < 8 * diff.size; bit++) {
        bytes_t state, joined;
        object_t object;
        diff.data[bit / 8] ^= (uint8_t) (1 << bit % 8);
        cr_assert_eq (key_diff_apply (old, diff, &state), bit >= 32 && bytes_equal (state, new));
        cr_assert_eq (object_decode (state, &object), 0);
        joined = key_diff_join (diff, diff);
        diff.data[bit / 8] ^= (uint8_t) (1 << bit % 8);
        s_expect (old, bytes_view (diff.data, bit / 8), false, old);
        object_clear (&object);
        bytes_clear (&state);
        bytes_clear (&joined);
    }
    bytes_clear (&old);
    bytes_clear (&new);
    bytes_clear (&diff);
}
