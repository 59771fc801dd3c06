/*  folder.h - the data folder: its lock, the sync of its names, and stores that were moved aside.
 *
 *  The lock belongs to the folder and not to the engine. A node can therefore hold it while it
 *  replaces one store by another.
 */
#ifndef CARTWHEEL_FOLDER_H
#define CARTWHEEL_FOLDER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*  The prefix of a subfolder with a store that was moved aside. */
#define FOLDER_ASIDE "aside-"
/*  These files are not moved aside; actors/runtime/former_members.h describes the second. */
#define FOLDER_LOCK "lock"
#define FOLDER_FORMER_MEMBERS "legacy"

/*  Locks the folder against other processes while the returned descriptor is open. On failure,
 *  returns -1 with cause and remedy in `why` (LIMIT_SENTENCE_BYTES). */
int folder_lock (const char *folder, char *why);

/*  Whether another process holds that lock. */
bool folder_locked (const char *folder);

/*  The subfolder lost+found of a new volume does not count, and need not be readable. False also if
 *  the folder cannot be read. */
bool folder_empty (const char *folder);

/*  The bytes that an unprivileged process may still write on the folder's file system. INT64_MAX if
 *  it does not tell, so that a failed call does not look like a full disk. */
uint64_t folder_free_bytes (const char *folder);

/*  Syncs the names in a folder. Returns 0, or -1 with errno. */
int folder_sync (const char *folder);
/*  The same for the folder that contains `path`. */
int folder_sync_of (const char *path);

/*  Moves all files but those two into a new subfolder, and syncs both folders. `name` (`size`
 *  bytes) gets the subfolder's name: FOLDER_ASIDE and the time. The control file moves last, so an
 *  open after an incomplete move reports missing databases. The store must be closed, and the lock
 *  held. Returns 0, or -1 with errno. */
int folder_aside (const char *folder, char *name, size_t size);

/*  Moves all files of the subfolder `name` up into the folder, syncs that, and removes the
 *  subfolder. Returns 0, or -1 with errno. */
int folder_move_up (const char *folder, const char *name);
/*  Deletes a folder of files, if it exists. */
void folder_delete (const char *folder);

/*  The number of subfolders that were moved aside. */
size_t folder_asides (const char *folder);

/*  The bytes of the files in them. */
uint64_t folder_aside_bytes (const char *folder);

#endif
