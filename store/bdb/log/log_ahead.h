/*  log_ahead.h - zeros ahead of the end of the log, as PostgreSQL and etcd write them.
 *
 *  A log file is sparse. A flush that reaches a new block must also commit the file system's
 *  journal, and then takes twice as long. So the blocks are written in stretches, and only the
 *  first flush of a stretch waits for the journal. A hole reads as zeros too: the format stays.
 *
 *  Berkeley DB's DB_LOG_ZERO writes a whole file at once, while all writers wait.
 */
#ifndef CARTWHEEL_LOG_AHEAD_H
#define CARTWHEEL_LOG_AHEAD_H

#include <db.h>
#include <stdint.h>
#include <sys/types.h>

constexpr int64_t LOG_AHEAD_BYTES = (off_t) 512 * 1024; /* of a stretch */
constexpr uint64_t LOG_AHEAD_BLOCK_BYTES = 4096;
/*  A larger write gains little from zeros, and would reach the disk twice. */
constexpr uint64_t LOG_AHEAD_WRITE_MAX_BYTES = 64 * 1024;

/*  Returns true if a write of `size` bytes that ends at `end` has entered a new stretch. */
bool log_ahead_is_due (off_t end, size_t size);

/*  Returns false if this log's disk is nearly full, or if the file is copied on write. */
bool log_ahead_is_allowed (const char *path);

/*  Writes zeros from the block behind `end` to the end of its stretch, if that is allowed. The log
 *  must end at `end`, and nobody may append meanwhile. Returns 0 or an errno. */
[[nodiscard]] int log_ahead_fill (int file, const char *path, off_t end);

/*  Fills the current stretch after an open, which has cut the log at its end and flushed it. An
 *  error loses nothing then, and is ignored. */
void log_ahead_resume (DB_ENV *env, const char *folder);

#endif
