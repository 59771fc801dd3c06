/*  room_check.h - whether the members' disks can take what `leave` or `replicas` would copy.
 *
 *  A plan gives each member's slots, and the members that answer give their room and the mean size
 *  of a slot. That is an estimate, so an operator may overrule it. The nodes stop their copies by
 *  themselves too (actors/replica/disk_space.h), but the change then stays half done.
 */
#ifndef CARTWHEEL_ROOM_CHECK_H
#define CARTWHEEL_ROOM_CHECK_H

#include "tools/cli/command.h"

#define ROOM_CHECK_OPTION "--no-room-check"
#define ROOM_CHECK_HELP "begin even if a disk seems too small for its new copies"

/*  Checks the `replicas` request `change`, or a leave of the connected node if it is NULL. Returns
 *  why the data does not fit, for the caller to free. Returns NULL if it fits, or the node gives no
 *  plan. `unknown` counts the members that would get slots, and do not report their room. */
char *room_check_assess (const options_t *options, cw_client_t *client, const request_t *change,
                         size_t *unknown);

/*  Returns true if room_check_assess has no objection, or ROOM_CHECK_OPTION was given.
 *  Otherwise prints why. */
bool room_check_passes (const options_t *options, cw_client_t *client, const request_t *change);

#endif
