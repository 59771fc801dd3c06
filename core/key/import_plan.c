/*  import_plan.c - see import_plan.h. */
#include "import_plan.h"

#include <stdlib.h>

#include "view.h"
#include "core/hlc.h"
#include "key_expiry.h"
#include "counter_mark.h"
#include "import_expiry.h"
#include "import_fold.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "counter_span.h"

#define TAG_STEP (1ull << 32) /* between the actors of a field's restored shares */

static const char s_large[] = "a value is larger than limits/value; raise that, and import again";
static const char s_wide[] = "the key has 10000 fields; remove some, and import again";
static const char s_crowded[] =
    "another sibling would exceed limits/siblings, or 4 times "
    "limits/value in all; merge siblings or delete fields, and import again";
static const char s_huge[] = "its version history is too large to store; to replace the cluster's "
                             "values by the file's, delete the key, and import again";
static const char s_folded[] =
    "the count was folded, so it is unknown which adds the cluster and the file have in common; to "
    "restore the file's count, delete the key's count and import again";
static const char s_unclear[] =
    "the count is lower than in the export, and release 0.4.0 did not record whether it was "
    "deleted; to restore the file's count, delete the key's count and import again";

/*  One key. The three states are drafts so that their fields can be looked up. */
typedef struct {
    import_rules_t rules;
    bool versioned; /* the file has versions */
    state_draft_t present;
    state_draft_t filed;
    state_draft_t next;                     /* begins as the merge of the two */
    uint64_t present_ms, filed_ms, next_ms; /* the end of the key in each */
    import_plan_t *plan;
    value_list_t sums; /* owned; `next` borrows them */
} planner_t;

/*  One field of the key, in each of these states. */
typedef struct {
    bytes_t name;
    object_t present, filed, merged;
    size_t siblings; /* in the next state */
    size_t restored; /* shares */
} sides_t;

void import_plan_clear (import_plan_t *self)
{
    for (size_t i = 0; i < self->losses_count; i++)
        bytes_clear (&self->losses[i].field);
    free (self->losses);
    state_draft_parts_clear (&self->parts);
    *self = (import_plan_t){0};
}

/*  Notes a loss, once for each field and reason. */
static void s_lose (import_plan_t *self, bytes_t field, status_t status, const char *why)
{
    const import_loss_t *last = self->losses_count ? &self->losses[self->losses_count - 1] : NULL;
    if (last && last->why == why && bytes_equal (last->field, field))
        return;
    self->losses = memory_grow (self->losses, self->losses_count, sizeof *self->losses);
    self->losses[self->losses_count++] =
        (import_loss_t){.field = bytes_copy (field.data, field.size), .why = why, .status = status};
}

/*  Whether the cluster's limits allow one more version. If not, notes the loss. */
static bool s_has_room (planner_t *self, bytes_t field, size_t siblings, uint64_t bytes)
{
    status_t status = state_draft_check (&self->next, field, siblings, bytes);
    if (status != STATUS_OK)
        s_lose (self->plan, field, status, status == STATUS_TOO_LARGE ? s_wide : s_crowded);
    return status == STATUS_OK;
}

/* ---- values ---- */

/*  The version of the field with this value that lasts longest, or NULL. */
static const sibling_t *s_find_value (const object_t *field, bytes_t value)
{
    const sibling_t *found = NULL;
    for (size_t i = 0; i < field->siblings.count && (!found || found->ends > 0); i++) {
        const sibling_t *sibling = &field->siblings.items[i];
        if (sibling_is (sibling, KIND_VALUE) && bytes_equal (sibling->value, value) &&
            (!found || sibling->ends == 0 || sibling->ends > found->ends))
            found = sibling;
    }
    return found;
}

/*  The field's version under last-write-wins, or NULL. */
static const sibling_t *s_find_latest (const object_t *field)
{
    for (size_t i = 0; i < field->siblings.count; i++)
        if (sibling_is_latest (&field->siblings.items[i]))
            return &field->siblings.items[i];
    return NULL;
}

/*  The put_id for an extension of this version. Under last-write-wins an extension takes the place
 *  of an earlier one, and names the same version. */
static bytes_t s_extend (planner_t *self, const sibling_t *version)
{
    dot_t named = version_value (version).extended;
    bool inherits = sibling_is_latest (version) && named.counter > 0 &&
                    context_covers_in (&self->next.base->context, version->field, named);
    /* Another cluster may keep an equal extension after this one has dropped its own. */
    self->next.salt = self->rules.wall_ms;
    return context_dot_as_id (inherits ? named : version->dot);
}

