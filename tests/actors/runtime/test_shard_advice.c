/*  test_shard_advice.c - when more shards are advised, and how many. */
#include "actors/runtime/shard_advice.h"

#include <criterion/criterion.h>

#include "messages/limits.h"

/*  All but `running` are percent of one core, over one second. */
static uint8_t s_advise (unsigned running, uint64_t thread, uint64_t idle, uint64_t limit)
{
    const shard_sample_t before = {0};
    const shard_sample_t after = {.now_us = 1000000,
                                  .process_us = 1900000,
                                  .threads_us = {300000, thread * 10000},
                                  .cores = {.limit_percent = limit, .idle_us = idle * 10000}};
    return shard_advice_between (&before, &after, running);
}

Test (shard_advice, a_busy_thread_beside_idle_cores_gets_a_shard_for_each_two)
{
    cr_assert_eq (s_advise (1, 95, 600, 800), 4);
    cr_assert_eq (s_advise (4, 95, 420, 1600), 6);
    cr_assert_eq (s_advise (1, 95, 25000, 25600), LIMIT_SHARDS_COUNT);
}

Test (shard_advice, none_without_a_busy_thread_or_without_cores_that_the_node_may_use)
{
    cr_assert_eq (s_advise (1, 60, 600, 800), 0);
    cr_assert_eq (s_advise (1, 95, 150, 800), 0);
    cr_assert_eq (s_advise (1, 95, 3000, 200), 0);
    cr_assert_eq (s_advise (4, 95, 3000, 800), 0);
}
