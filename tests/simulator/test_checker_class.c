/*  test_checker_class.c - a missed measure ends no run, and a bound on the load cuts no check. */
#include <criterion/criterion.h>

#include "tests/sim/stories/stories.h"
#include "tests/sim/stories/story_run.h"

#define OPS_COUNT 100u

static sim_t *s_new (void)
{
    scenario_t plan;
    stories_draw (stories_find ("fields"), 1, OPS_COUNT, &plan);
    sim_t *sim = sim_new_planned (&plan, false);
    sim->trace.muted = true;
    return sim;
}

Test (checker_class, each_checker_has_one)
{
    cr_assert_str_eq (checker_class_name ("needless-merge"), "safety");
    cr_assert_str_eq (checker_class_name ("recovers"), "liveness");
    for (size_t i = 0; checker_class_measure_at (i); i++)
        cr_assert_str_eq (checker_class_name (checker_class_measure_at (i)->name), "measure");
}

Test (checker_class, a_share_is_rounded_up)
{
    const measure_t measure = {"goodput", 6};
    cr_assert_eq (checker_class_max_misses (&measure, 3), 1);
    cr_assert_eq (checker_class_max_misses (&measure, 200), 12);
    cr_assert_eq (checker_class_max_misses (&measure, 201), 13);
}

Test (checker_class, the_other_checkers_judge_a_run_that_has_missed_a_measure)
{
    sim_t *sim = s_new ();
    const measured_t *goodput = &sim->measures[checker_class_measure_index ("goodput")];
    sim_measure (sim, "goodput", GRADE_MET, "met");
    cr_assert (goodput->taken && goodput->grade == GRADE_MET);
    sim_measure (sim, "goodput", GRADE_MISSED, "first");
    sim_measure (sim, "goodput", GRADE_MISSED, "second");
    story_run (sim, 0);
    cr_assert (!sim->failed && sim->score.checked > 0);
    sim_fail (sim, "lost-write", "gone");
    cr_assert (sim->failed && goodput->grade == GRADE_MISSED);
    cr_assert_str_eq (goodput->what, "first");
    sim_destroy (&sim);
}

Test (checker_class, a_rate_has_half_of_its_threshold_as_its_floor)
{
    cr_assert_eq (checker_class_grade_rate (70, 70), GRADE_MET);
    cr_assert_eq (checker_class_grade_rate (69, 70), GRADE_MISSED);
    cr_assert_eq (checker_class_grade_rate (35, 70), GRADE_MISSED);
    cr_assert_eq (checker_class_grade_rate (34, 70), GRADE_BELOW_FLOOR);
    cr_assert_eq (checker_class_grade_rate (0, 70), GRADE_BELOW_FLOOR);
}

Test (checker_class, a_cost_may_reach_its_threshold_and_its_floor)
{
    cr_assert_eq (checker_class_grade_cost (10, 10, 20), GRADE_MET);
    cr_assert_eq (checker_class_grade_cost (11, 10, 20), GRADE_MISSED);
    cr_assert_eq (checker_class_grade_cost (20, 10, 20), GRADE_MISSED);
    cr_assert_eq (checker_class_grade_cost (21, 10, 20), GRADE_BELOW_FLOOR);
}

Test (checker_class, an_earlier_miss_hides_no_result_below_the_floor)
{
    sim_t *sim = s_new ();
    const measured_t *goodput = &sim->measures[checker_class_measure_index ("goodput")];
    sim_measure (sim, "goodput", GRADE_MISSED, "first");
    sim_measure (sim, "goodput", GRADE_BELOW_FLOOR, "second");
    sim_measure (sim, "goodput", GRADE_MISSED, "third");
    cr_assert_eq (goodput->grade, GRADE_BELOW_FLOOR);
    cr_assert_str_eq (goodput->what, "second");
    sim_destroy (&sim);
}

Test (checker_class, a_bound_on_the_load_leaves_the_final_checks)
{
    sim_t *whole = s_new (), *bounded = s_new ();
    story_run (whole, 0);
    story_run (bounded, 1);
    cr_assert (!whole->failed && !bounded->failed);
    cr_assert (bounded->score.operations < whole->score.operations);
    cr_assert (bounded->score.checked > 0, "keys are compared at rest");
    sim_destroy (&whole);
    sim_destroy (&bounded);
}
