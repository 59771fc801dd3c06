/*  changes.c - see changes.h. */
#include "changes.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "core/bytes_map.h"
#include "core/hlc.h"
#include "messages/minmax.h"
#include "counter_mark.h"
#include "field_index.h"
#include "backdating.h"
#include "witness.h"

#define SCOPES_DOTS_MAX (1u << 22) /* in the scopes of one write, before they are trimmed */
#define INSERTED_MAX 8u /* More new versions are sorted in, and not inserted one by one. */

/*  An edit, and what the state has for it. */
typedef struct {
    edit_t edit;         /* borrows; the amount of an add becomes the sum of its share */
    size_t index;        /* in the changes */
    bool share_found;    /* The actor's newest share for this increment was already found. */
    dot_t origin;        /* of the share that an add replaces */
    uint64_t present_ms; /* the last end of the values that a put finds; 0: there are none */
    bool overrules;      /* The put must keep increments hidden (counter_share_may_spare). */
} step_t;

typedef struct {
    const changer_t *changer;
    step_t *steps; /* by field and kind */
    size_t count;
    uint64_t named; /* the sibling_field_bit of each step */
    bool whole;     /* the whole key is deleted */
    uint64_t ends;  /* of the key; 0: it stays */
    uint64_t ends_hlc;
} applying_t;

static int s_by_field (const void *a, const void *b)
{
    const step_t *one = a, *other = b;
    int order = bytes_compare (one->edit.field, other->edit.field);
    return order != 0 ? order : one->edit.kind - other->edit.kind;
}

/*  The caller frees them. */
static step_t *s_steps (const edit_list_t *edits)
{
    step_t *steps = memory_new (edits->count + 1, sizeof *steps);
    for (size_t i = 0; i < edits->count; i++)
        steps[i] = (step_t){.edit = edits->items[i], .index = i};
    qsort (steps, edits->count, sizeof *steps, s_by_field);
    return steps;
}

static step_t *s_find (const applying_t *self, bytes_t field, edit_kind_t kind)
{
    if (!(self->named & sibling_field_bit (field)))
        return NULL;
    step_t wanted = {.edit = {.kind = (uint8_t) kind, .field = field}};
    return bsearch (&wanted, self->steps, self->count, sizeof wanted, s_by_field);
}

const edit_t *changes_repeated (const changes_t *self)
{
    step_t *steps = s_steps (&self->edits);
    const edit_t *repeated = NULL;
    for (size_t i = 1; i < self->edits.count && repeated == NULL; i++)
        if (s_by_field (&steps[i - 1], &steps[i]) == 0)
            repeated = &self->edits.items[steps[i].index];
    free (steps);
    return repeated;
}

bool changes_has (const changes_t *self, edit_kind_t kind)
{
    for (size_t i = 0; i < self->edits.count; i++)
        if (self->edits.items[i].kind == kind)
            return true;
    return false;
}

bool changes_keep_ends (const changes_t *self)
{
    for (size_t i = 0; i < self->edits.count; i++)
        if (self->edits.items[i].keeps)
            return true;
    return self->keep_ttl;
}

bool changes_delete_key (const changes_t *self)
{
    for (size_t i = 0; i < self->edits.count; i++)
        if (self->edits.items[i].kind == EDIT_DELETE && self->edits.items[i].field.size == 0)
            return true;
    return false;
}

/*  The put_id of an end differs from the write's. The key's own value would be its twin. */
static dot_t s_end_id (bytes_t put_id)
{
    dot_t id = context_id_as_dot (put_id);
    return (dot_t){~id.actor, id.counter};
}

bytes_t changes_expiry_id (bytes_t put_id)
{
    return context_dot_as_id (s_end_id (put_id));
}

bool changes_made (const sibling_t *sibling, bytes_t put_id)
{
    if (sibling_is (sibling, KIND_EXPIRY))
        return context_compare_dots (context_id_as_dot (sibling->put_id), s_end_id (put_id)) == 0;
    return put_id.size > 0 && !sibling_is (sibling, KIND_EXPIRED) &&
           bytes_equal (sibling->put_id, put_id);
}

/*  Returns true if an edit names the field. The first call fills `names`; most writes make none. */
static bool s_names (const changes_t *self, bytes_map_t *names, bytes_t field)
{
    if (names->entries == NULL) {
        bytes_map_init (names, self->edits.count);
        for (size_t i = 0; i < self->edits.count; i++)
            bytes_map_add (names, self->edits.items[i].field, 0);
    }
    return bytes_map_has (names, field);
}

