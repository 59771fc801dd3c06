/*  follower_note.h - what `status` and the dashboard say about the continuous backups.
 *
 *  A follower reports to the members of one region, and a node forgets it at a restart. So the
 *  reports of all members that have answered are merged. They never change the cluster's health.
 */
#ifndef CARTWHEEL_FOLLOWER_NOTE_H
#define CARTWHEEL_FOLLOWER_NOTE_H

#include <jansson.h>
#include <stdio.h>

/*  `view` is a reply to `status`, and `replies` maps names to further ones. Either may be NULL.
 *  Returns a new array with the latest report of each follower, sorted by name and folder. Each
 *  also has `stopped`. Returns NULL if no reply has such a list. */
json_t *follower_note_merge (const json_t *view, const json_t *replies);

typedef struct {
    const char *list;  /* the field of `status` that has the rows */
    const char *place; /* This field and `name` identify a row. */
    json_int_t stopped_ms;
    const char *more; /* a field that continues `list`, or NULL */
} row_kind_t;

/*  Works like follower_note_merge, for another kind of rows. */
json_t *follower_note_merge_rows (const json_t *view, const json_t *replies, row_kind_t kind);

/*  Prints a line for each follower in the result of follower_note_merge, or one that says that
 *  there is none. */
void follower_note_print (FILE *out, const json_t *followers);

#endif
