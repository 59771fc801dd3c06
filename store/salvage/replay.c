/*  replay.c - see replay.h. */
#include "replay.h"

#include <db.h>
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "store/bdb/log/control_file.h"
#include "store/bdb/errors/diagnosis.h"
#include "store/folder.h"
#include "store/bdb/errors/io_error.h"
#include "store/bdb/log/log_files.h"
#include "store/bdb/log/log_record.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/bdb/io/overlay.h"
#include "store/bdb/pages/page.h"
#include "store/bdb/io/vfs.h"
#include "store/bdb/log/watermark.h"

#define FILE_MODE 0600
constexpr uint64_t PAGE_BYTES_USUAL = 4096;
constexpr uint64_t CACHE_BYTES_MIN = 4 << 20;
constexpr uint64_t CACHE_BYTES_AUTO = 64 << 20;
constexpr uint64_t CACHE_BYTES_MAX = 256 << 20;

#define FIRST_RECORD 28u /* behind the record that begins each file */

/*  One file of the log, in memory. */
typedef struct {
    char path[PATH_MAX];
    uint8_t *data;
    size_t size;
} log_file_t;

typedef struct {
    const char *shadow;
    replay_t *result;
    uint8_t file_ids[STORE_DATABASES][PAGE_FILE_ID_BYTES];
    int error;
} work_t;

/*  Notes the errno of a call that has failed, unless an earlier one is noted. */
static void s_check (work_t *self, bool done)
{
    if (!done && !self->error)
        self->error = errno ? errno : EIO;
}

/* ---- the log ---- */

/*  Reads a file of the log in place of the one before. False if there is none. */
static bool s_log_read (work_t *self, uint32_t number, log_file_t *log)
{
    bool named = folder_path (self->shadow, log_files_name (number).text, log->path) == 0;
    int file = named ? open (log->path, O_RDONLY | O_CLOEXEC) : -1;
    s_check (self, file >= 0 || errno == ENOENT);
    off_t size = file < 0 ? 0 : lseek (file, 0, SEEK_END);
    log->size = size > 0 && size < UINT32_MAX ? (size_t) size : 0;
    log->data = memory_resize (log->data, log->size + 1, 1);
    if (file < 0)
        return false;
    s_check (self, pread (file, log->data, log->size, 0) == (ssize_t) log->size);
    close (file);
    return true;
}

/*  The size of the record at an offset; 0 if there is no valid one. */
static uint32_t s_record_size (const log_file_t *log, uint32_t offset)
{
    return offset > log->size ? 0 : log_record_size (log->data + offset, log->size - offset);
}

/*  Gives the bytes at an offset the header of a valid record, in memory and in the file. The first
 *  record of a file is written whole. */
static void s_record_seal (work_t *self, log_file_t *log, uint32_t offset, uint32_t previous,
                           uint32_t size)
{
    uint32_t header[] = {htole32 (previous), htole32 (size),
                         htole32 (log_record_checksum (log->data + offset, previous, size))};
    memcpy (log->data + offset, header, sizeof header);
    int file = open (log->path, O_WRONLY | O_CLOEXEC);
    ssize_t bytes = offset == 0 ? size : sizeof header;
    s_check (self, file >= 0 && pwrite (file, log->data + offset, (size_t) bytes, offset) == bytes);
    if (file >= 0)
        close (file);
}

/*  Notes the id of a database from a record of its opening. */
static void s_note_file_id (work_t *self, const uint8_t *record, uint32_t size)
{
    for (int i = 0; i < STORE_DATABASES; i++) {
        size_t id_at = log_record_file_id (record, size, bdb_file_name ((store_database_t) i));
        if (id_at > 0)
            memcpy (self->file_ids[i], record + id_at, PAGE_FILE_ID_BYTES);
    }
}

/*  Where recovery begins, by the record of the last checkpoint; file 0 if that is damaged. */
static lsn_t s_find_start (work_t *self, lsn_t checkpoint, log_file_t *log)
{
    if (checkpoint.file == 0)
        return (lsn_t){1, FIRST_RECORD};
    s_log_read (self, checkpoint.file, log);
    if (s_record_size (log, checkpoint.offset) < CHECKPOINT_BYTES)
        return (lsn_t){0, 0};
    const uint8_t *record = log->data + checkpoint.offset;
    lsn_t start = log_record_redo (record);
    if (start.file > 0)
        self->result->checkpoint_s = log_record_word (record + AT_TIME);
    return start;
}