/*  Returns the time for a replaced value that comes back. A conditional write may have the time of
 *  the value that it has replaced (backdating.h). Readers of the newest value must still get it. */
static uint64_t s_revived_hlc (const object_t *present, uint64_t hlc)
{
    for (size_t i = 0; i < present->siblings.count && hlc > 0; i++)
        if (sibling_is (&present->siblings.items[i], KIND_VALUE) &&
            present->siblings.items[i].hlc == hlc)
            return hlc - 1;
    return hlc;
}

/*  Gives a value of the file a new version that lasts until `end_ms`. `extended` is a version with
 *  an earlier end, or NULL. Returns whether it did. */
static bool s_add_value (planner_t *self, sides_t *field, const sibling_t *filed, uint64_t end_ms,
                         const sibling_t *extended)
{
    const sibling_t *latest = s_find_latest (&field->merged);
    object_t rival = {.siblings = {.items = (sibling_t *) latest, .count = latest != NULL}};
    if (!extended && !view_is_empty (&rival, NULL, self->rules.wall_ms)) {
        self->plan->newer = true;
        return false;
    }
    if (filed->value.size > self->rules.limits.value_bytes) {
        s_lose (self->plan, field->name, STATUS_TOO_LARGE, s_large);
        return false;
    }
    if (!extended && !latest &&
        !s_has_room (self, field->name, field->siblings + 1, self->next.bytes + filed->value.size))
        return false;
    sibling_t version = object_lend (filed);
    version.put_id = extended ? s_extend (self, extended) : bytes_view (NULL, 0);
    version.flags &= SIBLING_LATEST;
    if (end_ms < self->next_ms)
        version.ends = end_ms;
    else if (version.ends < end_ms) /* it ends with the key */
        version.ends = 0;
    if (latest) { /* the least time that wins, so that a client's write meanwhile stays */
        version.hlc = hlc_next (0, latest->hlc);
        state_draft_drop (&self->next, latest);
    } else if (!extended)
        version.hlc = s_revived_hlc (&field->present, version.hlc);
    state_draft_add (&self->next, version);
    field->siblings++;
    return true;
}

/*  When a side's value ends, by its own end or the key's. */
static uint64_t s_end (const object_t *side, bytes_t field, bytes_t value, uint64_t key_ms)
{
    uint64_t end_ms = view_value_expiry (side, field, value);
    return MIN_OF (end_ms, key_ms);
}

/*  Decides on a value that a reader of the file would see. */
static void s_plan_value (planner_t *self, sides_t *field, bytes_t value)
{
    uint64_t wall_ms = self->rules.wall_ms;
    uint64_t present_ms = s_end (&field->present, field->name, value, self->present_ms);
    uint64_t merged_ms = s_end (&field->merged, field->name, value, self->next_ms);
    uint64_t end_ms = s_end (&field->filed, field->name, value, self->filed_ms);
    const object_t *surviving = merged_ms > wall_ms    ? &field->merged
                                : present_ms > wall_ms ? &field->present
                                                       : NULL;
    if (present_ms > wall_ms && (present_ms > end_ms || !self->versioned))
        end_ms = present_ms;
    end_ms = MIN_OF (end_ms, self->next_ms);
    if (merged_ms < end_ms && (surviving || self->rules.revive)) {
        const sibling_t *extended = surviving ? s_find_value (surviving, value) : NULL;
        if (s_add_value (self, field, s_find_value (&field->filed, value), end_ms, extended))
            merged_ms = end_ms;
    } else if (!surviving)
        self->plan->newer = true;
    self->plan->gained += merged_ms > wall_ms && merged_ms > present_ms;
}

/* ---- counts ---- */

static bool s_has_origin (const sibling_t *version, dot_t origin)
{
    return sibling_is (version, KIND_SHARE) &&
           context_compare_dots (version_share (version).origin, origin) == 0;
}

/*  Whether the field has this share, under whatever dot. */
static bool s_has_share (const object_t *field, const sibling_t *share)
{
    for (size_t i = 0; i < field->siblings.count; i++)
        if (field->siblings.items[i].hlc == share->hlc &&
            s_has_origin (&field->siblings.items[i], version_share (share).origin))
            return true;
    return false;
}

/*  Whether two shares are sums over one row of adds. All shares of one node of 0.4.0 have the
 *  same origin. If a side holds two of them, the later one began after the other's delete. */
