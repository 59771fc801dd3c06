/*  follower_note.h - what `status` and the dashboard say about the continuous backups.
 *
 *  A follower reports to the members of one region, and a node forgets it at a restart. So the
 *  reports of all members that have answered are merged. They never change the cluster's health.
 */
#ifndef CARTWHEEL_FOLLOWER_NOTE_H
#define CARTWHEEL_FOLLOWER_NOTE_H

#include <jansson.h>
#include <stdio.h>

#include "tools/cli/replies.h"

/*  Returns the latest report of each follower in these replies to `status`, sorted by name and
 *  folder. The rows borrow from the replies, and the caller frees `items`. */
follower_status_list_t follower_note_merge (const replies_t *replies);

/*  Sets `followers` in the document, if any reply has such a list. Each also has `stopped`. */
void follower_note_add (json_t *document, const replies_t *replies);
/*  Prints a line for each follower, or one that says that there is none. */
void follower_note_print (FILE *out, const replies_t *replies);

#endif
