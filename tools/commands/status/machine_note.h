/*  machine_note.h - the words of `status` about machines. */
#ifndef CARTWHEEL_MACHINE_NOTE_H
#define CARTWHEEL_MACHINE_NOTE_H

#include <stdio.h>

#include "messages/codec.h"

/*  If a machine holds several replicas of some keys, writes "; ", that fact, and what to do. */
void machine_note_write (FILE *out, const status_reply_t *status);

/*  Returns true if the present members are on more than one machine. */
bool machine_note_are_several (const status_reply_t *status);

/*  If the cluster spreads its replicas, prints a line that says so. If several machines have kept
 *  one copy of each key since an earlier release, prints a warning. */
void machine_note_print (FILE *out, const status_reply_t *status);

/*  Returns a view of a machine's name if it has several nodes, and just these are down. Else it is
 *  empty. */
bytes_t machine_note_find_failed (const status_reply_t *status);

#endif
