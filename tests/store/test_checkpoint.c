/*  test_checkpoint.c - checkpoints beside a writer, and write stalls, with mocked system calls. */
#include "bdb_rig.h"
#include "kernel.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "messages/minmax.h"
#include "store/bdb/log/checkpoint.h"
#include "store/steady_clock.h"

#define RECORDS 1200

constexpr uint64_t PATIENCE_US = 3'000'000; /* for a replica that waits for nobody */
constexpr uint64_t POLL_US = 1'000;         /* between two looks at what another thread does */

static atomic_int s_checkpointer;         /* the kernel's id of the thread */
static atomic_size_t s_wanted, s_written; /* rounds in which the replica changes each page */
static atomic_size_t s_slices;            /* that were begun to be written */
static atomic_size_t s_wrong;             /* calls that would wait, or take the databases' errors */
static atomic_size_t s_locked;            /* flushes of the log that kept the replica from a page */
static bool s_between;                    /* two slices, as far as the checkpointer knows */

static bool s_is_named (int file, const char *part)
{
    char link[64], path[FOLDER_PATH_BYTES * 2];
    snprintf (link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t size = readlink (link, path, sizeof path - 1);
    path[MAX_OF (size, 0)] = '\0';
    return strstr (path, part) != NULL;
}

/*  Has the replica change each page. Whether it could. */
static bool s_change (void)
{
    s_wanted++;
    uint64_t until_us = steady_clock_us () + PATIENCE_US;
    while (s_written != s_wanted && steady_clock_us () < until_us)
        sched_yield ();
    return s_written == s_wanted;
}

/*  In place of the kernel. */
static int s_sync_file_range (int file, off_t offset, off_t bytes, unsigned flags)
{
    if (flags == SYNC_FILE_RANGE_WAIT_BEFORE && bytes == 1) /* io_error_of_write_back */
        return 0;
    s_wrong += offset != 0 || bytes != 0 || flags != SYNC_FILE_RANGE_WRITE ||
               (fcntl (file, F_GETFL) & O_ACCMODE) != O_RDONLY ||
               (fcntl (file, F_GETFD) & FD_CLOEXEC) == 0;
    if (s_checkpointer == gettid () && !s_between) {
        s_between = true;
        s_slices++;
        cr_assert (s_change ());
    }
    return 0;
}

static int s_fdatasync (int file)
{
    if (s_checkpointer == gettid () && s_is_named (file, "/log.") && s_between) {
        s_between = false;
        s_locked += !s_change ();
    }
    return (int) syscall (SYS_fdatasync, file);
}

static void s_write (store_t *store)
{
    for (int i = 0; i < RECORDS; i++) {
        char text[16];
        uint8_t data[6000];
        (void) store_put (store, STORE_DATA, bdb_rig_key (text, i), bdb_rig_value (data, i));
    }
    cr_assert_eq (store_commit (store), STORE_OK, "%s", store_error (store));
}

static void *s_run (void *argument)
{
    bool done = false;
    s_checkpointer = gettid ();
    int result = store_checkpoint (argument, true, &done);
    s_checkpointer = 0;
    return result == STORE_OK && done ? argument : NULL;
}

Test (checkpoint, the_log_is_flushed_before_pages_are_locked_for_it, .timeout = 60)
{
    char folder[FOLDER_PATH_BYTES];
    folder_make (folder);
    kernel.sync_file_range = s_sync_file_range;
    kernel.fdatasync = s_fdatasync;
    store_t *store = bdb_rig_open (folder);
    s_write (store);
    pthread_t thread;
    void *result;
    cr_assert_eq (pthread_create (&thread, NULL, s_run, store), 0);
    while (pthread_tryjoin_np (thread, &result) != 0) {
        if (s_written == s_wanted)
            continue;
        s_write (store);
        s_written++;
    }
    cr_assert_not_null (result);
    cr_assert_gt (s_slices, 2);
    cr_assert_eq (s_locked, 0, "%zu of %zu slices", s_locked, s_slices);
    cr_assert_eq (s_wrong, 0);
    store_destroy (&store);
    folder_remove (folder);
}

/* ---- the final sync ---- */

static atomic_bool s_syncing;  /* the checkpoint is in its sync of data.db */
static atomic_bool s_released; /* that sync may end */

static int s_held_fdatasync (int file)
{
    if (s_checkpointer == gettid () && s_is_named (file, "/data.db")) {
        s_syncing = true;
        uint64_t until_us = steady_clock_us () + 10 * PATIENCE_US;
        while (!s_released && steady_clock_us () < until_us)
            usleep (POLL_US);
        s_syncing = false;
    }
    return (int) syscall (SYS_fdatasync, file);
}

/*  Starts a checkpoint, and returns once it is held in its sync. */
static pthread_t s_hold_sync (store_t *store)
{
    pthread_t thread;
    kernel.fdatasync = s_held_fdatasync;
    cr_assert_eq (pthread_create (&thread, NULL, s_run, store), 0);
    while (!s_syncing)
        usleep (POLL_US);
    return thread;
}

static void s_release_sync (pthread_t thread)
{
    void *result;
    cr_assert (s_syncing, "a call has waited until the sync ended");
    s_released = true;
    cr_assert_eq (pthread_join (thread, &result), 0);
    cr_assert_not_null (result);
}

Test (checkpoint, no_call_of_the_replica_waits_for_the_final_sync, .timeout = 120)
{
    char folder[FOLDER_PATH_BYTES], text[16];
    folder_make (folder);
    store_t *store = bdb_rig_open (folder);
    s_write (store);
    pthread_t thread = s_hold_sync (store);
    cr_assert_eq (store_cache (store).size_bytes, bdb_rig_cache_bytes, "also at the first call");
    s_write (store); /* It reads and evicts pages, and grows the log. */
    cr_assert_neq (store_probe_hot (store, bdb_rig_key (text, 1)), STORE_FAILED);
    store_forget_noted (store);
    cr_assert_eq (store_afford (store, 2u << 20), STORE_OK);
    store_spare (store);
    cr_assert_gt (store_size (store, STORE_DATA), 0);
    cr_assert_eq (store_flush (store), STORE_OK);
    s_release_sync (thread);
    cr_assert_gt (store_cache (store).misses, 0, "the figures follow again");
    store_destroy (&store);
    folder_remove (folder);
}

static ino_t s_data_inode (const char *folder)
{
    char path[FOLDER_PATH_BYTES * 2];
    struct stat status;
    snprintf (path, sizeof path, "%s/data.db", folder);
    cr_assert_eq (stat (path, &status), 0);
    return status.st_ino;
}

Test (checkpoint, a_compaction_closes_its_old_file_after_the_final_sync, .timeout = 120)
{
    char folder[FOLDER_PATH_BYTES];
    store_compaction_t job = {.database = STORE_DATA};
    folder_make (folder);
    store_t *store = bdb_rig_open (folder);
    s_write (store);
    for (ino_t old = s_data_inode (folder); s_data_inode (folder) == old;)
        cr_assert_eq (bdb_rig_compact (store, &job), STORE_OK);
    s_write (store);
    pthread_t thread = s_hold_sync (store);
    for (int i = 0; i < 100; i++) {
        cr_assert_eq (bdb_rig_compact (store, &job), STORE_OK);
        cr_assert (!job.ended && job.pause_us > 0, "slice %d does not yield to the sync", i);
    }
    s_release_sync (thread);
    while (!job.ended)
        cr_assert_eq (bdb_rig_compact (store, &job), STORE_OK);
    cr_assert_eq (job.status, STATUS_OK);
    store_destroy (&store);
    folder_remove (folder);
}

/* ---- even writes ---- */

static atomic_size_t s_write_outs; /* of data.db */
static atomic_size_t s_pauses;     /* of the checkpointer, between two slices */
static atomic_bool s_replica_waits;

static int s_count_write_out (int file, off_t offset, off_t bytes, unsigned flags)
{
    s_write_outs += flags == SYNC_FILE_RANGE_WRITE && offset == 0 && bytes == 0 &&
                    s_is_named (file, "/data.db");
    return 0;
}

static int s_fail_write_out (int file, off_t offset, off_t bytes, unsigned flags)
{
    (void) file, (void) offset, (void) bytes, (void) flags;
    errno = EIO;
    return -1;
}

Test (checkpoint, evicted_pages_are_written_out_between_checkpoints)
{
    char folder[FOLDER_PATH_BYTES];
    bool done = true;
    folder_make (folder);
    store_t *store = bdb_rig_open (folder);
    s_write (store);
    kernel.sync_file_range = s_count_write_out;
    cr_assert_eq (store_checkpoint (store, false, &done), STORE_OK);
    cr_assert_not (done);
    cr_assert_eq (s_write_outs, 1);
    kernel.sync_file_range = s_fail_write_out;
    cr_assert_eq (store_checkpoint (store, false, &done), STORE_FAILED, "an error is final");
    kernel = (kernel_t){0};
    store_destroy (&store);
    folder_remove (folder);
}

/*  The checkpointer's first pause lasts until the replica waits. */
static int s_count_pause (const struct timespec *pause)
{
    (void) pause;
    if (s_checkpointer != gettid ())
        s_replica_waits = true;
    else if (s_pauses++ == 0)
        while (!s_replica_waits)
            usleep (POLL_US);
    return usleep (POLL_US);
}

static void *s_make (void *argument)
{
    s_checkpointer = gettid ();
    cr_assert (checkpoint_claim (argument, false));
    cr_assert_eq (checkpoint_make (argument, false), 0);
    checkpoint_release (argument);
    return NULL;
}

/*  A bare environment with dirty pages. */
typedef struct {
    char folder[FOLDER_PATH_BYTES];
    checkpoint_t checkpoint;
    DB_MPOOLFILE *pages;
} pages_rig_t;

static void s_open_pages (pages_rig_t *rig, unsigned count)
{
    static const _Atomic bool hurried = false;
    rig->checkpoint = (checkpoint_t){.hurried = &hurried,
                                     .log_bytes = 1u << 30,
                                     .claim = PTHREAD_MUTEX_INITIALIZER,
                                     .file_list = PTHREAD_MUTEX_INITIALIZER};
    folder_make (rig->folder);
    db_env_set_func_yield (checkpoint_pause);
    cr_assert_eq (db_env_create (&rig->checkpoint.env, 0), 0);
    DB_ENV *env = rig->checkpoint.env;
    cr_assert_eq (env->set_cachesize (env, 0, count * 8192, 1), 0);
    uint32_t flags = DB_CREATE | DB_PRIVATE | DB_THREAD | DB_INIT_LOG | DB_INIT_MPOOL | DB_INIT_TXN;
    cr_assert_eq (env->open (env, rig->folder, flags, 0), 0);
    cr_assert_eq (env->memp_fcreate (env, &rig->pages, 0), 0);
    DB_MPOOLFILE *pages = rig->pages;
    cr_assert_eq (pages->set_lsn_offset (pages, 0), 0); /* Checkpoints skip other files. */
    cr_assert_eq (pages->open (pages, "pages", DB_CREATE, 0600, 4096), 0);
    for (unsigned i = 0; i < count; i++) {
        db_pgno_t number;
        void *page;
        cr_assert_eq (pages->get (pages, &number, NULL, DB_MPOOL_NEW, &page), 0);
        memset (page, 0, 4096); /* A new page is not cleared, and begins with its log position. */
        cr_assert_eq (pages->put (pages, page, DB_PRIORITY_UNCHANGED, 0), 0);
    }
}

static void s_close_pages (pages_rig_t *rig)
{
    kernel = (kernel_t){0};
    cr_assert_eq (rig->pages->close (rig->pages, 0), 0);
    cr_assert_eq (rig->checkpoint.env->close (rig->checkpoint.env, 0), 0);
    folder_remove (rig->folder);
}

Test (checkpoint, it_makes_no_pauses_while_the_replica_waits_for_room, .timeout = 60)
{
    pages_rig_t rig;
    pthread_t thread;
    s_open_pages (&rig, 1000);
    cr_assert_eq (checkpoint_open (&rig.checkpoint), 0);
    kernel.nanosleep = s_count_pause;
    cr_assert_eq (pthread_create (&thread, NULL, s_make, &rig.checkpoint), 0);
    while (s_pauses == 0)
        usleep (POLL_US);
    cr_assert (checkpoint_claim (&rig.checkpoint, true));
    cr_assert_eq (pthread_join (thread, NULL), 0);
    cr_assert_eq (s_pauses, 1);
    s_close_pages (&rig);
}

/* ---- slow disks and write stalls, on a clock that only pauses advance ---- */

static uint64_t s_paused_ms;

static int s_clock_gettime (clockid_t clock, struct timespec *now)
{
    (void) clock;
    *now = (struct timespec){.tv_sec = (time_t) (1 + s_paused_ms / 1000),
                             .tv_nsec = (long) (s_paused_ms % 1000) * 1000000};
    return 0;
}

static int s_nanosleep (const struct timespec *pause)
{
    s_paused_ms += (uint64_t) pause->tv_nsec / 1000000;
    return 0;
}

static struct {
    uint64_t flush_ms, page_ms; /* the time for a flush, and for each page that waits before it */
    uint64_t pages;             /* that wait */
    uint64_t longest_ms;        /* of a flush */
} s_disk;

static ssize_t s_disk_pwrite (int file, const void *data, size_t size, off_t offset)
{
    s_disk.pages += !s_is_named (file, "/log.");
    return syscall (SYS_pwrite64, file, data, size, offset);
}

static int s_disk_log_flush (DB_ENV *env, const DB_LSN *until)
{
    (void) env, (void) until;
    uint64_t took_ms = s_disk.flush_ms + s_disk.pages * s_disk.page_ms;
    s_disk.longest_ms = MAX_OF (took_ms, s_disk.longest_ms);
    s_disk.pages = 0;
    s_paused_ms += took_ms;
    return 0;
}

/*  Returns how long a checkpoint of 8,000 pages takes on such a disk, whose log never rests. */
static uint64_t s_checkpoint_ms (uint64_t flush_ms, uint64_t page_ms)
{
    pages_rig_t rig;
    s_open_pages (&rig, 8000);
    s_disk.flush_ms = flush_ms;
    s_disk.page_ms = page_ms;
    rig.checkpoint.env->log_flush = s_disk_log_flush;
    kernel = (kernel_t){
        .clock_gettime = s_clock_gettime, .nanosleep = s_nanosleep, .pwrite = s_disk_pwrite};
    s_paused_ms = 0;
    cr_assert_eq (checkpoint_open (&rig.checkpoint), 0);
    s_paused_ms = 20000; /* Purges ask for the next checkpoint then. */
    s_make (&rig.checkpoint);
    s_close_pages (&rig);
    return s_paused_ms - 20000;
}

Test (checkpoint, it_ends_in_time_for_purges_although_each_flush_is_slow)
{
    for (uint64_t flush_ms = 30; flush_ms <= 120; flush_ms *= 2)
        cr_expect_lt (s_checkpoint_ms (flush_ms, 0), LIMIT_PURGE_WAIT_MS / 2);
}

Test (checkpoint, it_keeps_its_slices_small_on_a_disk_with_a_quota)
{
    cr_expect_gt (s_checkpoint_ms (6, 7), LIMIT_PURGE_WAIT_MS, "the disk allows no less");
    cr_expect_leq (s_disk.longest_ms, 6 + 32 * 7, "a write waits for one small slice at most");
}

/*  Puts new values of 1 MiB, each in a batch of its own. Returns how long the last one waited. */
static uint64_t s_stall_ms (store_t *store, unsigned values)
{
    static uint8_t value[1u << 20];
    uint64_t before_ms = 0;
    for (unsigned i = 0; i < values; i++) {
        uint64_t key = store_written (store);
        (void) store_put (store, STORE_DATA, bytes_view (&key, sizeof key),
                          bytes_view (value, sizeof value));
        before_ms = s_paused_ms;
        cr_assert_eq (store_commit (store), STORE_OK);
    }
    return s_paused_ms - before_ms;
}

Test (checkpoint, the_log_of_a_recovery_is_measured_from_the_open)
{
    char folder[FOLDER_PATH_BYTES];
    folder_make (folder);
    checkpoint_t checkpoint = {.log_bytes = 1u << 20};
    cr_assert_eq (db_env_create (&checkpoint.env, 0), 0);
    DB_ENV *env = checkpoint.env;
    cr_assert_eq (env->open (env, folder, DB_CREATE | DB_PRIVATE | DB_INIT_LOG, 0), 0);
    cr_assert_eq (env->log_printf (env, NULL, "%1000s", ""), 0);
    uint64_t logged;
    cr_assert_eq (checkpoint_open (&checkpoint), 0);
    cr_assert_eq (checkpoint_logged (&checkpoint, &logged), 0);
    cr_assert_eq (logged, 0);
    cr_assert_gt (checkpoint.began_at, 1000);
    cr_assert_eq (checkpoint.recovery_at, checkpoint.began_at);
    cr_assert_eq (env->close (env, 0), 0);
    folder_remove (folder);
}

Test (checkpoint, writes_stall_while_checkpoints_do_not_keep_up)
{
    char folder[FOLDER_PATH_BYTES];
    bool done = false;
    folder_make (folder);
    kernel.clock_gettime = s_clock_gettime;
    kernel.nanosleep = s_nanosleep;
    store_options_t options = {
        .folder = folder, .cache_bytes = 32u << 20, .checkpoint_bytes = 2u << 20};
    store_t *store = bdb_open (&options, bdb_rig_why);
    cr_assert_eq (store_checkpoint (store, false, &done), STORE_OK);
    cr_assert_eq (s_stall_ms (store, 3), 0, "less than two intervals of log");
    uint64_t first_ms = s_stall_ms (store, 1);
    cr_assert (first_ms > 0 && first_ms < 100);
    cr_assert_eq (s_stall_ms (store, 2), 100);
    cr_assert_eq (store_checkpoint (store, false, &done), STORE_OK);
    cr_assert_eq (s_stall_ms (store, 1), 0, "the checkpoint has caught up");
    s_paused_ms += 60000;
    cr_assert_eq (s_stall_ms (store, 5), 0, "no thread makes checkpoints, as during a backup");
    store_destroy (&store);
    folder_remove (folder);
    kernel = (kernel_t){0};
}
