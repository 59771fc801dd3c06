/*  test_downgrade.c - a write merges for lack of a majority, and for no passing reason. */
#include <criterion/criterion.h>

#include "client/dispatch/downgrade.h"

Test (downgrade, follows_a_lost_majority_but_no_lack_of_time)
{
    for (int write = 0; write < 2; write++) {
        cr_expect (downgrade_is_due (CW_UNAVAILABLE, write, false));
        cr_expect (!downgrade_is_due (CW_UNAVAILABLE, write, true));
    }
    cr_expect (downgrade_is_due (CW_TIMEOUT, false, false));
}

Test (downgrade, lets_a_delete_go_on_over_damage_and_on_a_full_disk)
{
    cr_expect (downgrade_is_due (CW_INTERNAL, false, false));
    cr_expect (downgrade_is_due (CW_READ_ONLY, true, false));
    cr_expect (downgrade_is_due (CW_TOO_LARGE, true, false));
}

Test (downgrade, follows_no_decision_doubt_or_overload)
{
    const cw_status_t statuses[] = {CW_OK,       CW_NOT_FOUND,  CW_CHANGED, CW_UNKNOWN,
                                    CW_INTERNAL, CW_OVERLOADED, CW_NO_NODE, CW_FORBIDDEN};
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++)
        cr_expect (!downgrade_is_due (statuses[i], true, false), "%s",
                   cw_status_name (statuses[i]));
}
