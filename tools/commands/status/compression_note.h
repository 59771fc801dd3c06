/*  compression_note.h - names the nodes whose folders 0.14.0 refuses, because they may have
 *  compressed records.
 *
 *  That is an operator's choice, so the notes change neither the health nor an exit status.
 */
#ifndef CARTWHEEL_COMPRESSION_NOTE_H
#define CARTWHEEL_COMPRESSION_NOTE_H

#include <jansson.h>
#include <stdio.h>

#include "tools/cli/replies.h"

/*  Gives the document the object `compressed_nodes` if there are any. It maps the name of each to
 *  its store/compression. `replies` are to `status`. */
void compression_note_add (json_t *document, const replies_t *replies);
/*  Prints a line for those that compress, and one for those that wait for a compaction. */
void compression_note_print (FILE *out, const replies_t *replies);

#endif
