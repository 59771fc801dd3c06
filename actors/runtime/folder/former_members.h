/*  former_members.h - keeps the list of members when a data folder is moved aside.
 *
 *  A node that restarts with an empty store is still a member for the others. With their endpoints
 *  it finds them without an operator or a seed. It also founds no second cluster while they are
 *  down (core/bootstrap_guard.h). The list is a small file that stays in the data folder when the
 *  rest is moved. An operator who empties the folder removes it too.
 */
#ifndef CARTWHEEL_FORMER_MEMBERS_H
#define CARTWHEEL_FORMER_MEMBERS_H

#include "core/settings.h"
#include "messages/message.h"
#include "store/store.h"

/*  Returns the identity and the members of a closed store as of its last checkpoint, which is
 *  quick. If that has no cluster, it works as preflight_rows. The caller clears the result. */
load_rows_reply_t former_members_peek (const char *folder);

/*  Writes the file, and returns when it is on disk. Its rows come from `recovered`, which also has
 *  those that were only in the log. If that is NULL, they come from the closed store's file. If
 *  nothing is readable, the file records a cluster with unknown members. `outdated` says that the
 *  store is an older copy. 0, or -1 with errno. */
int former_members_write (const char *folder, store_t *recovered, const settings_t *settings,
                          bool outdated);

/*  Reads the file; `former` stays empty without one. The caller clears it
 *  (load_rows_reply_schema). */
void former_members_read (const char *folder, load_rows_reply_t *former);

#endif
