/*  rollback.h - gives keys their earlier contents, or deletes them, and saves what they had.
 *
 *  It works in batches. All keys of a batch are read, and those that differ are synced to the undo
 *  folder. Only then are they written, and each write removes exactly the versions that were saved.
 *  So the undo folder is valid after any interruption.
 *
 *  Each function prints its errors.
 */
#ifndef CARTWHEEL_ROLLBACK_H
#define CARTWHEEL_ROLLBACK_H

#include "backup_writer.h"
#include "core/key/contents.h"
#include "import_limits.h"
#include "tools/cli/pipeline.h"
#include "tools/common/progress_bar.h"

#define ROLLBACK_CONNECTIONS 4u

typedef struct {
    uint64_t created, replaced, deleted; /* keys, also in a dry run */
    uint64_t present;                    /* keys that had contents */
    uint64_t refused, done;
} rollback_counts_t;

typedef struct {
    options_t options;    /* a shallow copy of the command's options, in which r may be higher */
    pipeline_t *pipeline; /* The caller may use it before rollback_begin. */
    import_limits_t limits;
    uint32_t partitions;
    bool dry;
    backup_writer_t undo; /* Without a path, a key that has contents is refused. */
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

/*  Begins a run over `total` keys. A dry run only counts, and another run may follow it. */
command_exit_t rollback_begin (rollback_t *self, bool dry, const char *title, size_t total);
/*  Queues a copy of the key and of the encoded state to restore. An empty state deletes the key. */
command_exit_t rollback_add (rollback_t *self, bytes_t key, bytes_t state);
/*  Completes the run. Keys that the cluster cannot store are only counted as `refused`. */
command_exit_t rollback_finish (rollback_t *self);

/*  Runs a whole rollback for `delete --prefix --undo`, and counts the `deleted` keys. */
command_exit_t rollback_delete (const options_t *options, cw_client_t *client, const bytes_t *keys,
                                size_t count, size_t *deleted);

#endif
