/*  purge_note.h - the words of `status` about records that wait for their removal. */
#ifndef CARTWHEEL_PURGE_NOTE_H
#define CARTWHEEL_PURGE_NOTE_H

#include <stdio.h>

#include "messages/codec.h"

/*  If the node has such records, writes "; ", how long they have waited, why, and what to do. */
void purge_note_write (FILE *out, const status_reply_t *status);

#endif
