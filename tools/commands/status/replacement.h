/*  replacement.h - the advice of `status` for a new member beside a dead one.
 *
 *  Two members with one advertise/peer are `contested`. If both run, one has a wrong setting. If
 *  one is down, the other is usually its replacement under a new name, whose setting is right.
 *
 *  Only a slot's owner gives it away. So a new member stays `joining` while an owner in its region
 *  is down, at whatever address.
 */
#ifndef CARTWHEEL_REPLACEMENT_H
#define CARTWHEEL_REPLACEMENT_H

#include <stdio.h>

#include "messages/codec.h"

/*  Writes "; " and the command that removes it, for each member that seems replaced. Returns false
 *  instead if running members share an address. */
bool replacement_note (FILE *out, const status_reply_t *status);

/*  Returns a member that a join waits for, or NULL. */
const member_status_t *replacement_find_awaited (const status_reply_t *status);
/*  Writes "; ", that member and the ways to end the wait, unless replacement_note names it. */
void replacement_note_wait (FILE *out, const status_reply_t *status);

/*  Writes "; " and the nodes that are down, and whose removal would need --lose-data. It leaves out
 *  those for which an empty folder waits, because health.h has advice of its own for them.
 *  If too many machines are down, it then names them all, and says what consent would give up. */
void replacement_note_last_copies (FILE *out, const status_reply_t *status);

#endif
