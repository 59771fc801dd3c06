/*  environment.c - see environment.h. */
#include "environment.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "steady_clock.h"
#include "log_files.h"

#define LOG_BUFFER_BYTES (256u * 1024)
#define FILE_MODE 0640

const char *const environment_files[STORE_DATABASES] = {
    [STORE_DATA] = "data.db",
    [STORE_HINTS] = "hints.db",
    [STORE_SLOTS] = "slots.db",
    [STORE_MEMBERS] = "members.db",
};

const char *bdb_file_name (store_database_t database)
{
    return environment_files[database];
}

/*  Drops the progress messages of recovery. */
static void s_ignore_message (const DB_ENV *env, const char *sentence)
{
    (void) env;
    (void) sentence;
}

static int s_set (DB_ENV *env)
{
    env->set_msgcall (env, s_ignore_message);
    int error = env->set_lg_bsize (env, LOG_BUFFER_BYTES);
    return error ? error : env->set_lg_max (env, LOG_FILES_BYTES);
}

/*  Truncates the log file at the end of the log. After a power cut, valid old records can follow a
 *  hole there. If a new record ended exactly where an old one begins, the next recovery would
 *  replay the old one. */
static int s_log_trim (DB_ENV *env, const char *folder)
{
    DB_LOG_STAT *log;
    int error = env->log_flush (env, NULL);
    if (!error)
        error = env->log_stat (env, &log, 0);
    if (error)
        return error;
    char path[PATH_MAX];
    snprintf (path, sizeof path, "%s/log.%010u", folder, log->st_cur_file);
    off_t end = (off_t) log->st_cur_offset;
    free (log);
    struct stat status;
    if (stat (path, &status))
        return errno == ENOENT ? 0 : errno;
    if (status.st_size <= end)
        return 0;
    return truncate (path, end) ? errno : 0;
}

int environment_open (DB_ENV *env, store_options_t *options)
{
    int error = s_set (env);
    if (error)
        return error;
    uint64_t start_us = steady_clock_us ();
    error = env->open (env, options->folder,
                       DB_CREATE | DB_RECOVER | DB_PRIVATE | DB_THREAD | DB_INIT_TXN | DB_INIT_LOG |
                           DB_INIT_MPOOL,
                       FILE_MODE);
    options->recovery_us = steady_clock_us () - start_us;
    return error ? error : s_log_trim (env, options->folder);
}

int environment_open_database (DB_ENV *env, DB **databases, store_database_t database,
                               uint32_t page_bytes)
{
    int error = db_create (&databases[database], env, 0);
    if (error)
        return error;
    DB *db = databases[database];
    error = db->set_flags (db, DB_CHKSUM);
    if (!error && page_bytes > 0)
        error = db->set_pagesize (db, page_bytes);
    if (!error)
        error = db->open (db, NULL, environment_files[database], NULL, DB_BTREE,
                          DB_AUTO_COMMIT | DB_CREATE | DB_THREAD, FILE_MODE);
    return error;
}

/*  The flag is in db.h, but not in the manual. */
int environment_reopen_database (DB_ENV *env, DB **databases, store_database_t database)
{
    DB *old = databases[database];
    databases[database] = NULL;
    old->flags |= DB_AM_DISCARD;
    int error = old->close (old, DB_NOSYNC);
    return error ? error : environment_open_database (env, databases, database, 0);
}

void environment_close (DB_ENV *env, DB **databases, bool failed)
{
    /* After damage the process may open another store. Without this flag the cache would leak. */
    if (env && failed)
        env->set_flags (env, DB_NOPANIC, 1);
    for (int i = 0; i < STORE_DATABASES; i++)
        if (databases[i])
            databases[i]->close (databases[i], DB_NOSYNC);
    if (env)
        env->close (env, 0);
}