static bool s_overlap (const sides_t *field, const sibling_t *share, const sibling_t *other)
{
    dot_t origin = version_share (share).origin;
    if (!s_has_origin (other, origin))
        return false;
    return origin.counter > 0 || share->hlc == other->hlc ||
           !((s_has_share (&field->present, share) && s_has_share (&field->present, other)) ||
             (s_has_share (&field->filed, share) && s_has_share (&field->filed, other)));
}

/*  The latest share of one side that overlaps with this one, or NULL. */
static const sibling_t *s_find_share (const sides_t *field, const object_t *side,
                                      const sibling_t *share)
{
    const sibling_t *all = side->siblings.items;
    size_t count = side->siblings.count, found = count;
    for (size_t i = 0; i < count; i++)
        if ((found == count || all[i].hlc > all[found].hlc) && s_overlap (field, share, &all[i]))
            found = i;
    return found < count ? &all[found] : NULL;
}

/*  Whether `later` may have begun after a delete of `share`, although it has the same origin. */
static bool s_is_unclear (const sibling_t *share, const sibling_t *later)
{
    int64_t before = version_share (share).sum, after = version_share (later).sum;
    return version_share (share).origin.counter == 0 && later->hlc > share->hlc &&
           (before > 0 ? after < before : before < 0 && after > before);
}

/*  The spans that one side has of a share's adds. */
static counter_spans_t s_spans (const sides_t *field, const object_t *side, const sibling_t *share)
{
    counter_spans_t spans = {0};
    const sibling_t *latest = s_find_share (field, side, share);
    for (size_t i = 0; latest && i < side->siblings.count; i++) {
        const sibling_t *other = &side->siblings.items[i];
        if (!s_overlap (field, latest, other))
            continue;
        counter_span_t span = counter_span_of (side, other);
        span.growing =
            side == &field->merged && other->dot.actor == version_share (share).origin.actor;
        counter_spans_add (&spans, span);
    }
    return spans;
}

/*  Adds the spans that have an add in common with `others`; NULL: all. */
static void s_want (counter_spans_t *wanted, const counter_spans_t *spans,
                    const counter_spans_t *others)
{
    for (size_t i = 0; i < spans->count; i++)
        if (!others || counter_spans_meet (others, &spans->items[i]))
            counter_spans_add (wanted, spans->items[i]);
}

static void s_add_span (planner_t *self, sides_t *field, const counter_span_t *span)
{
    dot_t origin = version_share (span->share).origin;
    uint64_t tag = origin.actor + ++field->restored * TAG_STEP;
    addition_t total = {.dot = {tag, origin.counter > 0 ? span->to.at : 0},
                        .hlc = span->share->hlc,
                        .field = field->name,
                        .amount = (int64_t) (span->to.sum - span->from.sum)};
    bool joins = version_share (span->share).joins;
    sibling_t share = counter_share_make (&total, version_stored_origin (origin, joins));
    share.note = span->share->note;
    state_draft_add (&self->next, share);
    read_share_t before = {
        .dot = {tag, span->from.at}, .sum = (int64_t) span->from.sum, .field = field->name};
    if (span->from.at > 0)
        state_draft_add (&self->next, counter_mark_make (&before, (dot_t){0}, total.hlc));
}

/*  Changes the shares of the merge into the wanted ones. */
static void s_set_spans (planner_t *self, sides_t *field, const counter_spans_t *merged,
                         const counter_spans_t *wanted)
{
    for (size_t i = 0; i < merged->count; i++) {
        const counter_span_t *span = &merged->items[i];
        if (counter_spans_find (wanted, span) && counter_spans_find (merged, span) == span)
            continue;
        state_draft_drop (&self->next, span->share);
        if (span->mark)
            state_draft_drop (&self->next, span->mark);
    }
    for (size_t i = 0; i < wanted->count; i++)
        if (!counter_spans_find (merged, &wanted->items[i]))
            s_add_span (self, field, &wanted->items[i]);
}