/*  Removes the files of the log from one number on, upwards or downwards. */
static void s_log_remove (work_t *self, uint32_t number, int step)
{
    char path[PATH_MAX];
    while (folder_path (self->shadow, log_files_name (number).text, path) == 0 &&
           unlink (path) == 0)
        number += (uint32_t) step;
    s_check (self, errno == ENOENT);
}

/*  Leaves only the valid records from `start` on, and returns their end. */
static lsn_t s_log_trim (work_t *self, lsn_t start, log_file_t *log)
{
    s_log_read (self, start.file, log);
    uint32_t size = s_record_size (log, start.offset), last = 0;
    if (size > 0 && start.offset >= FIRST_RECORD + RECORD_BYTES_MIN) {
        s_record_seal (self, log, FIRST_RECORD, 0, start.offset - FIRST_RECORD);
        s_record_seal (self, log, start.offset, FIRST_RECORD, size);
    }
    if (size > 0 && start.offset >= FIRST_RECORD && s_record_size (log, 0) == 0) {
        uint32_t first[] = {htole32 (DB_LOGMAGIC), htole32 (DB_LOGVERSION),
                            htole32 (LOG_FILES_BYTES), 0};
        memcpy (log->data + AT_TYPE, first, sizeof first);
        s_record_seal (self, log, 0, 0, FIRST_RECORD);
    }
    s_log_remove (self, start.file - 1, -1);
    for (lsn_t end = start;; end = (lsn_t){end.file + 1, 0}) {
        for (; (size = s_record_size (log, end.offset)) > 0; end.offset += size) {
            s_note_file_id (self, log->data + end.offset, size);
            last = end.offset;
        }
        s_check (self, log->size == 0 || truncate (log->path, end.offset) == 0);
        /* The first record of a file has the offset of the last one in the file before. */
        if (!s_log_read (self, end.file + 1, log) || s_record_size (log, 0) == 0 ||
            log_record_word (log->data + AT_PREVIOUS) != last) {
            s_log_remove (self, end.file + 1, +1);
            return end;
        }
    }
}

/*  Prepares the log, and notes whether a part of it is lost. Returns its end (page_lsn), or 0 if
 *  recovery cannot use it. Without a control file, the log is taken as it is. */
static uint64_t s_prepare_log (work_t *self, const control_file_t *flushed)
{
    if (!flushed)
        return UINT64_MAX;
    log_file_t *log = memory_new (1, sizeof *log);
    lsn_t start = s_find_start (self, flushed->checkpoint, log);
    uint64_t end = start.file == 0 ? 0 : lsn_to_number (s_log_trim (self, start, log));
    free (log->data);
    free (log);
    if (end <= lsn_to_number (flushed->checkpoint))
        return 0;
    if (end < lsn_to_number (flushed->end))
        self->result->consistent = end;
    return end;
}

/* ---- the databases ---- */

static int s_open (work_t *self, store_database_t database)
{
    char path[PATH_MAX];
    snprintf (path, sizeof path, "%s/%s", self->shadow, bdb_file_name (database));
    int file = open (path, O_RDWR | O_CREAT | O_CLOEXEC, FILE_MODE);
    s_check (self, file >= 0);
    return file;
}

/*  The page size that a sound meta page or root shows; 0 if both are damaged. */
static uint32_t s_find_page_bytes (int file, uint8_t *page)
{
    if (pread (file, page, PAGE_BYTES_MIN, 0) == PAGE_BYTES_MIN &&
        page_is_sound (page, PAGE_BYTES_MIN, 0)) {
        uint32_t size = page_size_of (file);
        if (size >= PAGE_BYTES_MIN && size <= PAGE_BYTES_MAX)
            return size;
    }
    for (uint32_t size = PAGE_BYTES_MIN; size <= PAGE_BYTES_MAX; size *= 2)
        if (overlay_read (file, page, size, size) == size && page_is_sound (page, size, PAGE_ROOT))
            return size;
    return 0;
}

/*  Gives a file whole pages, and a meta page with which recovery opens it. Recovery skips a file
 *  that it cannot open, and reports nothing. */
