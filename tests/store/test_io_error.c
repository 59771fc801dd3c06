/*  test_io_error.c - after one failed call the store stays failed, even if the disk works again. */
#include "bdb_rig.h"
#include "kernel.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "store/bdb/log/control_file.h"

constexpr uint64_t LARGE_BYTES = 1 << 20;
#define LARGE_VALUES 40 /* more than a file of the log holds */

static const char *_Atomic s_order; /* the call that fails next, once; NULL: none */
static atomic_int
    s_waiting; /* the kernel's id of the thread that the failing sync waits for; 0: none */
static atomic_size_t s_notes; /* that were written ... */
static atomic_size_t s_older; /* ... after one that says more */

/*  Whether the thread sleeps. */
static bool s_asleep (int thread)
{
    char path[64], text[256] = "";
    snprintf (path, sizeof path, "/proc/self/task/%d/stat", thread);
    int file = open (path, O_RDONLY | O_CLOEXEC);
    ssize_t size = syscall (SYS_read, file, text, sizeof text - 1);
    syscall (SYS_close, file);
    const char *end = size > 0 ? strrchr (text, ')') : NULL;
    return end && end[2] == 'S';
}

static bool s_fails (const char *call)
{
    const char *order = s_order;
    if (!order || strcmp (order, call) != 0 ||
        !atomic_compare_exchange_strong (&s_order, &order, NULL))
        return false;
    while (s_waiting && !s_asleep (s_waiting))
        sched_yield ();
    errno = EIO;
    return true;
}

/* ---- in place of the kernel ---- */

static int s_fdatasync (int file)
{
    return s_fails ("fdatasync") ? -1 : (int) syscall (SYS_fdatasync, file);
}

static int s_fsync (int file)
{
    return s_fails ("fsync") ? -1 : (int) syscall (SYS_fsync, file);
}

static ssize_t s_write (int file, const void *data, size_t size)
{
    return s_fails ("write") ? -1 : syscall (SYS_write, file, data, size);
}

/*  Berkeley DB's pages, where it is left to itself, and the note. */
static ssize_t s_pwrite (int file, const void *data, size_t size, off_t offset)
{
    static control_file_t last;
    control_file_t note = {0};
    if (size == 8 + sizeof note + 8 && memcmp (data, "CWflush1", 8) == 0) {
        memcpy (&note, (const char *) data + 8, 2 * sizeof (lsn_t));
        sched_yield (); /* whoever looked before others may write after them */
        s_older +=
            note.checkpoint.offset < last.checkpoint.offset || note.end.offset < last.end.offset;
        s_notes++;
        last = note;
        if (s_fails ("note"))
            return -1;
    } else if (s_fails ("write"))
        return -1;
    return syscall (SYS_pwrite64, file, data, size, offset);
}

static int s_truncate (int file, off_t size)
{
    return s_fails ("truncate") ? -1 : (int) syscall (SYS_ftruncate, file, size);
}

static int s_unlink (const char *path)
{
    return s_fails ("unlink") ? -1 : (int) syscall (SYS_unlink, path);
}

static int s_sync_file_range (int file, off_t offset, off_t size, unsigned flags)
{
    return s_fails ("sync_file_range")
               ? -1
               : (int) syscall (SYS_sync_file_range, file, offset, size, flags);
}

/* ---- tests ---- */

static store_t *s_open (char *folder)
{
    kernel = (kernel_t){.fdatasync = s_fdatasync,
                        .fsync = s_fsync,
                        .pwrite = s_pwrite,
                        .sync_file_range = s_sync_file_range,
                        .ftruncate = s_truncate,
                        .unlink = s_unlink,
                        .write = s_write};
    folder_make (folder);
    store_t *store = bdb_rig_open (folder);
    bdb_rig_fill (store);
    return store;
}

