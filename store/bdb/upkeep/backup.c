/*  backup.c - see backup.h. */
#include "backup.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "store/bdb/log/log_record.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "store/bdb/errors/io_error.h"
#include "store/bdb/log/control_file.h"
#include "store/bdb/pages/copy_on_write.h"
#include "store/folder.h"
#include "store/folder_pin.h"
#include "store/bdb/log/log_files.h"
#include "store/bdb/recovery/recovery_check.h"

#define FILE_MODE 0640
constexpr int64_t PIECE_BYTES = 1 << 20;
#define FILES_MAX 65536u /* logs, 32 MB each */

/*  A backup verifies the pages and the log records that it copies.
 *
 *  Berkeley DB copies pages unchecked. A page of zeros, or one behind the end of its file, is
 *  either lost or not written yet. It is the latter only if the log allocates or frees it after the
 *  checkpoint. A file grows and shrinks at its end, so the first such page stands for all. */

/*  The caller zeroes this struct. Log positions have the form of page_lsn. */
typedef struct {
    struct {
        uint32_t page_bytes;
        uint32_t last;      /* the number of the last page, according to the meta page */
        uint32_t absent;    /* the first page that was not seen */
        uint64_t logged_at; /* the last log record that allocates or frees page `absent` */
    } files[STORE_DATABASES];
    uint64_t redo_at; /* where a recovery of the copy begins */
} backup_check_t;

/*  Checks the next pages of a database, in file order. Returns false if one is damaged. */
static bool s_verify_pages (backup_check_t *self, size_t database, bytes_t pages, uint64_t offset)
{
    if (offset == 0 && pages.size >= PAGE_BYTES_MIN) {
        self->files[database].page_bytes = page_meta_size (pages.data);
        self->files[database].last = page_meta_last (pages.data);
    }
    size_t size = self->files[database].page_bytes;
    if (size < PAGE_BYTES_MIN || size > PAGE_BYTES_MAX)
        return false;
    for (size_t at = 0; at + size <= pages.size; at += size) {
        uint32_t number = (uint32_t) ((offset + at) / size);
        if (page_is_sound (pages.data + at, size, number))
            self->files[database].absent += number == self->files[database].absent;
        else if (!page_is_blank (pages.data + at))
            return false;
    }
    return true;
}

static void s_take_record (backup_check_t *self, const uint8_t *record, size_t size, uint64_t at)
{
    uint32_t type = log_record_word (record + AT_TYPE);
    size_t page_at = type == TYPE_ALLOCATE ? AT_ALLOCATED : AT_FREED;
    if ((type != TYPE_ALLOCATE && type != TYPE_FREE && type != TYPE_FREE_DATA) ||
        size < page_at + sizeof (uint32_t))
        return;
    for (int i = 0; i < STORE_DATABASES; i++)
        if (self->files[i].absent == log_record_word (record + page_at))
            self->files[i].logged_at = at;
}

/*  Checks a log file, after all pages. Returns false if a record is damaged or missing. */
static bool s_verify_log (backup_check_t *self, uint32_t number, bytes_t log,
                          control_file_t flushed)
{
    size_t at = 0;
    for (size_t size; at < log.size && (size = log_record_size (log.data + at, log.size - at)) > 0;
         at += size) {
        s_take_record (self, log.data + at, size, lsn_to_number ((lsn_t){number, (uint32_t) at}));
        if (number == flushed.checkpoint.file && at == flushed.checkpoint.offset &&
            size >= CHECKPOINT_BYTES)
            self->redo_at = lsn_to_number (log_record_redo (log.data + at));
    }
    if (number >= flushed.end.file)
        return number > flushed.end.file || at >= flushed.end.offset;
    while (at < log.size && log.data[at] == 0)
        at++;
    return at == log.size;
}

/*  Returns true if the database lacks no page. Call it after the last log file. */
static bool s_is_complete (const backup_check_t *self, size_t database)
{
    return self->files[database].absent > self->files[database].last ||
           self->files[database].logged_at >= self->redo_at;
}

