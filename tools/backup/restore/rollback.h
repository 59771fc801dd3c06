/*  rollback.h - gives keys their earlier contents, or deletes them, and saves what they had.
 *
 *  It works in batches. All keys of a batch are read, and those that differ are synced to the undo
 *  folder. Only then are they written, and each write removes exactly the versions that were saved.
 *  So the undo folder is valid after any interruption. newer_writes.h says which versions stay.
 *
 *  Each function prints its errors.
 */
#ifndef CARTWHEEL_ROLLBACK_H
#define CARTWHEEL_ROLLBACK_H

#include "tools/backup/folder/backup_writer.h"
#include "core/key/contents.h"
#include "tools/backup/shared/import_limits.h"
#include "state_spool.h"
#include "tools/cli/pipeline.h"
#include "tools/common/progress_bar.h"

#define ROLLBACK_CONNECTIONS 4u

typedef enum {
    ROLLBACK_SURVEY, /* reads the keys, so that a later run can tell what clients have written */
    ROLLBACK_DRY,    /* counts what would change */
    ROLLBACK_WRITE
} rollback_run_t;

/*  It gets a key and one of the words `create`, `replace`, `delete` and `keep`. */
typedef void rollback_tell_fn (void *argument, bytes_t key, const char *change);

typedef struct {
    uint64_t created, replaced, deleted; /* keys, also in a dry run */
    uint64_t kept;                       /* keys that differ because newer writes stay */
    uint64_t present;                    /* keys that had contents in the survey */
    uint64_t refused, done;
} rollback_counts_t;

typedef struct {
    options_t options;    /* a shallow copy of the command's options, in which r may be higher */
    pipeline_t *pipeline; /* The caller may use it before rollback_begin. */
    import_limits_t limits;
    uint32_t partitions;
    /* The caller may set these seven fields before rollback_begin. */
    bool merges, revives; /* Keys only gain what they lack, as in import_plan.h. */
    bool never_deletes;   /* No key is deleted, even if its state to restore has expired. */
    bool was_empty;       /* A listing before the survey has found none of the keys. */
    uint64_t began_ms;    /* After a survey, writes from this time of the cluster on stay. */
    rollback_tell_fn *tell;
    void *argument;

    rollback_run_t run;
    state_spool_t survey;
    uint64_t surveyed_ms;  /* when the survey ended; 0: there was none */
    uint64_t surveyed_hlc; /* the newest that the survey has read */
    backup_writer_t undo;  /* It has the id of the cluster. Without a path, nothing is removed. */
    struct rollback_key *batch;
    size_t count, bytes; /* of the batch */
    progress_bar_t progress;
    rollback_counts_t counts;
} rollback_t;

/*  `undo` is a new or empty folder, or NULL. The caller closes the rollback even on failure. */
command_exit_t rollback_open (rollback_t *self, const options_t *options, cw_client_t *client,
                              const char *undo);
/*  Prints the command that undoes the changes, if any were saved. */
void rollback_close (rollback_t *self);

/*  Begins a run over `total` keys. Another run may follow one that does not write. */
command_exit_t rollback_begin (rollback_t *self, rollback_run_t run, const char *title,
                               size_t total);
/*  Queues a copy of the key and of the encoded state to restore. An empty state deletes the key. */
command_exit_t rollback_add (rollback_t *self, bytes_t key, bytes_t state);
/*  Completes the run. Keys that the cluster cannot store are only counted as `refused`. */
command_exit_t rollback_finish (rollback_t *self);

/*  Runs a whole rollback for `delete --prefix --undo`, and counts the `deleted` keys. */
command_exit_t rollback_delete (const options_t *options, cw_client_t *client, const bytes_t *keys,
                                size_t count, size_t *deleted);

#endif
