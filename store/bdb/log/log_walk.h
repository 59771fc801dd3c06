/*  log_walk.h - reads the records that a recovery would replay, without Berkeley DB.
 *
 *  No checksum is verified. A record of an impossible size ends its file.
 */
#ifndef CARTWHEEL_LOG_WALK_H
#define CARTWHEEL_LOG_WALK_H

#include "control_file.h"

constexpr uint64_t LOG_WALK_HEAD_BYTES = 128; /* of a record: all numbers of pages are in them */

/*  `head` is the beginning of a record of `size` bytes, filled up with zeros. Returns false to end
 *  the walk. */
typedef bool (log_walk_fn) (void *argument, const uint8_t *head, uint32_t size);

/*  Visits the records that the recovery from this checkpoint needs. Returns true if it has read
 *  all of them. */
bool log_walk (const char *folder, lsn_t checkpoint, log_walk_fn *visit, void *argument);

/*  Returns false only if no page has changed since the checkpoint in the control file. */
bool log_walk_finds_changes (const char *folder);

#endif
