/*  overlay.h - a copy-on-write view of a data folder: a backup, a read-only disk, a dead node.
 *
 *  A store must be recovered before it is read, and recovery writes. So the store is opened in a
 *  shadow folder in $TMPDIR. The shadow has copies of the log, and a sparse file for each database.
 *  Writes go to the shadow; its holes are read from the original, which stays unchanged.
 */
#ifndef CARTWHEEL_OVERLAY_H
#define CARTWHEEL_OVERLAY_H

#include <sys/types.h>

typedef struct {
    const char *folder; /* the original; borrowed */
    char *shadow;       /* where the store is opened; owned */
    int shadow_lock;    /* a later process removes an unlocked shadow */
    int lock;           /* the original's lock; -1: it has no lock file */
} overlay_t;

/*  Creates the shadow, for bdb_open with `overlay`. If a node uses the folder or the copy fails,
 *  returns -1 with a message in `why` (LIMIT_SENTENCE_BYTES). In both cases call overlay_close,
 *  after the store is closed. */
[[nodiscard]] int overlay_open (overlay_t *self, const char *folder, char *why);
/*  Works as overlay_open for a caller that holds the folder's lock. The shadow is a subfolder of
 *  that folder. */
[[nodiscard]] int overlay_open_inside (overlay_t *self, const char *folder, char *why);
void overlay_close (overlay_t *self);
/*  Removes the shadows of killed processes from a folder, if they are at least so old. */
void overlay_remove_stale (const char *tmp, unsigned age_s);

/*  Replaces the shadow's path by the original's in a message. */
void overlay_explain (const overlay_t *self, char *sentence);

/*  pread for the files of a shadow. */
ssize_t overlay_read (int file, void *data, size_t size, off_t offset);

#endif
