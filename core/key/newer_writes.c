/*  newer_writes.c - see newer_writes.h. */
#include "newer_writes.h"

#include "core/bytes_map.h"
#include "core/hlc.h"
#include "contents.h"
#include "counter_mark.h"
#include "decider.h"
#include "key_expiry.h"
#include "messages/memory.h"
#include "messages/number.h"

/*  A client's write leaves these kinds in a field. The others come with them, or from the nodes. */
#define KINDS_WRITTEN (KIND_VALUE | KIND_DELETE | KIND_SHARE | KIND_MARK)

/*  Returns an object with this context, and with room for all of its versions. */
static object_t s_begin (const object_t *object)
{
    object_t result = {.siblings.items = memory_new (object->siblings.count, sizeof (sibling_t))};
    codec_copy (&context_schema, &object->context, &result.context);
    return result;
}

static void s_append (object_t *object, const sibling_t *version)
{
    object->siblings.items[object->siblings.count++] = object_lend (version);
}

static bool s_is_in (const bytes_map_t *fields, const sibling_t *version)
{
    return !sibling_is (version, KIND_EXPIRY) && bytes_map_has (fields, version->field);
}

/*  Returns true if the version adds to a restored count. A share that sets a whole count does not,
 *  because it may have the backup's increments already. */
static bool s_adds (const sibling_t *version)
{
    return sibling_is (version, KIND_FOLD) ||
           (sibling_is (version, KIND_SHARE) && !version_share (version).sets_count);
}

/* ---- deletes ---- */

/*  Each s_find function adds the fields that it finds to the map, and returns true if a client has
 *  written anything. This one finds the surveyed versions that were removed since. */
static bool s_find_removed (const newer_writes_t *self, bytes_map_t *fields)
{
    bool found = false;
    key_expiries_t ends;
    key_expiry_collect (self->surveyed, &ends);
    /* A share lives on in a later one with its origin (stored as its put_id), or in a fold. */
    bytes_map_t origins;
    bytes_map_init (&origins, self->present->siblings.count);
    for (size_t i = 0; i < self->present->siblings.count; i++)
        if (sibling_is (&self->present->siblings.items[i], KIND_SHARE))
            bytes_map_add (&origins, self->present->siblings.items[i].put_id, 0);
    unsigned kinds = KIND_VALUE | (object_has (self->present, KIND_FOLD) ? 0 : KIND_SHARE);
    for (size_t i = 0; i < self->surveyed->siblings.count; i++) {
        const sibling_t *version = &self->surveyed->siblings.items[i];
        if (!sibling_is (version, kinds) ||
            key_expiry_visible_until (&ends, version) <= self->now_ms ||
            object_at (self->present, version->dot) ||
            (sibling_is (version, KIND_SHARE) && bytes_map_has (&origins, version->put_id)))
            continue;
        found = true;
        bytes_map_add (fields, version->field, 0);
    }
    bytes_map_clear (&origins);
    return found;
}

/*  Finds the traces (counter_mark.h) that `known` does not cover. */
static bool s_find_traces (const newer_writes_t *self, const context_t *known, bytes_map_t *fields)
{
    bool found = false;
    for (size_t i = 0; i < self->present->siblings.count; i++) {
        const sibling_t *version = &self->present->siblings.items[i];
        if (!counter_mark_is_trace (version) || object_covers (known, version))
            continue;
        found = true;
        bytes_map_add (fields, version->field, 0);
    }
    return found;
}

/*  Returns true if the key is empty, and has had a write that `known` lacks. A key that has expired
 *  counts too, because that write had replaced the backup's state. */
static bool s_came_and_went (const newer_writes_t *self, const context_t *known)
{
    return contents_count (self->present, self->now_ms) == 0 &&
           !context_includes (known, &self->present->context);
}

/* ---- a restore that replaces ---- */

static bool s_is_recent (const newer_writes_t *self, const sibling_t *version)
{
    return version->hlc >= hlc_at (self->began_ms, 0) &&
           version->hlc < hlc_at (self->surveyed_ms, 0);
}

/*  Returns true for a recent share that has none of the backup's increments, so both add up. A
 *  decided share is dated a second early, but its origin has the true time (decider.h). */
static bool s_is_recent_sum (const newer_writes_t *self, const object_t *wanted,
                             const sibling_t *version)
{
    if (!sibling_is (version, KIND_SHARE) || !s_adds (version))
        return false;
    dot_t origin = version_share (version).origin;
    bool begun = counter_share_is_decided (version->dot) &&
                 decider_time_ms (origin) >= self->began_ms &&
                 decider_time_ms (origin) < self->surveyed_ms;
    return (begun || s_is_recent (self, version)) &&
           !context_covers_in (&wanted->context, version->field, origin);
}

