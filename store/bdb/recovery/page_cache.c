/*  page_cache.c - see page_cache.h. */
#include "page_cache.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "store/bdb/log/control_file.h"
#include "store/bdb/errors/diagnosis.h"
#include "store/bdb/errors/io_error.h"
#include "store/bdb/log/log_files.h"
#include "store/bdb/log/log_walk.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/file_limit.h"
#include "store/folder.h"

#define WINDOW_PAGES 16384 /* of one look into the cache */
constexpr uint64_t PIECE_BYTES = 1 << 20;
#define ALIGNMENT 4096u /* for O_DIRECT */

/* ---- what the cache has ---- */

/*  Is called for pages in the cache, PIECE_BYTES at most. A result other than 0 ends the search. */
typedef int (cached_fn) (void *argument, off_t offset, size_t size);

/*  If the kernel does not tell, all pages count as cached. */
static void s_look (int file, off_t offset, size_t pages, unsigned char *cached)
{
    size_t size = pages * (size_t) getpagesize ();
    void *map = mmap (NULL, size, PROT_NONE, MAP_SHARED, file, offset);
    if (map == MAP_FAILED || mincore (map, size, cached))
        memset (cached, 1, pages);
    if (map != MAP_FAILED)
        munmap (map, size);
}

static int s_each_cached (int file, cached_fn *visit, void *argument)
{
    const off_t page = getpagesize (), size = lseek (file, 0, SEEK_END);
    int error = size < 0 ? errno : 0;
    for (off_t at = 0; at < size && !error; at += WINDOW_PAGES * page) {
        unsigned char cached[WINDOW_PAGES] = {0};
        const off_t pages = MIN_OF (WINDOW_PAGES, (size - at + page - 1) / page);
        s_look (file, at, (size_t) pages, cached);
        for (off_t first = 0, end = 0; first < pages && !error;
             first = end = MAX_OF (end, first + 1)) {
            while (end < pages && cached[end] & 1 && (size_t) ((end - first) * page) < PIECE_BYTES)
                end++;
            if (end > first)
                error = visit (argument, at + first * page, (size_t) ((end - first) * page));
        }
    }
    return error;
}

/* ---- blocks that never reached the disk ---- */

/*  Finds the first extent that has a part of this range. Returns false if there is none, or if the
 *  file system does not tell. */
static bool s_find_extent (int file, uint64_t offset, uint64_t size, struct fiemap_extent *extent)
{
    struct fiemap *map = memory_new (1, sizeof *map + sizeof *extent);
    *map = (struct fiemap){.fm_start = offset, .fm_length = size, .fm_extent_count = 1};
    bool found = ioctl (file, FS_IOC_FIEMAP, map) == 0 && map->fm_mapped_extents == 1;
    *extent = map->fm_extents[0];
    free (map);
    return found && extent->fe_logical + extent->fe_length > offset;
}

bool page_cache_is_unplaced (int file, off_t offset, size_t size)
{
    struct fiemap_extent extent;
    return s_find_extent (file, (uint64_t) offset, size, &extent) &&
           extent.fe_flags & FIEMAP_EXTENT_DELALLOC && extent.fe_logical <= (uint64_t) offset &&
           extent.fe_logical + extent.fe_length >= (uint64_t) offset + size;
}

/*  Turns the unplaced blocks of a dropped file into holes, as a new mount would. Only a block that
 *  cannot be read is touched. */
static int s_punch_unplaced (const char *folder, const char *name)
{
    int file = folder_open (folder, name, O_RDWR), error = 0;
    if (file < 0)
        return errno == ENOENT ? 0 : errno;
    struct fiemap_extent extent;
    for (uint64_t at = 0; !error && s_find_extent (file, at, FIEMAP_MAX_OFFSET - at, &extent);
         at = extent.fe_logical + extent.fe_length) {
        if (!(extent.fe_flags & FIEMAP_EXTENT_DELALLOC))
            continue;
        const off_t end = (off_t) (extent.fe_logical + extent.fe_length), page = getpagesize ();
        for (off_t block = (off_t) extent.fe_logical; block < end && !error; block += page)
            if (pread (file, &(char){0}, 1, block) < 0 && errno == EIO &&
                fallocate (file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, block,
                           MIN_OF (page, end - block)))
                error = errno;
    }
    close (file);
    return error;
}

/* ---- dropping a file ---- */

typedef struct {
    int file;
    int direct; /* the same file, past the cache */
} pair_t;

static int s_compare (void *argument, off_t offset, size_t size)
{
    const pair_t *pair = argument;
    uint8_t *room = memory_resize (NULL, 2 * size + ALIGNMENT, 1);
    uint8_t *stored = room + ALIGNMENT - (uintptr_t) room % ALIGNMENT, *cached = stored + size;
    ssize_t got = pread (pair->direct, stored, size, offset);
    ssize_t wanted = got < 0 ? -1 : pread (pair->file, cached, size, offset);
    int error = 0;
    if (wanted < 0)
        error = errno;
    else if (got != wanted || memcmp (stored, cached, (size_t) got) != 0)
        error = DIAGNOSIS_CACHED;
    free (room);
    return error;
}

/*  Compares the pages that have stayed with the disk. On tmpfs, the cache is the disk. A file
 *  system without direct reads shows no other content either. */
