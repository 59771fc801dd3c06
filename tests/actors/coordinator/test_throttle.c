/*  test_throttle.c - background work yields to clients, and regains its share afterwards. */
#include <criterion/criterion.h>

#include "actors/coordinator/load/throttle.h"
#include "messages/limits.h"
#include "messages/memory.h"

static throttle_t *s_slices (void)
{
    throttle_t *slices = memory_new (1, sizeof *slices);
    throttle_init (slices);
    slices->slices = 2; /* so that they can be halved */
    return slices;
}

/*  Simulates one second with the given number of clients and waiting time. */
static uint32_t s_second (throttle_t *slices, foreground_t kind, size_t count, uint64_t us,
                          bool idle)
{
    for (size_t i = 0; i < count; i++) {
        throttle_arrived (slices);
        throttle_note (slices, kind, us);
    }
    return throttle_tick (slices, idle);
}

/*  Simulates seconds with work and fast clients, until there are `wanted` slices. */
static throttle_t *s_grown (uint32_t wanted)
{
    throttle_t *slices = s_slices ();
    while (slices->slices < wanted)
        s_second (slices, FOREGROUND_READ, 1, 100, false);
    return slices;
}

Test (throttle, with_no_client_in_front_there_is_all)
{
    throttle_t *slices = s_slices ();
    uint32_t first = slices->slices;
    cr_assert_lt (first, LIMIT_SLICES_COUNT / 4, "nothing is known yet");
    cr_assert_eq (throttle_tick (slices, false), LIMIT_SLICES_COUNT);
    cr_assert_eq (s_second (slices, FOREGROUND_READ, 100, 50000, false), first / 2, "at once");
    cr_assert_eq (throttle_tick (slices, false), LIMIT_SLICES_COUNT, "at once too");
    free (slices);
}

Test (throttle, clients_without_an_answer_are_clients)
{
    throttle_t *slices = s_grown (8);
    throttle_arrived (slices);
    cr_assert_lt (throttle_tick (slices, false), 10);
    free (slices);
}

Test (throttle, over_the_threshold_they_are_halved_and_never_none)
{
    for (foreground_t kind = 0; kind < FOREGROUND_COUNT; kind++) {
        throttle_t *slices = s_grown (LIMIT_SLICES_COUNT);
        for (uint32_t expected = LIMIT_SLICES_COUNT / 2; expected >= 1; expected /= 2)
            cr_assert_eq (s_second (slices, kind, 10, 6000, false), expected);
        for (int i = 0; i < 3; i++)
            cr_assert_eq (s_second (slices, kind, 1, 6000, false), 1);
        free (slices);
    }
}

/*  A second of reads, of which some are slow. */
static uint32_t s_mixed (throttle_t *slices, size_t fast, size_t slow)
{
    for (size_t i = 0; i < slow; i++)
        throttle_note (slices, FOREGROUND_READ, 20000);
    return s_second (slices, FOREGROUND_READ, fast, 1000, false);
}

Test (throttle, one_in_a_hundred_is_looked_at)
{
    throttle_t *slices = s_slices ();
    uint32_t before = slices->slices;
    cr_assert_eq (s_mixed (slices, 990, 10), before + 1);
    cr_assert_eq (s_mixed (slices, 989, 11), (before + 1) / 2);
    free (slices);
}

Test (throttle, few_requests_are_judged_together)
{
    throttle_t *slices = s_slices ();
    uint32_t before = slices->slices;
    cr_assert_eq (s_mixed (slices, 48, 2), before + 1);
    for (uint32_t second = 2; second <= 4; second++)
        cr_assert_eq (s_mixed (slices, 50, 0), before + second, "2 of 200 may be slow");
    cr_assert_eq (s_mixed (slices, 47, 3), (before + 4) / 2, "3 may not");
    free (slices);
}

Test (throttle, after_a_good_period_they_come_back_one_by_one)
{
    throttle_t *slices = s_slices ();
    cr_assert_eq (s_second (slices, FOREGROUND_READ, 100, 40000, false), 1);
    for (int second = 1; second < 4; second++)
        cr_assert_eq (s_second (slices, FOREGROUND_READ, 1, 100, false), 1);
    for (uint32_t expected = 2; expected < 30; expected++)
        cr_assert_eq (s_second (slices, FOREGROUND_READ, 1, 100, false), expected);
    free (slices);
}

Test (throttle, a_node_without_clients_yields_to_those_of_others)
{
    throttle_t *slices = s_slices ();
    slices->withheld_elsewhere = 1;
    for (uint32_t second = 1; second <= 80; second++)
        cr_assert_eq (throttle_tick (slices, false), 2 + second / 8);
    slices->withheld_elsewhere = LIMIT_SLICES_COUNT - 3;
    cr_assert_eq (throttle_tick (slices, false), 3);
    slices->withheld_elsewhere = UINT8_MAX;
    cr_assert_eq (throttle_tick (slices, false), 1, "whatever a peer says");
    cr_assert_eq (s_second (slices, FOREGROUND_READ, 1, 100, false), 1, "a health check");
    cr_assert_gt (s_second (slices, FOREGROUND_READ, 20, 100, false), 10, "its own load counts");
    slices->withheld_elsewhere = 0;
    cr_assert_eq (throttle_tick (slices, false), LIMIT_SLICES_COUNT);
    free (slices);
}