/*  Finds the surveyed versions that were written after the restore began. */
static bool s_find_recent (const newer_writes_t *self, const object_t *wanted, bytes_map_t *fields)
{
    bool written = false;
    for (size_t i = 0; i < self->surveyed->siblings.count; i++) {
        const sibling_t *version = &self->surveyed->siblings.items[i];
        bool adds = s_is_recent_sum (self, wanted, version);
        if (!adds &&
            !(sibling_is (version, KINDS_WRITTEN | KIND_EXPIRY) && s_is_recent (self, version)))
            continue;
        written = true;
        if (!adds && !sibling_is (version, KIND_EXPIRY))
            bytes_map_add (fields, version->field, 0);
    }
    return written;
}

/*  Finds the versions that are new since the survey. */
static bool s_find_new (const newer_writes_t *self, bytes_map_t *fields)
{
    bool written = false;
    bytes_map_t marks; /* A write of another field may give a mark a new dot. */
    bytes_map_init (&marks, self->surveyed->siblings.count);
    for (size_t i = 0; i < self->surveyed->siblings.count; i++)
        if (sibling_is (&self->surveyed->siblings.items[i], KIND_MARK))
            bytes_map_add (&marks, self->surveyed->siblings.items[i].value, 0);
    for (size_t i = 0; i < self->present->siblings.count; i++) {
        const sibling_t *version = &self->present->siblings.items[i];
        if (!sibling_is (version, KINDS_WRITTEN | KIND_EXPIRY) ||
            object_covers (&self->surveyed->context, version) ||
            (sibling_is (version, KIND_MARK) && bytes_map_has (&marks, version->value)))
            continue;
        written = true;
        if (!s_adds (version) && !sibling_is (version, KIND_EXPIRY))
            bytes_map_add (fields, version->field, 0);
    }
    bytes_map_clear (&marks);
    return written;
}

bool newer_writes_spare (const newer_writes_t *self, const object_t *wanted, object_t *replaced,
                         object_t *restored)
{
    const object_t *surveyed = self->surveyed;
    bytes_map_t fields;
    bytes_map_init (&fields, surveyed->siblings.count + self->present->siblings.count);
    bool traced = s_find_traces (self, &surveyed->context, &fields);
    bool written = s_find_removed (self, &fields) || traced;
    written = s_find_recent (self, wanted, &fields) || written;
    written = s_find_new (self, &fields) || written || s_came_and_went (self, &surveyed->context);
    *replaced = *restored = (object_t){0};
    if (written && (traced || contents_count (self->present, self->now_ms) > 0)) {
        *replaced = s_begin (surveyed);
        *restored = s_begin (wanted);
        for (size_t i = 0; i < surveyed->siblings.count; i++) {
            const sibling_t *version = &surveyed->siblings.items[i];
            if (s_is_in (&fields, version) || s_is_recent_sum (self, wanted, version) ||
                (sibling_is (version, KIND_EXPIRY) && s_is_recent (self, version)))
                context_except_in (&replaced->context, version->field, version->dot);
            else
                s_append (replaced, version);
        }
        for (size_t i = 0; i < wanted->siblings.count; i++) {
            const sibling_t *version = &wanted->siblings.items[i];
            if (!s_is_in (&fields, version))
                s_append (restored, version);
        }
    }
    bytes_map_clear (&fields);
    return written;
}

/* ---- a restore that merges ---- */

/*  Finds the fields that are to stay deleted. Returns true if the whole key is. */
static bool s_find_deleted (const newer_writes_t *self, const context_t *known, bytes_map_t *fields)
{
    bool removed = s_find_removed (self, fields);
    if (s_find_traces (self, known, fields))
        return false;
    return s_came_and_went (self, known) ||
           (removed && contents_count (self->present, self->now_ms) == 0);
}

void newer_writes_exclude (const newer_writes_t *self, const object_t *filed, bool revives,
                           object_t *result)
{
    const object_t *present = self->present;
    bytes_map_t taken, counted;
    key_expiries_t ends;
    bytes_map_init (&taken, self->surveyed->siblings.count + present->siblings.count);
    bytes_map_init (&counted, present->siblings.count);
    bool deleted = s_find_deleted (self, &(revives ? self->surveyed : filed)->context, &taken);
    key_expiry_collect (present, &ends);
    for (size_t i = 0; i < present->siblings.count; i++) {
        const sibling_t *version = &present->siblings.items[i];
        if (!sibling_is (version, KIND_VALUE | KINDS_COUNTED) ||
            object_covers (&filed->context, version) ||
            key_expiry_visible_until (&ends, version) <= self->now_ms)
            continue;
        bytes_map_add (s_adds (version) ? &counted : &taken, version->field, 0);
    }
    *result = s_begin (filed);
    for (size_t i = 0; i < filed->siblings.count && !deleted; i++) {
        const sibling_t *version = &filed->siblings.items[i];
        /* The context covers what is left out, so a version that the cluster has must stay. */
        bool yields = s_is_in (&taken, version) ||
                      (sibling_is (version, KIND_VALUE) && s_is_in (&counted, version) &&
                       !number_is_valid (version->value));
        if (!yields || object_at (present, version->dot))
            s_append (result, version);
    }
    bytes_map_clear (&taken);
    bytes_map_clear (&counted);
}