/*  Decides on the file's shares that overlap with this one. Returns whether the count gains. */
static bool s_plan_share (planner_t *self, sides_t *field, const sibling_t *share)
{
    counter_spans_t present = s_spans (field, &field->present, share);
    counter_spans_t filed = s_spans (field, &field->filed, share);
    counter_spans_t merged = s_spans (field, &field->merged, share), wanted = {0};
    bool revive = self->rules.revive, gains = false;
    s_want (&wanted, &merged, NULL);
    if (revive || merged.count == 0)
        s_want (&wanted, &filed, revive ? NULL : &present);
    if (merged.count == 0)
        s_want (&wanted, &present, &filed);
    else if (revive && s_is_unclear (share, merged.items[0].share))
        s_lose (self->plan, field->name, STATUS_OK, s_unclear);
    /* A share that was restored under a new dot may meet the original, or another such copy. */
    counter_spans_trim (&wanted);
    self->plan->newer |= !counter_spans_cover (&wanted, &filed);
    /* Only the number of fields limits an add. */
    if (wanted.count > 0 && s_has_room (self, field->name, 0, 0)) {
        s_set_spans (self, field, &merged, &wanted);
        gains = !counter_spans_cover (&present, &wanted);
    }
    free (present.items);
    free (filed.items);
    free (merged.items);
    free (wanted.items);
    return gains;
}

/*  Likewise for a fold, which is restored whole or not at all. */
static bool s_plan_fold (planner_t *self, const sides_t *field, const sibling_t *fold)
{
    const sibling_t *merged = import_fold_find (&field->merged, fold);
    bool present = import_fold_find (&field->present, fold) != NULL;
    for (size_t i = 0; merged && i < field->merged.siblings.count; i++) {
        const sibling_t *copy = &field->merged.siblings.items[i];
        if (copy != merged && copy->flags == fold->flags && bytes_equal (copy->value, fold->value))
            state_draft_drop (&self->next, copy);
    }
    if (merged)
        return !present;
    self->plan->newer |= !self->rules.revive && !present;
    if ((!self->rules.revive && !present) || !s_has_room (self, field->name, 0, 0))
        return false;
    sibling_t version = object_lend (fold);
    version.dot = (dot_t){0};
    state_draft_add (&self->next, version);
    return !present;
}

static void s_lose_folded (void *plan, bytes_t field)
{
    s_lose (plan, field, STATUS_OK, s_folded);
}

static void s_plan_count (planner_t *self, sides_t *field)
{
    bool gains = false;
    for (size_t i = 0; i < field->filed.siblings.count; i++) {
        const sibling_t *share = &field->filed.siblings.items[i];
        if (counter_share_is_overruled (&field->filed, share))
            continue; /* It would count again under a new dot. */
        if (sibling_is (share, KINDS_COUNTED) &&
            s_find_share (field, &field->filed, share) == share)
            gains = s_plan_share (self, field, share) || gains;
        else if (sibling_is (share, KIND_FOLD))
            gains = s_plan_fold (self, field, share) || gains;
    }
    self->plan->gained += gains;
}

/* ---- the key ---- */

/*  Returns true if the cluster has every increment that counts in the file's field. */
static bool s_has_count (const sides_t *field)
{
    bool has = true;
    for (size_t i = 0; i < field->filed.siblings.count && has; i++) {
        const sibling_t *share = &field->filed.siblings.items[i];
        if (sibling_is (share, KIND_FOLD))
            has = import_fold_find (&field->present, share) != NULL;
        else if (sibling_is (share, KIND_SHARE)) {
            counter_spans_t present = s_spans (field, &field->present, share);
            counter_spans_t filed = s_spans (field, &field->filed, share);
            has = counter_spans_cover (&present, &filed);
            free (present.items);
            free (filed.items);
        }
    }
    return has;
}

/*  Returns true if readers of the file see a sum (view.h), and another value has replaced both its
 *  parts. The counter must not return then, because it would join that value too. */
static bool s_sum_is_replaced (const planner_t *self, const sides_t *field)
{
    bool joins = false, has_number = false, has_other = false;
    for (size_t i = 0; i < field->filed.siblings.count; i++) {
        const sibling_t *version = &field->filed.siblings.items[i];
        joins |= counter_share_joins (version);
        if (!sibling_is (version, KIND_VALUE) || !number_is_valid (version->value))
            continue;
        if (object_at (&field->merged, version->dot) != NULL)
            return false;
        has_number = true;
    }
    for (size_t i = 0; i < field->present.siblings.count; i++)
        has_other |= sibling_is (&field->present.siblings.items[i], KIND_VALUE);
    return joins && has_number && has_other && self->versioned && !s_has_count (field);
}

/*  Returns the file's field with its values alone, and the count added to each number. The caller
 *  frees the list of siblings. */
