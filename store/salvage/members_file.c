/*  members_file.c - see members_file.h. The file is opened alone: its environment may be
 *  damaged. */
#include "members_file.h"

#include <db.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "store/bdb/errors/diagnosis.h"
#include "store/bdb/recovery/recovery_check.h"
#include "store/bdb/io/vfs.h"

static void s_walk (DB *db, store_visit_fn *visit, void *argument)
{
    DBC *cursor;
    DBT key, value;
    if (db->cursor (db, NULL, &cursor, 0) != 0)
        return;
    memset (&key, 0, sizeof key);
    memset (&value, 0, sizeof value);
    while (cursor->get (cursor, &key, &value, DB_NEXT) == 0)
        if (!visit (argument, bytes_view (key.data, key.size), bytes_view (value.data, value.size)))
            break;
    cursor->close (cursor);
}

void members_file_scan (const char *folder, store_visit_fn *visit, void *argument)
{
    char path[PATH_MAX], db_message[LIMIT_SENTENCE_BYTES];
    DB *db;
    if (snprintf (path, sizeof path, "%s/members.db", folder) >= (int) sizeof path ||
        access (path, R_OK) != 0 || recovery_check_meta (folder, "members.db", db_message) != 0 ||
        db_create (&db, NULL, 0) != 0)
        return;
    vfs_install (false, false);
    db->set_errcall (db, diagnosis_ignore); /* the open has reported the damage */
    if (db->open (db, NULL, path, NULL, DB_BTREE, DB_RDONLY, 0) == 0)
        s_walk (db, visit, argument);
    db->close (db, 0);
}
