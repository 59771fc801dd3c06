/*  memory_store.h - the memory engine, and the faults that the simulator injects into it.
 *
 *  The engine has two images: the visible one and the durable one. A flush advances the durable
 *  image. A power cut resets the visible image to it, and so does a kill with DURABILITY_BATCH.
 */
#ifndef CARTWHEEL_MEMORY_STORE_H
#define CARTWHEEL_MEMORY_STORE_H

#include "store/store.h"

/*  Simulates a kill: drops the open batch, and with DURABILITY_BATCH all unflushed commits. */
void memory_store_kill (store_t *self);
/*  Simulates a power cut: drops all unflushed changes, in every durability. */
void memory_store_cut (store_t *self);
/*  Drops everything. */
void memory_store_wipe (store_t *self);
/*  Copies the durable image, and restores such a copy. The caller destroys the copy. */
store_t *memory_store_backup (const store_t *self);
void memory_store_restore (store_t *self, const store_t *backup);
/*  Whether the record is the same in both images. */
bool memory_store_is_flushed (const store_t *self, store_database_t database, bytes_t key);
/*  Changes one byte of a record in both images, chosen by `draw`. Returns the byte's offset, or
 *  SIZE_MAX if the record is absent. */
size_t memory_store_damage (store_t *self, store_database_t database, bytes_t key, uint64_t draw);
/*  The next `commit` (or `flush`) returns STORE_FAILED. */
void memory_store_fail_commit (store_t *self);
void memory_store_fail_flush (store_t *self);
/*  Cancels memory_store_fail_commit and memory_store_fail_flush. */
void memory_store_clear_faults (store_t *self);
/*  A flush in two steps. Its end makes only those commits durable that preceded its start. */
void memory_store_begin_flush (store_t *self);
/*  STORE_OK or STORE_FAILED, as store_flush. */
[[nodiscard]] int memory_store_end_flush (store_t *self);

/*  From now on, `share` of 1,024 probes are cold. A scan is cold as often at its first record, and
 *  half as often at each further one. */
void memory_store_set_cold_share (store_t *self, unsigned share, uint64_t seed);
/*  The number of reads under way (store_read_ahead). */
size_t memory_store_reads (const store_t *self);
/*  The pages of the read that began last. */
size_t memory_store_read_pages (const store_t *self);
/*  Ends one of the reads under way, chosen by `draw`. */
void memory_store_end_read (store_t *self, uint64_t draw);

#endif
