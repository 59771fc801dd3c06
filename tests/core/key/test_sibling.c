/*  test_sibling.c - the kinds of version, by the flags that docs/internals/disk-format.md lists. */
#include <criterion/criterion.h>

#include "core/key/sibling.h"

#define WITNESS_COUNTER ((UINT64_C (1) << 62) + 5)

Test (sibling, each_stored_form_has_its_kind_and_its_size)
{
    static const struct {
        uint8_t flags;
        uint64_t counter;
        sibling_kind_t kind;
        bool live, latest;
        size_t bytes; /* of a sound value; one more is unsound. 0: any */
    } rows[] = {
        {0, 1, KIND_VALUE, true, false, 0},
        {1, 1, KIND_VALUE, true, true, 0},
        {64, 1, KIND_VALUE, true, false, 0},
        {65, 1, KIND_VALUE, true, true, 0},
        {2, 1, KIND_EXPIRED, false, false, 0},
        {3, 1, KIND_DELETE, false, true, 0},
        {67, 1, KIND_DELETE, false, true, 0},
        {8, 1, KIND_SHARE, true, false, 8},
        {18, 1, KIND_MARK, false, false, 24},
        {34, 1, KIND_EXPIRY, false, false, 8},
        {130, 1, KIND_FOLD_PLAN, false, false, 48},
        {136, 1, KIND_FOLD, true, false, 48},
        {66, WITNESS_COUNTER, KIND_WITNESS, false, false, 0},
    };
    static const uint8_t zeros[64];
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        sibling_t sibling = {.dot = {1, rows[i].counter},
                             .flags = rows[i].flags,
                             .value = bytes_view (zeros, rows[i].bytes)};
        cr_assert (sibling_kind (&sibling) == rows[i].kind && sibling_is_sound (&sibling) &&
                       sibling_is (&sibling, KINDS_LIVE) == rows[i].live &&
                       sibling_is_latest (&sibling) == rows[i].latest,
                   "flags %u", rows[i].flags);
        sibling.value.size++;
        cr_assert_eq (sibling_is_sound (&sibling), rows[i].bytes == 0, "flags %u", rows[i].flags);
    }
    sibling_t damage = sibling_make_damage (bytes_text ("rot"), (dot_t){1, 1});
    cr_assert (damage.flags == 4 && sibling_kind (&damage) == KIND_DAMAGE &&
               sibling_is_sound (&damage));
}

/*  Readers take the numbers out of a value without a check, once they know its kind. */
Test (sibling, no_mix_of_flags_gives_a_sound_sibling_too_few_bytes_for_its_kind)
{
    static const char *const ids[] = {"", "damaged", "sixteen bytes id"};
    for (unsigned i = 0; i < 256 * 3; i++) {
        sibling_t sibling = {.flags = (uint8_t) i,
                             .put_id = bytes_text (ids[i / 256]),
                             .value = bytes_text ("short")};
        cr_assert (!sibling_is_sound (&sibling) ||
                       !sibling_is (&sibling, KINDS_COUNTED | KINDS_METADATA),
                   "flags %u", sibling.flags);
    }
}
