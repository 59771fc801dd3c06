/*  folder.h - the data folder: its small files, its lock, and stores that were moved aside.
 *
 *  The lock belongs to the folder and not to the engine. A node can therefore hold it while it
 *  replaces one store by another.
 */
#ifndef CARTWHEEL_FOLDER_H
#define CARTWHEEL_FOLDER_H

#include <limits.h>
#include <stdint.h>
#include <sys/types.h>

#define FOLDER_MODE 0750 /* of each folder that a node makes */

/*  The prefix of a subfolder with a store that was moved aside. */
#define FOLDER_ASIDE "aside-"
/*  The prefix of a subfolder that is the data folder of a further shard. */
#define FOLDER_SHARD "shard-"
#define FOLDER_COPIED "copied" /* backup.h */

/*  These three files are not moved aside. In actors/runtime/, former_members.h describes
 *  FOLDER_FORMER_MEMBERS, and secure_folder.h FOLDER_SECURED. */
#define FOLDER_LOCK "lock"
#define FOLDER_FORMER_MEMBERS "legacy"
#define FOLDER_SECURED "secured"
/* This maximum is enough for 5,000 changes of the secret. */
constexpr uint64_t FOLDER_SECURED_BYTES = 1 << 20;

/*  These four work on the file `name` in the folder, and return -1 with errno on failure. */
[[nodiscard]] int folder_path (const char *folder, const char *name, char path[PATH_MAX]);
[[nodiscard]] int folder_open (const char *folder, const char *name, int flags);
/*  Reads up to `size` - 1 bytes, and returns their number. `text` always ends with a NUL. */
ssize_t folder_load (const char *folder, const char *name, char *text, size_t size);
/*  Replaces the file atomically and durably. */
[[nodiscard]] int folder_replace (const char *folder, const char *name, const void *data,
                                  size_t size);

/*  Replaces a file of the node's data folder by the text. On failure, returns -1 with cause and
 *  remedy in `why` (LIMIT_SENTENCE_BYTES). */
[[nodiscard]] int folder_write_marker (const char *folder, const char *name, const char *text,
                                       char *why);
/*  Removes a file of folder_write_marker durably, if it can. */
void folder_remove_marker (const char *folder, const char *name);

/*  Locks the folder against other processes while the returned descriptor is open. On failure,
 *  returns -1 with cause and remedy in `why` (LIMIT_SENTENCE_BYTES). */
[[nodiscard]] int folder_lock (const char *folder, char *why);

/*  Whether another process holds that lock. */
bool folder_locked (const char *folder);

/*  The subfolder lost+found of a new volume does not count, and need not be readable. False also if
 *  the folder cannot be read. */
bool folder_empty (const char *folder);

/*  Writes the path of a shard's folder. Shard 0 has `folder` itself, and shard 1 its `shard-2`. */
void folder_of_shard (const char *folder, unsigned shard, char path[PATH_MAX]);
/*  Returns a bit for each further shard that has a folder which is not empty. */
uint64_t folder_shards (const char *folder);

/*  The bytes that an unprivileged process may still write on the folder's file system. INT64_MAX if
 *  it does not tell, so that a failed call does not look like a full disk. */
uint64_t folder_free_bytes (const char *folder);
/*  Returns the part of folder_free_bytes for one of so many stores, which may all fill it at once.
 *  0 counts as 1. */
uint64_t folder_free_share (const char *folder, unsigned sharers);

/*  Whether the file system of `path`, which need not exist, has free space but no free inodes. The
 *  kernel then answers ENOSPC, as for a full disk. */
bool folder_lacks_inodes (const char *path);
/*  Like strerror, for an error of creating or writing `path`. It names a lack of inodes, or
 *  of /proc. */
const char *folder_strerror (const char *path, int error);
/*  Returns what an operator should do about that `error` of a write in the data folder. */
const char *folder_write_advice (int error);

/*  Syncs the content of a file. Returns 0, or -1 with errno. */
[[nodiscard]] int folder_sync_file (const char *folder, const char *name);
/*  Syncs the names in a folder. Returns 0, or -1 with errno. */
[[nodiscard]] int folder_sync (const char *folder);
/*  Works as folder_sync for the folder that contains `path`. */
[[nodiscard]] int folder_sync_of (const char *path);
/*  Works as folder_sync_of for a path that a user has chosen. It is no error if the file system
 *  cannot sync a folder, or if this user may not read that folder. */
[[nodiscard]] int folder_sync_name (const char *path);

/*  Moves all files but those three into a new subfolder, and syncs both folders. `name` (`size`
 *  bytes) gets the subfolder's name: FOLDER_ASIDE and the time. The control file moves last, so an
 *  open after an incomplete move reports missing databases. The store must be closed, and the lock
 *  held. Returns 0, or -1 with errno. */
[[nodiscard]] int folder_aside (const char *folder, char *name, size_t size);

/*  Moves all files of the subfolder `name` up into the folder, syncs that, and removes the
 *  subfolder. Returns 0, or -1 with errno. */
[[nodiscard]] int folder_move_up (const char *folder, const char *name);
/*  Deletes a folder of files, if it exists. */
void folder_delete (const char *folder);
/*  Deletes the files of a folder, and keeps the folder. */
void folder_delete_files (const char *folder);

typedef struct {
    uint64_t bytes;       /* on disk, of the readable files in it, without those of other shards */
    uint64_t aside_bytes; /* the part of `bytes` in stores that were moved aside */
    size_t asides;        /* the number of such stores */
} folder_usage_t;

folder_usage_t folder_usage (const char *folder);

#endif