Test (throttle, with_all_slices_it_still_says_that_clients_wait)
{
    throttle_t *slices = s_grown (LIMIT_SLICES_COUNT);
    cr_assert_eq (throttle_withheld (slices, false), 1);
    free (slices);
}

Test (throttle, a_node_that_nobody_asks_directly_is_slow_to_take_more)
{
    throttle_t *slices = s_slices ();
    uint32_t first = slices->slices;
    for (uint32_t second = 1; second < 40; second++) {
        throttle_arrived (slices);
        cr_assert_eq (throttle_tick (slices, false), first + second / 8, "second %u", second);
    }
    free (slices);
}

Test (throttle, work_that_begins_begins_with_one_slice)
{
    throttle_t *slices = s_slices ();
    uint32_t first = 1;
    for (int second = 0; second < 60; second++)
        s_second (slices, FOREGROUND_READ, 100, 100, true);
    cr_assert_eq (slices->slices, first,
                  "fast clients without any work say nothing of how much they bear");
    cr_assert_eq (s_second (slices, FOREGROUND_READ, 100, 100, false), first + 1);
    free (slices);
}

Test (throttle, between_room_and_threshold_nothing_changes)
{
    throttle_t *slices = s_slices ();
    uint32_t before = slices->slices;
    for (int i = 0; i < 5; i++)
        cr_assert_eq (s_second (slices, FOREGROUND_WRITE, 200, 4200, false), before);
    free (slices);
}

Test (throttle, the_threshold_is_learned_where_nothing_is_in_the_way)
{
    throttle_t *slices = s_slices ();
    cr_assert_eq (throttle_threshold (slices, FOREGROUND_WRITE), 5000);
    s_second (slices, FOREGROUND_WRITE, 200, 12000, false);
    cr_assert_eq (throttle_threshold (slices, FOREGROUND_WRITE), 5000, "it was in the way");
    s_second (slices, FOREGROUND_WRITE, 200, 12000, true);
    cr_assert_geq (throttle_threshold (slices, FOREGROUND_WRITE), 18000);
    cr_assert_leq (throttle_threshold (slices, FOREGROUND_WRITE), 20250);
    cr_assert_eq (throttle_threshold (slices, FOREGROUND_READ), 5000, "each kind by itself");
    uint32_t before = slices->slices;
    cr_assert_eq (s_second (slices, FOREGROUND_WRITE, 200, 12000, false), before + 1);
    free (slices);
}

Test (throttle, fast_clients_are_protected_after_a_burst_of_load)
{
    throttle_t *slices = s_slices ();
    for (int second = 0; second < 10; second++)
        s_second (slices, FOREGROUND_READ, second < 8 ? 200 : 50000, second < 8 ? 600 : 30000,
                  true);
    cr_assert_eq (s_second (slices, FOREGROUND_READ, 200, 1100, false), 1);
    free (slices);
}

Test (throttle, a_slow_disk_is_learned_at_one_slice_and_the_threshold_has_a_limit)
{
    throttle_t *slices = s_slices ();
    for (int i = 0; i < 10; i++)
        s_second (slices, FOREGROUND_WRITE, 100, 30000, false);
    cr_assert_gt (slices->slices, 1, "30 ms are what is usual here");
    for (int i = 0; i < 200; i++)
        s_second (slices, FOREGROUND_WRITE, 100, 400000, true);
    cr_assert_eq (throttle_threshold (slices, FOREGROUND_WRITE), 100000);
    for (int i = 0; i < 3; i++)
        s_second (slices, FOREGROUND_WRITE, 100, 400000, false);
    cr_assert_eq (slices->slices, 1, "no client is to wait so long, whatever is usual");
    free (slices);
}

Test (throttle, what_was_learned_fades)
{
    throttle_t *slices = s_slices ();
    for (int i = 0; i < 600; i++)
        s_second (slices, FOREGROUND_READ, 1000, 30000, true);
    cr_assert_gt (throttle_threshold (slices, FOREGROUND_READ), 40000);
    for (int i = 0; i < 60; i++)
        s_second (slices, FOREGROUND_READ, 200, 100, true);
    cr_assert_eq (throttle_threshold (slices, FOREGROUND_READ), 500);
    free (slices);
}

Test (throttle, any_wait_has_a_place)
{
    throttle_t *slices = s_slices ();
    static const uint64_t waits[] = {0, 63, 64, 1000, 1u << 30, UINT64_MAX};
    for (size_t i = 0; i < sizeof waits / sizeof *waits; i++)
        for (foreground_t kind = 0; kind < FOREGROUND_COUNT; kind++)
            s_second (slices, kind, 1, waits[i], true);
    cr_assert_geq (slices->slices, 1);
    free (slices);
}
