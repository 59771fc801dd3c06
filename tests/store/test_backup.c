/*  test_backup.c - an online backup is complete, consistent, and recognised as a copy. */
#include "bdb_rig.h"

#include <pthread.h>
#include <stdatomic.h>
#include <sys/stat.h>

#include "messages/minmax.h"
#include "store/bdb/upkeep/backup.h"
#include "store/salvage/verify.h"

#define KEYS 3000 /* of 1 KB: more than Berkeley DB copies at once, and than its cache holds */

static void s_put (store_t *store, int number, int round)
{
    char text[16];
    uint8_t value[1000];
    memset (value, round, sizeof value);
    cr_assert_eq (
        store_put (store, STORE_DATA, bdb_rig_key (text, number), bytes_view (value, sizeof value)),
        STORE_OK);
}

static void s_write_all (store_t *store, int round)
{
    for (int i = 0; i < KEYS; i++) {
        s_put (store, i, round);
        if (i % 50 == 49)
            cr_assert_eq (store_commit (store), STORE_OK);
    }
}

typedef struct {
    store_t *store;
    char folder[2 * FOLDER_PATH_BYTES];
    status_t status;
    uint64_t bytes;
    atomic_bool done;
    char why[LIMIT_SENTENCE_BYTES];
} run_t;

static void *s_back_up (void *argument)
{
    run_t *run = argument;
    run->status = store_backup (run->store, run->folder, &run->bytes, run->why);
    atomic_store (&run->done, true);
    return NULL;
}

typedef struct {
    int count;
    int min;
    int max; /* rounds that were seen */
    int before;
} seen_t;

/*  Keys are written in order. So a snapshot has the first keys of one round, and the others of the
 *  previous round. */
static bool s_see (void *argument, bytes_t key, bytes_t value)
{
    seen_t *seen = argument;
    int round = value.data[0];
    (void) key;
    cr_assert_eq (value.size, 1000);
    cr_assert_arr_eq (value.data, value.data + 1, value.size - 1, "all bytes are the same");
    cr_assert (seen->count == 0 || round <= seen->before, "key %d is newer than the one before",
               seen->count);
    seen->before = round;
    seen->min = seen->count == 0 || round < seen->min ? round : seen->min;
    seen->max = MAX_OF (round, seen->max);
    seen->count++;
    return true;
}

CONCURRENT_TEST (backup, a_copy_under_writes_is_of_one_moment)
{
    char folder[FOLDER_PATH_BYTES], place[FOLDER_PATH_BYTES];
    folder_make (folder);
    folder_make (place);
    store_t *store = bdb_rig_open (folder);
    s_write_all (store, 1);
    int max = bdb_rig_cache_bytes == 1u << 20 ? 4 : 1; /* only that cache evicts during a copy */
    for (int copies = 0, round = 2; copies < max; copies++) {
        run_t run = {.store = store};
        snprintf (run.folder, sizeof run.folder, "%s/copy%d", place, copies);
        int first = round;
        pthread_t thread;
        cr_assert_eq (pthread_create (&thread, NULL, s_back_up, &run), 0);
        while (!atomic_load (&run.done) && round < 250)
            s_write_all (store, round++);
        pthread_join (thread, NULL);
        cr_assert_eq (run.status, STATUS_OK, "%s", run.why);
        cr_assert_gt (run.bytes, KEYS * 1000);
        uint64_t watermark = store_watermark (store);

        store_t *copy = bdb_rig_open (run.folder);
        cr_assert_leq (store_watermark (copy), watermark,
                       "a copy is not newer than what was copied");
        seen_t seen = {0};
        const bytes_t none = {0};
        cr_assert_eq (store_scan (copy, STORE_DATA, none, none, 0, s_see, &seen), STORE_OK, "%s",
                      store_error (copy));
        cr_assert_eq (seen.count, KEYS);
        cr_assert_geq (seen.min, first - 1, "what was there before it began");
        cr_assert_leq (seen.max - seen.min, 1);
        store_destroy (&copy);
    }
    store_destroy (&store);
    folder_remove (folder);
    folder_remove (place);
}

