/*  follower_note.c - see follower_note.h. */
#include "follower_note.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/* A follower that runs polls every 5 s, or after a round of up to 30 s. */
constexpr uint64_t STOPPED_MS = 60'000;

static int s_compare (const follower_status_t *one, const follower_status_t *other)
{
    int order = bytes_compare (one->name, other->name);
    return order != 0 ? order : bytes_compare (one->folder, other->folder);
}

static int s_latest_first (const void *left, const void *right)
{
    const follower_status_t *one = left, *other = right;
    int order = s_compare (one, other);
    return order != 0 ? order : (one->silent > other->silent) - (one->silent < other->silent);
}

follower_status_list_t follower_note_merge (const replies_t *replies)
{
    follower_status_t *rows = NULL;
    size_t count = 0, kept = 0;
    for (size_t i = 0; i < replies->count; i++)
        for (size_t k = 0; k < replies->items[i].status.followers.count; k++) {
            rows = memory_grow (rows, count, sizeof *rows);
            rows[count++] = replies->items[i].status.followers.items[k];
        }
    if (count > 0)
        qsort (rows, count, sizeof *rows, s_latest_first);
    for (size_t i = 0; i < count; i++)
        if (kept == 0 || s_compare (&rows[kept - 1], &rows[i]) != 0)
            rows[kept++] = rows[i];
    return (follower_status_list_t){rows, kept};
}

static bool s_are_reported (const replies_t *replies)
{
    for (size_t i = 0; i < replies->count; i++)
        if (HAS (status_reply, &replies->items[i].status, followers))
            return true;
    return false;
}

void follower_note_add (json_t *document, const replies_t *replies)
{
    if (!s_are_reported (replies))
        return;
    follower_status_list_t rows = follower_note_merge (replies);
    json_t *followers = json_array ();
    for (size_t i = 0; i < rows.count; i++) {
        json_t *row = print_json_record (&follower_status_schema, &rows.items[i]);
        json_object_set_new (row, "stopped", json_boolean (rows.items[i].silent >= STOPPED_MS));
        json_array_append_new (followers, row);
    }
    json_object_set_new (document, "followers", followers);
    free (rows.items);
}

static void s_print_row (FILE *out, const follower_status_t *row)
{
    /* The lag is rounded up, so that it never promises more than the backup has. */
    AUTO_FREE char *lag = print_duration ((row->lag + 999) / 1000);
    AUTO_FREE char *silent = print_duration (row->silent / 1000);
    AUTO_FREE char *name = print_text (row->name, false), *folder = print_text (row->folder, false);
    fprintf (out, "backup: follower %s (%s) is ", name, folder);
    if (HAS (follower_status, row, lag))
        fprintf (out, "%s behind", lag);
    else
        fputs ("not complete yet", out);
    if (row->silent >= STOPPED_MS)
        fprintf (out, ", and has been silent for %s: check that it runs", silent);
    fputc ('\n', out);
}

void follower_note_print (FILE *out, const replies_t *replies)
{
    follower_status_list_t rows = follower_note_merge (replies);
    if (rows.count == 0 && s_are_reported (replies))
        fputs ("backup: no continuous backup; `cartwheel export --follow DIRECTORY` starts one\n",
               out);
    for (size_t i = 0; i < rows.count; i++)
        s_print_row (out, &rows.items[i]);
    free (rows.items);
}
