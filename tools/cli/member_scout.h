/*  member_scout.h - lets the page and the continuous backup remember the members (member_file.h).
 *
 *  These two ask each member directly, so they have no client that learns as a gateway's does. The
 *  scout is such a client, on a thread of its own. It reports the service to the nodes as a gateway
 *  would, but only while `status` has something to say: an older `status` lists each report as a
 *  gateway.
 */
#ifndef CARTWHEEL_MEMBER_SCOUT_H
#define CARTWHEEL_MEMBER_SCOUT_H

#include "member_file.h"

typedef struct member_scout member_scout_t;

/*  `name` is that of member_file_open. `address` names the service in `status`; it begins with
 *  web:// or backup://. Without discovery, or if no thread can start, the scout does nothing. */
member_scout_t *member_scout_new (const options_t *options, const char *name, const char *address);
/*  Saves the members, and withdraws the report. */
void member_scout_destroy (member_scout_t **self_p);

/*  Returns the command's options with the scout's directory, so that connect_cluster finds the
 *  remembered members. They are valid as long as the scout. */
const options_t *member_scout_options (const member_scout_t *self);

/*  Returns a member's reply to `status` that has come since the last call, or nothing. There are
 *  such replies while no given node is a member. The caller clears the result. */
bytes_t member_scout_take_status (member_scout_t *self);

/*  Reports that the backup has found damage at this time, in ms since 1970. */
void member_scout_note_damage (member_scout_t *self, uint64_t time_ms);

#endif
