/*  test_exemptions.c - the counts of exemptions, in one run and over several. */
#include <criterion/criterion.h>

#include "simulator/checkers/exemptions.h"
#include "tests/sim/stories/stories.h"
#include "tests/sim/stories/story_run.h"

static sim_t *s_new (void)
{
    scenario_t plan;
    stories_draw (stories_find ("fields"), 1, 100, &plan);
    sim_t *sim = sim_new_planned (&plan, false);
    sim->trace.muted = true;
    return sim;
}

Test (exemptions, a_report_sums_the_runs_and_their_cases)
{
    exemptions_t sum = {0};
    char line[160];
    for (unsigned applied = 0; applied < 3; applied++) {
        sim_t *sim = s_new ();
        for (unsigned i = 0; i < 4; i++) {
            cr_assert_eq (exemptions_apply (sim, EXEMPT_EXPIRED, i < applied), i < applied);
            exemptions_apply (sim, EXEMPT_ONLY_COPY, applied == 1);
        }
        exemptions_add (&sum, sim->exemptions);
        sim_destroy (&sim);
    }
    exemptions_describe (&sum, EXEMPT_EXPIRED, line, sizeof line);
    cr_assert_str_eq (line, "exemption expired: in 2 runs, 3 of 12 cases, 25.0 %");
    exemptions_describe (&sum, EXEMPT_ONLY_COPY, line, sizeof line);
    cr_assert_str_eq (line, "exemption only-copy: in 1 runs, 4 findings");
    exemptions_describe (&sum, EXEMPT_LONE_NODE, line, sizeof line);
    cr_assert_str_eq (line, "exemption lone-node: in 0 runs, 0 of 0 cases, 0.0 %");
}

Test (exemptions, the_checkers_of_a_run_count_their_cases)
{
    sim_t *sim = s_new ();
    story_run (sim, 0);
    const exemption_count_t *replaced = &sim->exemptions->of[EXEMPT_SUCCESSOR];
    cr_assert (!sim->failed, "%s", sim->what);
    cr_assert (replaced->applied > 0, "some puts are replaced");
    cr_assert (replaced->applied < replaced->asked, "and others are judged");
    sim_destroy (&sim);
}
