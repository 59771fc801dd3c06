/*  page_cache.h - keeps a store from taking the kernel's cache for the disk.
 *
 *  After a failed write-back, Linux keeps the page as if it were written, and reports the error
 *  once. A later process reads the new page, and its sync succeeds, while the disk has the old one.
 *  Recovery would skip that page, and then remove its log. A failing disk may take no note of the
 *  error. So each recovery first drops the files from the cache, and reads what the disk has.
 *
 *  To write such a page again is not enough, because ext4 may still count its block as unwritten.
 *  A page that cannot be dropped, as when a program maps it, is compared with the disk.
 *
 *  The functions return 0, an errno, or DIAGNOSIS_CACHED if such a page differs.
 */
#ifndef CARTWHEEL_PAGE_CACHE_H
#define CARTWHEEL_PAGE_CACHE_H

#include <pthread.h>
#include <sys/types.h>

#include "store/store.h"

/*  Syncs and drops the control file, and the log files behind its durable end. Records that only
 *  the cache had are then written again, because `periodic` and `none` have acknowledged them. The
 *  caller holds the folder's lock. */
[[nodiscard]] int page_cache_drop_log (const char *folder);

/*  Syncs and drops the databases, unless the log shows that a checkpoint has synced all their
 *  pages. So a clean stop keeps the cache warm. It goes on after an error. With `read_only`, it
 *  changes no file, and leaves unplaced blocks as they are. */
[[nodiscard]] int page_cache_drop_databases (const char *folder, bool read_only);

/*  Returns true if these bytes have no place on the disk. If the first write-back of a block has
 *  failed, ext4 may fail its reads until the next mount, after which they give zeros. */
bool page_cache_is_unplaced (int file, off_t offset, size_t size);

/*  The kernel may also evict such a page under an open store, which then reads the old one. A watch
 *  learns of the error before the next checkpoint does. Each descriptor gets an error once, so
 *  these are not Berkeley DB's, and take no report from its syncs. */
typedef struct {
    int files[STORE_DATABASES]; /* -1: not watched */
    pthread_mutex_t lock;       /* No check passes while another one holds an error. */
} page_cache_watch_t;

void page_cache_watch_init (page_cache_watch_t *self);
/*  Watches the file that has the database's name now. */
[[nodiscard]] int page_cache_watch_open (page_cache_watch_t *self, const char *folder,
                                         store_database_t database);
/*  Returns the store's first I/O error (io_error.h), which may be a write-back that has failed
 *  since the last check. It does not wait for the disk. */
[[nodiscard]] int page_cache_watch_check (page_cache_watch_t *self);
/*  Starts the write-back of the pages that Berkeley DB has evicted, and does not wait for it. They
 *  would otherwise gather in the kernel, and reach the disk all at once with the next checkpoint.
 *  The caller has claimed the files (checkpoint.h), so that none is replaced meanwhile. */
[[nodiscard]] int page_cache_watch_write_out (const page_cache_watch_t *self);
void page_cache_watch_clear (page_cache_watch_t *self);

#endif
