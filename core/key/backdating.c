/*  backdating.c - see backdating.h. */
#include "backdating.h"

#include "core/hlc.h"
#include "messages/minmax.h"
#include "counter_share.h"

static uint64_t s_ago (const backdating_t *write, uint64_t age_ms)
{
    return hlc_at (write->asked_ms > age_ms ? write->asked_ms - age_ms : 0, 0);
}

/*  Of one time, a share comes first: the twin that it adds to stands for its put (view.c). */
static bool s_is_newer (const sibling_t *one, const sibling_t *other)
{
    return one->hlc > other->hlc || (one->hlc == other->hlc && sibling_is (one, KINDS_COUNTED));
}

/*  Marks do not count if that can be helped, because each write dates them a tick later. Nor do
 *  renewals, which may be later than a put that is still on its way. */
static const sibling_t *s_newest_read (const backdating_t *write, const object_t *base,
                                       uint64_t below)
{
    const sibling_t *newest = NULL;
    /* An actor's last sibling is mostly its newest, so few need a search in the context. */
    for (size_t i = base->siblings.count; i-- > 0;) {
        const sibling_t *sibling = &base->siblings.items[i];
        if (sibling->hlc < below && (newest == NULL || !s_is_newer (newest, sibling)) &&
            !sibling_is (sibling, KIND_MARK | KIND_EXPIRY) &&
            object_covers (write->context, sibling))
            newest = sibling;
    }
    return newest;
}

/*  A later twin has the time of its put, and an overruled share has none. */
static uint64_t s_read_hlc (const backdating_t *write, const object_t *base)
{
    uint64_t hlc = 0, below = UINT64_MAX;
    const sibling_t *read;
    if (!context_includes (&base->context, write->context))
        return write->read_hlc;
    for (; below > hlc && (read = s_newest_read (write, base, below)) != NULL; below = read->hlc)
        if (sibling_is (read, KIND_VALUE))
            hlc = MAX_OF (hlc, counter_share_put_hlc (base, read, write->context));
        else if (!counter_share_was_overruled (base, read, write->context))
            hlc = MAX_OF (hlc, read->hlc);
    return hlc;
}

/*  A resend may come long after its read. So the bound also stays below the puts since then. */
static uint64_t s_bound_hlc (const backdating_t *write, const object_t *base)
{
    uint64_t hlc = s_ago (write, BACKDATING_MS), oldest = s_ago (write, LIMIT_MESSAGE_AGE_MS);
    for (size_t i = 0; i < base->siblings.count; i++) {
        const sibling_t *sibling = &base->siblings.items[i];
        if (sibling->hlc <= hlc && sibling->hlc > oldest && sibling_is (sibling, KINDS_OF_PUTS) &&
            !object_covers (write->context, sibling))
            hlc = sibling->hlc - 1;
    }
    return hlc;
}

/*  Returns true if the expiry versions that the write has read leave a version of this time alive.
 *  One of them may have passed all the same: writes that race do not remove each other's. */
static bool s_survives (const backdating_t *write, key_expiries_t ends, uint64_t hlc)
{
    size_t known = 0;
    for (size_t i = 0; i < ends.count; i++)
        if (lifetime_knows_expiry (write->context, ends.items[i]))
            ends.items[known++] = ends.items[i];
    ends.count = known;
    return key_expiry_of (&ends, &(sibling_t){.hlc = hlc}) > write->time_ms;
}

/*  Raises `hlc` above the expiry times that have passed. Such a time would hide an earlier version.
 *  And an expiry version from before that time would renew what has expired. */
static uint64_t s_after_expiries (const backdating_t *write, const object_t *base, uint64_t hlc)
{
    key_expiries_t ends;
    key_expiry_collect (base, &ends);
    bool survives = s_survives (write, ends, hlc);
    for (size_t i = 0; i < base->siblings.count; i++) {
        const sibling_t *sibling = &base->siblings.items[i];
        if (survives && sibling_is (sibling, KIND_EXPIRY) &&
            lifetime_knows_expiry (write->context, sibling))
            continue;
        uint64_t ends_ms = sibling_is (sibling, KIND_EXPIRY)  ? key_expiry_read (sibling)
                           : sibling_is (sibling, KINDS_LIVE) ? key_expiry_of (&ends, sibling)
                                                              : UINT64_MAX;
        if (ends_ms <= write->time_ms)
            hlc = MAX_OF (hlc, hlc_next (ends_ms, sibling->hlc));
    }
    return hlc;
}

uint64_t backdating_expiry_hlc (uint64_t hlc, const context_t *context, const object_t *base)
{
    key_expiries_t ends;
    key_expiry_collect (base, &ends);
    for (size_t i = 0; i < ends.count; i++)
        if (lifetime_knows_expiry (context, ends.items[i]))
            hlc = MAX_OF (hlc, ends.items[i]->hlc);
    return hlc;
}

uint64_t backdating_hlc (const backdating_t *write, const object_t *base)
{
    uint64_t hlc = MAX_OF (s_read_hlc (write, base), s_bound_hlc (write, base));
    return s_after_expiries (write, base, hlc);
}
