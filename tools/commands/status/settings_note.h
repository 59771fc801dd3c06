/*  settings_note.h - warns of nodes whose settings weaken the cluster's promises.
 *
 *  A setting that all nodes share is the operator's choice, so only a node that is weaker than
 *  another one is named. The exception is store/durability = none, which bounds no loss.
 */
#ifndef CARTWHEEL_SETTINGS_NOTE_H
#define CARTWHEEL_SETTINGS_NOTE_H

#include "tools/cli/replies.h"
#include "warnings.h"

/*  `replies` are to `status`. */
warnings_t settings_note_collect (const replies_t *replies);

#endif
