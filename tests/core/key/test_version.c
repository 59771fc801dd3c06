/*  test_version.c - the decoded versions, by the bytes of docs/internals/disk-format.md. */
#include <criterion/criterion.h>

#include "core/key/version.h"

#define NUMBER(byte) 0, 0, 0, 0, 0, 0, 0, byte
#define MINUS_TWO 255, 255, 255, 255, 255, 255, 255, 254
#define BYTES(...) bytes_view ((uint8_t[]){__VA_ARGS__}, sizeof (uint8_t[]){__VA_ARGS__})

static bool s_is (dot_t dot, uint64_t actor, uint64_t counter)
{
    return dot.actor == actor && dot.counter == counter;
}

Test (version, a_value_that_spares_increments_never_expires)
{
    sibling_t value = {0};
    cr_assert (version_value (&value).overrules && !version_value (&value).renewed);
    cr_assert (version_times (&value).own_ms == UINT64_MAX);
    cr_assert (version_times (&value).noted_key_ms == UINT64_MAX);
    value = (sibling_t){.flags = 64, .ends = SIBLING_SPARES, .note = 9};
    cr_assert (!version_value (&value).overrules && version_value (&value).renewed);
    cr_assert (version_times (&value).own_ms == UINT64_MAX);
    cr_assert (version_times (&value).noted_key_ms == 9);
    version_note_key_expiry (&value, UINT64_MAX);
    cr_assert (value.note == 0);
}

Test (version, the_origin_of_a_share_tells_who_has_made_it)
{
    sibling_t stored = {.dot = {7, 5}, .hlc = 9, .flags = 8, .value = BYTES (MINUS_TWO)};
    share_version_t share = version_share (&stored);
    cr_assert (share.sum == -2 && s_is (share.origin, 7, 0) && !share.restored);
    stored.put_id = BYTES (NUMBER (7), NUMBER (3));
    share = version_share (&stored);
    cr_assert (s_is (share.origin, 7, 3) && !share.restored && !share.sets_count);
    stored.put_id = BYTES (NUMBER (8), NUMBER (3));
    cr_assert (version_share (&stored).restored && !version_share (&stored).sets_count);
    stored.put_id = BYTES (NUMBER (9), NUMBER (1));
    cr_assert (version_share (&stored).restored && version_share (&stored).sets_count);
}

Test (version, marks_and_folds_name_shares)
{
    mark_version_t mark =
        version_mark (&(sibling_t){.value = BYTES (MINUS_TWO, NUMBER (7), NUMBER (5))});
    cr_assert (mark.sum == -2 && s_is (mark.share, 7, 5) && !mark.is_trace);
    mark = version_mark (&(sibling_t){.value = BYTES (NUMBER (0), NUMBER (0), NUMBER (0))});
    cr_assert (mark.is_trace);
    const sibling_t stored = {.value = BYTES (MINUS_TWO, NUMBER (9), NUMBER (7), NUMBER (5))};
    fold_version_t fold = version_fold (&stored);
    cr_assert (fold.sum == -2 && fold.planned_ms == 9 && fold.parts_count == 1);
    cr_assert (s_is (version_read_dot (fold.parts), 7, 5));
}

Test (version, the_since_of_an_expiry_version_is_not_after_its_clock)
{
    sibling_t stored = {.hlc = 20, .value = BYTES (NUMBER (99))};
    version_set_since (&stored, 15);
    cr_assert (version_expiry (&stored).expiry_ms == 99 && stored.note == 15);
    version_set_since (&stored, 25);
    cr_assert (version_expiry (&stored).since_hlc == 20);
}
