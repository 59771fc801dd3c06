/*  downgrade.c - see downgrade.h. */
#include "downgrade.h"

bool downgrade_may_help (cw_status_t status)
{
    return status != CW_NO_NODE && status != CW_FORBIDDEN;
}

bool downgrade_is_due (cw_status_t status, bool write, bool lacked_time)
{
    bool decided = status == CW_OK || status == CW_NOT_FOUND || status == CW_CHANGED;
    bool busy = status == CW_OVERLOADED || lacked_time;
    bool in_doubt = write && (status == CW_UNKNOWN || status == CW_INTERNAL);
    return downgrade_may_help (status) && !decided && !busy && !in_doubt;
}
