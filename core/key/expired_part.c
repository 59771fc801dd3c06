/*  expired_part.c - see expired_part.h. */
#include "expired_part.h"

#include <stdlib.h>

#include "key_expiry.h"
#include "messages/memory.h"

typedef struct {
    key_expiries_t ends;
    uint64_t wall_ms;
} splitting_t;

/*  Returns true if the sibling belongs in the expired part. All expiry versions do once the newest
 *  has passed, because the live versions then expire by their notes. */
static bool s_has_expired (const sibling_t *sibling, const void *argument)
{
    const splitting_t *self = argument;
    if (sibling_is (sibling, KIND_EXPIRY))
        return key_expiry_read (self->ends.items[0]) <= self->wall_ms;
    return sibling_is (sibling, KINDS_LIVE) &&
           key_expiry_of (&self->ends, sibling) <= self->wall_ms;
}

void expired_part_split (const object_t *object, uint64_t wall_ms, get_reply_t *got)
{
    if (!key_expiry_any (object) || key_expiry_is_single (object)) {
        GIVE (get_reply, got, object, object_encode (object));
        return;
    }
    splitting_t self = {.wall_ms = wall_ms};
    object_t left, ended = {.context = object->context};
    key_expiry_collect (object, &self.ends);
    key_expiry_drop (object, s_has_expired, &self, &left);
    ended.siblings.items = memory_new (object->siblings.count, sizeof (sibling_t));
    for (size_t i = 0; i < object->siblings.count; i++)
        if (s_has_expired (&object->siblings.items[i], &self))
            ended.siblings.items[ended.siblings.count++] = object->siblings.items[i];
    GIVE (get_reply, got, object, object_encode (&left));
    if (ended.siblings.count > 0)
        GIVE (get_reply, got, ended, object_encode (&ended));
    free (ended.siblings.items);
    object_clear (&left);
}

int expired_part_join (get_reply_t *got)
{
    object_t left, whole;
    if (got->ended.size == 0)
        return 0;
    if (object_decode (got->ended, &whole) != 0)
        return -1;
    int rc = object_decode (got->object, &left);
    if (rc == 0) {
        sibling_list_t *all = &whole.siblings;
        bool emptied = object_has_latest (&whole);
        all->items =
            memory_resize (all->items, all->count + left.siblings.count + 1, sizeof (sibling_t));
        for (size_t i = 0; i < left.siblings.count; i++)
            if (!emptied || !sibling_is_latest (&left.siblings.items[i]))
                all->items[all->count++] = object_lend (&left.siblings.items[i]);
        object_sort (all);
        rc = object_fits (&whole) ? 0 : -1;
        if (rc == 0)
            got->object = object_encode (&whole);
        object_clear (&left);
    }
    object_clear (&whole);
    return rc;
}
