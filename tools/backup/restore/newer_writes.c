/*  newer_writes.c - see newer_writes.h. */
#include "newer_writes.h"

#include "client/number.h"
#include "core/bytes_map.h"
#include "core/hlc.h"
#include "core/key/contents.h"
#include "core/key/counter_share.h"
#include "core/key/key_expiry.h"
#include "messages/memory.h"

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

/*  Returns true for the share by which a restore or an import has set a whole count (contents.h).
 *  It may have the backup's increments already. */
static bool s_sets_count (const sibling_t *share)
{
    return counter_share_origin (share).actor == share->hlc;
}

/* ---- a restore that replaces ---- */

static bool s_is_recent (const newer_writes_t *self, const sibling_t *version)
{
    return version->hlc >= hlc_at (self->began_ms, 0) &&
           version->hlc < hlc_at (self->surveyed_ms, 0);
}

/*  The next two functions add the written fields to the map. They return true if a client has
 *  written anything. This one finds the surveyed versions that are recent, or removed since. */
static bool s_find_in_surveyed (const newer_writes_t *self, bytes_map_t *fields)
{
    bool written = false;
    key_expiries_t ends;
    key_expiry_collect (self->surveyed, &ends);
    bytes_map_t origins; /* A share lives on in a later one with its origin, or in a fold. */
    bytes_map_init (&origins, self->present->siblings.count);
    for (size_t i = 0; i < self->present->siblings.count; i++)
        if (sibling_is (&self->present->siblings.items[i], KIND_SHARE))
            bytes_map_add (&origins, self->present->siblings.items[i].put_id, 0);
    unsigned kinds = KIND_VALUE | (object_has (self->present, KIND_FOLD) ? 0 : KIND_SHARE);
    for (size_t i = 0; i < self->surveyed->siblings.count; i++) {
        const sibling_t *version = &self->surveyed->siblings.items[i];
        bool removed =
            sibling_is (version, kinds) &&
            key_expiry_visible_until (&ends, version) > self->now_ms &&
            !object_at (self->present, version->dot) &&
            !(sibling_is (version, KIND_SHARE) && bytes_map_has (&origins, version->put_id));
        if (!removed &&
            !(sibling_is (version, KINDS_WRITTEN | KIND_EXPIRY) && s_is_recent (self, version)))
            continue;
        written = true;
        if (!sibling_is (version, KIND_EXPIRY))
            bytes_map_add (fields, version->field, 0);
    }
    bytes_map_clear (&origins);
    return written;
}

/*  Finds the versions that are new since the survey. */
static bool s_find_in_present (const newer_writes_t *self, bytes_map_t *fields)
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
        /* A decided share depends on the value that its writer has read. */
        bool adds = sibling_is (version, KIND_SHARE) && !counter_share_is_decided (version->dot) &&
                    !s_sets_count (version);
        if (!adds && !sibling_is (version, KIND_EXPIRY))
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
    bool written = s_find_in_surveyed (self, &fields);
    written = s_find_in_present (self, &fields) || written;
    *replaced = *restored = (object_t){0};
    if (contents_count (self->present, self->now_ms) == 0)
        written = written || !context_includes (&surveyed->context, &self->present->context);
    else if (written) {
        *replaced = s_begin (surveyed);
        *restored = s_begin (wanted);
        for (size_t i = 0; i < surveyed->siblings.count; i++) {
            const sibling_t *version = &surveyed->siblings.items[i];
            if (s_is_in (&fields, version) ||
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

void newer_writes_exclude (const object_t *present, const object_t *filed, uint64_t now_ms,
                           object_t *result)
{
    bytes_map_t taken, counted;
    key_expiries_t ends;
    bytes_map_init (&taken, present->siblings.count);
    bytes_map_init (&counted, present->siblings.count);
    key_expiry_collect (present, &ends);
    for (size_t i = 0; i < present->siblings.count; i++) {
        const sibling_t *version = &present->siblings.items[i];
        if (!sibling_is (version, KIND_VALUE | KINDS_COUNTED) ||
            object_covers (&filed->context, version) ||
            key_expiry_visible_until (&ends, version) <= now_ms)
            continue;
        bool adds = sibling_is (version, KIND_FOLD) ||
                    (sibling_is (version, KIND_SHARE) && !s_sets_count (version));
        bytes_map_add (adds ? &counted : &taken, version->field, 0);
    }
    *result = s_begin (filed);
    for (size_t i = 0; i < filed->siblings.count; i++) {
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
