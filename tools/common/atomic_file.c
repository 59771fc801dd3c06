/*  atomic_file.c - see atomic_file.h. */
#include "atomic_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "store/folder.h"

#define LINKS_MAX 40 /* limit of symbolic links to follow, as in the kernel */
#define TRIES_MAX 1000u

static int s_fail (const char *path, const char *doing, char *why)
{
    int error = errno;
    snprintf (why, LIMIT_SENTENCE_BYTES, "%.512s cannot be %s: %s", path, doing,
              folder_strerror (path, error));
    errno = error;
    return -1;
}

/* ---- names ---- */

/*  Follows symbolic links, even if their target does not exist. */
static int s_follow (const char *name, char path[PATH_MAX])
{
    if (snprintf (path, PATH_MAX, "%s", name) >= PATH_MAX) {
        errno = ENAMETOOLONG;
        return -1;
    }
    for (int i = 0; i < LINKS_MAX; i++) {
        char link[PATH_MAX], folder[PATH_MAX], next[2 * PATH_MAX];
        ssize_t size = readlink (path, link, sizeof link - 1);
        if (size < 0)
            return 0;
        link[size] = '\0';
        snprintf (folder, sizeof folder, "%s", path);
        int length = snprintf (next, sizeof next, "%s%s%s", *link == '/' ? "" : dirname (folder),
                               *link == '/' ? "" : "/", link);
        if (length >= PATH_MAX) {
            errno = ENAMETOOLONG;
            return -1;
        }
        memcpy (path, next, (size_t) length + 1);
    }
    errno = ELOOP;
    return -1;
}

/*  Whether to write in place: for anything but a regular file, and for this process's
 *  descriptors. */
static bool s_is_direct (const char *name, const struct stat *status)
{
    bool device = strncmp (name, "/dev/", 5) == 0 && strncmp (name, "/dev/shm/", 9) != 0;
    bool pinned = sscanf (name, "/proc/self/fd/%*[0-9]/%c", &(char){0}) == 1;
    return !S_ISREG (status->st_mode) || device || (strncmp (name, "/proc/", 6) == 0 && !pinned);
}

static const char *s_base (const char *path)
{
    const char *slash = strrchr (path, '/');
    return slash ? slash + 1 : path;
}

static char *s_beside (const atomic_file_t *self, unsigned number)
{
    size_t size = sizeof self->folder.path + strlen (self->path) + 48;
    char *name = memory_new (size, 1);
    snprintf (name, size, "%s/%s.%ld-%u", self->folder.path, s_base (self->path), (long) getpid (),
              number);
    return name;
}

/* ---- opening ---- */

/*  Creates an unnamed file, or a temporary name if the file system has no unnamed files. Returns
 *  the descriptor, or -1. */
