/*  test_settings_check.c - a store with an unsafe setting is refused, and stays whole. */
#include "bdb_rig.h"

#include "store/bdb/errors/diagnosis.h"
#include "store/bdb/settings_check.h"

static void s_configure (const char *folder, const char *line)
{
    folder_write (folder, "DB_CONFIG", (const uint8_t *) line, strlen (line));
}

Test (settings_check, an_unsafe_setting_is_refused_by_its_name)
{
    static const struct {
        const char *line;
        const char *name;
    } cases[] = {
        {"mutex_set_init 1024\n", "set_mp_mtxcount"},
        {"set_flags DB_NOLOCKING\n", "DB_NOLOCKING"},
        {"set_flags DB_NOPANIC\n", "DB_NOPANIC"},
        {"set_flags DB_MULTIVERSION\n", "DB_MULTIVERSION"},
        {"set_flags DB_TXN_NOSYNC\n", "DB_TXN_NOSYNC"},
        {"set_flags DB_TXN_WRITE_NOSYNC\n", "DB_TXN_WRITE_NOSYNC"},
        {"log_set_config DB_LOG_IN_MEMORY\nset_lg_bsize 40000000\n", "DB_LOG_IN_MEMORY"},
        {"log_set_config DB_LOG_AUTO_REMOVE\n", "DB_LOG_AUTO_REMOVE"},
        {"set_lg_dir .\n", "set_lg_dir"},
        {"set_data_dir elsewhere\n", "set_data_dir"},
        {"set_lg_max 2000000\n", "set_lg_max"},
        {"set_open_flags DB_THREAD off\n", "set_open_flags"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char folder[FOLDER_PATH_BYTES];
        bdb_rig_make_killed (folder);
        s_configure (folder, cases[i].line);
        store_options_t options = {.folder = folder, .cache_bytes = 1u << 20};
        cr_assert_null (bdb_open (&options, bdb_rig_why), "%s", cases[i].line);
        cr_assert (!options.damaged && strstr (bdb_rig_why, "DB_CONFIG") &&
                       strstr (bdb_rig_why, cases[i].name),
                   "%s: %s", cases[i].name, bdb_rig_why);
        s_configure (folder, "set_cachesize 0 2000000 1\n"); /* a harmless one */
        store_t *store = bdb_rig_open (folder);
        cr_assert (bdb_rig_readable (store, cases[i].name));
        store_destroy (&store);
        folder_remove (folder);
    }
}

Test (settings_check, a_database_needs_checksums_and_transactions)
{
    for (int checksums = 0; checksums < 2; checksums++) {
        DB *db;
        cr_assert_eq (db_create (&db, NULL, 0), 0);
        db->set_errcall (db, diagnosis_ignore);
        cr_assert_eq (db->set_flags (db, checksums ? DB_CHKSUM : 0), 0);
        cr_assert_eq (db->open (db, NULL, NULL, NULL, DB_BTREE, DB_CREATE, 0), 0);
        cr_assert_eq (settings_check_database (db), DIAGNOSIS_SETTING);
        db->close (db, 0);
    }
}
