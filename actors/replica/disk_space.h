/*  disk_space.h - refuses writes before the disk is full, because a full disk breaks the store, and
 *  allows them again when there is space. Deletes go on, since they make that space.
 *
 *  A store that was moved aside (actors/runtime/node.c) can be the only copy of some data. So the
 *  log names its files, and only an operator deletes them.
 *
 *  A raise of node/shards that has filled the disk must be reversible. So the shards that stay
 *  divide the free space among themselves. While another one leaves, they also copy into the free
 *  pages of their files, and nearly down to the reserve: while each has 68 MB free.
 */
#ifndef CARTWHEEL_DISK_SPACE_H
#define CARTWHEEL_DISK_SPACE_H

#include "replica_state.h"

/*  Returns the number of equal parts of the free space, of which this shard may use one. */
unsigned disk_space_parts (const settings_t *settings);

/*  The monitor has measured this shard's part of the disk. */
void disk_space_measured (replica_t *self, const host_stats_t *host, uint64_t wall_ms);
/*  The disk can fill up between two measurements, so the bytes logged since the last one are
 *  counted, at their maximum. */
void disk_space_count (replica_t *self, uint64_t wall_ms);
/*  Whether another replica's state may be stored, as `merged` over `local`. On a full disk it must
 *  bring no new value, or remove more than it brings. */
bool disk_space_takes (const replica_t *self, const object_t *local, const object_t *merged);
/*  Returns true if the message copies data here for a transfer or rebuild of the slot, and the disk
 *  lacks room. Such copies stop LIMIT_DISK_COPIES_BYTES before clients' writes do. */
bool disk_space_stops_copy (const replica_t *self, const message_t *message, slot_id_t id);
/*  Fills in the fields about compression, `read_only`, `room` and `disk_low`. The last two ignore
 *  dirty pages, so that a move is not given up while it only waits for a checkpoint. */
void disk_space_report (const replica_t *self, store_stats_reply_t *stats);
/*  Writes the text to the log, and publishes it as a `store` event. */
void disk_space_announce (replica_t *self, level_t level, const char *name, const char *text,
                          uint64_t wall_ms);
/*  Checks whether limits/hints is reached, and logs it once. */
void disk_space_count_hints (replica_t *self, uint64_t wall_ms);

#endif
