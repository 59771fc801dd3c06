/*  store_replacement.h - replaces a store that is outdated or damaged. The old files are moved
 *  aside.
 *
 *  An outdated store is replaced by an empty one, which the other nodes fill. A damaged store is
 *  salvaged, because other disks may be damaged too: its whole records go into a new store, and its
 *  slots are then rebuilt from there.
 *
 *  The rows of members and slots are kept only if they are complete and current. Without them the
 *  node joins again under its name, with its records (actors/gossip/join/salvaged.h). If the log is
 *  damaged, a record may be as old as the last checkpoint. Records older than `delete/grace` could
 *  bring deleted keys back, so they are left in the old files if other nodes have copies.
 *
 *  The caller holds the folder's lock, and has closed the store. Each function returns 0, or -1
 *  with cause and remedy in `why` (LIMIT_SENTENCE_BYTES).
 */
#ifndef CARTWHEEL_STORE_REPLACEMENT_H
#define CARTWHEEL_STORE_REPLACEMENT_H

#include "actors/runtime/config/config.h"
#include "actors/runtime/system/log.h"

/*  Replaces a store that is an older copy. On entry, `why` has the cause. The new store gets the
 *  versions from `cutoff_ms` on (actors/replica/older_copy.h), or none if that is 0. */
int store_replacement_outdated (const config_t *config, const log_t *log, uint64_t cutoff_ms,
                                char *why);

/*  If no other node has a copy and keys are lost with their names, gets of those keys would answer
 *  `not_found`. The folder then stays as it is, unless the operator has said `accept_loss`. */
int store_replacement_salvage (const config_t *config, const log_t *log, bool accept_loss,
                               char *why);

/*  Before the store is opened: completes or discards a salvage that was interrupted. */
int store_replacement_resume (const config_t *config, const log_t *log, char *why);

#endif
