/*  test_repack.c - compactions, by a copy and in place, against a model; and the room that deletes
 *  make in the files. */
#include <criterion/criterion.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <sys/stat.h>

#include "bdb_rig.h"
#include "store/bdb/upkeep/repack.h"

#define KEYS 3000u
constexpr uint64_t VALUE_BYTES_MAX = 20'000;
constexpr uint64_t NO_ROOM_BYTES = UINT64_C (1) << 62; /* of records: no disk has room for a copy */
#define SEEDS 4u
#define SHOWN_KEYS 5u /* of the wrong ones */

typedef struct {
    char folder[FOLDER_PATH_BYTES];
    store_t *store;
    store_database_t database;
    bool restored; /* the folder is a backup */
    uint64_t seed;
    uint64_t dice;
    uint64_t versions[KEYS]; /* the model; 0: absent */
} rig_t;

static uint64_t s_roll (rig_t *rig)
{
    rig->dice = rig->dice * 6364136223846793005u + 1442695040888963407u;
    return rig->dice >> 33;
}

/*  Some keys are so long that they overflow, and some sort behind the cells. */
static bytes_t s_key (uint8_t *data, unsigned i)
{
    size_t size = i % 97 == 0 ? 1030 : 12;
    memset (data, 0xff, size);
    bytes_write_number (data + (i % 101 == 0 ? 3 : 0), i * UINT64_C (2654435761) % 0xff000000u, 4);
    return bytes_view (data, size);
}

/*  Small values, values in one or two cells, and values on overflow pages. */
static bytes_t s_value (uint8_t *data, uint64_t version)
{
    static const size_t sizes[] = {100, 300, 1000, 2000, 2000, VALUE_BYTES_MAX};
    size_t size = version / 6 % sizes[version % 6];
    for (size_t i = 0; i < size; i++)
        data[i] = (uint8_t) (version >> i % 23);
    return bytes_view (data, size);
}

static void s_set (rig_t *rig, unsigned i, uint64_t version)
{
    uint8_t key[1030], value[VALUE_BYTES_MAX];
    rig->versions[i] = version;
    int rc = version
                 ? store_put (rig->store, rig->database, s_key (key, i), s_value (value, version))
                 : store_delete (rig->store, rig->database, s_key (key, i));
    cr_assert_eq (rc, STORE_OK, "%s", store_error (rig->store));
}

static bool s_count (void *argument, bytes_t key, bytes_t value)
{
    (void) key;
    (void) value;
    ++*(unsigned *) argument;
    return true;
}

/*  Compares the store with the model, and returns the bytes of its keys and values. */
static uint64_t s_check (rig_t *rig)
{
    unsigned present = 0, scanned = 0, wrong = 0;
    uint64_t bytes = 0;
    for (unsigned i = 0; i < KEYS; i++) {
        uint8_t key[1030], value[VALUE_BYTES_MAX];
        bytes_t found;
        int rc = store_get (rig->store, rig->database, s_key (key, i), &found);
        bytes_t wanted = s_value (value, rig->versions[i]);
        bool right =
            rc == (rig->versions[i] ? STORE_OK : STORE_ABSENT) && bytes_equal (found, wanted);
        if (!right && wrong++ < SHOWN_KEYS)
            fprintf (stderr, "key %u: result %d, %zu bytes of %zu\n", i, rc, found.size,
                     wanted.size);
        present += rc == STORE_OK;
        bytes += rc == STORE_OK ? s_key (key, i).size + found.size : 0;
    }
    bytes_t all = {0};
    cr_assert_eq (store_scan (rig->store, rig->database, all, all, 0, s_count, &scanned), STORE_OK);
    cr_assert_eq (wrong, 0, "seed %u: %u wrong keys in the %s. %s", (unsigned) rig->seed, wrong,
                  rig->restored ? "backup" : "store", store_error (rig->store));
    cr_assert_eq (scanned, present);
    return bytes;
}

/*  A store in which a tenth of the keys is left, all over the file. */
static void s_open (rig_t *rig, uint64_t seed)
{
    *rig = (rig_t){.seed = seed, .dice = seed, .database = seed % 2 ? STORE_HINTS : STORE_DATA};
    folder_make (rig->folder);
    rig->store = bdb_rig_open (rig->folder);
    for (unsigned i = 0; i < KEYS; i++)
        s_set (rig, i, 1 + s_roll (rig));
    for (unsigned i = 0; i < KEYS - 1; i++)
        if (s_roll (rig) % 10 != 0)
            s_set (rig, i, 0);
    cr_assert_eq (store_commit (rig->store), STORE_OK);
}