static object_t s_add_up (planner_t *self, const sides_t *field)
{
    const sibling_list_t *all = &field->filed.siblings;
    object_t summed = {.siblings.items = memory_new (all->count, sizeof (sibling_t))};
    int64_t count;
    counter_share_sum (&field->filed, field->name, &count);
    for (size_t i = 0; i < all->count; i++) {
        if (!sibling_is (&all->items[i], KIND_VALUE))
            continue;
        uint8_t room[NUMBER_TEXT_BYTES];
        sibling_t value = object_lend (&all->items[i]);
        if (number_is_valid (value.value)) {
            bytes_t sum = number_add (value.value, count, room);
            value_list_t *sums = &self->sums;
            sums->items = memory_grow (sums->items, sums->count, sizeof *sums->items);
            sums->items[sums->count].bytes = bytes_copy (sum.data, sum.size);
            value.value = bytes_lend (sums->items[sums->count++].bytes);
        }
        summed.siblings.items[summed.siblings.count++] = value;
    }
    return summed;
}

static void s_plan_fields (planner_t *self)
{
    for (size_t i = 0; i < self->filed.sorted.count;) {
        bytes_t name = self->filed.sorted.items[i].field;
        sides_t field = {.name = name,
                         .present = state_draft_field (&self->present, name),
                         .filed = state_draft_field (&self->filed, name),
                         .merged = state_draft_field (&self->next, name)};
        field.siblings = object_versions (&field.merged, name);
        i += field.filed.siblings.count;
        object_t summed = {0};
        if (s_sum_is_replaced (self, &field))
            field.filed = summed = s_add_up (self, &field);
        value_list_t values = {0};
        view_values (&field.filed, name, self->rules.wall_ms, &values);
        for (size_t k = 0; k < values.count; k++)
            s_plan_value (self, &field, values.items[k].bytes);
        free (values.items);
        s_plan_count (self, &field);
        free (summed.siblings.items);
    }
}

/*  Leaves out the file's new versions that the cluster would refuse for their size. The cluster's
 *  versions of those fields stay, since their successors are missing. */
static void s_leave_out_large (planner_t *self, const object_t *present, object_t *filed)
{
    const context_t *known = &present->context;
    size_t kept = 0;
    object_t whole; /* `ends` points into this copy, because the loop overwrites `filed`. */
    key_expiries_t ends;
    object_merge (filed, &(object_t){0}, &whole);
    key_expiry_collect (&whole, &ends);
    for (size_t i = 0; i < filed->siblings.count; i++) {
        sibling_t version = filed->siblings.items[i];
        if (version.value.size <= self->rules.limits.value_bytes || !self->versioned ||
            context_covers_in (known, version.field, version.dot)) {
            filed->siblings.items[kept++] = version;
            continue;
        }
        if (key_expiry_visible_until (&ends, &version) <= self->rules.wall_ms)
            continue;
        s_lose (self->plan, version.field, STATUS_TOO_LARGE, s_large);
        context_except_in (&filed->context, version.field, version.dot);
        sibling_list_t stay = present->siblings;
        for (size_t k = 0; k < stay.count; k++)
            if (bytes_equal (stay.items[k].field, version.field) &&
                !sibling_is (&stay.items[k], KINDS_COUNTED | KIND_MARK | KIND_EXPIRY))
                context_except_in (&filed->context, version.field, stay.items[k].dot);
    }
    filed->siblings.count = kept;
    object_clear (&whole);
}

/*  Whether the file replaces a version of the cluster that its context does not cover: the mark of
 *  a damaged record, or an extension. */
static bool s_is_obsolete (const planner_t *self, const sibling_t *version)
{
    const object_t *filed = self->filed.base;
    if (sibling_is (version, KIND_DAMAGE))
        return !view_is_empty (filed, NULL, self->rules.wall_ms);
    if (!sibling_is (version, KIND_VALUE))
        return false;
    object_t field = state_draft_field (&self->filed, version->field);
    object_t present = state_draft_field (&self->present, version->field);
    dot_t named = version_value (version).extended;
    if (sibling_is_latest (version))
        return named.counter > 0 && context_covers_in (&filed->context, version->field, named) &&
               !object_at (&field, named) &&
               view_value_expiry (&field, version->field, version->value) <= self->rules.wall_ms;
    /* If the extended version is gone already, the file may be older than the extension. */
    for (size_t i = 0; version && i < present.siblings.count; i++) {
        if (context_covers_in (&filed->context, version->field, version->dot))
            return !object_at (&field, version->dot);
        version = object_at (&present, version_value (version).extended);
    }
    return false;
}