static void s_put (store_t *store, int number)
{
    char text[16];
    cr_assert_eq (store_put (store, STORE_DATA, bdb_rig_key (text, number), bytes_text ("new")),
                  STORE_OK);
    cr_assert_eq (store_commit (store), STORE_OK);
}

static void *s_flush (void *store)
{
    return store_flush (store) == STORE_OK ? store : NULL;
}

static void *s_flush_second (void *store)
{
    s_waiting = gettid ();
    return s_flush (store);
}

Test (io_error, who_waited_for_a_sync_that_failed_is_not_told_that_all_is_well, .timeout = 60)
{
    char folder[FOLDER_PATH_BYTES];
    store_t *store = s_open (folder);
    pthread_t first, other;
    void *flushed;
    s_put (store, 1);
    s_waiting = -1; /* no thread has that: the sync waits until the other one has come */
    s_order = "fdatasync";
    cr_assert_eq (pthread_create (&first, NULL, s_flush, store), 0);
    while (s_order)
        sched_yield ();
    cr_assert_eq (pthread_create (&other, NULL, s_flush_second, store), 0);
    pthread_join (first, &flushed);
    cr_assert_null (flushed);
    pthread_join (other, &flushed);
    cr_assert_null (flushed, "its sync went well, and what the first one lost is not on disk");
    cr_assert_eq (store_flush (store), STORE_FAILED);
    store_destroy (&store);
    folder_remove (folder);
}

/*  With enough in the log that a checkpoint has a file of it to remove. */
static void s_write_much (store_t *store)
{
    uint8_t *data = calloc (1, LARGE_BYTES);
    for (int i = 0; i < LARGE_VALUES; i++) {
        char text[16];
        memset (data, i + 1, LARGE_BYTES);
        (void) store_put (store, STORE_DATA, bdb_rig_key (text, i), bytes_view (data, LARGE_BYTES));
        (void) store_commit (store);
    }
    free (data);
    cr_assert_eq (store_flush (store), STORE_OK, "%s", store_error (store));
}

/* tier: release */
Test (io_error, any_call_that_fails_once_ends_it, .timeout = 120)
{
    static const char *const calls[] = {"write",    "fdatasync", "note",           "fsync",
                                        "truncate", "unlink",    "sync_file_range"};
    for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
        char folder[FOLDER_PATH_BYTES];
        bool done;
        store_t *store = s_open (folder);
        s_write_much (store);
        s_order = calls[i];
        (void) store_checkpoint (store, true, &done);
        cr_assert_null (atomic_exchange (&s_order, NULL), "%s was not called", calls[i]);
        cr_assert_eq (store_flush (store), STORE_FAILED, "%s", calls[i]);
        cr_assert_not_null (strstr (store_error (store), "failed to read or write"), "%s: %s",
                            calls[i], store_error (store));
        store_destroy (&store);
        store = bdb_rig_open (folder); /* the disk works again, and all is there */
        store_destroy (&store);
        folder_remove (folder);
    }
}

static atomic_bool s_over;

static void *s_flush_on (void *store)
{
    while (!s_over)
        if (store_flush (store) != STORE_OK)
            return NULL;
    return store;
}

CONCURRENT_TEST (io_error, the_note_of_the_log_never_says_less_than_before)
{
    char folder[FOLDER_PATH_BYTES];
    store_t *store = s_open (folder);
    pthread_t flusher;
    void *flushed;
    bool done;
    cr_assert_eq (pthread_create (&flusher, NULL, s_flush_on, store), 0);
    s_notes = s_older = 0;
    for (int i = 0; i < 300; i++) {
        s_put (store, i);
        cr_assert_eq (store_checkpoint (store, true, &done), STORE_OK, "%s", store_error (store));
    }
    s_over = true;
    pthread_join (flusher, &flushed);
    cr_assert_not_null (flushed);
    cr_assert_eq (s_older, 0, "%zu notes of %zu", s_older, s_notes);
    store_destroy (&store);
    folder_remove (folder);
}
