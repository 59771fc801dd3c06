/*  aside_note.h - warns of nodes that keep a store which they have set aside.
 *
 *  Such a folder may have the only copy of some writes, and only an operator can decide what
 *  becomes of it. The warnings change neither the cluster's health nor an exit status.
 */
#ifndef CARTWHEEL_ASIDE_NOTE_H
#define CARTWHEEL_ASIDE_NOTE_H

#include <jansson.h>
#include <stdio.h>

/*  Gives `view`, a reply to `status`, the array `aside_warnings` if there are any. `replies` maps
 *  names to further replies, and may be NULL. */
void aside_note_add (json_t *view, const json_t *replies);
/*  Prints a line for each warning that aside_note_add has put into the view. */
void aside_note_print (FILE *out, const json_t *view);

#endif
