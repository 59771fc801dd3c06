/*  contents.c - see contents.h. */
#include "contents.h"

#include <stdlib.h>
#include <sys/param.h>

#include "core/key/expired_part.h"
#include "core/hash.h"
#include "core/hlc.h"
#include "core/key/counter_mark.h"
#include "core/key/view.h"

unsigned contents_read_quorum (const status_reply_t *view, unsigned given)
{
    unsigned r = given > 0 ? given : view->r;
    return view->w > 0 && r + view->w <= view->n ? view->n - view->w + 1 : given;
}

int contents_decode (bytes_t frame, whole_key_t *result)
{
    *result = (whole_key_t){0};
    get_reply_t *got = &result->reply;
    if (codec_decode (&get_reply_schema, frame, got, NULL) != 0 || !HAS (get_reply, got, object) ||
        expired_part_join (got) != 0 || object_decode (got->object, &result->object) != 0)
        return -1;
    if (object_live (&result->object) > 0)
        result->digest = HAS (get_reply, got, digest) ? got->digest : hash_bytes (got->object);
    return 0;
}

void contents_clear (whole_key_t *self)
{
    object_clear (&self->object);
    codec_clear (&get_reply_schema, &self->reply);
}

uint64_t contents_hash (const object_t *object, uint64_t now_ms)
{
    view_items_t list = view_items (object, now_ms);
    uint64_t hash = 0;
    for (const view_item_t *item = list.items; item < list.items + list.count; item++) {
        uint64_t value = item->is_counter ? (uint64_t) item->sum : hash_bytes (item->value);
        const uint64_t words[] = {
            hash, hash_bytes (item->field), item->is_counter, value, item->own_ms, item->key_ms};
        hash = hash_bytes (bytes_view (words, sizeof words));
    }
    free (list.items);
    return hash;
}

size_t contents_count (const object_t *object, uint64_t now_ms)
{
    view_items_t list = view_items (object, now_ms);
    free (list.items);
    return list.count;
}

/* ---- the restore ---- */

static bool s_always (const sibling_t *sibling, const void *argument)
{
    (void) sibling;
    (void) argument;
    return true;
}

/*  Returns the state after a delete of all that `present` has. It leaves marks for the `shares`
 *  (counter_mark_carry), or else one concurrent increment would bring back a whole share. */
static object_t s_delete (const object_t *present, bytes_t shares, uint64_t hlc)
{
    object_t result = {0};
    codec_copy (&context_schema, &present->context, &result.context);
    uint64_t actor = hash_bytes (shares) ^ hlc, counter = 0;
    while (actor == 0 || context_reach (&result.context, actor) > 0)
        actor++;
    counter_mark_leave (&result, &(marking_t){shares, s_always, NULL, {actor, &counter}, hlc});
    return result;
}

static sibling_t s_version (const view_item_t *item, uint64_t hlc)
{
    if (item->is_counter)
        return counter_share_make (
            &(addition_t){.hlc = hlc, .field = item->field, .amount = item->sum},
            (dot_t){.actor = hlc, .counter = 1});
    return (sibling_t){.hlc = hlc,
                       .field = item->field,
                       .value = item->value,
                       .ends = item->own_ms < UINT64_MAX ? item->own_ms : 0};
}

/*  Adds the contents as versions after `hlc`. Returns -1 if the cluster cannot store them. */
static int s_add (state_draft_t *draft, view_items_t list, uint64_t hlc, bool lifetimes)
{
    uint64_t first_ms = UINT64_MAX, last_ms = 0;
    for (size_t i = 0; i < list.count; i++) {
        const view_item_t *item = &list.items[i];
        if (item->value.size > draft->limits.value_bytes)
            return -1;
        sibling_t version = s_version (item, hlc + 1 + i);
        version.note = lifetimes && item->key_ms < UINT64_MAX ? item->key_ms : 0;
        state_draft_add (draft, version);
        first_ms = MIN (first_ms, item->key_ms);
        last_ms = MAX (last_ms, item->key_ms);
    }
    if (first_ms < last_ms) /* Different expiry times need `note` (core/key/key_expiry.h). */
        return lifetimes ? 0 : -1;
    if (first_ms < UINT64_MAX) {
        sibling_t expiry = key_expiry_make ((dot_t){0}, hlc + 1 + list.count, first_ms);
        expiry.note = lifetimes ? hlc : 0;
        state_draft_add (draft, expiry);
    }
    return 0;
}

int contents_replace (const object_t *present, const object_t *wanted,
                      const import_limits_t *limits, uint64_t now_ms, state_draft_parts_t *parts)
{
    uint64_t written = MIN (object_hlc (wanted), hlc_at (now_ms, 0));
    uint64_t hlc = hlc_next (0, MAX (object_hlc (present), written));
    bytes_t shares = limits->changes ? counter_mark_carry (present, NULL) : bytes_view (NULL, 0);
    object_t base = s_delete (present, shares, hlc);
    view_items_t list = view_items (wanted, now_ms);
    state_draft_t draft;
    state_draft_init (&draft, &base, limits->draft, now_ms);
    /* Under last-write-wins, a delete is a version. The node drops it if a value follows. */
    if (object_has_latest (present))
        state_draft_add (&draft, (sibling_t){.hlc = hlc, .flags = sibling_latest_flags (true)});
    *parts = (state_draft_parts_t){0};
    int rc = s_add (&draft, list, hlc, limits->lifetimes);
    if (rc == 0)
        rc = state_draft_finish (&draft, present, parts);
    state_draft_clear (&draft);
    free (list.items);
    object_clear (&base);
    bytes_clear (&shares);
    return rc;
}