static int s_check_rest (const char *folder, const char *name, int file)
{
    struct statfs system;
    if (fstatfs (file, &system) == 0 && system.f_type == TMPFS_MAGIC)
        return 0;
    pair_t pair = {file, folder_open (folder, name, O_RDONLY | O_DIRECT)};
    int error = pair.direct < 0 ? errno : s_each_cached (file, s_compare, &pair);
    if (pair.direct >= 0)
        close (pair.direct);
    return error == EINVAL ? 0 : error;
}

/*  The kernel drops only clean pages, so a sync must come first. */
static int s_drop (const char *folder, const char *name, int file)
{
    (void) posix_fadvise (file, 0, 0, POSIX_FADV_DONTNEED); /* It succeeds even if pages stay. */
    return s_check_rest (folder, name, file);
}

/*  Whether an absent file is damage, recovery_check.h decides. */
static int s_sync_and_drop (const char *folder, const char *name)
{
    int file = folder_open (folder, name, O_RDONLY);
    if (file < 0)
        return errno == ENOENT ? 0 : errno;
    int error = fdatasync (file) ? errno : 0;
    int dropping = s_drop (folder, name, file);
    close (file);
    return error ? error : dropping;
}

int page_cache_drop_databases (const char *folder, bool read_only)
{
    int first = 0;
    if (!log_walk_finds_changes (folder))
        return 0;
    for (int i = 0; i < STORE_DATABASES; i++) {
        const char *name = bdb_file_name ((store_database_t) i);
        int error = s_sync_and_drop (folder, name);
        if (!error && !read_only)
            error = s_punch_unplaced (folder, name);
        first = first ? first : error;
    }
    return first;
}

/* ---- the log ---- */

static int s_note_end (void *end, off_t offset, size_t size)
{
    *(off_t *) end = offset + (off_t) size;
    return 0;
}

/*  Writes and syncs these bytes, unless the disk has them. */
static int s_restore (int file, const uint8_t *tail, size_t size, off_t offset)
{
    uint8_t *stored = memory_resize (NULL, size, 1);
    bool same =
        pread (file, stored, size, offset) == (ssize_t) size && memcmp (stored, tail, size) == 0;
    free (stored);
    if (same)
        return 0;
    errno = ENOSPC; /* A short write does not set errno. */
    return pwrite (file, tail, size, offset) == (ssize_t) size && fdatasync (file) == 0 ? 0 : errno;
}

/*  The file's bytes before `durable` are known to be on disk. */
static int s_drop_log_file (const char *folder, lsn_t durable)
{
    const log_name_t name = log_files_name (durable.file);
    const off_t from = durable.offset;
    off_t end = 0;
    int file = folder_open (folder, name.text, O_RDWR);
    if (file < 0)
        return errno;
    int error = s_each_cached (file, s_note_end, &end);
    size_t size = (size_t) MIN_OF (MAX_OF (end - from, 0), (off_t) LOG_FILES_BYTES);
    uint8_t *tail = memory_resize (NULL, size + 1, 1);
    ssize_t got = pread (file, tail, size, from); /* Without it, the disk's records count. */
    if (!error)
        error = fdatasync (file) ? errno : s_drop (folder, name.text, file);
    if (!error)
        error = s_punch_unplaced (folder, name.text);
    if (!error && got > 0)
        error = s_restore (file, tail, (size_t) got, from);
    free (tail);
    close (file);
    return error;
}

int page_cache_drop_log (const char *folder)
{
    control_file_t flushed = {0};
    (void) control_file_load (folder, &flushed); /* Without it, no part is known to be on disk. */
    int error = 0;
    for (uint32_t file = log_files_last (folder); file > 0 && file >= flushed.end.file && !error;
         file--)
        error = s_drop_log_file (folder, file == flushed.end.file ? flushed.end : (lsn_t){file, 0});
    return error && error != ENOENT ? error : s_sync_and_drop (folder, CONTROL_FILE_NAME);
}

/* ---- under an open store ---- */

void page_cache_watch_init (page_cache_watch_t *self)
{
    for (int i = 0; i < STORE_DATABASES; i++)
        self->files[i] = -1;
    pthread_mutex_init (&self->lock, NULL);
}

int page_cache_watch_open (page_cache_watch_t *self, const char *folder, store_database_t database)
{
    char path[PATH_MAX];
    if (folder_path (folder, bdb_file_name (database), path))
        return errno;
    int file = file_limit_open (path, O_RDONLY, 0);
    if (file < 0)
        return errno;
    pthread_mutex_lock (&self->lock);
    int old = self->files[database];
    self->files[database] = file;
    pthread_mutex_unlock (&self->lock);
    if (old >= 0)
        close (old);
    return 0;
}

int page_cache_watch_check (page_cache_watch_t *self)
{
    int error = 0;
    pthread_mutex_lock (&self->lock);
    for (int i = 0; i < STORE_DATABASES && !error; i++)
        error = io_error_note (io_error_of_write_back (self->files[i]));
    pthread_mutex_unlock (&self->lock);
    return error;
}

int page_cache_watch_write_out (const page_cache_watch_t *self)
{
    return io_error_write_out_all (self->files, STORE_DATABASES);
}

void page_cache_watch_clear (page_cache_watch_t *self)
{
    for (int i = 0; i < STORE_DATABASES; i++)
        if (self->files[i] >= 0)
            close (self->files[i]);
    pthread_mutex_destroy (&self->lock);
}