static off_t s_file_bytes (const rig_t *rig, const char *name)
{
    char path[FOLDER_PATH_BYTES + 32];
    struct stat status;
    snprintf (path, sizeof path, "%s/%s", rig->folder, name);
    return stat (path, &status) == 0 ? status.st_size : -1;
}

static void s_close (rig_t *rig)
{
    cr_assert_eq (store_commit (rig->store), STORE_OK);
    store_destroy (&rig->store);
    cr_assert_eq (s_file_bytes (rig, REPACK_FILE), -1);
    rig->store = bdb_rig_open (rig->folder);
    s_check (rig);
    store_destroy (&rig->store);
    folder_remove (rig->folder);
}

static void s_slice (rig_t *rig, store_compaction_t *job)
{
    cr_assert_eq (bdb_rig_compact (rig->store, job), STORE_OK, "%s", store_error (rig->store));
}

/*  A whole compaction, with writes, commits and checkpoints between its slices. */
static store_compaction_t s_compact (rig_t *rig, uint64_t live_bytes)
{
    store_compaction_t job = {.database = rig->database, .live_bytes = live_bytes};
    for (s_slice (rig, &job); !job.ended; s_slice (rig, &job)) {
        bool done;
        for (uint64_t count = s_roll (rig) % 30; count > 0; count--) {
            unsigned i = (unsigned) (s_roll (rig) % KEYS);
            while (count % 2 && i < KEYS - 1 && !rig->versions[i])
                i++;
            s_set (rig, i, s_roll (rig) % 2 ? 0 : 1 + s_roll (rig));
        }
        if (s_roll (rig) % 2)
            cr_assert_eq (store_commit (rig->store), STORE_OK);
        if (s_roll (rig) % 8 == 0)
            cr_assert_eq (store_checkpoint (rig->store, true, &done), STORE_OK);
    }
    return job;
}

static void s_shrinks (bool in_place, uint64_t percent)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        static rig_t rig;
        s_open (&rig, seed);
        uint64_t before = store_size (rig.store, rig.database), live = s_check (&rig);
        store_compaction_t job = s_compact (&rig, in_place ? NO_ROOM_BYTES : live);
        cr_assert_eq (job.status, STATUS_OK, "%s", job.why);
        cr_assert_gt (job.done_bytes, live / 2);
        uint64_t after = store_size (rig.store, rig.database);
        cr_assert_lt (after, before / 3, "seed %u", (unsigned) seed);
        cr_assert_lt (after, s_check (&rig) * percent / 100, "seed %u", (unsigned) seed);
        cr_assert_leq (s_file_bytes (&rig, seed % 2 ? "hints.db" : "data.db"), (off_t) after);
        s_compact (&rig, live);
        s_check (&rig);
        s_close (&rig);
    }
}

Test (repack, a_copy_keeps_every_write_and_shrinks_the_file)
{
    s_shrinks (false, 200);
}

/*  Berkeley DB counts a closed file for as long as one of its pages is cached. */
Test (repack, the_pages_of_the_old_file_leave_the_cache)
{
    static rig_t rig;
    s_open (&rig, 2);
    store_destroy (&rig.store);
    store_options_t options = {.folder = rig.folder, .cache_bytes = 64u << 20};
    rig.store = bdb_open (&options, bdb_rig_why);
    cr_assert_not_null (rig.store, "%s", bdb_rig_why);
    for (unsigned i = 0; i < KEYS; i++)
        s_set (&rig, i, 1 + s_roll (&rig));
    for (unsigned i = 0; i < KEYS; i++)
        s_set (&rig, i, 0);
    uint64_t before = store_cache (rig.store).used_bytes;
    cr_assert_eq (s_compact (&rig, 0).status, STATUS_OK);
    cr_assert_lt (store_cache (rig.store).used_bytes, before / 4);
    s_close (&rig);
}

