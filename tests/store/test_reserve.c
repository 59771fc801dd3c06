/*  test_reserve.c - the log and the dirty pages stay within their bounds, whatever the cache. */
#include "bdb_rig.h"
#include "kernel.h"
#include "visit.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "messages/minmax.h"
#include "store/bdb/upkeep/reserve.h"

constexpr uint64_t MB = 1 << 20;
constexpr uint64_t CHECKPOINT_BYTES = 4 * MB;
constexpr uint64_t VALUE_BYTES = MB / 4;

static store_t *s_store;
static size_t s_number;

static void s_put (void)
{
    static uint8_t value[VALUE_BYTES];
    char text[16];
    bytes_t key = bdb_rig_key (text, (int) s_number++);
    cr_assert_eq (store_put (s_store, STORE_DATA, key, bytes_view (value, sizeof value)), STORE_OK);
    cr_assert_eq (store_commit (s_store), STORE_OK);
}

/*  The checkpoint calls this between two slices. It simulates writes of 64 pages. */
static int s_sync_file_range (int file, off_t offset, off_t size, unsigned flags)
{
    if (s_store && offset == 0)
        s_put ();
    return (int) syscall (SYS_sync_file_range, file, offset, size, flags);
}

static void s_open (char *folder)
{
    kernel.sync_file_range = s_sync_file_range;
    folder_make (folder);
    store_options_t options = {.folder = folder,
                               .durability = DURABILITY_BATCH,
                               .cache_bytes = 128 * MB,
                               .page_bytes = 4096,
                               .checkpoint_bytes = CHECKPOINT_BYTES};
    s_store = bdb_open (&options, bdb_rig_why);
    cr_assert_not_null (s_store, "%s", bdb_rig_why);
}

static void s_close (const char *folder)
{
    store_t *store = s_store;
    s_store = NULL;
    store_destroy (&store);
    folder_remove (folder);
}

Test (reserve, a_checkpoint_ends_although_more_is_written_than_it_writes, .timeout = 60)
{
    char folder[FOLDER_PATH_BYTES];
    bool done;
    s_open (folder);
    while (s_number < 4 * CHECKPOINT_BYTES / VALUE_BYTES)
        s_put ();
    size_t before = s_number;
    cr_assert_eq (store_checkpoint (s_store, false, &done), STORE_OK);
    cr_assert (done);
    cr_assert_gt (s_number, before);
    cr_assert_leq ((s_number - before) * VALUE_BYTES, 3 * CHECKPOINT_BYTES);
    s_close (folder);
}

Test (reserve, what_waits_for_a_checkpoint_must_find_room, .timeout = 60)
{
    char folder[FOLDER_PATH_BYTES];
    bool done;
    s_open (folder);
    uint64_t min = store_reserve (s_store);
    cr_assert_eq (min, LIMIT_DISK_RESERVE_BYTES);
    for (int i = 0; i < 12; i++)
        s_put ();
    cr_assert_geq (store_reserve (s_store), min + 12 * VALUE_BYTES);
    cr_assert_eq (store_checkpoint (s_store, true, &done), STORE_OK);
    size_t during = s_number - 12;
    cr_assert_leq (store_reserve (s_store), min + during * 6 * VALUE_BYTES);
    s_close (folder);
}

Test (reserve, little_waits_where_little_is_free)
{
    for (uint64_t cache = MB; cache <= 1024 * 1024 * MB; cache *= 2)
        for (uint64_t room = 10 * MB; room <= 1024 * 1024 * MB; room *= 2) {
            uint64_t free_bytes = LIMIT_DISK_RESERVE_BYTES + room;
            uint64_t logged = reserve_log_bytes (48 * MB, free_bytes);
            cr_assert_geq (logged, MB);
            cr_assert_leq (logged, 48 * MB);
            cr_assert_leq (reserve_bytes (logged, UINT32_MAX, cache), free_bytes,
                           "writes would be refused");
            cr_assert_leq (reserve_bytes (UINT32_MAX, UINT32_MAX, cache),
                           LIMIT_DISK_RESERVE_BYTES + cache + cache / 4, "no more than the cache");
        }
}

Test (reserve, a_large_cache_needs_more_only_for_what_the_files_have_grown)
{
    const uint64_t large = 8192 * MB;
    cr_assert_eq (reserve_bytes (48 * MB, 50 * MB, large),
                  reserve_bytes (48 * MB, 50 * MB, 64 * MB));
    cr_assert_geq (reserve_bytes (48 * MB, 150 * MB, large), LIMIT_DISK_RESERVE_BYTES + 150 * MB);
    cr_assert_geq (reserve_bytes (300 * MB, 0, large), LIMIT_DISK_RESERVE_BYTES + 300 * MB);
}

/* ---- a disk that fills ---- */

constexpr uint64_t DISK_BYTES = 110 * MB;
#define LOG_COPIES 3u /* of actors/replica/disk_space.c */

