/*  backup_folder.h - the files of a continuous backup, and the moments that they can restore.
 *
 *  The file FIRST-LAST has the last state of each key that changed in those rounds. Files never
 *  change, as in Litestream. Each names its parent round, so they form a *chain* back to round 1.
 *  Thinning adds files that span several others, and any chain to a round gives the same keys.
 *
 *  A function that fails returns -1 or NULL, and leaves a sentence in `why`.
 */
#ifndef CARTWHEEL_BACKUP_FOLDER_H
#define CARTWHEEL_BACKUP_FOLDER_H

#include "key_table.h"
#include "tools/common/archive.h"

#define BACKUP_FOLDER_SKEW_MS 10000 /* A larger difference from the cluster's time is reported. */

typedef struct backup_file {
    backup_rounds_t rounds; /* `cluster_id` is empty here. */
    const char *damage; /* It continues a sentence after the file's name; NULL: none is known. */
    bool chained;       /* It is the end of a chain without known damage. */
    struct backup_file *parent; /* This is the widest file before it in such a chain, or NULL. */
} backup_file_t;

typedef struct {
    const char *path;
    int directory;        /* Its shared lock keeps thinning from deleting files. */
    backup_file_t *files; /* They are sorted by their last round, and then the widest is last. */
    size_t count;
    backup_file_t *tip; /* This is the last chained file, or NULL. */
    char cluster_id[LIMIT_NAME_BYTES + 1];
    char why[LIMIT_SENTENCE_BYTES];
} backup_folder_t;

/*  Reads the last record of each file. It borrows `path`. Close the folder in any case. */
int backup_folder_open (backup_folder_t *self, const char *path);
void backup_folder_close (backup_folder_t *self);

/*  Returns the path of the file with these rounds. The caller frees it. */
char *backup_folder_path (const char *folder, const backup_rounds_t *rounds);

/*  Fails if there are files behind the tip, because one is missing or damaged. */
int backup_folder_check (backup_folder_t *self);
/*  Reads one file in full, and notes any damage. */
int backup_folder_verify (backup_folder_t *self, backup_file_t *file);

/*  Returns the narrowest chained file of the next later round, or NULL. Begin with NULL. */
backup_file_t *backup_folder_next (const backup_folder_t *self, const backup_file_t *file);
/*  Returns the widest chained file that ends with this round, or NULL. */
backup_file_t *backup_folder_round (const backup_folder_t *self, uint64_t round);
/*  Returns the last whole round that ended by `time_ms`, or NULL. */
backup_file_t *backup_folder_before (const backup_folder_t *self, uint64_t time_ms);
/*  Returns the file that restores `time_ms`. Fails if that time is in a gap, or outside the backup.
 *  UINT64_MAX selects all files, of which one must be whole. */
backup_file_t *backup_folder_find (backup_folder_t *self, uint64_t time_ms);

/*  Gets a key with its encoded state, which is empty for a deleted key. It returns 0 to go on. */
typedef int backup_visit_fn (void *argument, bytes_t key, bytes_t state, const object_t *object);

/*  Visits the records of the chain from `file` back to round `first`. Only a key's first visit has
 *  its state at that moment: states are never merged. Returns 0, -1, or the result of `visit`. */
int backup_folder_read (backup_folder_t *self, backup_file_t *file, uint64_t first,
                        backup_visit_fn *visit, void *argument);
/*  Visits the whole chain of `file` from round 1 on, so that `visit` can keep each key's last state
 *  in `table`. Rows with neither a digest nor a mark are removed between files. So deleted keys
 *  take no lasting memory. The result is as above. */
int backup_folder_replay (backup_folder_t *self, const backup_file_t *file, key_table_t *table,
                          backup_visit_fn *visit, void *argument);
/*  Fills an empty table with the digest and contents of each live key in the last round. It fails
 *  only if no intact chain leads there. */
int backup_folder_load (backup_folder_t *self, key_table_t *table);

#endif
