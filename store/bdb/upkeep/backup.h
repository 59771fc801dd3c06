/*  backup.h - an online copy of a Berkeley DB environment.
 *
 *  The databases are copied first, page by page between writes, then the log up to its flushed end.
 *  No checkpoint may run meanwhile: recovery starts at the last one and brings each copied page up
 *  to date, as after a kill. The copy is an ordinary data folder.
 *
 *  A node detects an older copy of its folder by store_watermark, the end of the log. Opening a
 *  copy makes its log longer, so the file `copied` records where the log ended at the backup.
 */
#ifndef CARTWHEEL_BACKUP_H
#define CARTWHEEL_BACKUP_H

#include <db.h>

#include "store/store.h"

typedef struct {
    store_t *store; /* also in DB_ENV.app_private */
    DB_ENV *env;
    const char *folder;
    const char *const *databases; /* names of files */
    size_t count;
} backup_source_t;

/*  As store_backup. */
[[nodiscard]] status_t backup_make (const backup_source_t *source, const char *folder,
                                    uint64_t *bytes, char *why);

/*  The end of the log at the backup, in the form of store_watermark; 0 if the folder is no backup.
 *  `forget` removes that record, because a node starts to use the folder. */
uint64_t backup_watermark (const char *folder, bool forget);

#endif
