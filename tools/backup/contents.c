/*  contents.c - see contents.h. */
#include "contents.h"

#include <stdlib.h>
#include <sys/param.h>

#include "core/key/expired_part.h"
#include "core/hash.h"
#include "core/hlc.h"
#include "core/key/counter_mark.h"
#include "messages/memory.h"

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

/*  One value, or the increments of a counter that expire together. The bytes are views. */
typedef struct {
    bytes_t field, value;
    bool is_counter;
    int64_t sum;
    uint64_t own_ms, key_ms; /* expiry times: its own, and that from the key; UINT64_MAX: never */
    uint64_t hlc;            /* Siblings keep their order, as a client may ask for the newest. */
} content_t;

typedef struct {
    content_t *items; /* owned */
    size_t count;
} contents_t;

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

/* ---- the canonical list ---- */

static int s_by_value (const void *a, const void *b)
{
    const content_t *one = a, *other = b;
    int order = bytes_compare (one->field, other->field);
    order = order ? order : ORDER (one->is_counter, other->is_counter);
    order = order ? order : bytes_compare (one->value, other->value);
    order = order ? order : ORDER (one->own_ms, other->own_ms);
    return order ? order : ORDER (one->key_ms, other->key_ms);
}

static int s_by_age (const void *a, const void *b)
{
    const content_t *one = a, *other = b;
    int order = bytes_compare (one->field, other->field);
    order = order ? order : ORDER (one->hlc, other->hlc);
    return order ? order : s_by_value (a, b);
}

/*  Merges equal values into one item, and sums the shares of each counter. */
static void s_combine (contents_t *self)
{
    size_t kept = 0;
    qsort (self->items, self->count, sizeof *self->items, s_by_value);
    for (size_t i = 0; i < self->count; i++) {
        content_t item = self->items[i], *last = kept > 0 ? &self->items[kept - 1] : NULL;
        int64_t sum;
        if (last && s_by_value (last, &item) == 0 &&
            !__builtin_add_overflow (last->sum, item.sum, &sum)) {
            last->sum = sum;
            last->hlc = MAX (last->hlc, item.hlc);
        } else
            self->items[kept++] = item;
    }
    self->count = kept;
    qsort (self->items, self->count, sizeof *self->items, s_by_age);
}

static contents_t s_list (const object_t *object, uint64_t now_ms)
{
    contents_t self = {.items = memory_new (object->siblings.count, sizeof *self.items)};
    key_expiries_t expiries;
    key_expiry_collect (object, &expiries);
    state_draft_t index; /* The index finds a share's marks without a search through all fields. */
    state_draft_init (&index, object, (state_draft_limits_t){0}, 0);
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *version = &object->siblings.items[i];
        if (!sibling_is (version, KIND_VALUE | KINDS_COUNTED) ||
            key_expiry_visible_until (&expiries, version) <= now_ms)
            continue;
        content_t item = {.field = bytes_lend (version->field),
                          .is_counter = sibling_is (version, KINDS_COUNTED),
                          .own_ms = version->ends > 0 ? version->ends : UINT64_MAX,
                          .key_ms = key_expiry_of (&expiries, version)};
        if (item.is_counter) {
            const object_t field = state_draft_field (&index, version->field);
            item.sum = counter_share_net (&field, version);
        } else {
            item.value = bytes_lend (version->value);
            item.hlc = version->hlc;
        }
        self.items[self.count++] = item;
    }
    state_draft_clear (&index);
    s_combine (&self);
    return self;
}

uint64_t contents_hash (const object_t *object, uint64_t now_ms)
{
    contents_t list = s_list (object, now_ms);
    uint64_t hash = 0;
    for (const content_t *item = list.items; item < list.items + list.count; item++) {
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
    contents_t list = s_list (object, now_ms);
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

static sibling_t s_version (const content_t *item, uint64_t hlc)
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
static int s_add (state_draft_t *draft, contents_t list, uint64_t hlc, bool lifetimes)
{
    uint64_t first_ms = UINT64_MAX, last_ms = 0;
    for (size_t i = 0; i < list.count; i++) {
        const content_t *item = &list.items[i];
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
    contents_t list = s_list (wanted, now_ms);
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