/*  A running backup. Berkeley DB's callbacks reach it through the environment and its store. */
struct backup {
    const backup_source_t *source;
    const char *folder;
    folder_pin_t target; /* of that folder */
    char *why;
    status_t status; /* of the first failure */
    int file;        /* being written; -1: none */
    uint64_t bytes;
    char **names; /* of the files created */
    size_t count;
    size_t database; /* being copied */
    backup_check_t check;
};

__attribute__ ((format (printf, 3, 4))) static status_t s_refuse (struct backup *self,
                                                                  status_t status,
                                                                  const char *format, ...)
{
    va_list arguments;
    if (self->status != STATUS_OK)
        return self->status;
    self->status = status;
    va_start (arguments, format);
    vsnprintf (self->why, LIMIT_SENTENCE_BYTES, format, arguments);
    va_end (arguments);
    return status;
}

static int s_fail (struct backup *self, const char *name, int error)
{
    s_refuse (self, STATUS_READ_ONLY,
              "folder: cannot write %.512s/%.64s: %s; the partial copy was removed", self->folder,
              name, folder_strerror (self->folder, error));
    return error;
}

static int s_refuse_damaged (struct backup *self, size_t database)
{
    s_refuse (self, STATUS_INTERNAL,
              "%s has a damaged page; the node repairs its store now: wait "
              "for `cartwheel scrub`, check the disk, and try again",
              self->source->databases[database]);
    return ECANCELED;
}

/* ---- a file of the copy ---- */

static int s_open (struct backup *self, const char *name)
{
    char path[PATH_MAX];
    if (folder_path (self->target.path, name, path) != 0)
        return s_fail (self, name, errno);
    self->file = open (path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, FILE_MODE);
    if (self->file < 0)
        return s_fail (self, name, errno);
    self->names = memory_grow (self->names, self->count, sizeof *self->names);
    self->names[self->count++] = memory_string (name);
    return 0;
}

static const char *s_name (const struct backup *self)
{
    return self->names[self->count - 1];
}

/*  Writes a chunk, starts its write-back, and waits for that of the previous chunk. The kernel thus
 *  never holds a burst that would delay the flushes of the log. */
static int s_write (struct backup *self, const void *data, size_t size, off_t offset)
{
    if (self->source->store->hurried) {
        s_refuse (self, STATUS_UNAVAILABLE, "the node is stopping; the backup is not made");
        return ECANCELED;
    }
    for (size_t done = 0; done < size;) {
        ssize_t written =
            pwrite (self->file, (const char *) data + done, size - done, offset + (off_t) done);
        if (written < 0 && errno == EINTR)
            continue;
        if (written <= 0)
            return s_fail (self, s_name (self), written < 0 ? errno : ENOSPC);
        done += (size_t) written;
    }
    int error = io_error_write_out (self->file, offset, (off_t) size, false);
    if (!error && offset >= PIECE_BYTES)
        error = io_error_write_out (self->file, offset - PIECE_BYTES, PIECE_BYTES, true);
    self->bytes += size;
    return error ? s_fail (self, s_name (self), error) : 0;
}

static int s_close (struct backup *self)
{
    if (self->file < 0)
        return 0;
    int error = fsync (self->file) ? s_fail (self, s_name (self), errno) : 0;
    (void) posix_fadvise (self->file, 0, 0, POSIX_FADV_DONTNEED); /* spare the page cache */
    close (self->file);
    self->file = -1;
    return error;
}

/* ---- databases: Berkeley DB reads the pages, and locks out writers meanwhile ---- */

static int s_database_open (DB_ENV *env, const char *name, const char *target, void **handle)
{
    (void) target;
    *handle = ((store_t *) env->app_private)->backup;
    return s_open (*handle, name);
}

