/*  prior_read.c - see prior_read.h. */
#include "prior_read.h"

prior_verdict_t prior_read_judge (prior_read_t read, cw_status_t status, bool no_owner)
{
    if (status == CW_OK || status == CW_NOT_FOUND) {
        if (no_owner && read.purpose != PRIOR_FOR_PUT)
            return PRIOR_REFUSE;
        return status == CW_OK || read.purpose != PRIOR_FOR_DELETE ? PRIOR_WRITE : PRIOR_NOTHING;
    }
    if (status == CW_INTERNAL && read.over_damage)
        return PRIOR_WRITE_BLIND;
    if ((status != CW_UNAVAILABLE && status != CW_TIMEOUT) || !read.best_effort)
        return PRIOR_FAIL;
    if (!read.lowered)
        return PRIOR_AGAIN_WITH_ONE;
    return read.purpose == PRIOR_FOR_PUT ? PRIOR_WRITE_BLIND : PRIOR_FAIL;
}

bool prior_read_lacks_owner (const get_reply_t *reply, bool has_floor)
{
    return reply->no_owner || (reply->stale && !has_floor);
}

prior_purpose_t prior_read_purpose (cw_op_t op, const cw_call_options_t *with)
{
    for (size_t i = 0; i < with->changes_count; i++)
        if (with->changes[i].op == CW_DELETE)
            return PRIOR_FOR_REWRITE;
    return op == CW_DELETE ? PRIOR_FOR_DELETE : PRIOR_FOR_PUT;
}
