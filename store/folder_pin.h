/*  folder_pin.h - a path that always leads to the folder that was opened.
 *
 *  A folder's name leads elsewhere after a mount, a move or a changed link. A process that goes on
 *  by that name writes into the files of another store. Berkeley DB does so even as it closes, and
 *  it has no `openat`. So a program opens its folder once, and from then on uses the path
 *  /proc/self/fd/N. Messages get the name back by folder_pin_reveal.
 */
#ifndef CARTWHEEL_FOLDER_PIN_H
#define CARTWHEEL_FOLDER_PIN_H

#include <limits.h>

/*  The refusal of a backup, with its folder and the `fate` of folder_pin_check. */
#define BACKUP_DISPLACED "folder: %.512s %.400s, so the copy was removed; try again"

#define FOLDER_PIN_NO_PROC \
    "/proc is not mounted, and directories are opened through it; mount /proc"

/*  It is closed while it is zeroed. A copy borrows the descriptor. */
typedef struct {
    int file;
    char path[32];       /* through the descriptor */
    char name[PATH_MAX]; /* as the operator has given it */
} folder_pin_t;

/*  Opens a folder that exists. `folder` may be below the present `path`, whose descriptor then
 *  stays open. Returns 0, or -1 with errno and without a change. Without /proc that is ENOSYS,
 *  which folder_strerror explains. */
[[nodiscard]] int folder_pin_open (folder_pin_t *self, const char *folder);
void folder_pin_close (folder_pin_t *self);
bool folder_pin_lacks_proc (void);

/*  The following functions also take a closed pin, or NULL. */

typedef enum {
    FOLDER_IN_PLACE, /* also if a failing disk leaves that open */
    FOLDER_ELSEWHERE,
    FOLDER_DELETED
} folder_place_t;

/*  Finds out whether the name still leads to the folder. If not, `fate` (LIMIT_SENTENCE_BYTES, or
 *  NULL) gets words such as "was moved to `x`". */
folder_place_t folder_pin_check (const folder_pin_t *self, char *fate);

/*  Replaces the path by the name in a sentence (LIMIT_SENTENCE_BYTES), and returns that. */
char *folder_pin_reveal (const folder_pin_t *self, char *sentence);
/*  Works as folder_pin_reveal for any path that stands in for a name. */
void folder_pin_replace (const char *path, const char *name, char *sentence);

#endif
