/*  yielding.c - see yielding.h. */
#include "yielding.h"

#include "core/hlc.h"
#include "lifetime.h"

static uint64_t s_max (uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static uint64_t s_ago (const yielding_t *write, uint64_t age_ms)
{
    return hlc_at (write->asked_ms > age_ms ? write->asked_ms - age_ms : 0, 0);
}

/*  Marks do not count if that can be helped, because each write dates them a tick later. */
static uint64_t s_read_hlc (const yielding_t *write, const object_t *base)
{
    uint64_t hlc = 0;
    if (!context_includes (&base->context, write->context))
        return write->read_hlc;
    for (size_t i = 0; i < base->siblings.count; i++) {
        const sibling_t *sibling = &base->siblings.items[i];
        if (sibling->hlc > hlc && !sibling_is (sibling, KIND_MARK) &&
            (sibling_is (sibling, KIND_EXPIRY) ? lifetime_knows_expiry (write->context, sibling)
                                               : object_covers (write->context, sibling)))
            hlc = sibling->hlc;
    }
    return hlc;
}

/*  A resend may come long after its read. So the bound also stays below the puts since then. */
static uint64_t s_bound_hlc (const yielding_t *write, const object_t *base)
{
    uint64_t hlc = s_ago (write, YIELDING_MS), oldest = s_ago (write, LIMIT_MESSAGE_AGE_MS);
    for (size_t i = 0; i < base->siblings.count; i++) {
        const sibling_t *sibling = &base->siblings.items[i];
        if (sibling->hlc <= hlc && sibling->hlc > oldest && sibling_is (sibling, KINDS_OF_PUTS) &&
            !object_covers (write->context, sibling))
            hlc = sibling->hlc - 1;
    }
    return hlc;
}

/*  An expiry time that has passed would hide an earlier version. And an expiry version from before
 *  that time would renew what has expired. */
static uint64_t s_expired_hlc (const yielding_t *write, const object_t *base)
{
    uint64_t hlc = 0;
    key_expiries_t ends;
    key_expiry_collect (base, &ends);
    for (size_t i = 0; i < base->siblings.count; i++) {
        const sibling_t *sibling = &base->siblings.items[i];
        uint64_t ends_ms = sibling_is (sibling, KIND_EXPIRY)  ? key_expiry_read (sibling)
                           : sibling_is (sibling, KINDS_LIVE) ? key_expiry_of (&ends, sibling)
                                                              : UINT64_MAX;
        if (ends_ms <= write->time_ms)
            hlc = s_max (hlc, hlc_next (ends_ms, sibling->hlc));
    }
    return hlc;
}

uint64_t yielding_hlc (const yielding_t *write, const object_t *base)
{
    return s_max (s_max (s_read_hlc (write, base), s_bound_hlc (write, base)),
                  s_expired_hlc (write, base));
}
