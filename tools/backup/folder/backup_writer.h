/*  backup_writer.h - adds files to a backup's folder (backup_folder.h), one at a time.
 *
 *  A file gets its name only when it is complete and on disk, and never replaces another. A
 *  function that fails returns -1, and leaves a sentence in `why`.
 */
#ifndef CARTWHEEL_BACKUP_WRITER_H
#define CARTWHEEL_BACKUP_WRITER_H

#include "backup_folder.h"
#include "tools/common/atomic_file.h"

/* A smaller state is always stored in full. */
constexpr uint64_t BACKUP_WRITER_OUTLINED_MIN_BYTES = 192;

/*  The caller sets the first four fields, and zeroes the others. */
typedef struct {
    const char *path;
    char cluster_id[LIMIT_NAME_BYTES + 1];
    bytes_t excluded; /* as in prefix_list.h; borrowed */
    bool diffs;       /* Keys may change again, so their outlines are kept to make diffs. */

    uint64_t history;       /* 0: The next round begins a new one. */
    backup_rounds_t rounds; /* of the open file, or else of the last one */
    bool full_copy_due;     /* The next round begins a full copy. */
    /* A row has the size of a large key's last state as `digest`. It owns the outline (key_diff.h)
     * as `data`, unless all outlines together would be too large. */
    key_table_t outlines;
    uint64_t outlines_bytes;          /* the memory that `outlines` takes */
    uint64_t large_keys, large_bytes; /* of the rows of `outlines` that have a state */
    uint64_t bytes;                   /* of the committed files */
    atomic_file_t output;
    round_output_t file;
    FILE *lock;
    folder_pin_t pin; /* of a locked folder; `path` is then the pin's */
    bool disk_full;   /* The last failure was a lack of room on the disk. */
    char why[LIMIT_SENTENCE_BYTES];
} backup_writer_t;

/*  Creates the folder if it is missing, pins it, and locks it against other writers of rounds.
 *  Once it has left its place, each commit fails. The writer must not be moved afterwards. */
int backup_writer_lock (backup_writer_t *self);
/*  Discards an open file, and the outlines. */
void backup_writer_discard (backup_writer_t *self);
/*  Calls backup_writer_discard, and releases the lock. */
void backup_writer_clear (backup_writer_t *self);

/*  Prepares to go on with the folder's selected history, and discards an open file. Fills an empty
 *  table with the digest and contents of each live key. If the history has excluded other keys, it
 *  sets `full_copy_due` instead. It also does so if no intact chain leads to the last round, and
 *  then returns -1 with a sentence in the folder's `why`. */
int backup_writer_resume (backup_writer_t *self, backup_folder_t *folder, key_table_t *table);

/*  Opens the file of the next round. */
int backup_writer_begin_round (backup_writer_t *self, uint64_t now_ms);
/*  Adds a key, at most once for each file. A state without live versions is a deletion. */
int backup_writer_add (backup_writer_t *self, bytes_t key, const object_t *object);
/*  Dates and commits the round. The round gets `gap` if it or its parent is not whole, or if the
 *  parent ended at least `pause_ms` ago, or after `now_ms`. */
int backup_writer_end_round (backup_writer_t *self, bool whole, uint64_t pause_ms, uint64_t now_ms);

/*  These functions write a file with the `history` and `rounds` that the caller has set. */
int backup_writer_open (backup_writer_t *self);
int backup_writer_add_record (backup_writer_t *self, round_record_t record);
int backup_writer_commit (backup_writer_t *self);

#endif
