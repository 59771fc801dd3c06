/*  damage.h - corrupts a stored record. */
#ifndef CARTWHEEL_TEST_DAMAGE_H
#define CARTWHEEL_TEST_DAMAGE_H

#include <criterion/criterion.h>

#include "actors/replica/records.h"

/*  Damages a record that is there: its header, or the state behind it. */
static inline void damage_record (store_t *store, place_t place, bool header)
{
    uint8_t data[RECORD_KEY_BYTES];
    bytes_t at = record_key (data, place.partition, place.hash, place.key), value;
    cr_assert_eq (store_get (store, STORE_DATA, at, &value), STORE_OK);
    bytes_t copy = bytes_copy (value.data, value.size);
    copy.data[header ? 0 : copy.size - 1] ^= 1;
    cr_assert_eq (store_put (store, STORE_DATA, at, copy), STORE_OK);
    bytes_clear (&copy);
}

#endif