bool changes_are_in (const changes_t *self, const object_t *object, bytes_t put_id)
{
    bytes_map_t names = {0};
    bool found = false;
    for (size_t i = 0; i < object->siblings.count && !found; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        found = changes_made (sibling, put_id) &&
                (sibling_is (sibling, KIND_EXPIRY) ? self->ends > 0
                                                   : s_names (self, &names, sibling->field));
    }
    bytes_map_clear (&names);
    return found;
}

/*  A renewal has no value, so its witness is only this dot in the key's context. */
static dot_t s_renewal_witness (bytes_t put_id)
{
    bytes_t id = changes_expiry_id (put_id);
    dot_t dot = witness_dot (id, (bytes_t){0});
    bytes_clear (&id);
    return dot;
}

void changes_witness_renewal (object_t *result, bytes_t put_id)
{
    if (result->context.vv.count < LIMIT_IDLE_COUNT) /* The rest is for the witnesses of values. */
        context_add (&result->context, s_renewal_witness (put_id));
}

void changes_witness_expiries (const object_t *local, object_t *result)
{
    for (size_t i = 0; i < local->siblings.count; i++) {
        const sibling_t *end = &local->siblings.items[i];
        if (!sibling_is (end, KIND_EXPIRY) || end->put_id.size != LIMIT_PUT_ID_BYTES ||
            result->context.vv.count >= LIMIT_IDLE_COUNT || object_find_twin (result, end) != NULL)
            continue;
        bytes_t put_id = changes_expiry_id (end->put_id); /* It is its own reverse. */
        if (witness_is_known (&local->context, put_id) ||
            witness_is_known (&local->context, end->put_id))
            context_add (&result->context, witness_expiry_dot (end->put_id));
        bytes_clear (&put_id);
    }
}

bool changes_expiry_is_removed (const changes_t *self, const object_t *object, bytes_t put_id)
{
    if (self->ends == 0)
        return false;
    bytes_t id = changes_expiry_id (put_id);
    bool removed = context_covers (&object->context, witness_expiry_dot (id));
    bytes_clear (&id);
    return removed;
}

bool changes_were_in (const changes_t *self, const object_t *object, bytes_t put_id)
{
    if (changes_expiry_is_removed (self, object, put_id))
        return true;
    if (self->edits.count == 0)
        return context_covers (&object->context, s_renewal_witness (put_id));
    for (size_t i = 0; i < self->edits.count; i++) {
        const edit_t *edit = &self->edits.items[i];
        if (edit->kind == EDIT_PUT && !witness_is_removed (object, put_id, edit->field))
            return false;
    }
    return changes_has (self, EDIT_PUT);
}

/* ---- what goes ---- */

/*  Returns the hybrid clock for the new expiry version. If the expiry time passed while the mint
 *  was on its way, the clock is set just before that time, so that later writes stay visible. */
static uint64_t s_expiry_hlc (const applying_t *self)
{
    const changer_t *changer = self->changer;
    bool late = changer->writer != NULL && changer->asked_ms < self->ends &&
                self->ends <= changer->wall_ms && self->ends <= self->ends_hlc >> 16;
    return late ? hlc_at (self->ends, 0) - 1 : self->ends_hlc;
}

/*  A put or a delete as a single write. Its dot only says whether it has a value. */
static write_t s_write (const applying_t *self, const edit_t *edit)
{
    bool puts = edit->kind == EDIT_PUT,
         wins = self->changer->last_write_wins && edit->field.size == 0;
    return (write_t){
        .context = self->changer->context,
        .value = bytes_lend (edit->value),
        .dot.counter = puts,
        .spared_hlc = self->changer->spared_hlc,
        .flags = (uint8_t) ((wins ? SIBLING_LATEST : 0) | (puts ? 0 : SIBLING_DELETED)),
        .ends = edit->ends,
        .note = puts && self->changer->writer != NULL ? self->changer->writer->note : 0,
        .field = bytes_lend (edit->field),
        .saw_fields = true};
}

static bool s_replaces (const applying_t *self, const step_t *step, const sibling_t *sibling)
{
    if (step == NULL)
        return false;
    write_t write = s_write (self, &step->edit);
    return object_is_replaced (sibling, &write);
}

