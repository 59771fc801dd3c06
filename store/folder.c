/*  folder.c - see folder.h. */
#include "folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "control_file.h"
#include "diagnosis.h"
#include "file_limit.h"

#define FILE_MODE 0640
#define FOLDER_MODE 0750
#define NAMES_MOST 1000 /* of folders made in the same second */

int folder_lock (const char *folder, char *why)
{
    struct stat status;
    int file = -1;
    if (stat (folder, &status) == 0 && !S_ISDIR (status.st_mode))
        errno = ENOTDIR;
    else {
        char path[PATH_MAX];
        snprintf (path, sizeof path, "%s/" FOLDER_LOCK, folder);
        file = open (path, O_RDWR | O_CREAT | O_CLOEXEC, FILE_MODE);
        if (file >= 0 && flock (file, LOCK_EX | LOCK_NB) == 0)
            return file;
    }
    diagnosis_explain (why, folder, "locking", errno, "");
    if (file >= 0)
        close (file);
    return -1;
}

bool folder_locked (const char *folder)
{
    char path[PATH_MAX];
    snprintf (path, sizeof path, "%s/" FOLDER_LOCK, folder);
    int file = open (path, O_RDONLY | O_CLOEXEC);
    bool locked = file >= 0 && flock (file, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
    if (file >= 0)
        close (file);
    return locked;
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

uint64_t folder_free_bytes (const char *folder)
{
    struct statvfs disk;
    return statvfs (folder, &disk) ? INT64_MAX : (uint64_t) disk.f_bavail * disk.f_frsize;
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

/* ---- aside ---- */

/*  Creates a subfolder that is named after the time. */
static int s_make (const char *folder, char *name, size_t size)
{
    time_t now = time (NULL);
    struct tm utc;
    gmtime_r (&now, &utc);
    char stamp[32];
    strftime (stamp, sizeof stamp, "%Y%m%dT%H%M%SZ", &utc);
    for (int i = 1; i <= NAMES_MOST; i++) {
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
    if (snprintf (from, sizeof from, "%s/%s", folder, file) >= (int) sizeof from ||
        snprintf (to, sizeof to, "%s/%s", target, file) >= (int) sizeof to) {
        errno = ENAMETOOLONG;
        return -1;
    }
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
            strcmp (entry->d_name, FOLDER_FORMER_MEMBERS) != 0 && strcmp (entry->d_name, last) != 0)
            result = s_move (folder, target, entry->d_name);
    int error = errno;
    closedir (entries);
    errno = error;
    return result || folder_sync (target) ? -1 : folder_sync (folder);
}

static int s_below (const char *folder, const char *name, char path[PATH_MAX])
{
    if (snprintf (path, PATH_MAX, "%s/%s", folder, name) < PATH_MAX)
        return 0;
    errno = ENAMETOOLONG;
    return -1;
}

int folder_aside (const char *folder, char *name, size_t size)
{
    const char *last = CONTROL_FILE_NAME;
    char path[PATH_MAX];
    if (s_make (folder, name, size) || s_below (folder, name, path) ||
        s_move_all (folder, path, last) || s_move (folder, path, last) || folder_sync (path))
        return -1;
    return folder_sync (folder);
}

int folder_move_up (const char *folder, const char *name)
{
    char path[PATH_MAX];
    if (s_below (folder, name, path) || s_move_all (path, folder, "") || rmdir (path))
        return -1;
    return folder_sync (folder);
}

void folder_delete (const char *folder)
{
    DIR *entries = opendir (folder);
    if (!entries)
        return;
    for (struct dirent *entry; (entry = readdir (entries)) != NULL;)
        (void) unlinkat (dirfd (entries), entry->d_name, 0);
    closedir (entries);
    (void) rmdir (folder);
}

/*  The bytes of a folder's regular files. */
static uint64_t s_size (int parent, const char *name)
{
    int file = openat (parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    DIR *entries = file < 0 ? NULL : fdopendir (file);
    if (!entries) {
        if (file >= 0)
            close (file);
        return 0;
    }
    uint64_t bytes = 0;
    struct dirent *entry;
    while ((entry = readdir (entries))) {
        struct stat status;
        if (fstatat (file, entry->d_name, &status, AT_SYMLINK_NOFOLLOW) != 0 ||
            !S_ISREG (status.st_mode))
            continue;
        bytes += (uint64_t) status.st_blocks * 512;
    }
    closedir (entries);
    return bytes;
}

uint64_t folder_aside_bytes (const char *folder)
{
    DIR *entries = opendir (folder);
    if (!entries)
        return 0;
    uint64_t bytes = 0;
    struct dirent *entry;
    while ((entry = readdir (entries)))
        if (strncmp (entry->d_name, FOLDER_ASIDE, strlen (FOLDER_ASIDE)) == 0)
            bytes += s_size (dirfd (entries), entry->d_name);
    closedir (entries);
    return bytes;
}

size_t folder_asides (const char *folder)
{
    DIR *entries = opendir (folder);
    if (!entries)
        return 0;
    size_t count = 0;
    struct dirent *entry;
    while ((entry = readdir (entries)))
        count += strncmp (entry->d_name, FOLDER_ASIDE, strlen (FOLDER_ASIDE)) == 0;
    closedir (entries);
    return count;
}
