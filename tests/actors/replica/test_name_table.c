/*  test_name_table.c - how long the table keeps a digest, and how much memory it takes. */
#include <criterion/criterion.h>

#include "actors/replica/name_table.h"
#include "core/rng.h"

constexpr uint64_t SECOND = 1'000'000;

static name_digest_t s_digest (uint64_t number)
{
    rng_t rng;
    rng_seed (&rng, number);
    uint64_t tag = rng_next (&rng), rest = rng_next (&rng);
    return (name_digest_t){tag, (uint32_t) rest, (uint32_t) (rest >> 32)};
}

Test (name_table, a_digest_stays_for_a_minute_and_its_memory_is_returned)
{
    name_table_t table = {.max_bytes = 48u << 20};
    for (uint64_t i = 0; i < 100000; i++) /* 1,000 a second */
        name_table_add (&table, s_digest (i), i * 1000);
    for (uint64_t i = 0; i < 110000; i += 7)
        cr_assert_eq (name_table_has (&table, s_digest (i), 100 * SECOND), i >= 40000 && i < 100000,
                      "digest %llu", (unsigned long long) i);
    cr_assert_eq (name_table_expire (&table, 100 * SECOND), 60);
    cr_assert_lt (table.bytes, 3u << 20);
    cr_assert_eq (name_table_expire (&table, 161 * SECOND), 0);
    cr_assert_eq (table.bytes, 0);
}

Test (name_table, the_oldest_digests_give_way_if_memory_is_short)
{
    name_table_t table = {.max_bytes = 1u << 20};
    for (uint64_t i = 0; i < 200000; i++) {
        name_table_add (&table, s_digest (i), i * 100);
        cr_assert (table.bytes <= table.max_bytes);
    }
    cr_assert_not (name_table_has (&table, s_digest (0), 20 * SECOND));
    for (uint64_t i = 160000; i < 200000; i += 7)
        cr_assert (name_table_has (&table, s_digest (i), 20 * SECOND));
    cr_assert_leq (name_table_expire (&table, 20 * SECOND), 6);
    name_table_clear (&table);
}

Test (name_table, a_match_needs_the_tag_and_the_check)
{
    name_table_t table = {.max_bytes = 1u << 20};
    name_table_add (&table, (name_digest_t){1, 2, 3}, 0);
    cr_assert (name_table_has (&table, (name_digest_t){1, 2, 3}, 0));
    cr_assert_not (name_table_has (&table, (name_digest_t){9, 2, 3}, 0));
    cr_assert_not (name_table_has (&table, (name_digest_t){1, 9, 3}, 0));
    name_table_clear (&table);
}