/*  Returns true if the expiry version is older than the new one. A conditional write has the time
 *  of the newest version that it has read. */
static bool s_precedes (const applying_t *self, const sibling_t *end)
{
    uint64_t hlc = s_expiry_hlc (self);
    return end->hlc < hlc || (end->hlc == hlc && self->changer->dots.decided != NULL);
}

static bool s_goes (const sibling_t *sibling, const void *argument)
{
    const applying_t *self = argument;
    if ((sibling_is (sibling, KIND_EXPIRY) && self->ends > 0 && s_precedes (self, sibling) &&
         lifetime_replaces (self->changer->writer, sibling)) ||
        (sibling_is (sibling, KIND_DAMAGE) && self->count > 0))
        return true;
    if (!self->whole && !(self->named & sibling_field_bit (sibling->field)))
        return false;
    const step_t *removal = self->whole ? self->steps : s_find (self, sibling->field, EDIT_DELETE);
    return s_replaces (self, removal, sibling) ||
           s_replaces (self, s_find (self, sibling->field, EDIT_PUT), sibling);
}

/*  The state's context, joined with the client's for the fields that are put or deleted. */
static bool s_remember (const applying_t *self, const context_t *local, context_t *result)
{
    context_join (local, self->changer->context, result);
    if (self->whole || context_includes (local, self->changer->context))
        return true;
    if ((result->vv.count + result->ex.count) * self->count > SCOPES_DOTS_MAX)
        return false;
    context_t seen = {.scopes.items = memory_new (self->count, sizeof (scope_t))}, one;
    for (size_t i = 0; i < self->count; i++) {
        const edit_t *edit = &self->steps[i].edit;
        if (edit->kind == EDIT_ADD ||
            (i > 0 && bytes_equal (self->steps[i - 1].edit.field, edit->field)))
            continue;
        context_restrict (result, edit->field, &one);
        if (one.scopes.count > 0)
            seen.scopes.items[seen.scopes.count++] = one.scopes.items[0];
        free (one.scopes.items);
    }
    context_clear (result);
    context_join (local, &seen, result);
    context_clear (&seen);
    return true;
}

/* ---- what comes ---- */

/*  Gives each put that `keeps` the end of the present values. With `all`, it does so for each put
 *  without `persist`, and gives the key its end again if that is deleted. */
static void s_keep_ends (applying_t *self, const object_t *local, bool all)
{
    key_expiries_t ends;
    lifetime_t present = lifetime_view (local, self->changer->wall_ms);
    uint64_t key_ms = present.since == LIFETIME_EXPIRED ? UINT64_MAX : present.ends_ms;
    key_expiry_collect (local, &ends);
    for (size_t i = 0; i < local->siblings.count; i++) {
        const sibling_t *sibling = &local->siblings.items[i];
        step_t *put = s_find (self, sibling->field, EDIT_PUT);
        uint64_t ends_ms = version_times (sibling).own_ms;
        if (put != NULL && sibling_is (sibling, KIND_VALUE | KIND_DAMAGE) &&
            key_expiry_visible_until (&ends, sibling) > self->changer->wall_ms &&
            ends_ms > put->present_ms)
            put->present_ms = ends_ms;
    }
    for (step_t *step = self->steps; step < self->steps + self->count; step++)
        if (all ? step->present_ms > 0 || key_ms < UINT64_MAX
                : step->edit.keeps && (step->present_ms > 0 || step->edit.ends == key_ms))
            step->edit.ends =
                step->present_ms < UINT64_MAX && !step->edit.persist ? step->present_ms : 0;
    if (all && self->whole && key_ms < UINT64_MAX)
        self->ends = key_ms;
}

/*  Removes the `ttl` from those of the key's own values to which the new expiry time applies.
 *  The increments that counted beside such a value go on counting. */
static void s_renew (const applying_t *self, sibling_list_t *siblings)
{
    for (size_t i = 0; i < siblings->count; i++) {
        sibling_t *sibling = &siblings->items[i];
        if (sibling->field.size == 0 && sibling->ends > self->changer->wall_ms &&
            sibling->ends != SIBLING_SPARES &&
            (sibling->hlc <= s_expiry_hlc (self) || sibling->hlc >> 16 < self->ends)) {
            sibling->flags |= SIBLING_RENEWED;
            bool counts = counter_share_is_below (&(object_t){.siblings = *siblings}, sibling);
            sibling->ends = counts ? SIBLING_SPARES : 0;
        }
    }
}

