/*  recent_mints.h - the outcomes of the last mints. A repeated mint must not make a second version
 *  of a value that was replaced in between.
 */
#ifndef CARTWHEEL_RECENT_MINTS_H
#define CARTWHEEL_RECENT_MINTS_H

#include "actors/replica/replica_state.h"

/*  Returns the earlier outcome of this mint, or NULL. */
const recent_mint_t *recent_mints_find (replica_t *self, const message_t *message);
/*  Keeps the outcome, in place of the oldest one of its bucket. */
void recent_mints_note (replica_t *self, const message_t *message, status_t status);

#endif
