/*  test_top_keys.c - one busy or large key among many is found, and later forgotten. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "actors/coordinator/reports/top_keys.h"
#include "core/hash.h"
#include "messages/minmax.h"

static top_keys_t s_top;

static void s_note (uint64_t number, uint64_t bytes)
{
    bytes_t key = bytes_view (&number, sizeof number);
    top_keys_note (&s_top, key, hash_bytes (key), bytes);
}

/*  The highest rate and size in the list; `busy` gets the number of keys with a rate. */
static top_key_t s_max (size_t *busy)
{
    top_key_list_t list = top_keys_list (&s_top);
    top_key_t max = {0};
    *busy = 0;
    for (size_t i = 0; i < list.count; i++) {
        *busy += list.items[i].rate > 0;
        max.rate = MAX_OF (list.items[i].rate, max.rate);
        max.bytes = MAX_OF (list.items[i].bytes, max.bytes);
    }
    free (list.items);
    return max;
}

Test (top_keys, a_key_with_each_16th_request_stands_alone)
{
    size_t busy;
    for (uint64_t i = 1; i <= 25 * 16000; i++) {
        s_note (i % 16 == 0 ? 0 : i, 100);
        if (i % 16000 == 0)
            top_keys_tick (&s_top);
    }
    double rate = s_max (&busy).rate;
    cr_assert (busy == 1 && rate > 800 && rate < 1200, "%zu keys, %f a second", busy, rate);
    for (unsigned i = 0; i < 10 * TOP_KEYS_HALF_S; i++)
        top_keys_tick (&s_top);
    s_max (&busy);
    cr_assert_eq (busy, 0);
    top_keys_clear (&s_top);
}

Test (top_keys, a_large_key_stays_until_it_shrinks_or_rests)
{
    size_t busy;
    for (uint64_t i = 0; i < 10000; i++)
        s_note (i, i == 77 ? 5000 : 100 + i % 100);
    cr_assert_eq (s_max (&busy).bytes, 5000);
    s_note (77, 1);
    cr_assert_eq (s_max (&busy).bytes, 199);
    for (unsigned i = 0; i < TOP_KEYS_KEPT_S; i++)
        top_keys_tick (&s_top);
    cr_assert_eq (s_max (&busy).bytes, 0);
    top_keys_clear (&s_top);
}
