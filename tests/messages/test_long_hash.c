/*  test_long_hash.c - long inputs have the hashes and checksums of the inline form of xxHash. */
#include <criterion/criterion.h>
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "core/hash.h"
#include "messages/long_hash.h"
#include "store/record.h"

#define COVERED_BYTES (RECORD_HEADER_BYTES - 4) /* The checksum follows them. */
#define MAX_BYTES (LONG_HASH_MIN_BYTES + 1100)  /* A block of XXH3 has 1,024 bytes. */

Test (long_hash, each_length_has_the_hash_and_the_checksum_of_the_inline_form)
{
    static uint8_t data[COVERED_BYTES + MAX_BYTES];
    for (size_t i = 0; i < sizeof data; i++)
        data[i] = (uint8_t) (i * i / 7);
    for (size_t size = LONG_HASH_MIN_BYTES - 1; size <= MAX_BYTES; size++) {
        stored_t record = {.object = bytes_view (data + COVERED_BYTES, size)};
        cr_assert_eq (hash_bytes (record.object), XXH3_64bits (record.object.data, size));
        uint8_t header[RECORD_HEADER_BYTES];
        record_head (&record, header);
        memcpy (data, header, COVERED_BYTES);
        cr_assert_eq (bytes_read_number (header + COVERED_BYTES, 4),
                      (uint32_t) XXH3_64bits (data, COVERED_BYTES + size));
    }
}
