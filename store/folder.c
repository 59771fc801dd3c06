/*  folder.c - see folder.h. */
#include "folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "store/bdb/log/control_file.h"
#include "file_limit.h"
#include "folder_pin.h"
#include "messages/limits.h"
#include "messages/minmax.h"

#define FILE_MODE 0640
#define USAGE_MAX_DEPTH 4
#define FEW_INODES 16u /* A task that has failed may have deleted some files since. */
#define NAMES_MAX 1000 /* of folders made in the same second */

int folder_path (const char *folder, const char *name, char path[PATH_MAX])
{
    if (snprintf (path, PATH_MAX, "%s/%s", folder, name) < PATH_MAX)
        return 0;
    errno = ENAMETOOLONG;
    return -1;
}

int folder_open (const char *folder, const char *name, int flags)
{
    char path[PATH_MAX];
    return folder_path (folder, name, path) ? -1 : open (path, flags | O_CLOEXEC, FILE_MODE);
}

ssize_t folder_load (const char *folder, const char *name, char *text, size_t size)
{
    text[0] = '\0';
    int file = folder_open (folder, name, O_RDONLY);
    if (file < 0)
        return -1;
    ssize_t got = read (file, text, size - 1);
    close (file);
    got = MAX_OF (got, 0);
    text[got] = '\0';
    return got;
}

int folder_replace (const char *folder, const char *name, const void *data, size_t size)
{
    char path[PATH_MAX], fresh[PATH_MAX + sizeof ".new"];
    if (folder_path (folder, name, path))
        return -1;
    snprintf (fresh, sizeof fresh, "%s.new", path);
    int file = open (fresh, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, FILE_MODE);
    if (file < 0)
        return -1;
    errno = ENOSPC; /* A short write does not set errno. */
    bool done = write (file, data, size) == (ssize_t) size && fsync (file) == 0;
    int error = errno;
    close (file);
    errno = error;
    return done && rename (fresh, path) == 0 ? folder_sync (folder) : -1;
}

int folder_write_marker (const char *folder, const char *name, const char *text, char *why)
{
    if (folder_replace (folder, name, text, strlen (text)) == 0)
        return 0;
    snprintf (why, LIMIT_SENTENCE_BYTES, "node/data: cannot write in %.512s: %s; %s", folder,
              folder_strerror (folder, errno), folder_write_advice (errno));
    return -1;
}

void folder_remove_marker (const char *folder, const char *name)
{
    char path[PATH_MAX];
    if (folder_path (folder, name, path) == 0 && unlink (path) == 0)
        (void) folder_sync (folder);
}

bool folder_empty (const char *folder)
{
    DIR *entries = opendir (folder);
    if (!entries)
        return false;
    size_t count = 0;
    while (readdir (entries))
        count++;
    struct stat status;
    bool volume = fstatat (dirfd (entries), "lost+found", &status, AT_SYMLINK_NOFOLLOW) == 0 &&
                  S_ISDIR (status.st_mode);
    closedir (entries);
    return count <= 2u + volume; /* with "." and ".." */
}

void folder_of_shard (const char *folder, unsigned shard, char path[PATH_MAX])
{
    if (shard == 0)
        snprintf (path, PATH_MAX, "%s", folder);
    else
        snprintf (path, PATH_MAX, "%s/" FOLDER_SHARD "%u", folder, shard + 1);
}

uint64_t folder_shards (const char *folder)
{
    uint64_t shards = 0;
    for (unsigned shard = 1; shard < LIMIT_SHARDS_COUNT; shard++) {
        char path[PATH_MAX];
        struct stat status;
        folder_of_shard (folder, shard, path);
        if (stat (path, &status) == 0 && S_ISDIR (status.st_mode) && !folder_empty (path))
            shards |= UINT64_C (1) << shard;
    }
    return shards;
}

uint64_t folder_free_bytes (const char *folder)
{
    struct statvfs disk;
    return statvfs (folder, &disk) ? INT64_MAX : (uint64_t) disk.f_bavail * disk.f_frsize;
}

uint64_t folder_free_share (const char *folder, unsigned sharers)
{
    return folder_free_bytes (folder) / (sharers > 0 ? sharers : 1);
}

bool folder_lacks_inodes (const char *path)
{
    char copy[PATH_MAX];
    snprintf (copy, sizeof copy, "%s", path);
    struct statvfs disk;
    for (char *at = copy; statvfs (at, &disk) != 0; at = dirname (at))
        if (errno != ENOENT || strcmp (at, ".") == 0 || strcmp (at, "/") == 0)
            return false;
    return disk.f_files > 0 && disk.f_favail < FEW_INODES && disk.f_bavail > FEW_INODES;
}

const char *folder_strerror (const char *path, int error)
{
    bool inodes = error == ENOSPC && folder_lacks_inodes (path);
    bool proc = error == ENOSYS && folder_pin_lacks_proc ();
    errno = error;
    if (proc)
        return FOLDER_PIN_NO_PROC;
    return inodes ? "No inodes left on device (see `df -i`, and delete some files)"
                  : strerror (error);
}

const char *folder_write_advice (int error)
{
    /* The kernel mounts a file system read-only after some errors of its disk. */
    if (error == EIO || error == EROFS)
        return "check that the volume is mounted for writing, and look for disk errors in `dmesg`";
    return "give this user write permission, or free some space";
}

