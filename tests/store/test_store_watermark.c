/*  test_store_watermark.c - no crash lowers store_watermark, and an older copy of a folder has a
 *  lower one. */
#include "bdb_rig.h"

#include <dirent.h>
#include <signal.h>
#include <sys/wait.h>

static store_t *s_open (const char *folder, durability_t durability)
{
    store_options_t options = {
        .folder = folder, .durability = durability, .cache_bytes = 1u << 20, .page_bytes = 4096};
    store_t *store = bdb_open (&options, bdb_rig_why);
    cr_assert_not_null (store, "%s", bdb_rig_why);
    return store;
}

static void s_write (store_t *store, int number)
{
    char text[16];
    uint8_t data[6000];
    bytes_t key = bdb_rig_key (text, number);
    cr_assert_eq (store_put (store, STORE_DATA, key, bdb_rig_value (data, number)), STORE_OK);
    cr_assert_eq (store_commit (store), STORE_OK);
}

/*  All files of one folder are those of the other. */
static void s_copy (const char *from, const char *to)
{
    DIR *list = opendir (from);
    cr_assert_not_null (list);
    for (struct dirent *entry = readdir (list); entry != NULL; entry = readdir (list)) {
        size_t size;
        if (entry->d_name[0] == '.')
            continue;
        uint8_t *data = folder_read (from, entry->d_name, &size);
        folder_write (to, entry->d_name, data, size);
        free (data);
    }
    closedir (list);
}

Test (store_watermark, a_folder_that_is_put_back_has_a_lower_one)
{
    for (int durability = DURABILITY_BATCH; durability <= DURABILITY_NONE; durability++) {
        char folder[FOLDER_PATH_BYTES], copy[FOLDER_PATH_BYTES];
        folder_make (folder);
        folder_make (copy);
        store_t *store = s_open (folder, (durability_t) durability);
        bdb_rig_fill (store);
        uint64_t told = store_watermark (store);
        s_copy (folder, copy); /* while it is open */
        s_write (store, 1);
        cr_assert_eq (store_flush (store), STORE_OK);
        uint64_t later = store_watermark (store);
        cr_assert_gt (later, told);
        store_destroy (&store);
        folder_remove (folder);

        store = s_open (copy, (durability_t) durability);
        cr_assert_geq (store_watermark (store), told);
        cr_assert_lt (store_watermark (store), later, "one write is enough, and recovery is none");
        store_destroy (&store);
        folder_remove (copy);
    }
}

/*  A process that writes, says how far it is, writes on and is killed. Returns what it said. */
static uint64_t s_live (const char *folder, durability_t durability, int writes)
{
    int way[2];
    cr_assert_eq (pipe (way), 0);
    pid_t child = fork ();
    if (child == 0) {
        store_t *store = s_open (folder, durability);
        bool done;
        for (int i = 0; i < writes; i++)
            s_write (store, i);
        if (writes % 3 == 0 ? store_checkpoint (store, true, &done) : store_flush (store))
            _exit (1);
        uint64_t watermark = store_watermark (store);
        if (write (way[1], &watermark, sizeof watermark) != sizeof watermark)
            _exit (1);
        for (int i = 0; i < 30; i++)
            s_write (store, i);
        raise (SIGKILL);
    }
    uint64_t watermark = 0;
    int status;
    cr_assert_eq (read (way[0], &watermark, sizeof watermark), sizeof watermark);
    cr_assert_eq (waitpid (child, &status, 0), child);
    cr_assert (WIFSIGNALED (status));
    close (way[0]);
    close (way[1]);
    return watermark;
}

Test (store_watermark, what_was_reported_is_there_after_a_kill)
{
    for (int durability = DURABILITY_BATCH; durability <= DURABILITY_NONE; durability++) {
        char folder[FOLDER_PATH_BYTES];
        uint64_t told = 0;
        folder_make (folder);
        for (int writes = 0; writes < 12; writes++) {
            uint64_t watermark = s_live (folder, (durability_t) durability, writes);
            cr_assert_gt (watermark, told, "%d writes", writes);
            told = watermark;
            store_t *store = s_open (folder, (durability_t) durability);
            cr_assert_geq (store_watermark (store), told, "%d writes", writes);
            store_destroy (&store);
        }
        folder_remove (folder);
    }
}