static void s_prepare_database (work_t *self, int file, store_database_t database, uint64_t log_end)
{
    uint8_t meta[PAGE_BYTES_MIN];
    uint32_t size = self->result->page_bytes;
    off_t bytes = lseek (file, 0, SEEK_END);
    uint32_t pages = bytes > size ? (uint32_t) ((bytes + size - 1) / size) : PAGE_ROOT + 1;
    s_check (self, bytes >= 0 && ftruncate (file, (off_t) pages * size) == 0);
    s_check (self, pread (file, meta, sizeof meta, 0) == sizeof meta);
    self->result->new_meta[database] = self->error || !page_is_sound (meta, sizeof meta, 0);
    if (!self->result->new_meta[database] && page_lsn (meta) < log_end)
        return;
    page_make_meta (meta, size, pages, self->file_ids[database]);
    s_check (self, pwrite (file, meta, sizeof meta, 0) == sizeof meta);
}

/*  Returns false if no page shows the size of pages. All databases of a folder have one size. */
static bool s_prepare_databases (work_t *self, uint64_t log_end)
{
    int files[STORE_DATABASES];
    uint8_t *page = memory_new (PAGE_BYTES_MAX, 1);
    uint32_t size = 0;
    for (int i = 0; i < STORE_DATABASES; i++) {
        files[i] = s_open (self, (store_database_t) i);
        if (size == 0 && files[i] >= 0)
            size = s_find_page_bytes (files[i], page);
    }
    free (page);
    self->result->page_bytes = size > 0 ? size : PAGE_BYTES_USUAL;
    for (int i = 0; i < STORE_DATABASES; i++)
        if (files[i] >= 0) {
            s_prepare_database (self, files[i], (store_database_t) i, log_end);
            close (files[i]);
        }
    return size > 0;
}

/* ---- recovery ---- */

/*  Berkeley DB's pread. */
static ssize_t s_read_page (int file, void *page, size_t size, off_t offset)
{
    ssize_t got = overlay_read (file, page, size, offset);
    bool unreadable = got < 0 && errno == EIO;
    if ((got != (ssize_t) size && !unreadable) || offset == 0 || page_size_of (file) != size)
        return got;
    uint32_t number = (uint32_t) (offset / (off_t) size);
    if (!unreadable && page_is_sound (page, size, number))
        return got;
    if (unreadable || !page_is_blank (page)) {
        memset (page, 0xff, size);
        if (pwrite (file, page, size, offset) != (ssize_t) size)
            io_error_note (ENOSPC);
    }
    memset (page, 0, size);
    return (ssize_t) size;
}

/*  Returns whether recovery has run to its end. */
static bool s_recover (work_t *self, uint64_t cache_bytes)
{
    DB_ENV *env = NULL;
    io_error_t io_error = {};
    cache_bytes = cache_bytes == STORE_CACHE_AUTO ? CACHE_BYTES_AUTO : cache_bytes;
    cache_bytes = MAX_OF (cache_bytes, CACHE_BYTES_MIN);
    cache_bytes = MIN_OF (cache_bytes, CACHE_BYTES_MAX);
    io_error_bind (&io_error);
    vfs_install (true, true);
    db_env_set_func_pread (s_read_page);
    int error = db_env_create (&env, 0);
    if (!error) {
        env->set_errcall (env, diagnosis_ignore);
        env->set_cachesize (env, 0, (uint32_t) cache_bytes, 1);
        error = env->open (env, self->shadow,
                           DB_CREATE | DB_RECOVER | DB_PRIVATE | DB_INIT_TXN | DB_INIT_LOG |
                               DB_INIT_MPOOL,
                           FILE_MODE);
        env->close (env, 0);
    }
    vfs_install (false, false);
    io_error_bind (NULL);
    errno = io_error.first ? io_error.first : error;
    s_check (self, !io_error.first && error != ENOMEM && error != EMFILE);
    return !error;
}

int replay_shadow (const char *shadow, uint64_t cache_bytes, replay_t *result)
{
    work_t self = {.shadow = shadow, .result = result};
    control_file_t flushed = {0};
    *result = (replay_t){.consistent = UINT64_MAX};
    int file = control_file_open (shadow);
    bool known = file >= 0 && watermark_read (shadow, file, &flushed);
    if (file >= 0)
        close (file);
    uint64_t log_end = s_prepare_log (&self, known ? &flushed : NULL);
    bool usable = s_prepare_databases (&self, log_end) && log_end > 0;
    for (int i = 0; i < STORE_DATABASES && !known; i++)
        usable = usable && !result->new_meta[i]; /* its id is not known */
    if (!self.error && !(usable && s_recover (&self, cache_bytes)))
        result->consistent = known ? lsn_to_number (flushed.checkpoint) : 0;
    return self.error;
}
