/*  history.c - see history.h. */
#include "history.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/hlc.h"
#include "core/key/changes.h"
#include "core/key/counter_fold.h"
#include "core/key/counter_mark.h"
#include "core/key/view.h"

static void s_store (history_t *self, object_t *next)
{
    bytes_t state = object_encode (next);
    object_clear (next);
    bytes_clear (&self->state);
    self->state = state;
}

/*  Returns the number of edits: 0 if the word only sets the key's expiry time. */
static size_t s_parse (char *word, edit_t *edit, uint64_t *key_ms)
{
    char *at = strchr (word, '@'), *value = strpbrk (word, "=+");
    if (at) {
        *at = 0;
        *(at == word ? key_ms : &edit->ends) = strtoull (at + 1, NULL, 10);
    }
    edit->kind = value ? EDIT_PUT : word[0] == '#' ? EDIT_ADD : EDIT_DELETE;
    if (value) {
        edit->field = bytes_view (word, (size_t) (value - word));
        edit->value = bytes_text (value + 1);
    } else if (edit->kind == EDIT_ADD)
        edit->amount = strtoll (word + 1, NULL, 10);
    return at != word;
}

static void s_change (history_t *self, const object_t *local, char *word, object_t *next)
{
    edit_t edits[2] = {{0}, {.kind = EDIT_DELETE, .field = bytes_text (word + 1)}};
    changes_t changes = {.edits.items = edits};
    changes.edits.count = s_parse (word, edits, &changes.ends) + (word[0] == '-' && word[1]);
    key_writer_t writer = {.seen = lifetime_view (local, self->wall_ms), .time_ms = self->wall_ms};
    key_expiry_collect (local, &writer.ends);
    if (writer.seen.ends_ms > self->wall_ms && writer.seen.ends_ms < UINT64_MAX)
        writer.note = writer.seen.ends_ms;
    bytes_t put_id = context_dot_as_id ((dot_t){~self->actor, self->wall_ms});
    bytes_t shares = counter_mark_carry (local, NULL);
    object_t made;
    context_t none = {0};
    changer_t changer = {.context = word[0] == '+' ? &none : &local->context,
                         .shares = shares,
                         .put_id = put_id,
                         .dots = {self->actor, &self->counter, NULL},
                         .hlc = hlc_next (self->wall_ms, object_hlc (local)),
                         .wall_ms = self->wall_ms,
                         .last_write_wins = self->latest,
                         .asked_ms = self->wall_ms,
                         .writer = &writer};
    bool fits = changes_apply (&changes, &changer, local, &made);
    assert (fits);
    codec_copy (&object_schema, &made, next);
    object_clear (&made);
    bytes_clear (&shares);
    bytes_clear (&put_id);
}

void history_write (history_t *self, const char *words)
{
    char line[HISTORY_TEXT_BYTES], *rest = line, *word;
    snprintf (line, sizeof line, "%s", words);
    while ((word = strtok_r (rest, " ", &rest))) {
        object_t local, next;
        self->wall_ms++;
        if (word[0] == '!')
            self->actor += 10;
        else if (word[0] == 't')
            self->wall_ms = strtoull (word + 1, NULL, 10);
        else if (object_decode (self->state, &local) == 0) {
            counter_fold_step_t step = {.actor = 1000 + self->wall_ms, .wall_ms = self->wall_ms};
            if (strcmp (word, "fold") == 0)
                counter_fold_advance (&local, &step, &next);
            else
                s_change (self, &local, word, &next);
            s_store (self, &next);
            object_clear (&local);
        } else
            abort ();
    }
}

history_t history_fork (const history_t *self, uint64_t actor, uint64_t wall_ms)
{
    history_t copy = *self;
    copy.state = bytes_copy (self->state.data, self->state.size);
    copy.actor = actor;
    copy.wall_ms = wall_ms;
    return copy;
}

void history_restore (history_t *self, state_draft_parts_t *parts)
{
    for (size_t i = 0; i < parts->count; i++) {
        object_t local, part, next;
        if (object_decode (self->state, &local) != 0 || object_decode (parts->items[i], &part) != 0)
            abort ();
        object_adapt (&part, self->latest);
        object_merge (&local, &part, &next);
        s_store (self, &next);
        object_clear (&part);
        object_clear (&local);
    }
    state_draft_parts_clear (parts);
}

static void s_show_field (const field_values_t *field, FILE *out)
{
    for (int first = '0'; first <= 'z'; first++)
        for (size_t i = 0; i < field->values.count; i++) {
            bytes_t value = field->values.items[i].bytes;
            if (value.data[0] != first)
                continue;
            fprintf (out, " %.*s=%.*s", (int) field->name.size,
                     field->name.size ? (const char *) field->name.data : "", (int) value.size,
                     (const char *) value.data);
            if (field->times.items[i].ends < UINT64_MAX)
                fprintf (out, "@%llu", (unsigned long long) field->times.items[i].ends);
        }
    if (HAS (field_values, field, count))
        fprintf (out, " #%lld", (long long) field->count);
}

const char *history_show (const history_t *self, uint64_t wall_ms, char text[HISTORY_TEXT_BYTES])
{
    object_t object;
    field_values_t own;
    get_reply_t got = {0};
    reader_view_t view = {.wall_ms = wall_ms, .times = true};
    char spaced[HISTORY_TEXT_BYTES] = {0};
    FILE *out = fmemopen (spaced, sizeof spaced, "w");
    if (!out || object_decode (self->state, &object) != 0)
        abort ();
    view_field (&object, bytes_view (NULL, 0), &view, &own);
    view_fields (&object, &view, &got.fields);
    s_show_field (&own, out);
    for (size_t i = 0; i < got.fields.count; i++)
        s_show_field (&got.fields.items[i], out);
    fclose (out);
    codec_clear (&field_values_schema, &own);
    codec_clear (&get_reply_schema, &got);
    object_clear (&object);
    snprintf (text, HISTORY_TEXT_BYTES, "%s", spaced + 1);
    return text;
}
