/*  test_latency_sampler.c - where samples go, and which count. See also the story `slow-node`. */
#include <criterion/criterion.h>

#include "actors/gossip/detector/latency_sampler.h"

constexpr uint64_t SECOND_US = 1'000'000;

/*  Adds ten samples of the first second, and renews the report. */
static void s_sample (latency_sampler_t *sampler, uint32_t target, unsigned late)
{
    for (unsigned i = 0; i < 10; i++)
        sampler->samples[sampler->taken++] =
            (latency_sample_t){SECOND_US, target, i < late ? 200 : 0};
    latency_sampler_beat (sampler, SECOND_US);
}

Test (latency_sampler, the_worst_nodes_are_left_out)
{
    latency_sampler_t sampler = {0};
    s_sample (&sampler, 1, 9);
    cr_assert_eq (sampler.report.probes, 0, "either of two nodes may be at fault");
    s_sample (&sampler, 3, 0);
    cr_assert (sampler.report.probes == 10 && sampler.report.late_probes == 0);
    s_sample (&sampler, 5, 8);
    cr_assert (sampler.report.probes == 10 && sampler.report.late_ms == 0);
    s_sample (&sampler, 7, 3);
    cr_assert (sampler.report.probes == 20 && sampler.report.late_probes == 3);
}

Test (latency_sampler, own_delays_count_until_they_are_old)
{
    latency_sampler_t sampler = {0};
    s_sample (&sampler, 0, 10);
    cr_assert (sampler.report.late_probes == 10 && sampler.report.late_ms == 200);
    latency_sampler_beat (&sampler, 12 * SECOND_US);
    cr_assert (sampler.report.late_probes == 10 && sampler.report.late_ms == 0);
    latency_sampler_beat (&sampler, 32 * SECOND_US);
    cr_assert_eq (sampler.report.probes, 0);
}

Test (latency_sampler, a_node_with_many_shards_gets_no_more_samples)
{
    const uint32_t targets[] = {1, 3, 1, 1, 5, 1, 5};
    const unsigned expected[] = {1000, 4000, 1000, 1000, 2000, 1000, 2000};
    enum { COUNT = sizeof targets / sizeof *targets };
    unsigned drawn[COUNT] = {0};
    rng_t rng;
    rng_seed (&rng, 1);
    for (unsigned i = 0; i < 12000; i++)
        drawn[latency_sampler_draw (&rng, targets, COUNT)]++;
    for (size_t i = 0; i < COUNT; i++)
        cr_expect (drawn[i] + 200 > expected[i] && drawn[i] < expected[i] + 200,
                   "member %zu has %u samples", i, drawn[i]);
}
