/*  test_successors.c - which missing values the exemption `unseen-value` explains. */
#include <criterion/criterion.h>

#include "simulator/checkers/successors.h"
#include "simulator/run.h"
#include "tests/sim/stories/stories.h"

/*  Adds a put whose client was shown the put `seen`, or nothing if that is NO_CHANGE. */
static uint32_t s_put (history_t *history, uint32_t seen)
{
    uint32_t put = history_add_change (history, 0, false, NULL);
    history->changes[put].sent = 1;
    if (seen != NO_CHANGE)
        set_add (history->changes[put].shown, seen);
    return put;
}

Test (successors, a_value_that_goes_unseen_takes_along_only_those_that_it_has_replaced)
{
    scenario_t plan;
    stories_draw (stories_find ("plain"), 1, 100, &plan);
    sim_t *sim = sim_new_planned (&plan, false);
    history_t *history = &sim->history;
    uint32_t other = s_put (history, NO_CHANGE), first = s_put (history, NO_CHANGE);
    uint32_t second = s_put (history, first), third = s_put (history, second);
    s_put (history, other);
    history->changes[third].overheard = true;
    cr_assert_not (successors_excuse (sim, third), "a value without a successor must stay");
    cr_assert_not (successors_excuse (sim, first), "and then it shows for its predecessors");
    uint32_t last = s_put (history, third);
    cr_assert (successors_excuse (sim, third) && successors_excuse (sim, second));
    cr_assert (successors_excuse (sim, first));
    cr_assert_not (successors_excuse (sim, last) || successors_excuse (sim, other));
    sim_destroy (&sim);
}
