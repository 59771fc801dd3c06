/*  settings_check.c - see settings_check.h. */
#include "settings_check.h"

#include "store/bdb/errors/diagnosis.h"
#include "store/bdb/log/log_files.h"

typedef struct {
    uint32_t bit;
    const char *name;
} flag_t;

#define FLAG(name) {name, #name}

static const flag_t s_unsafe_flags[] = {
    FLAG (DB_NOLOCKING),        /* no mutexes at all */
    FLAG (DB_NOPANIC),          /* writes go on after damage */
    FLAG (DB_NOFLUSH),          /* a close leaves the log in memory */
    FLAG (DB_MULTIVERSION),     /* pages have copies, which only the lock subsystem orders */
    FLAG (DB_TXN_NOSYNC),       /* a new database is not durable before the control file */
    FLAG (DB_TXN_WRITE_NOSYNC), /* likewise */
};

static const flag_t s_unsafe_log_flags[] = {
    FLAG (DB_LOG_IN_MEMORY),   /* no flush reaches the disk */
    FLAG (DB_LOG_AUTO_REMOVE), /* logs go before the control file knows, also during a backup */
};

static int s_refuse (const DB_ENV *env, const char *setting)
{
    env->errx (env, "%s", setting);
    return DIAGNOSIS_SETTING;
}

int settings_check_log (DB_ENV *env)
{
    uint32_t flags = 0, log_bytes = 0;
    const char *log_folder = NULL, **data_folders = NULL;
    for (size_t i = 0; i < sizeof s_unsafe_flags / sizeof *s_unsafe_flags; i++)
        if (env->get_flags (env, &flags) || flags & s_unsafe_flags[i].bit)
            return s_refuse (env, s_unsafe_flags[i].name);
    for (size_t i = 0; i < sizeof s_unsafe_log_flags / sizeof *s_unsafe_log_flags; i++) {
        int on = 0;
        if (env->log_get_config (env, s_unsafe_log_flags[i].bit, &on) || on)
            return s_refuse (env, s_unsafe_log_flags[i].name);
    }
    if (env->get_lg_dir (env, &log_folder) || log_folder)
        return s_refuse (env, "set_lg_dir");
    if (env->get_data_dirs (env, &data_folders) || (data_folders && *data_folders))
        return s_refuse (env, "set_data_dir");
    if (env->get_lg_max (env, &log_bytes) || log_bytes != LOG_FILES_BYTES)
        return s_refuse (env, "set_lg_max");
    return 0;
}

int settings_check_environment (DB_ENV *env, uint32_t open_flags)
{
    uint32_t flags = 0, bucket_mutexes = 0;
    if (env->get_open_flags (env, &flags) || flags != open_flags)
        return s_refuse (env, "set_open_flags");
    if (env->get_mp_mtxcount (env, &bucket_mutexes) || bucket_mutexes == 0)
        return s_refuse (env, "the cache's hash table has no mutexes: set_mp_mtxcount");
    return settings_check_log (env);
}

int settings_check_database (DB *db)
{
    uint32_t flags = 0;
    if (db->get_flags (db, &flags) || flags != DB_CHKSUM)
        return s_refuse (db->get_env (db), "a database must have DB_CHKSUM, and no other flag");
    if (!db->get_transactional (db))
        return s_refuse (db->get_env (db), "a database has no transactions");
    return 0;
}
