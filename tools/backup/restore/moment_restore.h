/*  moment_restore.h - the second half of `import --at`: brings a loaded moment to the cluster.
 *
 *  Each function prints its errors.
 */
#ifndef CARTWHEEL_MOMENT_RESTORE_H
#define CARTWHEEL_MOMENT_RESTORE_H

#include <jansson.h>

#include "tools/backup/folder/backup_folder.h"
#include "moment_export.h"
#include "rollback.h"
#include "tools/cli/key.h"

/*  This state is shared with moment_import.c, which chooses and loads the moment. */
typedef struct {
    const options_t *options;
    backup_folder_t folder;
    uint64_t time_ms; /* the time of --at; UINT64_MAX: the newest moment (`--at end`) */
    backup_file_t *moment;
    key_selection_t selection;
    /* A row has the key's digest in the backup, and is `flagged` if the key may differ now. `pass`
     * is the last `run` that has taken the key. `contents` counts its values that have expired. */
    key_table_t keys;
    uint32_t run;
    bool lists;             /* The cluster is listed, because it may have keys that `keys` lacks. */
    uint64_t listed;        /* keys */
    uint64_t newest_hlc;    /* of the selected keys in the moment */
    rollback_t rollback;    /* With --output, it stays zeroed. */
    moment_export_t export; /* With --output, it is used instead of `rollback`. */
    json_t *report;
} moment_import_t;

/*  Connects the rollback. Writes from now on are newer than the restore. */
command_exit_t moment_restore_open (moment_import_t *self, cw_client_t *client);
/*  Flags the keys that differ in the cluster, and surveys them (newer_writes.h). */
command_exit_t moment_restore_compare (moment_import_t *self, cw_client_t *client);
/*  Restores the flagged keys, and prints the summary. */
command_exit_t moment_restore_run (moment_import_t *self, cw_client_t *client);

/*  Gives the moment's states of the flagged keys to the export if that is open, or else to the
 *  rollback. */
command_exit_t moment_restore_read (moment_import_t *self);

#endif