/*  Whether vfs.c has overwritten a page that was read alone. A page that was never written must
 *  stay a hole: recovery creates it, and takes other content for damage. */
static bool s_is_spoiled (const uint8_t *data, size_t size)
{
    size_t i = 0;
    while (i < size && data[i] == 0xff)
        i++;
    return i == size;
}

static int s_database_write (DB_ENV *env, u_int32_t gigabytes, u_int32_t offset, u_int32_t size,
                             u_int8_t *data, void *handle)
{
    (void) env;
    struct backup *self = handle;
    uint64_t at = ((uint64_t) gigabytes << 30) + offset;
    if (s_is_spoiled (data, size))
        return 0;
    if (!s_verify_pages (&self->check, self->database, bytes_view (data, size), at))
        return s_refuse_damaged (self, self->database);
    return s_write (self, data, size, (off_t) at);
}

static int s_database_close (DB_ENV *env, const char *name, void *handle)
{
    (void) env;
    (void) name;
    return handle ? s_close (handle) : 0;
}

/*  Returns true if the meta page is damaged, which could abort Berkeley DB when it opens the file
 *  for the copy. A failed check is repeated once, because a read may overlap a write. */
static bool s_has_damaged_meta (const backup_source_t *source, size_t i)
{
    char db_message[LIMIT_SENTENCE_BYTES];
    for (int tries = 0; tries < 2; tries++)
        if (recovery_check_meta (source->folder, source->databases[i], db_message) !=
            DB_RUNRECOVERY)
            return false;
    return true;
}

static void s_copy_databases (struct backup *self)
{
    const backup_source_t *source = self->source;
    copy_on_write_disable (self->target.path);
    source->store->backup = self;
    int error = source->env->set_backup_callbacks (source->env, s_database_open, s_database_write,
                                                   s_database_close);
    for (size_t i = 0; i < source->count && !error && self->status == STATUS_OK; i++) {
        self->database = i;
        if (s_has_damaged_meta (source, i))
            error = s_refuse_damaged (self, i);
        else
            error = source->env->dbbackup (source->env, source->databases[i], self->target.path,
                                           DB_EXCL);
        if (error)
            s_refuse (self, STATUS_INTERNAL, "%s cannot be copied: %s; see this node's log",
                      source->databases[i], db_strerror (error));
    }
    source->store->backup = NULL;
}

/* ---- the log ---- */

/*  Verifies a log file. Mapping it is safe, because no log is cut or removed during a backup. */
static void s_check_log (struct backup *self, const char *name, int file, control_file_t flushed)
{
    off_t end = lseek (file, 0, SEEK_END);
    size_t size = end > 0 ? (size_t) end : 0;
    void *data = size > 0 ? mmap (NULL, size, PROT_READ, MAP_PRIVATE, file, 0) : NULL;
    if (data == MAP_FAILED) {
        s_refuse (self, STATUS_INTERNAL, "%.64s cannot be read: %s", name, strerror (errno));
        return;
    }
    uint32_t number = log_files_number (name);
    if (!s_verify_log (&self->check, number, bytes_view (data, size), flushed))
        s_refuse (self, STATUS_INTERNAL,
                  "%.64s is damaged; restart the node, which repairs that, "
                  "check the disk, and try again",
                  name);
    if (data)
        munmap (data, size);
}

static void s_copy_file (struct backup *self, const char *name, control_file_t flushed)
{
    int from = folder_open (self->source->folder, name, O_RDONLY);
    if (from < 0) {
        s_refuse (self, STATUS_INTERNAL, "%.64s cannot be read: %s", name, strerror (errno));
        return;
    }
    uint8_t *data = memory_new (PIECE_BYTES, 1);
    ssize_t size = 0;
    int error = s_open (self, name);
    for (off_t offset = 0; !error && (size = pread (from, data, PIECE_BYTES, offset)) > 0;
         offset += size)
        error = s_write (self, data, (size_t) size, offset);
    if (size < 0)
        s_refuse (self, STATUS_INTERNAL, "%.64s cannot be read: %s", name, strerror (errno));
    s_close (self);
    free (data);
    if (self->status == STATUS_OK)
        s_check_log (self, name, from, flushed);
    close (from);
}

