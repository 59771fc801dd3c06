/*  backup_folder.h - the files of a continuous backup, and the moments that they can restore.
 *
 *  The file FIRST-LAST has the last state of each key that changed in those rounds. Files never
 *  change, as in Litestream. Each names its parent round, so they form a *chain* back to round 1.
 *  Thinning adds files that span several others, and any chain to a round gives the same keys.
 *  A *wider* file spans more rounds. A round is *whole* if it has all writes from before it began.
 *
 *  A function that fails returns -1 or NULL, and leaves a sentence in `why`.
 */
#ifndef CARTWHEEL_BACKUP_FOLDER_H
#define CARTWHEEL_BACKUP_FOLDER_H

#include "key_table.h"
#include "tools/common/archive.h"

#define BACKUP_FOLDER_SKEW_MS 10000 /* A clock that is further off the cluster's gets a warning. */

typedef struct backup_file {
    backup_rounds_t rounds; /* `cluster_id` is empty here. */
    const char *damage;     /* the words after the file's name in an error; NULL: no known damage */
    bool chained;           /* A chain without known damage leads from round 1 to this file. */
    struct backup_file *parent; /* the widest file that precedes it in such a chain, or NULL */
} backup_file_t;

typedef struct {
    const char *path;
    int directory;        /* A shared lock on this descriptor keeps thinning from deleting. */
    backup_file_t *files; /* sorted by last round, then from the narrowest to the widest */
    size_t count;
    backup_file_t *tip; /* the last of `files` that has `chained` set, or NULL */
    char cluster_id[LIMIT_NAME_BYTES + 1];
    char why[LIMIT_SENTENCE_BYTES];
} backup_folder_t;

/*  Lists the files and their rounds. Borrows `path`. The caller closes `self` even on failure. */
int backup_folder_open (backup_folder_t *self, const char *path);
void backup_folder_close (backup_folder_t *self);

/*  Returns the path of the file with these rounds. The caller frees it. */
char *backup_folder_path (const char *folder, const backup_rounds_t *rounds);

/*  Fails if files with later rounds than the tip exist, which means that the chain is broken. */
int backup_folder_check (backup_folder_t *self);
/*  Reads one file in full, and notes any damage. */
int backup_folder_verify (backup_folder_t *self, backup_file_t *file);

/*  Returns the next chained file with a later last round than `file`, or NULL. Of several, it is
 *  the narrowest. If `file` is NULL, the search begins at round 1. */
backup_file_t *backup_folder_next (const backup_folder_t *self, const backup_file_t *file);
/*  Returns the widest chained file that ends with this round, or NULL. */
backup_file_t *backup_folder_round (const backup_folder_t *self, uint64_t round);
/*  Returns the last whole round that ended by `time_ms`, or NULL. */
backup_file_t *backup_folder_before (const backup_folder_t *self, uint64_t time_ms);
/*  Returns the file that restores `time_ms`. Fails if that time is in a gap, or outside the backup.
 *  UINT64_MAX selects all files, of which one must be whole. */
backup_file_t *backup_folder_find (backup_folder_t *self, uint64_t time_ms);

/*  A visitor gets a key and its encoded state, which is empty if deleted. It returns 0 to go on. */
typedef int backup_visit_fn (void *argument, bytes_t key, bytes_t state, const object_t *object);

/*  Visits the records of the chain from `file` back to round `first`. Only a key's first visit has
 *  its state at that moment: states are never merged. Returns 0, -1, or the result of `visit`. */
int backup_folder_read (backup_folder_t *self, backup_file_t *file, uint64_t first,
                        backup_visit_fn *visit, void *argument);
/*  Visits the whole chain of `file` from round 1 on, so that `visit` can keep each key's last state
 *  in `table`. Rows that have no digest and are not `flagged` are removed between files, so deleted
 *  keys take no lasting memory. Returns as backup_folder_read does. */
int backup_folder_replay (backup_folder_t *self, const backup_file_t *file, key_table_t *table,
                          backup_visit_fn *visit, void *argument);
/*  Fills an empty table with the digest and contents of each live key in the last round. It fails
 *  only if no intact chain leads there. */
int backup_folder_load (backup_folder_t *self, key_table_t *table);

#endif