Test (backup, who_only_looks_at_it_makes_it_no_newer)
{
    char folder[FOLDER_PATH_BYTES], place[FOLDER_PATH_BYTES], copy[2 * FOLDER_PATH_BYTES];
    char why[LIMIT_SENTENCE_BYTES];
    uint64_t bytes;
    folder_make (folder);
    folder_make (place);
    snprintf (copy, sizeof copy, "%s/copy", place);
    store_t *store = bdb_rig_open (folder);
    cr_assert_eq (store_backup (store, copy, &bytes, why), STATUS_OK, "%s", why);
    for (int i = 0; i < 3; i++)
        cr_assert_eq (verify_folder (copy, NULL, why), 0, "%s", why);
    cr_assert_eq (store_put (store, STORE_DATA, bytes_text ("k"), bytes_text ("v")), STORE_OK);
    cr_assert_eq (store_commit (store), STORE_OK);
    cr_assert_eq (store_flush (store), STORE_OK);
    uint64_t watermark = store_watermark (store);
    store_destroy (&store);

    store = bdb_rig_open (copy);
    cr_assert_lt (store_watermark (store), watermark, "one write is enough");
    cr_assert_eq (backup_watermark (copy, false), 0, "a node lives in it now");
    store_destroy (&store);
    folder_remove (folder);
    folder_remove (place);
}

static void s_expect_refused (store_t *store, const char *folder, status_t status, const char *word)
{
    char why[LIMIT_SENTENCE_BYTES] = "";
    uint64_t bytes;
    cr_assert_eq (store_backup (store, folder, &bytes, why), status, "%s: %s", folder, why);
    cr_assert_not_null (strstr (why, word), "%s: %s", folder, why);
}

Test (backup, a_new_volume_counts_as_empty_also_after_a_failure)
{
    char folder[FOLDER_PATH_BYTES], volume[FOLDER_PATH_BYTES], lost[2 * FOLDER_PATH_BYTES];
    folder_make (folder);
    folder_make (volume);
    snprintf (lost, sizeof lost, "%s/lost+found", volume);
    store_t *store = bdb_rig_open (folder);
    folder_write (volume, "lost+found", "a file", 6);
    s_expect_refused (store, volume, STATUS_BAD_REQUEST, "not empty");
    cr_assert (unlink (lost) == 0 && mkdir (lost, 0) == 0);
    store_hurry (store);
    s_expect_refused (store, volume, STATUS_UNAVAILABLE, "stopping");
    store_destroy (&store);

    run_t run = {.store = bdb_rig_open (folder)};
    snprintf (run.folder, sizeof run.folder, "%s", volume);
    s_back_up (&run);
    cr_assert_eq (run.status, STATUS_OK, "%s", run.why);
    s_expect_refused (run.store, volume, STATUS_BAD_REQUEST, "not empty");
    store_destroy (&run.store);
    cr_assert_eq (rmdir (lost), 0, "it is still there");
    folder_remove (folder);
    folder_remove (volume);
}

Test (backup, what_does_not_fit_is_refused_and_leaves_nothing)
{
    char folder[FOLDER_PATH_BYTES], place[FOLDER_PATH_BYTES], path[2 * FOLDER_PATH_BYTES];
    folder_make (folder);
    folder_make (place);
    store_t *store = bdb_rig_open (folder);
    s_expect_refused (store, "copy", STATUS_BAD_REQUEST, "absolute path");
    snprintf (path, sizeof path, "%s/no/copy", place);
    s_expect_refused (store, path, STATUS_BAD_REQUEST, "its parent");
    snprintf (path, sizeof path, "%s/copy", folder);
    s_expect_refused (store, path, STATUS_BAD_REQUEST, "outside");
    cr_assert_eq (access (path, F_OK), -1);
    folder_write (place, "file", "mine", 4);
    s_expect_refused (store, place, STATUS_BAD_REQUEST, "not empty");
    cr_assert_eq (unlink ((snprintf (path, sizeof path, "%s/file", place), path)), 0);
    store_hurry (store);
    snprintf (path, sizeof path, "%s/copy", place);
    s_expect_refused (store, path, STATUS_UNAVAILABLE, "stopping");
    cr_assert_eq (access (path, F_OK), -1, "the partial copy was removed");
    cr_assert_str_eq (store_error (store), "", "and the store goes on");
    store_destroy (&store);
    store = memory_store_new (DURABILITY_BATCH);
    s_expect_refused (store, path, STATUS_BAD_REQUEST, "store/engine");
    store_destroy (&store);
    folder_remove (folder);
    folder_remove (place);
}