/*  Finds the puts that may not spare increments. Only the fields with unread ones are searched. */
static void s_find_overruling (applying_t *self, const object_t *local)
{
    const context_t *read = self->changer->context;
    field_index_t index = {.object = local};
    for (size_t i = 0; i < local->siblings.count; i++) {
        const sibling_t *share = &local->siblings.items[i];
        bool unread = counter_share_is_decided (share->dot) && !object_covers (read, share);
        step_t *put = unread ? s_find (self, share->field, EDIT_PUT) : NULL;
        if (put != NULL)
            put->overrules = !counter_share_may_spare (field_index_narrow (&index, share->field),
                                                       share->field, read);
    }
    field_index_clear (&index);
}

/*  Moves this actor's newest share of each counter into the increment that continues it. A share
 *  that the client has seen overruled goes without its sum. */
static void s_take_shares (applying_t *self, const object_t *local, sibling_list_t *siblings)
{
    const dot_source_t *dots = &self->changer->dots;
    uint64_t actor = dots->decided != NULL ? dots->decided->actor : dots->actor;
    field_index_t index = {.object = local};
    size_t kept = 0;
    for (size_t i = siblings->count; i-- > 0;) {
        sibling_t *share = &siblings->items[i];
        bool own = share->dot.actor == actor && sibling_is (share, KINDS_COUNTED);
        step_t *add = own ? s_find (self, share->field, EDIT_ADD) : NULL;
        if (add == NULL || add->share_found)
            continue;
        add->share_found = true;
        if (dots->decided != NULL &&
            counter_share_was_overruled (field_index_narrow (&index, share->field), share,
                                         self->changer->context))
            share->dot.counter = 0;
        else if (lifetime_continues (self->changer->writer, share) &&
                 counter_share_take (share, &add->edit.amount)) {
            add->origin = version_share (share).origin;
            share->dot.counter = 0;
        }
    }
    field_index_clear (&index);
    for (size_t i = 0; i < siblings->count; i++)
        if (siblings->items[i].dot.counter > 0 && kept++ < i)
            siblings->items[kept - 1] = siblings->items[i];
    siblings->count = kept;
}

static dot_t s_dot (const applying_t *self)
{
    return (dot_t){self->changer->dots.actor, ++*self->changer->dots.counter};
}

static dot_t s_share_dot (const applying_t *self)
{
    dot_t *decided = self->changer->dots.decided;
    return decided != NULL ? (dot_t){decided->actor, ++decided->counter} : s_dot (self);
}

/*  Lets the context cover the last dot of each actor among the siblings from `first` on. */
static void s_cover (object_t *result, size_t first)
{
    dot_t last[2] = {{0}};
    for (size_t i = first; i < result->siblings.count; i++) {
        dot_t dot = result->siblings.items[i].dot;
        last[dot.actor != result->siblings.items[first].dot.actor] = dot;
    }
    for (size_t i = 0; i < 2 && last[i].counter > 0; i++)
        context_add (&result->context, last[i]);
}

/*  Brings the siblings from `first` on into the order of the earlier ones. */
static void s_sort_in (sibling_list_t *siblings, size_t first)
{
    size_t count = siblings->count;
    if (count - first > INSERTED_MAX) {
        object_sort (siblings);
        return;
    }
    for (siblings->count = first; siblings->count < count;)
        object_insert (siblings, siblings->items[siblings->count]);
}

/*  Appends the version of an edit, if it has one. False: a share is over its limit. */
static bool s_make (const applying_t *self, const step_t *step, sibling_list_t *siblings)
{
    const edit_t *edit = &step->edit;
    if (edit->kind == EDIT_ADD) {
        addition_t total = {s_share_dot (self), self->changer->hlc, edit->field, edit->amount,
                            self->changer->writer};
        siblings->items[siblings->count++] =
            counter_share_make (&total, step->origin.actor != 0 ? step->origin : total.dot);
        return total.amount <= LIMIT_COUNT_MAX && total.amount >= -LIMIT_COUNT_MAX;
    }
    write_t write = s_write (self, edit);
    write.spares = self->changer->spares && !step->overrules;
    if (edit->kind == EDIT_PUT ||
        ((write.flags & SIBLING_LATEST) && s_find (self, edit->field, EDIT_PUT) == NULL))
        siblings->items[siblings->count++] =
            (sibling_t){.dot = s_dot (self),
                        .put_id = bytes_lend (self->changer->put_id),
                        .hlc = self->changer->hlc,
                        .flags = write.flags,
                        .ends = object_write_ends (&write),
                        .value = write.value,
                        .field = write.field,
                        .note = write.note};
    return true;
}