/*  Copies the log, and writes the control file against which the next open checks it. */
static void s_copy_log (struct backup *self)
{
    const backup_source_t *source = self->source;
    char **logs = NULL;
    control_file_t flushed = {0};
    bool known = store_flush (source->store) == STORE_OK &&
                 control_file_load (source->folder, &flushed) &&
                 source->env->log_archive (source->env, &logs, DB_ARCH_LOG) == 0;
    if (!known)
        s_refuse (self, STATUS_INTERNAL, "the log cannot be copied; see this node's log");
    for (size_t i = 0; logs && logs[i] && i < FILES_MAX && self->status == STATUS_OK; i++)
        s_copy_file (self, logs[i], flushed);
    free (logs);
    /* The copy may have later commits, and some of those count only once they are on disk here. */
    if (self->status == STATUS_OK && store_flush (source->store) != STORE_OK)
        s_refuse (self, STATUS_INTERNAL, "the log cannot be copied; see this node's log");
    for (size_t i = 0; i < source->count; i++)
        if (!s_is_complete (&self->check, i))
            s_refuse_damaged (self, i);
    if (self->status != STATUS_OK)
        return;
    char text[64];
    int size = snprintf (text, sizeof text, "%" PRIu64 "\n", lsn_to_number (flushed.end));
    if (s_open (self, FOLDER_COPIED) == 0)
        s_write (self, text, (size_t) size, 0);
    s_close (self);
    int copy = self->status == STATUS_OK ? control_file_create (self->target.path) : -1;
    if (copy < 0) {
        s_fail (self, CONTROL_FILE_NAME, errno);
        return;
    }
    flushed.salt = 0; /* The log grew during its copy, which may have notes behind a hole. */
    int error = control_file_write (copy, flushed);
    if (!error &&
        (fsync (copy) || folder_sync (self->target.path) || folder_sync_name (self->folder)))
        error = errno;
    if (error)
        s_fail (self, CONTROL_FILE_NAME, error);
    close (copy);
}

uint64_t backup_watermark (const char *folder, bool forget)
{
    char path[PATH_MAX], text[32];
    if (folder_load (folder, FOLDER_COPIED, text, sizeof text) < 0)
        return 0;
    if (forget && folder_path (folder, FOLDER_COPIED, path) == 0 && unlink (path) == 0)
        io_error_note (folder_sync (folder) ? errno : 0);
    uint64_t watermark = strtoull (text, NULL, 10);
    return watermark > 0 ? watermark : 1; /* an unreadable watermark counts as the oldest */
}

/* ---- the folder ---- */

/*  Copies the file that keeps a secure folder from being served openly, if there is one. */
static void s_copy_secured (struct backup *self)
{
    char *data = memory_resize (NULL, FOLDER_SECURED_BYTES, 1);
    ssize_t size = folder_load (self->source->folder, FOLDER_SECURED, data, FOLDER_SECURED_BYTES);
    if (size < 0 && errno != ENOENT)
        s_refuse (self, STATUS_INTERNAL, "%.64s cannot be read: %s", FOLDER_SECURED,
                  strerror (errno));
    if (size >= 0 && s_open (self, FOLDER_SECURED) == 0) {
        s_write (self, data, (size_t) size, 0);
        s_close (self);
    }
    free (data);
}

