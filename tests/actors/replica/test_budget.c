/*  test_budget.c - how long each kind of background work rests. */
#include <criterion/criterion.h>

#include "actors/replica/budget.h"

constexpr uint64_t NOW_US = 10'000'000;

static uint64_t s_rest_us (budget_t budget, account_t account, uint64_t cost_us)
{
    budget.ready_us[account] = NOW_US;
    budget_spend (&budget, account, cost_us, NOW_US);
    return budget.ready_us[account] - NOW_US;
}

Test (budget, a_listing_yields_to_clients_only)
{
    cr_assert_eq (s_rest_us ((budget_t){.client_us = NOW_US}, ACCOUNT_LISTING, 100), 300);
    cr_assert_eq (s_rest_us ((budget_t){.worked = true}, ACCOUNT_LISTING, 100), 0);
}

Test (budget, a_compaction_rests_on_an_idle_node_too)
{
    cr_assert_eq (s_rest_us ((budget_t){0}, ACCOUNT_COMPACTION, 100), 300);
}

Test (budget, a_scrub_yields_to_any_work_and_delays_no_listing)
{
    budget_t budget = {.worked = true};
    cr_assert_eq (s_rest_us (budget, ACCOUNT_SCRUB, 1000), 34000);
    budget_spend (&budget, ACCOUNT_SCRUB, 60000000, NOW_US);
    cr_assert_eq (budget.ready_us[ACCOUNT_SCRUB], NOW_US + 5000000);
    cr_assert_eq (budget.ready_us[ACCOUNT_LISTING], 0);
    cr_assert_eq (s_rest_us (budget, ACCOUNT_SCRUB, 1000), 1000, "the node is idle again");
}
