/*  overlay.c - see overlay.h. */
#include "overlay.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "store/folder.h"
#include "store/folder_pin.h"
#include "store/bdb/log/log_files.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/bdb/errors/diagnosis.h"
#include "store/bdb/recovery/page_cache.h"

#define FILE_MODE 0600
#define BELOW ".below" /* beside each database: a link to the original */
constexpr int64_t HEAD_BYTES = 64 * 1024;
constexpr int64_t PIECE_BYTES = 1 << 20;
constexpr int64_t BLOCK_BYTES = 4096;
#define SHADOW "cartwheel-look." /* prefix of a shadow's name */
constexpr uint64_t YOUNG_S = 60; /* the owner of a younger shadow may not have locked it yet */

static bool s_ends (const char *name, const char *end)
{
    size_t size = strlen (name), tail = strlen (end);
    return size >= tail && strcmp (name + size - tail, end) == 0;
}

/*  Returns 0 or an errno. A block that cannot be read stays a hole, which counts as damage. */
static int s_copy (int from, int to, off_t size)
{
    int error = 0;
    uint8_t *data = memory_new (PIECE_BYTES, 1);
    off_t slow_until = 0;
    for (off_t offset = 0; offset < size && !error;) {
        off_t wanted = offset < slow_until ? BLOCK_BYTES : PIECE_BYTES;
        ssize_t got = pread (from, data, (size_t) MIN_OF (size - offset, wanted), offset);
        if (got < 0 && errno == EIO && wanted == BLOCK_BYTES)
            offset += BLOCK_BYTES;
        else if (got < 0 && errno == EIO)
            slow_until = offset + PIECE_BYTES;
        else if (got == 0)
            break;
        else if (got < 0 || (got = pwrite (to, data, (size_t) got, offset)) < 0)
            error = errno;
        else
            offset += got;
    }
    free (data);
    return error;
}

/*  Puts one file into the shadow. Of a database only the head is copied, because Berkeley DB also
 *  reads the first page without pread. Returns 0 or an errno. */
static int s_mirror (const overlay_t *self, const char *name)
{
    char original[PATH_MAX], shadow[PATH_MAX], link[PATH_MAX + 8], whole[PATH_MAX];
    snprintf (original, sizeof original, "%s/%s", self->folder, name);
    snprintf (shadow, sizeof shadow, "%s/%s", self->shadow, name);
    snprintf (link, sizeof link, "%s" BELOW, shadow);
    struct stat status;
    int from = open (original, O_RDONLY | O_CLOEXEC), error = 0;
    if (from < 0 || fstat (from, &status) != 0) {
        error = errno;
        if (from >= 0)
            close (from);
        return error;
    }
    int to = open (shadow, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, FILE_MODE);
    bool database = s_ends (name, ".db");
    const char *target = *original == '/' ? original : realpath (original, whole); /* keeps a pin */
    if (to < 0 || (database && (!target || symlink (target, link) != 0)))
        error = errno;
    if (!error)
        error = s_copy (from, to,
                        database && status.st_size > HEAD_BYTES ? HEAD_BYTES : status.st_size);
    if (!error && ftruncate (to, status.st_size) != 0)
        error = errno;
    if (to >= 0)
        close (to);
    close (from);
    return error;
}

/*  Mirrors the databases, the logs, the control file and a backup's watermark. */
static int s_mirror_all (const overlay_t *self)
{
    DIR *entries = opendir (self->folder);
    int error = 0;
    if (!entries)
        return errno;
    for (struct dirent *entry; !error && (entry = readdir (entries)) != NULL;)
        if (s_ends (entry->d_name, ".db") || log_files_number (entry->d_name) > 0 ||
            strcmp (entry->d_name, CONTROL_FILE_NAME) == 0 || strcmp (entry->d_name, "copied") == 0)
            error = s_mirror (self, entry->d_name);
    closedir (entries);
    return error;
}

/*  Locks the original against a node, without writing to it. On failure, fills `why`. */
static bool s_lock (overlay_t *self, char *why)
{
    self->lock = folder_open (self->folder, FOLDER_LOCK, O_RDONLY);
    if ((self->lock < 0 && errno == ENOENT) ||
        (self->lock >= 0 && flock (self->lock, LOCK_EX | LOCK_NB) == 0))
        return true;
    diagnosis_explain (why, self->folder, "locking", errno, "");
    return false;
}

