/*  test_recovery_check.c - an open with missing or truncated files, unsynced names, or a store that
 *  was moved aside.
 */
#include "bdb_rig.h"
#include "kernel.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "store/folder.h"
#include "store/bdb/log/log_files.h"

/* ---- names ---- */

/*  The mode bits of all logs together. */
static mode_t s_log_modes (const char *folder, int *count)
{
    mode_t modes = 0;
    *count = 0;
    for (unsigned int number = 1; number < 20; number++) {
        char path[FOLDER_PATH_BYTES + 32];
        struct stat status;
        snprintf (path, sizeof path, "%s/log.%010u", folder, number);
        if (stat (path, &status))
            continue;
        modes |= status.st_mode;
        ++*count;
    }
    return modes;
}

Test (recovery_check, a_flush_puts_the_name_of_a_new_log_on_disk)
{
    char folder[FOLDER_PATH_BYTES];
    folder_make (folder);
    /* A small cache would flush the log for each evicted page, as a replaced value does. */
    store_options_t options = {.folder = folder, .cache_bytes = 256u << 20};
    store_t *store = bdb_open (&options, bdb_rig_why);
    cr_assert_not_null (store, "%s", bdb_rig_why);
    uint8_t *data = calloc (1, 1u << 20);
    int count = 1, before;
    bool put_off = false;
    s_log_modes (folder, &before);
    for (int i = 0; i < 100 && count < before + 2; i++) {
        char text[16];
        bytes_t value = bytes_view (data, 1u << 20);
        cr_assert_eq (store_put (store, STORE_DATA, bdb_rig_key (text, i), value), STORE_OK);
        cr_assert_eq (store_commit (store), STORE_OK);
        put_off = put_off || s_log_modes (folder, &count) & S_ISVTX;
        if (i % 5 != 4) /* the log's buffer is written once it is full, also without a flush */
            continue;
        cr_assert_eq (store_flush (store), STORE_OK);
        cr_assert_eq (s_log_modes (folder, &count) & S_ISVTX, 0);
    }
    cr_assert_eq (count, before + 2, "%d logs, %d before", count, before);
    cr_assert (put_off, "a write makes a log, and the flush puts its name on disk");
    store_destroy (&store);
    free (data);
    folder_remove (folder);
}

/* ---- what a killed process has left in the kernel's cache ---- */

static char s_synced[4096]; /* the paths that were synced before the first write */
static bool s_written;

static int s_fdatasync (int file)
{
    char link[64];
    size_t used = strlen (s_synced);
    snprintf (link, sizeof link, "/proc/self/fd/%d", file);
    cr_assert (s_written || readlink (link, s_synced + used, sizeof s_synced - used - 1) > 0);
    return 0;
}

static ssize_t s_write (int file, const void *data, size_t size)
{
    s_written = true;
    return syscall (SYS_write, file, data, size);
}

static ssize_t s_pwrite (int file, const void *data, size_t size, off_t offset)
{
    s_written = true;
    return syscall (SYS_pwrite64, file, data, size, offset);
}

Test (recovery_check, all_files_are_synced_before_recovery_writes)
{
    char folder[FOLDER_PATH_BYTES];
    bdb_rig_make_killed (folder);
    kernel = (kernel_t){.fdatasync = s_fdatasync, .write = s_write, .pwrite = s_pwrite};
    store_t *store = bdb_rig_open (folder);
    kernel = (kernel_t){0};
    cr_assert (s_written);
    cr_assert_not_null (strstr (s_synced, "log.0000000001"), "%s", s_synced);
    for (int i = 0; i < STORE_DATABASES; i++)
        cr_assert_not_null (strstr (s_synced, bdb_file_name ((store_database_t) i)), "%s",
                            s_synced);
    store_destroy (&store);
    folder_remove (folder);
}

Test (recovery_check, a_next_log_whose_first_block_was_lost_is_removed)
{
    char folder[FOLDER_PATH_BYTES];
    size_t size;
    bdb_rig_make_killed (folder);
    uint8_t *log = folder_read (folder, "log.0000000001", &size);
    memset (log, 0, 4096);
    folder_write (folder, "log.0000000002", log, size);
    store_t *store = bdb_rig_open (folder);
    cr_assert_eq (log_files_last (folder), 1);
    cr_assert (bdb_rig_readable (store, "after the recovery"));
    store_destroy (&store);
    free (log);
    folder_remove (folder);
}