/*  Mounts a small file system that goes with this process. False where that is not allowed. */
static bool s_mount_small (const char *folder)
{
    return unshare (CLONE_NEWNS) == 0 &&
           mount ("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 &&
           mount ("none", folder, "tmpfs", 0, "size=110m") == 0;
}

static uint64_t s_free (const char *folder)
{
    struct statvfs disk;
    cr_assert_eq (statvfs (folder, &disk), 0);
    return (uint64_t) disk.f_bavail * disk.f_frsize;
}

/*  Puts keys in random order while there is room, and checks the disk after each MB. Returns the
 *  bytes put. */
static uint64_t s_fill (store_t *store, const char *folder, size_t size, uint64_t *number)
{
    uint8_t *value = calloc (1, size);
    uint64_t first = store_written (store), looked = first, room = s_free (folder);
    while (room >= store_reserve (store) + (store_written (store) - looked) * LOG_COPIES) {
        uint64_t key = ++*number * 0x9e3779b97f4a7c15u;
        cr_assert_eq (
            store_put (store, STORE_DATA, bytes_view (&key, sizeof key), bytes_view (value, size)),
            STORE_OK, "%s", store_error (store));
        cr_assert_eq (store_commit (store), STORE_OK, "%s", store_error (store));
        if (store_written (store) - looked > MB) {
            cr_assert_eq (store_flush (store), STORE_OK, "%s", store_error (store));
            looked = store_written (store);
            room = s_free (folder);
        }
    }
    free (value);
    return store_written (store) - first;
}

/* tier: release */
Test (reserve, a_disk_is_filled_and_the_store_goes_on, .timeout = 120)
{
    static const size_t sizes[] = {100, 1030, 4100, 4 * MB}; /* 1030: has a page of its own */
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        char folder[FOLDER_PATH_BYTES];
        folder_make (folder);
        if (!s_mount_small (folder)) {
            folder_remove (folder);
            cr_skip_test ("no right to mount a file system");
        }
        store_options_t options = {
            .folder = folder, .cache_bytes = 1024 * MB, .page_bytes = 4096}; /* all of it */
        store_t *store = bdb_open (&options, bdb_rig_why);
        cr_assert_not_null (store, "%s", bdb_rig_why);
        uint64_t number = 0, put = 0, min = DISK_BYTES;
        for (uint64_t more = 1; more > 0;) {
            bool done;
            more = s_fill (store, folder, sizes[i], &number);
            put += more;
            cr_assert_eq (store_checkpoint (store, true, &done), STORE_OK, "%zu: %s", sizes[i],
                          store_error (store));
            min = MIN_OF (s_free (folder), min);
        }
        printf ("values of %zu: %llu MB were put, %llu MB free at least\n", sizes[i],
                (unsigned long long) (put / MB), (unsigned long long) (min / MB));
        cr_assert_gt (min, LIMIT_DISK_RESERVE_BYTES / 4);
        cr_assert_gt (put, 4 * MB);
        store_destroy (&store);
        cr_assert_eq (umount (folder), 0);
        folder_remove (folder);
    }
}

/* ---- a disk that is full ---- */

#define VISITED_KEYS (5 * VISIT_SIZES_COUNT)

/*  The keys take turns, and each of them goes through its visits. */
static bytes_t s_visited (uint8_t *data, uint64_t number)
{
    uint64_t steps = number / VISITED_KEYS + number % VISITED_KEYS / VISIT_SIZES_COUNT;
    return visit_record (data, VISIT_SIZES[number % VISIT_SIZES_COUNT], steps / VISIT_STEPS,
                         (visit_step_t) (steps % VISIT_STEPS));
}

static bool s_visit (store_t *store, uint64_t number)
{
    static uint8_t data[VISIT_MAX_BYTES];
    char text[16];
    bytes_t key = bdb_rig_key (text, (int) (number % VISITED_KEYS));
    return store_put (store, STORE_DATA, key, s_visited (data, number)) == STORE_OK &&
           store_commit (store) == STORE_OK && store_flush (store) == STORE_OK;
}

/*  Returns true if each key has its last record of those before `end`. */
static bool s_has_visits (store_t *store, uint64_t end)
{
    static uint8_t data[VISIT_MAX_BYTES];
    for (uint64_t number = end - VISITED_KEYS; number < end; number++) {
        char text[16];
        bytes_t key = bdb_rig_key (text, (int) (number % VISITED_KEYS)), value;
        if (store_get (store, STORE_DATA, key, &value) != STORE_OK ||
            !bytes_equal (value, s_visited (data, number)))
            return false;
    }
    return true;
}

/*  Another program takes the reserve. The write that fails may have reached the disk. */
Test (reserve, large_records_outlast_a_full_disk, .timeout = 120)
{
    char folder[FOLDER_PATH_BYTES], path[FOLDER_PATH_BYTES + 16];
    folder_make (folder);
    if (!s_mount_small (folder)) {
        folder_remove (folder);
        cr_skip_test ("no right to mount a file system");
    }
    snprintf (path, sizeof path, "%s/filler", folder);
    uint64_t number = 0;
    for (unsigned round = 0; round < 8; round++) {
        store_t *store = bdb_rig_open (folder);
        if (round > 0 && !s_has_visits (store, number))
            cr_assert (s_has_visits (store, ++number), "round %u", round);
        for (; number < VISITED_KEYS; number++)
            cr_assert (s_visit (store, number), "%s", store_error (store));
        int filler = open (path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
        cr_assert_eq (posix_fallocate (filler, 0, (off_t) (s_free (folder) - round * 150000)), 0);
        close (filler);
        while (s_visit (store, number))
            number++;
        cr_assert_not (store_damaged (store), "%s", store_error (store));
        store_destroy (&store);
        cr_assert_eq (unlink (path), 0);
    }
    cr_assert_gt (number, VISITED_KEYS * VISIT_STEPS);
    cr_assert_eq (umount (folder), 0);
    folder_remove (folder);
}