/*  Refuses the backup unless the disk has room for the databases and a node's reserve. */
static void s_check_room (struct backup *self)
{
    const backup_source_t *source = self->source;
    uint64_t need = 2 * LIMIT_DISK_RESERVE_BYTES; /* with some log */
    uint64_t free_bytes = folder_free_bytes (self->target.path);
    for (size_t i = 0; i < source->count; i++) {
        char path[PATH_MAX];
        struct stat status;
        if (folder_path (source->folder, source->databases[i], path) == 0 &&
            stat (path, &status) == 0)
            need += (uint64_t) status.st_size;
    }
    if (free_bytes >= need)
        return;
    s_refuse (self, STATUS_READ_ONLY,
              "folder: %.512s has %" PRIu64 " MB free, but the copy and a reserve need %" PRIu64
              " MB; choose another disk",
              self->folder, free_bytes >> 20, need >> 20);
}

/*  Creates or accepts the target: an empty folder with an absolute path, outside the source. */
static void s_make_folder (struct backup *self, bool *made)
{
    char from[PATH_MAX], to[PATH_MAX];
    if (self->folder[0] != '/') {
        s_refuse (self, STATUS_BAD_REQUEST,
                  "folder: an absolute path on this node's machine is needed, like "
                  "/var/backups/cartwheel");
        return;
    }
    *made = mkdir (self->folder, FOLDER_MODE) == 0;
    /* An existing folder is kept, with its owner. */
    if ((!*made && errno != EEXIST) || folder_pin_open (&self->target, self->folder) != 0 ||
        !realpath (self->target.path, to) || !realpath (self->source->folder, from)) {
        s_refuse (self, STATUS_BAD_REQUEST,
                  "folder: %.512s cannot be created: %s; its parent directory must exist, and the "
                  "node's user must be able to write there",
                  self->folder, folder_strerror (self->folder, errno));
        return;
    }
    size_t size = strlen (from);
    if (strncmp (from, to, size) == 0 && (to[size] == '/' || to[size] == '\0'))
        s_refuse (self, STATUS_BAD_REQUEST,
                  "folder: %.512s is in this node's data directory; choose one outside",
                  self->folder);
    else if (access (self->target.path, R_OK) != 0)
        s_refuse (self, STATUS_BAD_REQUEST,
                  "folder: %.512s cannot be read: %s; make this node's user its owner",
                  self->folder, strerror (errno));
    else if (!folder_empty (self->target.path))
        s_refuse (self, STATUS_BAD_REQUEST,
                  "folder: %.512s is not empty; name an empty or new directory for the backup",
                  self->folder);
}

/*  Removes the incomplete copy. */
static void s_undo (struct backup *self, bool made)
{
    char path[PATH_MAX];
    for (size_t i = 0; i < self->count; i++) {
        if (folder_path (self->target.path, self->names[i], path) == 0)
            (void) unlink (path);
    }
    if (self->count > 0 && folder_path (self->target.path, CONTROL_FILE_NAME, path) == 0)
        (void) unlink (path);
    if (made && folder_pin_check (&self->target, NULL) == FOLDER_IN_PLACE)
        (void) rmdir (self->folder);
}

status_t backup_make (const backup_source_t *source, const char *folder, uint64_t *bytes, char *why)
{
    struct backup self = {
        .source = source, .folder = folder, .why = why, .status = STATUS_OK, .file = -1};
    bool made = false;
    s_make_folder (&self, &made);
    if (self.status == STATUS_OK)
        s_check_room (&self);
    if (self.status == STATUS_OK)
        s_copy_secured (&self);
    if (self.status == STATUS_OK)
        s_copy_databases (&self);
    if (self.status == STATUS_OK)
        s_copy_log (&self);
    char fate[LIMIT_SENTENCE_BYTES];
    if (folder_pin_check (&self.target, fate) != FOLDER_IN_PLACE)
        s_refuse (&self, STATUS_UNAVAILABLE, BACKUP_DISPLACED, folder, fate);
    if (self.status != STATUS_OK)
        s_undo (&self, made);
    folder_pin_close (&self.target);
    for (size_t i = 0; i < self.count; i++)
        free (self.names[i]);
    free (self.names);
    *bytes = self.bytes;
    return self.status;
}