/*  Berkeley DB frees a discarded file without cached pages, even if another handle has it open. */
Test (repack, other_writes_may_evict_all_pages_of_the_old_file)
{
    static rig_t rig;
    s_open (&rig, 1);
    store_compaction_t job = {.database = rig.database};
    for (s_slice (&rig, &job); !job.ended; s_slice (&rig, &job))
        for (int i = 0; i < BDB_RIG_RECORDS; i++) {
            char text[16];
            static const uint8_t value[VALUE_BYTES_MAX];
            bytes_t key = bdb_rig_key (text, i), found;
            if (store_get (rig.store, STORE_DATA, key, &found) == STORE_ABSENT)
                cr_assert_eq (
                    store_put (rig.store, STORE_DATA, key, bytes_view (value, sizeof value)),
                    STORE_OK);
        }
    cr_assert_eq (job.status, STATUS_OK, "%s", job.why);
    s_close (&rig);
}

Test (repack, without_room_the_file_shrinks_in_place)
{
    s_shrinks (true, 250);
}

Test (repack, a_close_removes_an_unfinished_copy)
{
    static rig_t rig;
    s_open (&rig, 2);
    store_compaction_t job = {.database = rig.database};
    s_slice (&rig, &job);
    cr_assert_gt (s_file_bytes (&rig, REPACK_FILE), 0);
    s_close (&rig);
}

Test (repack, a_copy_that_cannot_be_written_leaves_the_store_whole)
{
    static rig_t rig;
    char path[FOLDER_PATH_BYTES + 32];
    s_open (&rig, 2);
    snprintf (path, sizeof path, "%s/" REPACK_FILE, rig.folder);
    cr_assert_eq (mkdir (path, 0700), 0);
    store_compaction_t job = s_compact (&rig, 0);
    cr_assert_eq (job.status, STATUS_INTERNAL);
    cr_assert_not_null (strstr (job.why, "Is a directory; the data is unchanged"), "%s", job.why);
    cr_assert_eq (rmdir (path), 0);
    s_close (&rig);
}

typedef struct {
    store_t *store;
    char folder[FOLDER_PATH_BYTES];
    status_t status;
    atomic_bool ended;
} backup_t;

static void *s_back_up (void *argument)
{
    backup_t *backup = argument;
    char why[LIMIT_SENTENCE_BYTES];
    uint64_t bytes;
    backup->status = store_backup (backup->store, backup->folder, &bytes, why);
    backup->ended = true;
    return NULL;
}

/* tier: release, only: *_cache */
CONCURRENT_TEST (repack, a_backup_beside_compactions_is_whole)
{
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        static rig_t rig;
        pthread_t thread;
        s_open (&rig, seed);
        backup_t backup = {.store = rig.store};
        folder_make (backup.folder);
        cr_assert_eq (pthread_create (&thread, NULL, s_back_up, &backup), 0);
        do {
            store_compaction_t job = {.database = rig.database,
                                      .live_bytes = seed > SEEDS / 2 ? NO_ROOM_BYTES : 0};
            while (!job.ended && bdb_rig_compact (rig.store, &job) == STORE_OK)
                sched_yield ();
            cr_assert (job.ended, "%s", store_error (rig.store));
        } while (!backup.ended);
        pthread_join (thread, NULL);
        cr_assert_eq (backup.status, STATUS_OK);
        s_close (&rig);
        memcpy (rig.folder, backup.folder, sizeof rig.folder);
        rig.restored = true;
        rig.store = bdb_rig_open (rig.folder);
        s_close (&rig);
    }
}

Test (repack, freed_pages_are_spare_until_they_are_used)
{
    static rig_t rig;
    rig = (rig_t){.database = STORE_DATA};
    folder_make (rig.folder);
    rig.store = bdb_rig_open (rig.folder);
    const uint64_t large = 6 * 19000 + 5;
    for (unsigned i = 1; i < 90; i++)
        s_set (&rig, i, large);
    cr_assert_eq (store_spare (rig.store), 0);
    for (unsigned i = 1; i <= 20; i++)
        s_set (&rig, i, 0);
    cr_assert_geq (store_spare (rig.store), 20 * 19000);
    for (unsigned i = 1; i <= 20; i++)
        s_set (&rig, i, large);
    cr_assert_eq (store_spare (rig.store), 0);
    s_close (&rig);
}
