/*  test_direct_log.c - the log passes the kernel's cache, and each flushed commit survives. */
#include "bdb_rig.h"
#include "kernel.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/syscall.h>

#include "messages/minmax.h"
#include "store/bdb/bdb.h"

constexpr uint64_t VALUE_BYTES_MAX = 3 << 20;

static char s_folder[FOLDER_PATH_BYTES];
static _Atomic size_t s_direct_writes;
static _Atomic int s_direct_error;
static _Atomic bool s_hangs; /* The next direct write posts `s_hung`, and waits for `s_go_on`. */
static sem_t s_hung, s_go_on;

static ssize_t s_pwrite (int file, const void *data, size_t size, off_t offset)
{
    bool direct = fcntl (file, F_GETFL) & O_DIRECT;
    s_direct_writes += direct;
    if (direct && atomic_exchange (&s_hangs, false)) {
        sem_post (&s_hung);
        sem_wait (&s_go_on);
    }
    if (direct && s_direct_error != 0) {
        errno = s_direct_error;
        return -1;
    }
    return syscall (SYS_pwrite64, file, data, size, offset);
}

static int s_sync (int file)
{
    (void) file;
    return 0;
}

static void s_init (void)
{
    kernel = (kernel_t){.pwrite = s_pwrite, .fdatasync = s_sync};
    bdb_rig_cache_bytes = 128u << 20; /* No eviction flushes the log. */
    folder_make (s_folder);
    char path[FOLDER_PATH_BYTES + 8];
    snprintf (path, sizeof path, "%s/probe", s_folder);
    int file = open (path, O_CREAT | O_WRONLY | O_DIRECT, 0600);
    unlink (path);
    if (file < 0) {
        folder_remove (s_folder);
        cr_skip_test ("this file system has no O_DIRECT");
    }
    close (file);
}

static void s_fini (void)
{
    folder_remove (s_folder);
}

TestSuite (direct_log, .init = s_init, .fini = s_fini, .timeout = 120);

/*  Most records end within a block. Some exceed Berkeley DB's buffer, and some the direct log's. */
static bytes_t s_value (int number)
{
    static uint8_t data[VALUE_BYTES_MAX];
    size_t size = number % 100 == 99  ? VALUE_BYTES_MAX
                  : number % 25 == 24 ? 300000
                                      : 1 + (size_t) number * 997 % 9000;
    return bytes_view (memset (data, 1 + number % 250, size), size);
}

static void s_put (store_t *store, int number)
{
    char text[16];
    cr_assert_eq (store_put (store, STORE_DATA, bdb_rig_key (text, number), s_value (number)),
                  STORE_OK, "%s", store_error (store));
}

static void s_commit (store_t *store, int first, int end, bool flushes)
{
    for (int i = first; i < end; i++) {
        s_put (store, i);
        cr_assert_eq (store_commit (store), STORE_OK, "%s", store_error (store));
        if (flushes)
            cr_assert_eq (store_flush (store), STORE_OK, "%s", store_error (store));
    }
}

static void s_expect (int count)
{
    store_t *store = bdb_rig_open (s_folder);
    for (int i = 0; i < count; i++) {
        char text[16];
        bytes_t value;
        cr_assert_eq (store_get (store, STORE_DATA, bdb_rig_key (text, i), &value), STORE_OK,
                      "record %d is gone", i);
        cr_assert (bytes_equal (value, s_value (i)), "record %d is wrong", i);
    }
    store_destroy (&store);
}

/*  Commits records in a process that ends without a close. Returns its direct writes, up to 255. */
static int s_commit_and_die (int count, bool flushes)
{
    pid_t child = fork ();
    if (child == 0) {
        s_commit (bdb_rig_open (s_folder), 0, count, flushes);
        _exit ((int) MIN_OF (s_direct_writes, 255));
    }
    int status;
    cr_assert_eq (waitpid (child, &status, 0), child);
    cr_assert (WIFEXITED (status));
    return WEXITSTATUS (status);
}

Test (direct_log, flushed_commits_of_all_sizes_survive_a_kill_also_in_the_next_file)
{
    cr_assert_eq (s_commit_and_die (830, true), 255);
    char path[FOLDER_PATH_BYTES + 16];
    snprintf (path, sizeof path, "%s/log.0000000002", s_folder);
    cr_assert_eq (access (path, F_OK), 0);
    s_expect (830);
}

Test (direct_log, other_durabilities_hand_each_commit_to_the_kernel)
{
    bdb_rig_durability = DURABILITY_PERIODIC;
    cr_assert_eq (s_commit_and_die (150, false), 0);
    s_expect (150);
}

Test (direct_log, a_file_system_may_refuse_the_first_write)
{
    s_direct_error = EINVAL;
    cr_assert_eq (s_commit_and_die (150, true), 1);
    s_expect (150);
}

/*  Returns a store with so many flushed records. */
static store_t *s_open_direct (int count)
{
    store_t *store = bdb_rig_open (s_folder);
    s_commit (store, 0, count, true);
    size_t before = s_direct_writes;
    s_commit (store, 0, 1, true);
    cr_assert_eq (s_direct_writes, before + 1, "a flush is one write");
    return store;
}

Test (direct_log, a_failed_write_fails_its_flush_and_each_later_one)
{
    store_t *store = s_open_direct (180);
    s_commit (store, 180, 181, false);
    s_direct_error = ENOSPC;
    cr_assert_eq (store_flush (store), STORE_FAILED);
    cr_assert_not_null (strstr (store_error (store), "no space"), "%s", store_error (store));
    cr_assert_not (store_damaged (store));
    s_direct_error = 0;
    cr_assert_eq (store_flush (store), STORE_FAILED);
    store_destroy (&store);
    s_expect (180);
}

Test (direct_log, an_abort_reads_records_that_no_flush_has_written)
{
    store_t *store = s_open_direct (180);
    char text[16], why[LIMIT_SENTENCE_BYTES];
    cr_assert_eq (store_put (store, STORE_DATA, bdb_rig_key (text, 1), s_value (99)), STORE_OK);
    cr_assert_eq (bdb_close (&store, why), 0, "%s", why);
    s_expect (180);
}

Test (direct_log, a_read_after_a_failed_write_is_no_damage)
{
    store_t *store = s_open_direct (180);
    char text[16], why[LIMIT_SENTENCE_BYTES];
    cr_assert_eq (store_put (store, STORE_DATA, bdb_rig_key (text, 1), s_value (99)), STORE_OK);
    s_direct_error = ENOSPC;
    cr_assert_neq (bdb_close (&store, why), 0);
    cr_assert_not_null (strstr (why, "no space"), "%s", why);
    s_direct_error = 0;
    s_expect (180);
}

static void *s_flush (void *store)
{
    return store_flush (store) == STORE_OK ? store : NULL;
}

Test (direct_log, commits_go_on_while_the_disk_writes)
{
    store_t *store = s_open_direct (180);
    pthread_t syncer;
    void *flushed;
    sem_init (&s_hung, 0, 0);
    sem_init (&s_go_on, 0, 0);
    s_commit (store, 180, 181, false);
    s_hangs = true;
    cr_assert_eq (pthread_create (&syncer, NULL, s_flush, store), 0);
    sem_wait (&s_hung);
    s_commit (store, 181, 210, false);
    sem_post (&s_go_on);
    pthread_join (syncer, &flushed);
    cr_assert_not_null (flushed);
    cr_assert_eq (store_flush (store), STORE_OK);
    store_destroy (&store);
    s_expect (210);
}