int folder_sync_file (const char *folder, const char *name)
{
    int file = folder_open (folder, name, O_RDONLY);
    if (file < 0)
        return -1;
    int result = fdatasync (file), error = errno;
    close (file);
    errno = error;
    return result;
}

int folder_sync (const char *folder)
{
    int file = file_limit_open (folder, O_RDONLY | O_DIRECTORY, 0);
    if (file < 0)
        return -1;
    int result = fsync (file);
    int error = errno;
    close (file);
    errno = error;
    return result;
}

int folder_sync_of (const char *path)
{
    char copy[PATH_MAX];
    if (snprintf (copy, sizeof copy, "%s", path) >= (int) sizeof copy) {
        errno = ENAMETOOLONG;
        return -1;
    }
    return folder_sync (dirname (copy));
}

int folder_sync_name (const char *path)
{
    if (folder_sync_of (path) == 0)
        return 0;
    return errno == EINVAL || errno == ENOTSUP || errno == EACCES ? 0 : -1;
}

/* ---- aside ---- */

/*  Creates a subfolder that is named after the time. */
static int s_make (const char *folder, char *name, size_t size)
{
    time_t now = time (NULL);
    struct tm utc;
    gmtime_r (&now, &utc);
    char stamp[32];
    strftime (stamp, sizeof stamp, "%Y%m%dT%H%M%SZ", &utc);
    for (int i = 1; i <= NAMES_MAX; i++) {
        char path[PATH_MAX];
        if (i == 1)
            snprintf (name, size, FOLDER_ASIDE "%s", stamp);
        else
            snprintf (name, size, FOLDER_ASIDE "%s-%d", stamp, i);
        snprintf (path, sizeof path, "%s/%s", folder, name);
        if (mkdir (path, FOLDER_MODE) == 0)
            return 0;
        if (errno != EEXIST)
            return -1;
    }
    return -1;
}

/*  Moves a regular file into another folder; skips anything else. */
static int s_move (const char *folder, const char *target, const char *file)
{
    char from[PATH_MAX], to[PATH_MAX];
    struct stat status;
    if (folder_path (folder, file, from) || folder_path (target, file, to))
        return -1;
    if (lstat (from, &status) != 0)
        return errno == ENOENT ? 0 : -1;
    return S_ISREG (status.st_mode) ? rename (from, to) : 0;
}

/*  Moves the files of a store, except `last`, and syncs both folders. */
static int s_move_all (const char *folder, const char *target, const char *last)
{
    DIR *entries = opendir (folder);
    if (!entries)
        return -1;
    int result = 0;
    struct dirent *entry;
    while (result == 0 && (entry = readdir (entries)))
        if (strcmp (entry->d_name, FOLDER_LOCK) != 0 &&
            strcmp (entry->d_name, FOLDER_SECURED) != 0 &&
            strcmp (entry->d_name, FOLDER_FORMER_MEMBERS) != 0 && strcmp (entry->d_name, last) != 0)
            result = s_move (folder, target, entry->d_name);
    int error = errno;
    closedir (entries);
    errno = error;
    return result || folder_sync (target) ? -1 : folder_sync (folder);
}

int folder_aside (const char *folder, char *name, size_t size)
{
    const char *last = CONTROL_FILE_NAME;
    char path[PATH_MAX];
    if (s_make (folder, name, size) || folder_path (folder, name, path) ||
        s_move_all (folder, path, last) || s_move (folder, path, last) || folder_sync (path))
        return -1;
    return folder_sync (folder);
}

int folder_move_up (const char *folder, const char *name)
{
    char path[PATH_MAX];
    if (folder_path (folder, name, path) || s_move_all (path, folder, "") || rmdir (path))
        return -1;
    return folder_sync (folder);
}

void folder_delete_files (const char *folder)
{
    DIR *entries = opendir (folder);
    if (!entries)
        return;
    for (struct dirent *entry; (entry = readdir (entries)) != NULL;)
        (void) unlinkat (dirfd (entries), entry->d_name, 0);
    closedir (entries);
}

void folder_delete (const char *folder)
{
    folder_delete_files (folder);
    (void) rmdir (folder);
}

static bool s_is_subfolder (const FTSENT *entry, const char *prefix)
{
    return entry->fts_level == 1 && !strncmp (entry->fts_name, prefix, strlen (prefix));
}

folder_usage_t folder_usage (const char *folder)
{
    folder_usage_t usage = {0};
    FTS *walk = fts_open ((char *[]){(char *) folder, NULL},
                          FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, NULL);
    if (!walk)
        return usage;
    for (FTSENT *entry; (entry = fts_read (walk));) {
        uint64_t bytes =
            entry->fts_info == FTS_F ? (uint64_t) entry->fts_statp->st_blocks * 512 : 0;
        usage.bytes += bytes;
        usage.aside_bytes += s_is_subfolder (entry->fts_parent, FOLDER_ASIDE) ? bytes : 0;
        usage.asides += entry->fts_info == FTS_D && s_is_subfolder (entry, FOLDER_ASIDE);
        if (entry->fts_level == USAGE_MAX_DEPTH || s_is_subfolder (entry, FOLDER_SHARD))
            fts_set (walk, entry, FTS_SKIP);
    }
    fts_close (walk);
    return usage;
}
