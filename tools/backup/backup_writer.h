/*  backup_writer.h - adds files to a backup's folder (backup_folder.h), one at a time.
 *
 *  A file gets its name only when it is complete and on disk. A function that fails returns -1,
 *  and leaves a sentence in `why`.
 */
#ifndef CARTWHEEL_BACKUP_WRITER_H
#define CARTWHEEL_BACKUP_WRITER_H

#include "tools/common/archive.h"
#include "tools/common/atomic_file.h"

/*  The caller sets the first two fields, and `rounds` if the folder has files already. */
typedef struct {
    const char *path;
    char cluster_id[LIMIT_NAME_BYTES + 1];
    backup_rounds_t rounds; /* of the open file, or else of the last one */
    atomic_file_t output;
    archive_t archive;
    FILE *lock;
    char why[LIMIT_SENTENCE_BYTES];
} backup_writer_t;

/*  Creates the folder if it is missing, and locks it against other writers of rounds. */
int backup_writer_lock (backup_writer_t *self);
/*  Discards an open file, and releases the lock. */
void backup_writer_clear (backup_writer_t *self);

/*  Opens the file of the next round. */
int backup_writer_begin_round (backup_writer_t *self, uint64_t now_ms);
/*  Adds a key, at most once for each file. A state without live versions is a deletion. */
int backup_writer_add (backup_writer_t *self, bytes_t key, const object_t *object);
/*  Dates and commits the round. The round gets `gap` if it or its parent is not whole, or if the
 *  parent ended at least `pause_ms` ago, or after `now_ms`. */
int backup_writer_end_round (backup_writer_t *self, bool whole, uint64_t pause_ms, uint64_t now_ms);

/*  These functions open and commit a file with the `rounds` that the caller has set. */
int backup_writer_open (backup_writer_t *self);
int backup_writer_commit (backup_writer_t *self);

#endif