/* ---- damage of files as a whole ---- */

static void s_remove (const char *folder, const char *name)
{
    char path[FOLDER_PATH_BYTES + 32];
    snprintf (path, sizeof path, "%s/%s", folder, name);
    cr_assert_eq (unlink (path), 0, "%s", path);
}

/*  Opening tells that it is damaged; so does the next one. */
static void s_expect_damaged (const char *folder, const char *words)
{
    for (int i = 0; i < 2; i++) {
        store_options_t options = {.folder = folder, .cache_bytes = 1u << 20};
        cr_assert_null (bdb_open (&options, bdb_rig_why), "%s", words);
        cr_assert (options.damaged, "%s", bdb_rig_why);
        cr_assert_not_null (strstr (bdb_rig_why, words), "no `%s` in: %s", words, bdb_rig_why);
        cr_assert_not_null (strstr (bdb_rig_why, "backup"), "%s", bdb_rig_why);
    }
}

Test (recovery_check, a_database_that_is_missing_is_damage)
{
    static const char *const names[] = {"data.db", "hints.db", "slots.db", "members.db"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        char folder[FOLDER_PATH_BYTES];
        bdb_rig_make (folder);
        s_remove (folder, names[i]);
        s_expect_damaged (folder, names[i]);
        folder_remove (folder);
    }
}

Test (recovery_check, a_log_that_ends_before_what_was_flushed_is_damage)
{
    char folder[FOLDER_PATH_BYTES];
    size_t size;
    for (int how = 0; how < 4; how++) {
        bdb_rig_make_killed (folder);
        uint8_t *log = folder_read (folder, "log.0000000001", &size);
        size_t end = size;
        while (log[end - 1] == 0)
            end--;
        cr_assert_gt (end, 50000);
        if (how == 0)
            log[end / 2] ^= 0x10;
        if (how == 1)
            log[end - 3000] ^= 0x10;
        folder_write (folder, "log.0000000001", log, how == 2 ? end / 2 : how == 3 ? 0 : size);
        s_expect_damaged (folder, "log");
        free (log);
        folder_remove (folder);
    }
}

Test (recovery_check, without_the_note_a_shorter_log_is_what_a_power_cut_leaves)
{
    char folder[FOLDER_PATH_BYTES];
    size_t size;
    bdb_rig_make_killed (folder);
    uint8_t *note = folder_read (folder, "flushed", &size);
    note[9] ^= 1; /* what cannot be believed says nothing */
    folder_write (folder, "flushed", note, size);
    uint8_t *log = folder_read (folder, "log.0000000001", &size);
    folder_write (folder, "log.0000000001", log, 50000);
    store_t *store = bdb_rig_open (folder);
    store_destroy (&store);
    free (log);
    free (note);
    folder_remove (folder);
}

Test (recovery_check, what_is_set_aside_is_out_of_the_way)
{
    char folder[FOLDER_PATH_BYTES], aside[FOLDER_PATH_BYTES + 64], name[64];
    bdb_rig_make (folder);
    cr_assert_eq (folder_usage (folder).asides, 0);
    for (size_t i = 1; i <= 2; i++) { /* twice in one second as well */
        cr_assert_eq (folder_aside (folder, name, sizeof name), 0);
        cr_assert_eq (folder_usage (folder).asides, i);
        snprintf (aside, sizeof aside, "%s/%s", folder, name);
        if (i == 1) {
            store_t *old = bdb_rig_open (aside);
            cr_assert (bdb_rig_readable (old, "what was set aside"));
            store_destroy (&old);
        }
        store_t *store = bdb_rig_open (folder);
        bytes_t value;
        cr_assert_eq (store_get (store, STORE_DATA, bytes_text ("key00001"), &value), STORE_ABSENT);
        store_destroy (&store);
    }
    folder_remove (folder);
}

Test (recovery_check, what_is_set_aside_is_measured_and_counted)
{
    char folder[FOLDER_PATH_BYTES], name[64];
    bdb_rig_make (folder);
    cr_assert_eq (folder_usage (folder).aside_bytes, 0);
    cr_assert_eq (folder_aside (folder, name, sizeof name), 0);
    store_t *store = bdb_rig_open (folder);
    store_destroy (&store);
    cr_assert_gt (folder_usage (folder).aside_bytes, 50000);
    cr_assert_eq (folder_usage (folder).asides, 1, "a disk that breaks again is to be looked at");
    store = bdb_rig_open (folder);
    store_destroy (&store);
    folder_remove (folder);
}

