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

#include "tools/cli/replies.h"

/*  Gives the document the object `advised_shards` if there is any advice. That maps the names of
 *  nodes to numbers. It also gets `missing_shards`, which maps the names of nodes to the `machines`
 *  of their replies to `status`. `view` tells which node a shard belongs to. */
void shard_note_add (json_t *document, const status_reply_t *view, const replies_t *replies);
/*  Prints a line for each of those nodes. */
void shard_note_print (FILE *out, const status_reply_t *view, const replies_t *replies);

#endif
