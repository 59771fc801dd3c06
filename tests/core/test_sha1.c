/*  test_sha1.c - the sums are those of CZMQ, at each size around the ends of blocks. */
#include <criterion/criterion.h>
#include <czmq.h>

#include "core/sha1.h"

Test (sha1, agrees_with_another_implementation)
{
    uint8_t input[300], sum[SHA1_BYTES];
    for (size_t size = 0; size < sizeof input; size++) {
        input[size] = (uint8_t) (size * 151 + 7);
        zdigest_t *other = zdigest_new ();
        zdigest_update (other, input, size);
        sha1_sum (bytes_view (input, size), sum);
        cr_expect_eq (memcmp (sum, zdigest_data (other), sizeof sum), 0, "%zu bytes", size);
        zdigest_destroy (&other);
    }
}
