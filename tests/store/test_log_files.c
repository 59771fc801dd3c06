/*  test_log_files.c - log rotation never blocks the replica, and old logs are removed in steps. */
#include "bdb_rig.h"
#include "kernel.h"
#include "messages/minmax.h"

#include <dirent.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Fits into a leaf. Freeing an overflow page at the end of the file would flush the log. */
constexpr uint64_t VALUE_BYTES = 900;
#define VALUES 100 /* of a commit, so that a file takes some hundred of them */
#define COMMITS 700

static atomic_int s_replica;    /* the kernel's id of the thread */
static atomic_size_t s_waits;   /* of it for the disk */
static atomic_size_t s_pieces;  /* cut off old logs */
static atomic_size_t s_largest; /* of them, in bytes */

static thread_local bool s_still; /* no time passes for this thread */

/*  In place of the kernel: a disk that is always idle, however busy the machine is. */
static int s_clock_gettime (clockid_t clock, struct timespec *now)
{
    if (!s_still)
        return (int) syscall (SYS_clock_gettime, clock, now);
    *now = (struct timespec){.tv_sec = 1};
    return 0;
}

static int s_fdatasync (int file)
{
    (void) file;
    s_waits += gettid () == s_replica;
    return 0;
}

static int s_truncate (int file, off_t bytes)
{
    struct stat status;
    if (fstat (file, &status) == 0 && status.st_size > bytes) {
        size_t piece = (size_t) (status.st_size - bytes);
        s_largest = MAX_OF (piece, s_largest);
        s_pieces += status.st_nlink == 0; /* A crash must leave no short file. */
    }
    return (int) syscall (SYS_ftruncate, file, bytes);
}

static void *s_flush (void *store)
{
    s_still = true;
    return store_flush (store) == STORE_OK ? store : NULL;
}

static void *s_checkpoint (void *store)
{
    bool done = false;
    return store_checkpoint (store, false, &done) == STORE_OK && done ? store : NULL;
}

static void s_beside (void *(*work) (void *), store_t *store)
{
    pthread_t thread;
    void *result;
    cr_assert_eq (pthread_create (&thread, NULL, work, store), 0);
    cr_assert_eq (pthread_join (thread, &result), 0);
    cr_assert_not_null (result, "%s", store_error (store));
}

static size_t s_count_logs (const char *folder)
{
    size_t count = 0;
    DIR *names = opendir (folder);
    cr_assert_not_null (names);
    for (struct dirent *name; (name = readdir (names)) != NULL;)
        count += strncmp (name->d_name, "log.", 4) == 0;
    closedir (names);
    return count;
}

/*  The folder that a program was started in may be removed while it runs. */
static void s_leave_no_working_folder (void)
{
    char folder[FOLDER_PATH_BYTES];
    folder_make (folder);
    cr_assert_eq (chdir (folder), 0);
    cr_assert_eq (rmdir (folder), 0);
}

Test (log_files, the_next_file_begins_in_the_thread_that_flushes, .timeout = 120)
{
    char folder[FOLDER_PATH_BYTES];
    static uint8_t value[VALUE_BYTES];
    folder_make (folder);
    kernel.clock_gettime = s_clock_gettime;
    kernel.fdatasync = s_fdatasync;
    kernel.ftruncate = s_truncate;
    store_options_t options = {.folder = folder, .cache_bytes = 16u << 20}; /* nothing is evicted */
    store_t *store = bdb_open (&options, bdb_rig_why);
    cr_assert_not_null (store, "%s", bdb_rig_why);
    s_replica = gettid ();
    for (int i = 0; i < COMMITS; i++) {
        memset (value, i, sizeof value); /* what stays the same is not logged */
        for (int j = 0; j < VALUES; j++) {
            char text[16];
            bytes_t key = bdb_rig_key (text, (i * VALUES + j) % 5000);
            (void) store_put (store, STORE_DATA, key, bytes_view (value, sizeof value));
        }
        cr_assert_eq (store_commit (store), STORE_OK);
        s_beside (s_flush, store);
    }
    size_t logs = s_count_logs (folder);
    cr_assert_gt (logs, 3);
    cr_assert_eq (s_waits, 0, "%zu times", s_waits);
    s_leave_no_working_folder ();
    s_pieces = s_largest = 0;
    s_beside (s_checkpoint, store);
    cr_assert_eq (s_count_logs (folder), 1, "recovery needs no other");
    cr_assert_geq (s_pieces, (logs - 1) * 30);
    cr_assert_leq (s_largest, 1u << 20);
    s_replica = 0;
    store_destroy (&store);
    store = bdb_rig_open (folder); /* recovery passes over what filled the files */
    store_destroy (&store);
    folder_remove (folder);
}
