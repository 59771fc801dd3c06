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

/*  Checks the `replicas` of `change`, or with NULL a leave of the connected node. Returns why that
 *  does not fit, for the caller to free, or NULL. `unknown` counts the members that would get
 *  slots, and do not report their room. Without a plan there is no objection. */
char *room_check_assess (const options_t *options, cw_client_t *client, const request_t *change,
                         size_t *unknown);

/*  Likewise for a command that has ROOM_CHECK_OPTION. Prints the reason unless it returns true. */
bool room_check_passes (const options_t *options, cw_client_t *client, const request_t *change);

#endif
