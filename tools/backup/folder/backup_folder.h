/*  backup_folder.h - the files of a continuous backup, and the moments that they can restore.
 *
 *  A file has the changes of its rounds, `first` to `last`. Files never change, as in Litestream.
 *  Each names its parent round, so they form a *chain* back to a *root*. That is a file whose
 *  `first` is 1: it begins a full copy. Thinning adds files that span several others, and any chain
 *  to a round gives the same keys. A *wider* file spans more rounds. A round is *whole* if it has
 *  all writes from before it began.
 *
 *  A *history* has all files of one backup, and its id is in their names. A folder may hold
 *  several, as a repository of pgBackRest does. All functions work on the selected one.
 *
 *  A function that fails returns -1 or NULL, and leaves a sentence in `why`.
 */
#ifndef CARTWHEEL_BACKUP_FOLDER_H
#define CARTWHEEL_BACKUP_FOLDER_H

#include "tools/backup/shared/key_table.h"
#include "round_file.h"

/* A clock that is further off the cluster's gets a warning. */
constexpr int64_t BACKUP_FOLDER_SKEW_MS = 10'000;

typedef struct backup_file {
    /* Without a tail, this has only what the name says, and `ended` is that of an earlier round.
     * `cluster_id` is empty here. */
    backup_rounds_t rounds;
    round_tail_t tail; /* zeroed if it cannot be read */
    uint64_t history;
    uint64_t bytes;
    bool old_format;       /* 0.6.0 wrote it. Its history then follows from its cluster's id. */
    const char *damage;    /* the words after the file's name in an error; NULL: no known damage */
    uint64_t lost_records; /* how many of the tail's `records` the damage has cost */
    bool chained;          /* A chain without known damage leads from a root to this file. */
    bool complete;         /* The chain to this file has a whole round. */
    /* the widest file that precedes it in an intact chain, or NULL */
    struct backup_file *parent;
} backup_file_t;

typedef struct {
    const char *path;
    int directory;      /* A shared lock on this descriptor keeps thinning from deleting. */
    backup_file_t *all; /* the files of all histories */
    size_t all_count;
    size_t histories;
    const atomic_bool *stop; /* The caller may set this. Reads return 1 once it is true. */

    uint64_t history;     /* the selected one, of which the following fields tell */
    backup_file_t *files; /* sorted by time, then from the narrowest to the widest */
    size_t count;
    backup_file_t *tip; /* the last of `files` that has `chained` set, or NULL */
    char cluster_id[LIMIT_NAME_BYTES + 1];
    bool broken;   /* The last failure was due to a damaged or missing file. */
    bool salvages; /* Reads skip damage (backup_salvage.h). */
    /* A salvage has visited these keys without some of their diffs or states. */
    key_table_t partial;
    uint64_t replayed_bytes; /* the backup_chain_weigh of all records of the last replay */
    char why[LIMIT_SENTENCE_BYTES];
} backup_folder_t;

/*  Lists the files and their rounds, and selects the history that began last. Borrows `path`. The
 *  caller closes `self` even on failure. */
int backup_folder_open (backup_folder_t *self, const char *path);
void backup_folder_close (backup_folder_t *self);

/*  Selects a history by its index, from the oldest on. Returns false if there are no more. */
bool backup_folder_select (backup_folder_t *self, size_t index);
/*  Selects a history by its id. If the folder lacks it, selects no files and returns false. */
bool backup_folder_select_id (backup_folder_t *self, uint64_t history);

/*  Returns the path of a file. The caller frees it. */
char *backup_folder_path (const backup_folder_t *self, const backup_file_t *file);

/*  Fails if later files than the tip exist, which means that the chain is broken. */
int backup_folder_check (backup_folder_t *self);
/*  Reads one file in full from the disk, and notes any damage. */
int backup_folder_verify (backup_folder_t *self, backup_file_t *file);
/*  These fail with a sentence about a file's damage, or about the rounds that are missing between
 *  two files. `before` may be NULL. Unless the folder salvages, damage takes the file out of its
 *  chain. */
int backup_folder_fail_file (backup_folder_t *self, const backup_file_t *file);
int backup_folder_fail_missing (backup_folder_t *self, const backup_file_t *before,
                                const backup_file_t *after);

/*  Returns the next chained file with a later round than `file`, or NULL. Of several, it is the
 *  narrowest, and a merged root comes last. If `file` is NULL, the search begins with the first. */
backup_file_t *backup_folder_next (const backup_folder_t *self, const backup_file_t *file);
/*  Returns the widest chained file that ends with the same round as `file`, or NULL. */
backup_file_t *backup_folder_round (const backup_folder_t *self, const backup_file_t *file);
/*  Returns the last whole round that ended by `time_ms`, or NULL. */
backup_file_t *backup_folder_before (const backup_folder_t *self, uint64_t time_ms);
/*  Returns the file that restores `time_ms`. Fails if that time is in a gap, or outside the backup.
 *  UINT64_MAX selects the last file that is `complete`. */
backup_file_t *backup_folder_find (backup_folder_t *self, uint64_t time_ms);

/*  Returns true if a key that `moment` lacks may still have existed then. */
bool backup_folder_may_lack (const backup_folder_t *self, const backup_file_t *moment, bytes_t key);

/*  This visitor gets a record as it is stored. It returns 0 to go on. */
typedef int backup_record_fn (void *argument, round_record_t record);
/*  Visits the records of one file. Returns 0, -1 for damage, or the result of `visit`.
 *  backup_chain.h makes states of them. */
int backup_folder_scan (backup_folder_t *self, backup_file_t *file, backup_record_fn *visit,
                        void *argument);

#endif
