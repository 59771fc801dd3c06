/*  restart_note.h - warns of nodes and services that run now, but may not start again.
 *
 *  The warnings change neither the cluster's health nor an exit status, because scripts wait for
 *  those.
 */
#ifndef CARTWHEEL_RESTART_NOTE_H
#define CARTWHEEL_RESTART_NOTE_H

#include "tools/cli/replies.h"
#include "warnings.h"

/*  `view` has the members, and may be NULL. `replies` are to `status`. */
warnings_t restart_note_collect (const status_reply_t *view, const replies_t *replies);

#endif
