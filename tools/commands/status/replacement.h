/*  replacement.h - the advice of `status` for a new member at the address of a dead one.
 *
 *  Two members with one advertise/peer are `contested`. If both run, one has a wrong setting. If
 *  one is down, the other is usually its replacement under a new name, whose setting is right.
 */
#ifndef CARTWHEEL_REPLACEMENT_H
#define CARTWHEEL_REPLACEMENT_H

#include <stdio.h>

#include "messages/codec.h"

/*  Writes "; " and the command that removes it, for each member that seems replaced. Returns false
 *  instead if running members share an address. */
bool replacement_note (FILE *out, const status_reply_t *status);

#endif
