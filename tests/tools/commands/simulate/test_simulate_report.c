/*  test_simulate_report.c - which outcomes of a trial are good, and so exit with 0. */
#include "tests/tools/cases.h"
#include "tools/commands/simulate/simulate_report.h"

Test (simulate_report, one_error_or_loss_is_not_good)
{
    static sim_t sim;
    static users_t users;
    static trial_t trial = {.sim = &sim, .users = &users};
    static const struct {
        status_t status;
        bool good;
    } cases[] = {{STATUS_OK, true},
                 {STATUS_NOT_FOUND, true},
                 {STATUS_UNAVAILABLE, false},
                 {STATUS_TIMEOUT, false}};
    EACH_ROW (row, cases)
        for (unsigned i = 0; i < 2 * PHASE_COUNT; i++) {
            experience_t *experience = &(i % 2 ? users.reads : users.writes)[i / 2];
            experience->outcomes[row->status] = 1;
            cr_expect_eq (simulate_report_is_good (&trial), row->good, "%s in phase %u",
                          status_name (row->status), i / 2);
            experience->outcomes[row->status] = 0;
        }
    trial.lost = 1;
    cr_expect (!simulate_report_is_good (&trial));
    trial.lost = 0;
    sim.failed = true;
    cr_expect (!simulate_report_is_good (&trial));
}
