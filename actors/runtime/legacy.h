/*  legacy.h - what a data folder that is moved aside leaves to the empty one in its place: who was in its cluster.
 *
 *  The node that begins anew was a member, and is one to the others. With their endpoints it finds them without an operator
 *  or a seed, and founds no second cluster while they are away (core/bootstrap_guard.h). A small file holds that: it stays in the
 *  folder when the rest is moved, and goes with the folder when an operator empties it.
 */
#ifndef CARTWHEEL_LEGACY_H
#define CARTWHEEL_LEGACY_H

#include "core/settings.h"
#include "messages/message.h"

/*  Writes the file from what can be read of the store, which is closed; on disk when it returns. Where nothing can, there was
 *  a cluster whose members are not known. 0, or -1 with errno. */
int legacy_leave (const char *folder, const settings_t *settings);
/*  Whether it would name another node. The store may be open, and damaged. */
bool legacy_names (const char *folder, const settings_t *settings);

/*  Reads the file; `former` stays empty without one. The caller clears it (recall_reply_schema). */
void legacy_read (const char *folder, recall_reply_t *former);

#endif
