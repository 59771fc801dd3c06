/*  shard_note.h - suggests more shards for nodes whose threads are busy beside idle cores, and
 *  names nodes that run fewer shards than their setting says.
 *
 *  Each node judges that by itself (actors/runtime/shard_advice.h). The notes change neither the
 *  cluster's health nor an exit status.
 */
#ifndef CARTWHEEL_SHARD_NOTE_H
#define CARTWHEEL_SHARD_NOTE_H

#include <jansson.h>
#include <stdio.h>

/*  Gives `view`, a reply to `status`, the object `advised_shards` if there is any advice. That
 *  maps the names of nodes to numbers. `replies` maps names to further replies, and may be NULL.
 *  `view` also gets `missing_shards`, which maps the names of nodes to the `machines` of their
 *  replies. */
void shard_note_add (json_t *view, const json_t *replies);
/*  Prints a line for each node in `advised_shards` and `missing_shards` of the view. */
void shard_note_print (FILE *out, const json_t *view);

#endif
