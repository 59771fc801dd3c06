/*  lifetime.c - see lifetime.h. */
#include "lifetime.h"

#include "core/hlc.h"
#include "messages/minmax.h"

lifetime_t lifetime_view (const object_t *object, uint64_t time_ms)
{
    key_expiries_t ends;
    lifetime_t alive = {.since = LIFETIME_EXPIRED},
               ended = {.ends_ms = 1, .since = LIFETIME_EXPIRED};
    key_expiry_collect (object, &ends);
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        bool is_expiry = sibling_is (sibling, KIND_EXPIRY);
        if (!is_expiry && !sibling_is (sibling, KINDS_LIVE))
            continue;
        uint64_t its_ms = is_expiry ? key_expiry_read (sibling) : key_expiry_of (&ends, sibling);
        if (its_ms <= time_ms)
            ended.ends_ms = MAX_OF (its_ms, ended.ends_ms);
        else if (!is_expiry && version_times (sibling).own_ms > time_ms) {
            alive.ends_ms = MAX_OF (its_ms, alive.ends_ms);
            alive.since = MIN_OF (sibling->hlc, alive.since);
        }
    }
    /* A new expiry time replaces those that have not passed, so it inherits their `since`. */
    for (size_t i = 0; i < ends.count && key_expiry_read (ends.items[i]) > time_ms; i++) {
        uint64_t since = version_expiry (ends.items[i]).since_hlc;
        alive.since = MIN_OF (since, alive.since);
    }
    return alive.ends_ms > 0 ? alive : ended;
}

/*  Returns the time of the newest expiry version, or UINT64_MAX. */
static uint64_t s_newest_ms (const object_t *object)
{
    const sibling_t *newest = key_expiry_find (object);
    return newest != NULL ? key_expiry_read (newest) : UINT64_MAX;
}

bool lifetime_is_void (const object_t *object, uint64_t time_ms)
{
    uint64_t newest_ms = s_newest_ms (object);
    return newest_ms > time_ms && newest_ms < UINT64_MAX &&
           key_expiry_last (object, NULL) <= time_ms;
}

bool lifetime_has_fields (const object_t *object, const context_t *seen, uint64_t time_ms)
{
    if (!object_has_fields (object))
        return false;
    uint64_t newest_ms = s_newest_ms (object);
    bool running = newest_ms > time_ms && newest_ms < UINT64_MAX;
    key_expiries_t ends;
    key_expiry_collect (object, &ends);
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        if (sibling->field.size > 0 && sibling_is (sibling, KINDS_LIVE) &&
            (seen == NULL || !object_covers (seen, sibling)) &&
            (!running || key_expiry_visible_until (&ends, sibling) > time_ms))
            return true;
    }
    return false;
}

bool lifetime_knows_expiry (const context_t *context, const sibling_t *end)
{
    return context_reach (context, end->dot.actor) >= end->dot.counter;
}

/*  Returns true if the client has seen all expiry versions of the state. */
static bool s_knows_expiries (const object_t *local, const context_t *context)
{
    key_expiries_t ends;
    bool known = context->vv.count + context->scopes.count > 0;
    key_expiry_collect (local, &ends);
    for (size_t i = 0; i < ends.count && known; i++)
        known = lifetime_knows_expiry (context, ends.items[i]);
    return known;
}

lifetime_t lifetime_choose (const object_t *local, const context_t *context, lifetime_t carried,
                            uint64_t time_ms)
{
    bool misjudged =
        carried.since == LIFETIME_EXPIRED && carried.ends_ms > time_ms + LIMIT_CLOCK_MS;
    if (misjudged || !s_knows_expiries (local, context))
        return lifetime_view (local, time_ms);
    if (carried.ends_ms == 0) { /* The client saw no expiry time, so the home's are outdated. */
        carried = lifetime_view (local, time_ms);
        carried.ends_ms = carried.since == LIFETIME_EXPIRED ? carried.ends_ms : UINT64_MAX;
    } else if (carried.ends_ms <= time_ms)
        carried.since = LIFETIME_EXPIRED;
    return carried;
}

bool lifetime_includes (const key_writer_t *writer, const sibling_t *version)
{
    lifetime_t seen = writer->seen;
    uint64_t since = seen.since == LIFETIME_EXPIRED ? hlc_at (seen.ends_ms, 0) : seen.since;
    return version->hlc >= since && key_expiry_of (&writer->ends, version) > writer->time_ms;
}

bool lifetime_continues (const key_writer_t *writer, const sibling_t *share)
{
    return writer == NULL || ((writer->note == 0 || writer->note > writer->time_ms) &&
                              lifetime_includes (writer, share));
}

bool lifetime_replaces (const key_writer_t *writer, const sibling_t *end)
{
    return writer == NULL || key_expiry_read (end) > writer->time_ms ||
           (writer->ends.count == KEY_EXPIRIES_COUNT &&
            end->hlc <= writer->ends.items[KEY_EXPIRIES_COUNT - 1]->hlc);
}

bool lifetime_is_outlived (const sibling_t *sibling, const void *writer)
{
    const key_writer_t *self = writer;
    if (self->ends.count == 0)
        return false;
    const sibling_t *newest = self->ends.items[0];
    uint64_t newest_ms = key_expiry_read (newest);
    /* If the writer has seen older versions alive, the home has missed a renewal. */
    if (newest_ms > self->time_ms || newest_ms > self->seen.since >> 16)
        return false;
    if (sibling_is (sibling, KIND_EXPIRY))
        return context_compare_dots (sibling->dot, newest->dot) != 0;
    uint64_t its_ms = key_expiry_of (&self->ends, sibling);
    return sibling_is (sibling, KINDS_LIVE) && sibling->hlc < version_expiry (newest).since_hlc &&
           its_ms <= newest->hlc >> 16 && its_ms <= self->time_ms;
}

void lifetime_hand_down (const key_writer_t *writer, bool renews, object_t *result)
{
    key_expiries_t left;
    key_expiry_collect (result, &left);
    for (size_t i = 0; writer->ends.count > 0 && i < result->siblings.count; i++) {
        sibling_t *version = &result->siblings.items[i];
        if (!sibling_is (version, KINDS_LIVE) || version->hlc > writer->ends.items[0]->hlc ||
            (writer->known != NULL && !context_covers (writer->known, version->dot)))
            continue;
        uint64_t before_ms = key_expiry_of (&writer->ends, version);
        /* A note can only be raised, because a merge prefers the greater one. */
        if (before_ms > version->note && !(renews && before_ms > writer->time_ms) &&
            before_ms != key_expiry_of (&left, version))
            version->note = before_ms;
    }
}
