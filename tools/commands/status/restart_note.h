/*  restart_note.h - warns of nodes and services that run now, but may not start again.
 *
 *  The warnings change neither the cluster's health nor an exit status, because scripts wait for
 *  those.
 */
#ifndef CARTWHEEL_RESTART_NOTE_H
#define CARTWHEEL_RESTART_NOTE_H

#include <jansson.h>
#include <stdio.h>

/*  Gives the document the array `restart_warnings`, if there are any. `view` is a reply to
 *  `status`, and `replies` maps names to further ones. Either may be NULL. */
void restart_note_add (json_t *document, const json_t *view, const json_t *replies);
/*  Prints a line for each warning that restart_note_add has put into the document. */
void restart_note_print (FILE *out, const json_t *document);

#endif
