/*  readers.h - threads that wait for the disk in place of the replica's thread.
 *
 *  During a probe, a read of a page that is not in memory fails, and the page is noted. The noted
 *  pages become a job. A reader brings them into the kernel's page cache, and reports the job's
 *  id. Readers never call Berkeley DB and hand over no bytes, so they need none of its locks,
 *  and what they read may be outdated. A later probe meets any error.
 *
 *  A probe asks the kernel with RWF_NOWAIT, which also starts the read. While many pages are
 *  missing, it leaves that to the readers. Without the flag, they get each page beyond store/cache.
 *
 *  The kernel protects pages that were read twice. So a reader reads a request's page, and only
 *  waits for most of a scan's. A transfer then evicts fewer of the clients' pages.
 *
 *  Only the replica's thread calls these functions. Readers are started when jobs need them.
 */
#ifndef CARTWHEEL_READERS_H
#define CARTWHEEL_READERS_H

#include <errno.h>
#include <stdint.h>
#include <sys/types.h>

#define READERS_WINDOW_PAGES 32u    /* that one job has under way at most */
#define READ_PROBE_COLD EINPROGRESS /* Berkeley DB does not retry a call that fails with it */

typedef struct readers readers_t;

/*  The further pages that a reader fetches after a missing one. If all is 0, there are none. */
typedef struct {
    bool value;          /* the rest of a value, behind an overflow page */
    uint32_t free_pages; /* so many, behind a free page */
    uint32_t room;       /* the next leaf, if this one has fewer free bytes: a split changes both */
} read_ahead_t;

/*  NULL with errno if there is no file descriptor. */
readers_t *readers_new (void);
/*  Waits for the reads that are under way. */
void readers_destroy (readers_t **self_p);

/*  Begins a probe in this thread. Its reads must change nothing, since each of them may fail. */
void readers_probe (readers_t *self, read_ahead_t read_ahead);
/*  Sets `value` in the read-ahead of this thread's probe, if there is one. Returns what it was. */
bool readers_follow_values (bool follows);
/*  Ends the probe. Returns whether a read has failed for a page that is not in memory. */
bool readers_probed (readers_t *self);
/*  Whether this thread is in such a probe. Berkeley DB's errors then mean nothing. */
bool readers_missed (void);
/*  As pread; in a probe, -1 in place of a wait. */
ssize_t readers_pread (int file, void *page, size_t size, off_t offset);

/*  Notes a page of `size` bytes that will be needed soon. */
void readers_note (readers_t *self, int file, uint32_t size, uint32_t number);

/*  See store_noted, store_forget_noted, store_read_ahead, store_next_read and store_read_signal. */
size_t readers_noted (const readers_t *self);
void readers_forget (readers_t *self);
void readers_start (readers_t *self, uint64_t read_id);
bool readers_next (readers_t *self, uint64_t *read_id);
[[nodiscard]] int readers_signal (const readers_t *self);

#endif