/*  Returns a descriptor that locks the folder, or -1. */
static int s_hold (const char *path)
{
    int folder = open (path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (folder >= 0 && flock (folder, LOCK_EX | LOCK_NB) == 0)
        return folder;
    if (folder >= 0)
        close (folder);
    return -1;
}

void overlay_remove_stale (const char *tmp, unsigned age_s)
{
    DIR *entries = opendir (tmp);
    for (struct dirent *entry; entries && (entry = readdir (entries)) != NULL;) {
        char path[PATH_MAX];
        struct stat status;
        if (strncmp (entry->d_name, SHADOW, strlen (SHADOW)) != 0 ||
            snprintf (path, sizeof path, "%s/%s", tmp, entry->d_name) >= (int) sizeof path ||
            lstat (path, &status) != 0 || status.st_uid != geteuid () ||
            (age_s > 0 && status.st_mtime + age_s > time (NULL)))
            continue;
        int held = s_hold (path);
        if (held >= 0) {
            folder_delete (path);
            close (held);
        }
    }
    if (entries)
        closedir (entries);
}

/*  Creates the shadow in the folder `tmp`. Returns 0, or an errno; `path` gets the shadow's. */
static int s_create (overlay_t *self, const char *tmp, char path[PATH_MAX])
{
    snprintf (path, PATH_MAX, "%s/" SHADOW "XXXXXX", tmp);
    if (!mkdtemp (path))
        return errno;
    self->shadow = memory_string (path);
    self->shadow_lock = s_hold (path);
    /* A page must not turn into an older one after the replay has passed it. A failing or read-only
     * disk is read even so: a page that stays in the cache does not change. */
    (void) page_cache_drop_databases (self->folder, true);
    return s_mirror_all (self);
}

int overlay_open_inside (overlay_t *self, const char *folder, char *why)
{
    char path[PATH_MAX];
    *self = (overlay_t){.folder = folder, .lock = -1, .shadow_lock = -1};
    int error = s_create (self, folder, path);
    if (error)
        snprintf (why, LIMIT_SENTENCE_BYTES, "its log cannot be copied to %.300s: %s", path,
                  folder_strerror (folder, error));
    return error ? -1 : 0;
}

int overlay_open (overlay_t *self, const char *folder, char *why)
{
    const char *tmp = getenv ("TMPDIR");
    char path[PATH_MAX];
    *self = (overlay_t){.folder = folder, .lock = -1, .shadow_lock = -1};
    if (!s_lock (self, why))
        return -1;
    tmp = tmp && *tmp ? tmp : "/tmp";
    overlay_remove_stale (tmp, YOUNG_S);
    int error = s_create (self, tmp, path);
    if (!error)
        return 0;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "%.300s cannot be examined: %s; its log is copied to %.300s for that, and $TMPDIR "
              "may name another directory",
              folder, folder_strerror (tmp, error), path);
    return -1;
}

void overlay_close (overlay_t *self)
{
    if (self->shadow)
        folder_delete (self->shadow);
    if (self->shadow_lock >= 0)
        close (self->shadow_lock);
    if (self->lock >= 0)
        close (self->lock);
    free (self->shadow);
    *self = (overlay_t){.lock = -1, .shadow_lock = -1};
}

void overlay_explain (const overlay_t *self, char *sentence)
{
    if (self->shadow)
        folder_pin_replace (self->shadow, self->folder, sentence);
}

static bool s_is_empty (const uint8_t *data, size_t size)
{
    return size == 0 || (data[0] == 0 && memcmp (data, data + 1, size - 1) == 0);
}

ssize_t overlay_read (int file, void *data, size_t size, off_t offset)
{
    ssize_t got = pread (file, data, size, offset);
    if (got <= 0 || !s_is_empty (data, (size_t) got)) /* a page that was written has a checksum */
        return got;
    char link[64], path[PATH_MAX + 8];
    snprintf (link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink (link, path, PATH_MAX);
    if (length < 0)
        return -1;
    memcpy (path + length, BELOW, sizeof BELOW);
    int below = open (path, O_RDONLY | O_CLOEXEC);
    if (below < 0)
        return errno == ENOENT ? got : -1; /* a log */
    ssize_t found = pread (below, data, (size_t) got, offset);
    int error = found < 0 ? errno : 0;
    if (error == EIO && page_cache_is_unplaced (below, offset, (size_t) got))
        error = 0;
    close (below);
    errno = error;
    return error ? -1 : got; /* zeros past the end of the original */
}
