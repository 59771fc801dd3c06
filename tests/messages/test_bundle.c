/*  test_bundle.c - the bytes of a bundle, its limits, and malformed ones. */
#include <criterion/criterion.h>

#include "messages/bundle.h"
#include "messages/limits.h"

static const uint8_t s_two[] = {0xc2, 0, 2, 'a', 'b', 0, 1, 'c'};

Test (bundle, one_frame_travels_as_it_is_and_two_with_their_sizes)
{
    bundle_t bundle = {.count = 0};
    cr_assert (bundle_add (&bundle, bytes_text ("ab")));
    cr_assert (bytes_equal (bundle_message (&bundle), bytes_text ("ab")));
    cr_assert (bundle_add (&bundle, bytes_text ("c")));
    cr_assert (bytes_equal (bundle_message (&bundle), bytes_view (s_two, sizeof s_two)));
    bundle_clear (&bundle);
}

Test (bundle, a_receiver_takes_the_largest_that_a_sender_makes)
{
    static const uint8_t large[LIMIT_BUNDLE_BYTES + 1] = {0xc2};
    bundle_t bundle = {.count = 0};
    cr_assert_not (bundle_add (&bundle, bytes_view (large, LIMIT_BUNDLED_BYTES + 1)));
    for (size_t size = LIMIT_BUNDLED_BYTES; size > 0;)
        if (!bundle_add (&bundle, bytes_view (large, size)))
            size--;
    cr_assert_geq (bundle_message (&bundle).size, LIMIT_BUNDLE_BYTES - 3);
    cr_assert (bundle_is_bundle (bundle_message (&bundle)));
    cr_assert_not (bundle_is_bundle (bytes_view (large, sizeof large)));
    bundle_clear (&bundle);
}

Test (bundle, a_truncated_one_gives_its_whole_frames_and_ends)
{
    for (size_t size = 1; size <= sizeof s_two; size++) {
        bytes_t message = bytes_copy (s_two, size);
        size_t offset = 0;
        cr_assert (bytes_equal (bundle_next (message, &offset), bytes_text (size < 5 ? "" : "ab")));
        if (size > 5)
            cr_assert (
                bytes_equal (bundle_next (message, &offset), bytes_text (size < 8 ? "" : "c")));
        cr_assert_eq (offset, size);
        bytes_clear (&message);
    }
}