static int s_create (atomic_file_t *self, mode_t mode)
{
    char folder[PATH_MAX];
    snprintf (folder, sizeof folder, "%.*s.", (int) (s_base (self->path) - self->path), self->path);
    if (folder_pin_open (&self->folder, folder) != 0)
        return -1;
    int file = open (self->folder.path, O_TMPFILE | O_WRONLY | O_CLOEXEC, mode);
    if (file >= 0 || (errno != EOPNOTSUPP && errno != EISDIR && errno != EINVAL))
        return file;
    for (unsigned i = 0; i < TRIES_MAX; i++) {
        free (self->temporary_name);
        self->temporary_name = s_beside (self, i);
        file = open (self->temporary_name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
        if (file >= 0 || errno != EEXIST)
            break;
    }
    return file;
}

/*  Copies the old file's owner and mode. If the group cannot be copied, it loses its
 *  permissions. */
static int s_inherit (int file, const struct stat *old)
{
    mode_t mode = old->st_mode & 07777;
    if (fchown (file, old->st_uid, old->st_gid) != 0 && fchown (file, (uid_t) -1, old->st_gid) != 0)
        mode &= ~(mode_t) (S_IRWXG | S_ISUID | S_ISGID);
    return fchmod (file, mode);
}

int atomic_file_open (atomic_file_t *self, const char *name, atomic_file_mode_t mode, char *why)
{
    struct stat old;
    char path[PATH_MAX];
    *self = (atomic_file_t){0};
    if (strcmp (name, "-") == 0) {
        self->file = stdout;
        return 0;
    }
    bool there = stat (name, &old) == 0;
    int file;
    if (there && s_is_direct (name, &old))
        file = open (name, O_WRONLY | O_CLOEXEC);
    else if (s_follow (name, path) != 0)
        return s_fail (name, "written", why);
    else {
        self->path = memory_string (path);
        file = s_create (self, mode);
        if (file >= 0 && there && s_inherit (file, &old) != 0) {
            s_fail (name, "written", why);
            close (file);
            atomic_file_discard (self);
            return -1;
        }
    }
    self->file = file >= 0 ? fdopen (file, "w") : NULL;
    if (self->file)
        return 0;
    s_fail (name, "written", why);
    atomic_file_discard (self);
    return -1;
}

/* ---- committing ---- */

static bool s_lacks_links (int error)
{
    return error == EPERM || error == EOPNOTSUPP || error == ENOSYS;
}

/*  Links an unnamed file to `name`, which must not exist. */
static int s_name (const atomic_file_t *self, const char *name)
{
    char link[64];
    snprintf (link, sizeof link, "/proc/self/fd/%d", fileno (self->file));
    return linkat (AT_FDCWD, link, AT_FDCWD, name, AT_SYMLINK_FOLLOW);
}

/*  Renames a file, unless `to` exists. FAT and many file systems under FUSE have no hard links.
 *  Some also lack RENAME_NOREPLACE, so that only a look before the rename is left. */
static int s_rename_fresh (const char *from, const char *to)
{
    if (link (from, to) == 0) {
        unlink (from);
        return 0;
    }
    if (!s_lacks_links (errno))
        return -1;
    int rc = renameat2 (AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE);
    if (rc == 0 || (errno != EINVAL && !s_lacks_links (errno)))
        return rc;
    if (lstat (to, &(struct stat){0}) == 0)
        errno = EEXIST;
    return errno == ENOENT ? rename (from, to) : -1;
}

/*  Moves the file to `path`. Replaces an existing file unless `fresh` is set. */
static int s_place (atomic_file_t *self, const char *path, bool fresh)
{
    if (!self->temporary_name && s_name (self, path) == 0)
        return 0;
    if (!self->temporary_name && (errno != EEXIST || fresh))
        return -1;
    for (unsigned i = 0; !self->temporary_name && i < TRIES_MAX; i++) {
        char *beside = s_beside (self, i);
        if (s_name (self, beside) == 0)
            self->temporary_name = beside;
        else {
            free (beside);
            if (errno != EEXIST)
                return -1;
        }
    }
    if (fresh ? s_rename_fresh (self->temporary_name, path) : rename (self->temporary_name, path))
        return -1;
    free (self->temporary_name);
    self->temporary_name = NULL;
    return 0;
}

int atomic_file_commit (atomic_file_t *self, const char *suffix, bool fresh, char *why)
{
    char name[PATH_MAX + 16], path[PATH_MAX + 64], fate[LIMIT_SENTENCE_BYTES];
    snprintf (name, sizeof name, "%s%s", self->path ? self->path : "the output", suffix);
    snprintf (path, sizeof path, "%s/%s", self->folder.path, s_base (name));
    if (folder_pin_check (&self->folder, fate) != FOLDER_IN_PLACE) {
        snprintf (why, LIMIT_SENTENCE_BYTES, "%.512s cannot be written: its directory %.400s", name,
                  fate);
        atomic_file_discard (self);
        errno = ENOENT;
        return -1;
    }
    bool whole = fflush (self->file) == 0 && !ferror (self->file);
    bool synced = whole && self->path && fsync (fileno (self->file)) == 0;
    bool placed = synced && s_place (self, path, fresh) == 0;
    bool unlinked = synced && !placed && !self->temporary_name && s_lacks_links (errno);
    whole = whole && (placed || !self->path);
    whole = whole && (!placed || folder_sync_name (path) == 0);
    if (!whole)
        s_fail (name, unlinked ? "written, because its file system refuses hard links" : "written",
                why);
    int error = errno;
    if (!whole && placed && fresh) /* A later run must not rely on a name that may vanish. */
        unlink (path);
    atomic_file_discard (self);
    errno = error;
    return whole ? 0 : -1;
}

void atomic_file_discard (atomic_file_t *self)
{
    if (self->file && self->file != stdout)
        fclose (self->file);
    if (self->temporary_name)
        unlink (self->temporary_name);
    folder_pin_close (&self->folder);
    free (self->temporary_name);
    free (self->path);
    *self = (atomic_file_t){0};
}
