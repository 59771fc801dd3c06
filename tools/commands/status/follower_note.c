/*  follower_note.c - see follower_note.h. */
#include "follower_note.h"

#include <stdlib.h>
#include <string.h>

#include "tools/common/print.h"

#define STOPPED_MS 60000 /* A follower that runs polls every 5 s, or after a round of up to 30 s. */

static const char *s_text (const json_t *row, const char *name)
{
    const char *text = json_string_value (json_object_get (row, name));
    return text ? text : "";
}

static json_int_t s_number (const json_t *row, const char *name)
{
    return json_integer_value (json_object_get (row, name));
}

static int s_compare (const json_t *left, const json_t *right, const char *place)
{
    int order = strcmp (s_text (left, "name"), s_text (right, "name"));
    return order != 0 ? order : strcmp (s_text (left, place), s_text (right, place));
}

static void s_add_row (json_t *merged, const json_t *row, row_kind_t kind)
{
    size_t at = 0, count = json_array_size (merged);
    for (size_t end = count; at < end;) {
        size_t middle = at + (end - at) / 2;
        if (s_compare (json_array_get (merged, middle), row, kind.place) < 0)
            at = middle + 1;
        else
            end = middle;
    }
    bool known = at < count && s_compare (json_array_get (merged, at), row, kind.place) == 0;
    if (known && s_number (json_array_get (merged, at), "silent") <= s_number (row, "silent"))
        return;
    if (known)
        json_array_remove (merged, at);
    json_t *copy = json_deep_copy (row);
    json_object_set_new (copy, "stopped",
                         json_boolean (s_number (row, "silent") >= kind.stopped_ms));
    json_array_insert_new (merged, at, copy);
}

static void s_add_reply (json_t **merged_p, const json_t *reply, row_kind_t kind)
{
    const json_t *rows = json_object_get (reply, kind.list);
    if (rows && !*merged_p)
        *merged_p = json_array ();
    for (size_t i = 0; i < json_array_size (rows); i++)
        s_add_row (*merged_p, json_array_get (rows, i), kind);
    const json_t *more = rows && kind.more ? json_object_get (reply, kind.more) : NULL;
    for (size_t i = 0; i < json_array_size (more); i++)
        s_add_row (*merged_p, json_array_get (more, i), kind);
}

json_t *follower_note_merge_rows (const json_t *view, const json_t *replies, row_kind_t kind)
{
    json_t *merged = NULL, *all = (json_t *) replies;
    s_add_reply (&merged, view, kind);
    for (void *at = json_object_iter (all); at; at = json_object_iter_next (all, at))
        s_add_reply (&merged, json_object_iter_value (at), kind);
    return merged;
}

json_t *follower_note_merge (const json_t *view, const json_t *replies)
{
    return follower_note_merge_rows (view, replies,
                                     (row_kind_t){"followers", "folder", STOPPED_MS, NULL});
}

static void s_print_row (FILE *out, const json_t *row)
{
    /* The lag is rounded up, so that it never promises more than the backup has. */
    char *lag = print_duration (((uint64_t) s_number (row, "lag") + 999) / 1000);
    char *silent = print_duration ((uint64_t) s_number (row, "silent") / 1000);
    fprintf (out, "backup: follower %s (%s) is ", s_text (row, "name"), s_text (row, "folder"));
    if (json_object_get (row, "lag"))
        fprintf (out, "%s behind", lag);
    else
        fputs ("not complete yet", out);
    if (json_is_true (json_object_get (row, "stopped")))
        fprintf (out, ", and has been silent for %s: check that it runs", silent);
    fputc ('\n', out);
    free (silent);
    free (lag);
}

void follower_note_print (FILE *out, const json_t *followers)
{
    if (followers && json_array_size (followers) == 0)
        fputs ("backup: no follower; `cartwheel export --follow FOLDER` starts one\n", out);
    for (size_t i = 0; i < json_array_size (followers); i++)
        s_print_row (out, json_array_get (followers, i));
}
