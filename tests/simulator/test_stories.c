/*  test_stories.c - new seeds reach each story, and the features of `mix` meet. */
#include <criterion/criterion.h>
#include <string.h>

#include "tests/sim/stories/shard_draw.h"
#include "tests/sim/stories/stories.h"
#include "tests/sim/workloads/counter_clients.h"
#include "tests/sim/workloads/scenario_changes.h"
#include "tests/sim/workloads/shop_clients.h"

#define SEEDS 400u

/*  Returns after how many seeds the stories repeat. */
static unsigned s_find_period (void)
{
    unsigned period = 1;
    for (unsigned seed = 0; seed < 500;)
        if (stories_of_seed (seed) != stories_of_seed (seed + period))
            period++, seed = 0;
        else
            seed++;
    return period;
}

Test (stories, any_period_of_seeds_has_the_turns_of_each_story)
{
    const uint64_t firsts[] = {1, 4999990, 281474976710000};
    unsigned period = s_find_period ();
    for (size_t f = 0; f < sizeof firsts / sizeof firsts[0]; f++)
        for (size_t i = 0; stories_at (i); i++) {
            unsigned turns = 0;
            for (unsigned k = 0; k < period; k++)
                turns += stories_of_seed (firsts[f] + k) == stories_at (i);
            cr_assert (turns > 0 && turns >= 2 * stories_at (i)->weight, "%s",
                       stories_at (i)->name);
        }
}

Test (stories, the_period_is_a_prime)
{
    unsigned period = s_find_period ();
    cr_assert_leq (period, 250, "tests/sim/stories/README.md names this bound");
    for (unsigned divisor = 2; divisor < period; divisor++)
        cr_assert (period % divisor != 0);
}

Test (stories, a_story_is_found_by_its_name)
{
    for (size_t i = 0; stories_at (i); i++)
        cr_assert (stories_find (stories_at (i)->name) == stories_at (i));
    cr_assert (stories_find ("region") == NULL);
}

static bool s_overloads (const scenario_t *plan)
{
    static const char *const names[] = {"burst", "redis-burst", "scarcity", "neighbours"};
    for (size_t i = 0; i < plan->workloads_count; i++)
        for (size_t k = 0; k < sizeof names / sizeof *names; k++)
            if (strcmp (plan->workloads[i].table->name, names[k]) == 0)
                return true;
    return false;
}

Test (stories, each_story_of_overload_gets_more_seeds)
{
    for (size_t i = 0; stories_at (i); i++) {
        scenario_t plan;
        stories_draw (stories_at (i), 1, 0, &plan);
        size_t k = 0;
        while (stories_of_overload (k) && stories_of_overload (k) != stories_at (i))
            k++;
        cr_assert (stories_of_overload (k) || !s_overloads (&plan), "%s", stories_at (i)->name);
    }
}

Test (stories, no_story_changes_a_given_number_of_operations)
{
    scenario_t plan;
    for (size_t i = 0; stories_at (i); i++)
        for (uint64_t seed = 1; seed <= SEEDS; seed++) {
            stories_draw (stories_at (i), seed, 2000, &plan);
            cr_assert (plan.ops_count == 2000, "%s, seed %d", stories_at (i)->name, (int) seed);
        }
}

Test (stories, shards_are_equal_or_unequal_also_on_fewer_machines_than_n)
{
    unsigned equal = 0, outnumbering = 0, few = 0, due = 0;
    scenario_t plan;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        stories_draw (stories_find ("plain"), seed, 0, &plan);
        uint32_t nodes = plan.first_count, shards[PLAN_NODES] = {0}, max = 0;
        shard_draw (&plan);
        cr_assert (plan.shards_count > 0 && plan.first_count == nodes + plan.shards_count);
        for (uint32_t i = 0; i < plan.shards_count; i++) {
            cr_assert (plan.shard_of[i] < nodes);
            max += ++shards[plan.shard_of[i]] > max;
        }
        equal += nodes > 2 && plan.shards_count == max * nodes;
        outnumbering += nodes > 2 && 2 * (max + 1) > plan.first_count;
        few += nodes > 1 && nodes < plan.settings.n;
        due += shard_draw_is_due (seed);
    }
    cr_assert (equal > 0 && outnumbering > 0 && few > 0 && due > SEEDS / 8 && due < SEEDS / 2);
}

Test (stories, each_three_features_meet_in_mix)
{
    enum { FEATURES = 7 };
    bool met[1u << FEATURES] = {false};
    scenario_t plan;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        stories_draw (stories_find ("mix"), seed, 0, &plan);
        const bool has[FEATURES] = {plan.regions_count > 0,
                                    plan.regions_count > 0 ? plan.plot == PLOT_RESIZE
                                                           : plan.first_n > 0,
                                    plan.on[FAULT_DAMAGE],
                                    plan.on[FAULT_RESTORE],
                                    plan.on[FAULT_CLOCK],
                                    plan.expires || scenario_has (&plan, &shop_clients_workload),
                                    scenario_has (&plan, &counter_clients_workload) ||
                                        scenario_has (&plan, &shop_clients_workload)};
        unsigned all = 0;
        for (unsigned i = 0; i < FEATURES; i++)
            all |= (unsigned) has[i] << i;
        for (unsigned some = 0; some < 1u << FEATURES; some++)
            met[some] |= (some & all) == some;
    }
    for (unsigned some = 0; some < 1u << FEATURES; some++)
        cr_assert (met[some] || __builtin_popcount (some) > 3, "features %#x", some);
}