Test (recovery_check, a_store_half_set_aside_is_damage)
{
    char folder[FOLDER_PATH_BYTES];
    bdb_rig_make (folder);
    /* As far as a killed process came: the note goes last. */
    s_remove (folder, "data.db");
    s_remove (folder, "members.db");
    s_expect_damaged (folder, "is missing");
    folder_remove (folder);
}

Test (recovery_check, a_page_of_zeros_that_recovery_has_read_is_damage, .timeout = 60)
{
    char folder[FOLDER_PATH_BYTES], text[16];
    bytes_t key = bdb_rig_key (text, 205), value;
    bdb_rig_make (folder);
    pid_t child = fork ();
    if (child == 0) {
        store_t *store = bdb_rig_open (folder);
        (void) store_delete (store, STORE_DATA, key);
        (void) store_commit (store);
        (void) store_flush (store);
        kill (getpid (), SIGKILL);
    }
    cr_assert_eq (waitpid (child, NULL, 0), child);
    size_t size;
    uint8_t *data = folder_read (folder, "data.db", &size);
    for (size_t at = 2 * 4096; at < size; at += 4096)
        if (memmem (data + at, 4096, key.data, key.size))
            memset (data + at, 0, 4096);
    folder_write (folder, "data.db", data, size);
    free (data);
    store_t *store = bdb_rig_open (folder);
    cr_assert_eq (store_get (store, STORE_DATA, key, &value), STORE_FAILED);
    cr_assert (store_damaged (store), "%s", store_error (store));
    store_destroy (&store);
    folder_remove (folder);
}

static void s_note_percent (const store_options_t *options, unsigned percent)
{
    *(unsigned *) options->argument = percent;
}

Test (recovery_progress, is_reported_with_any_cache)
{
    const uint64_t sizes[] = {1u << 20, STORE_CACHE_AUTO};
    for (size_t i = 0; i < 2; i++) {
        char folder[FOLDER_PATH_BYTES];
        unsigned percent = 0;
        bdb_rig_make_killed (folder);
        store_options_t options = {.folder = folder,
                                   .cache_bytes = sizes[i],
                                   .recovering = s_note_percent,
                                   .argument = &percent};
        store_t *store = bdb_open (&options, bdb_rig_why);
        cr_assert_not_null (store, "%s", bdb_rig_why);
        store_destroy (&store);
        folder_remove (folder);
        cr_assert_gt (percent, 50, "a cache of %u bytes", (unsigned) sizes[i]);
    }
}

/*  A file has holes if a later page was written first. The undo reads those pages, evicts them, and
 *  needs them again. */
Test (recovery_check, a_lost_batch_of_more_new_pages_than_the_cache_holds_is_no_damage)
{
    char folder[FOLDER_PATH_BYTES], killed[FOLDER_PATH_BYTES];
    static const uint8_t value[300];
    folder_make (folder);
    folder_make (killed);
    bdb_rig_cache_bytes = 64u << 20;
    store_t *store = bdb_rig_open (folder);
    bdb_rig_fill (store);
    for (uint32_t i = 0; i < 10000; i++) {
        uint32_t key = i * 2654435761u & ~0x80u; /* The engine owns some keys that begin with ff. */
        cr_assert_eq (store_put (store, STORE_DATA, bytes_view (&key, sizeof key),
                                 bytes_view (value, sizeof value)),
                      STORE_OK);
    }
    cr_assert_eq (store_flush (store), STORE_OK);
    folder_copy (folder, killed);
    int file = folder_open (killed, "data.db", O_WRONLY);
    cr_assert_eq (ftruncate (file, (off_t) store_size (store, STORE_DATA)), 0);
    close (file);
    store_destroy (&store);
    bdb_rig_cache_bytes = 1u << 20;
    store = bdb_rig_open (killed);
    cr_assert (bdb_rig_readable (store, "after the recovery"), "%s", store_error (store));
    store_set_blocking (store, true);
    for (store_scrub_t job = {0}; !job.ended;)
        cr_assert (store_scrub (store, &job) == STORE_OK && job.mended == 0, "%s",
                   store_error (store));
    store_destroy (&store);
    folder_remove (folder);
    folder_remove (killed);
}