/*  A mark is later than those that it replaces, also if its write yields. */
static uint64_t s_mark_hlc (const changer_t *changer, const object_t *local)
{
    if (changer->dots.decided == NULL)
        return changer->hlc;
    uint64_t newest = object_hlc (local);
    return hlc_next (0, MAX_OF (newest, changer->hlc));
}

/*  A delete of the key may name the last fields, to say that only those were removed. */
static void s_leave_traces (const applying_t *self, const object_t *local, object_t *result)
{
    if (!self->whole || self->count > 1 + COUNTER_MARK_TRACES_COUNT || object_live (result) > 0)
        return;
    for (const step_t *step = self->steps; step < self->steps + self->count; step++)
        if (step->edit.field.size > 0)
            counter_mark_leave_trace (result, step->edit.field, s_dot (self),
                                      s_mark_hlc (self->changer, local));
}

bool changes_apply (const changes_t *changes, const changer_t *changer, const object_t *local,
                    object_t *result)
{
    applying_t self = {.changer = changer,
                       .steps = s_steps (&changes->edits),
                       .count = changes->edits.count,
                       .ends = changes->ends,
                       .ends_hlc = changer->hlc};
    sibling_list_t *siblings = &result->siblings;
    self.whole = changes_delete_key (changes);
    for (size_t i = 0; i < self.count; i++)
        self.named |= sibling_field_bit (self.steps[i].edit.field);
    if (changes_keep_ends (changes))
        s_keep_ends (&self, local, changes->keep_ttl);
    if (changer->spares)
        s_find_overruling (&self, local);
    if (changer->dots.decided != NULL && self.ends > 0)
        self.ends_hlc = backdating_expiry_hlc (changer->hlc, changer->context, local);
    *result = ballot_keep (local);
    bool fits = s_remember (&self, &local->context, &result->context);
    object_keep (local, s_goes, &self, siblings);
    if (changes->ends > 0)
        s_renew (&self, siblings);
    if (changes_has (changes, EDIT_ADD))
        s_take_shares (&self, local, siblings);
    size_t kept = siblings->count;
    siblings->items = memory_resize (siblings->items, kept + self.count + 1, sizeof (sibling_t));
    for (size_t i = 0; i < self.count && fits; i++)
        fits = s_make (&self, &self.steps[i], siblings);
    if (self.ends > 0) {
        sibling_t end = key_expiry_make (s_dot (&self), s_expiry_hlc (&self), self.ends);
        if (changer->writer != NULL)
            version_set_since (&end, changer->writer->seen.since);
        end.put_id = changes_expiry_id (changer->put_id);
        siblings->items[siblings->count++] = end;
    }
    s_cover (result, kept);
    s_sort_in (siblings, kept);
    counter_mark_leave (result, &(marking_t){changer->shares, s_goes, &self, changer->dots,
                                             s_mark_hlc (changer, local)});
    s_leave_traces (&self, local, result);
    free (self.steps);
    return fits;
}

void changes_reply (const object_t *state, const context_t *seen, bytes_t put_id, context_t *reply)
{
    context_t own = {0}, common = {.vv = state->context.vv, .ex = state->context.ex};
    /* The exceptions for a larger state would not fit into a context. */
    if (state->siblings.count <= LIMIT_VERSIONS_COUNT)
        codec_copy (&context_schema, &common, &own);
    dot_list_t unseen = {0};
    dot_t covered = {0}; /* One search in the context serves a whole run of dots. */
    for (size_t i = 0; i < state->siblings.count; i++) {
        const sibling_t *sibling = &state->siblings.items[i];
        if (sibling->dot.actor == covered.actor && sibling->dot.counter <= covered.counter)
            continue;
        covered = context_last_covered (seen, sibling->dot);
        if (!object_covers (seen, sibling) && !changes_made (sibling, put_id)) {
            unseen.items = memory_grow (unseen.items, unseen.count, sizeof *unseen.items);
            unseen.items[unseen.count++] = sibling->dot;
        }
    }
    context_except_all (&own, &unseen);
    free (unseen.items);
    context_join (&own, seen, reply);
    context_clear (&own);
}