static void s_merge (const planner_t *self, object_t *merged)
{
    const object_t *present = self->present.base;
    object_t kept = {.context = present->context};
    kept.siblings.items = memory_new (present->siblings.count, sizeof (sibling_t));
    for (size_t i = 0; i < present->siblings.count; i++)
        if (!s_is_obsolete (self, &present->siblings.items[i]))
            kept.siblings.items[kept.siblings.count++] = present->siblings.items[i];
    object_merge (&kept, self->versioned ? self->filed.base : &(object_t){0}, merged);
    free (kept.siblings.items);
}

/*  Adapts the file to the cluster's policy, if a version of the key's own value shows it. If none
 *  does, the policy changes nothing here, and the node applies it. */
static void s_adapt (const object_t *present, object_t *filed)
{
    for (size_t i = 0; i < present->siblings.count; i++) {
        const sibling_t *version = &present->siblings.items[i];
        if (version->field.size == 0 && sibling_is (version, KIND_VALUE | KIND_DELETE)) {
            object_adapt (filed, sibling_is_latest (version));
            return;
        }
    }
}

static void s_begin (const planner_t *self, state_draft_t *draft, const object_t *base)
{
    state_draft_init (draft, base, self->rules.limits, self->rules.wall_ms);
}

static void s_plan (planner_t *self, const object_t *present, object_t *filed)
{
    uint64_t wall_ms = self->rules.wall_ms;
    object_t settled_present, settled_filed, merged, base;
    import_expiry_t sides;
    s_adapt (present, filed);
    s_leave_out_large (self, present, filed);
    import_expiry_init (&sides, present, filed, wall_ms);
    import_expiry_settle (&sides, &sides.present, &settled_present);
    import_expiry_settle (&sides, &sides.filed, &settled_filed);
    s_begin (self, &self->present, &settled_present);
    import_fold_settle (&self->present, &settled_filed, s_lose_folded, self->plan);
    s_begin (self, &self->filed, &settled_filed);
    s_merge (self, &merged);
    s_begin (self, &self->next, &merged);
    const import_side_t *chosen = import_expiry_choose (&sides, &merged, self->rules.revive);
    self->present_ms = sides.present.expiry_ms;
    self->filed_ms = sides.filed.expiry_ms;
    self->next_ms = chosen->expiry_ms;
    if (self->filed_ms > 0)
        s_plan_fields (self);
    self->plan->deletes = self->present_ms > 0 && self->next.added.count == 0 &&
                          !import_expiry_has_content (&merged, NULL, wall_ms);
    import_expiry_finish (&sides, chosen, &self->next, &base);
    if (state_draft_finish (&self->next, present, &self->plan->parts) != 0) {
        s_lose (self->plan, bytes_view (NULL, 0), STATUS_TOO_LARGE, s_huge);
        self->plan->gained = 0;
    }
    state_draft_clear (&self->next);
    state_draft_clear (&self->filed);
    state_draft_clear (&self->present);
    object_clear (&base);
    import_expiry_clear (&sides);
    object_clear (&merged);
    object_clear (&settled_filed);
    object_clear (&settled_present);
}

/*  The values of a file without versions, as siblings in their order. */
static void s_list_values (const value_list_t *values, object_t *filed)
{
    filed->siblings.items = memory_new (values->count, sizeof (sibling_t));
    for (size_t i = 0; i < values->count; i++)
        filed->siblings.items[filed->siblings.count++] =
            (sibling_t){.dot.counter = i + 1, .value = bytes_lend (values->items[i].bytes)};
}

int import_plan_make (bytes_t state, const value_list_t *values, bytes_t present,
                      import_rules_t rules, import_plan_t *result)
{
    planner_t self = {.rules = rules, .versioned = state.size > 0, .plan = result};
    object_t now, filed = {0};
    *result = (import_plan_t){0};
    int rc = object_decode (present, &now);
    if (rc == 0 && self.versioned)
        rc = object_decode (state, &filed);
    if (rc == 0 && !self.versioned) {
        s_list_values (values, &filed);
        /* The cluster cannot have replaced them if it knows nothing of the key. */
        self.rules.revive = rules.revive || now.context.vv.count == 0;
    }
    if (rc == 0)
        s_plan (&self, &now, &filed);
    for (size_t i = 0; i < self.sums.count; i++)
        bytes_clear (&self.sums.items[i].bytes);
    free (self.sums.items);
    object_clear (&filed);
    object_clear (&now);
    return rc;
}
