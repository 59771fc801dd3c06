/*  atomic_file.h - writes a file that the user named, atomically.
 *
 *  The new file has no name, or a temporary one, until it is complete. So the old file stays intact
 *  until then, concurrent writers do not mix, and an aborted write leaves nothing behind. The new
 *  file inherits the old one's owner and mode, and symbolic links keep pointing to it. A pipe, a
 *  device and `-` (standard output) are written in place. If the folder is moved or mounted over
 *  meanwhile, the commit fails.
 *
 *  A file system without hard links works too. If it also lacks RENAME_NOREPLACE, two writers of a
 *  `fresh` file may both succeed.
 */
#ifndef CARTWHEEL_ATOMIC_FILE_H
#define CARTWHEEL_ATOMIC_FILE_H

#include <stdio.h>
#include <sys/types.h>

#include "store/folder_pin.h"

typedef enum {
    ATOMIC_FILE_SECRET = 0600, /* only for the owner */
    ATOMIC_FILE_PUBLIC = 0644,
    ATOMIC_FILE_OPEN = 0666 /* all modes are reduced by the umask */
} atomic_file_mode_t;       /* for a new file */

typedef struct {
    FILE *file;           /* to be written to */
    char *path;           /* after following links; owned. NULL: written in place */
    char *temporary_name; /* below `folder`; owned. NULL: the file has none */
    folder_pin_t folder;  /* of `path` */
} atomic_file_t;

/*  Returns 0, or -1 with the cause in `why` (LIMIT_SENTENCE_BYTES). */
int atomic_file_open (atomic_file_t *self, const char *name, atomic_file_mode_t mode, char *why);
/*  Syncs the file, moves it into place, and closes it. `suffix`, which may be empty, is appended to
 *  the name. With `fresh`, an existing file is an error with errno EEXIST. Returns 0, or -1 with
 *  the cause in `why`. Nothing has changed then, unless only the sync of the name has failed:
 *  without `fresh`, the new file is then in place, but a crash may undo that. */
int atomic_file_commit (atomic_file_t *self, const char *suffix, bool fresh, char *why);
/*  Discards and closes the file. Does nothing after atomic_file_commit. */
void atomic_file_discard (atomic_file_t *self);

#endif
