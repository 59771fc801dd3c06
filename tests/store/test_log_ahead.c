/*  test_log_ahead.c - a flush finds its blocks written, and the zeros harm nothing. */
#include "bdb_rig.h"
#include "kernel.h"

#include <errno.h>
#include <limits.h>
#include <sys/syscall.h>

#include "store/bdb/log/log_ahead.h"
#include "store/bdb/log/log_files.h"

constexpr int64_t BLOCK_BYTES = 4096;
#define FILES 3

static char s_folder[FOLDER_PATH_BYTES];
static store_t *s_store;
static int s_count; /* of the records that were put */

static enum { HOLE, ZEROS, RECORDS } s_blocks[FILES][LOG_FILES_BYTES / BLOCK_BYTES];
static size_t s_new_blocks; /* that a write was the first to reach */
static size_t s_zero_blocks;
static int s_zeros_error;

/*  The number of a log file, or 0 for another file. */
static unsigned s_log_number (int file)
{
    char link[64], path[PATH_MAX] = "";
    snprintf (link, sizeof link, "/proc/self/fd/%d", file);
    const char *name = readlink (link, path, sizeof path - 1) > 0 ? strrchr (path, '/') : NULL;
    return name && strncmp (name, "/log.", 5) == 0 ? (unsigned) strtoul (name + 5, NULL, 10) : 0;
}

static ssize_t s_write (int file, const void *data, size_t size)
{
    unsigned log = s_log_number (file);
    size_t at = log > 0 ? (size_t) lseek (file, 0, SEEK_CUR) : 0;
    bool extends = size == 1;
    for (size_t i = at / BLOCK_BYTES; log > 0 && !extends && i * BLOCK_BYTES < at + size; i++) {
        cr_assert_lt (log, FILES);
        s_new_blocks += s_blocks[log][i] == HOLE;
        s_blocks[log][i] = RECORDS;
    }
    return syscall (SYS_write, file, data, size);
}

static bool s_is_blank (const uint8_t *block)
{
    static const uint8_t zeros[BLOCK_BYTES];
    return memcmp (block, zeros, BLOCK_BYTES) == 0;
}

/*  This writes the zeros, a direct log, and the control file. */
static ssize_t s_pwrite (int file, const void *data, size_t size, off_t offset)
{
    unsigned log = s_log_number (file);
    size_t unit = bdb_rig_durability == DURABILITY_BATCH ? size / BLOCK_BYTES : 1;
    cr_assert (log > 0 ? log < FILES && size == unit * BLOCK_BYTES : size < BLOCK_BYTES);
    for (size_t at = 0; log > 0 && at < size; at += BLOCK_BYTES) {
        auto block = &s_blocks[log][((size_t) offset + at) / BLOCK_BYTES];
        bool blank = s_is_blank ((const uint8_t *) data + at);
        if (blank && s_zeros_error != 0) {
            errno = s_zeros_error;
            return -1;
        }
        cr_assert (!blank || *block != RECORDS, "zeros replace records at %zu", offset + at);
        s_new_blocks += *block == HOLE;
        s_zero_blocks += blank;
        *block = blank ? ZEROS : RECORDS;
    }
    return syscall (SYS_pwrite64, file, data, size, offset);
}

static int s_truncate (const char *path, off_t size)
{
    unsigned long log = strtoul (strrchr (path, '.') + 1, NULL, 10);
    for (off_t i = (size + BLOCK_BYTES - 1) / BLOCK_BYTES;
         i < (off_t) LOG_FILES_BYTES / BLOCK_BYTES; i++)
        s_blocks[log][i] = HOLE;
    return (int) syscall (SYS_truncate, path, size);
}

static int s_sync (int file)
{
    (void) file;
    return 0;
}

static void s_init (void)
{
    kernel = (kernel_t){
        .write = s_write, .pwrite = s_pwrite, .truncate = s_truncate, .fdatasync = s_sync};
    folder_make (s_folder);
    s_store = bdb_rig_open (s_folder);
}

static void s_fini (void)
{
    store_destroy (&s_store);
    folder_remove (s_folder);
}

TestSuite (log_ahead, .init = s_init, .fini = s_fini);

/*  Puts the next record, and returns the result of its commit and flush. */
static int s_put (size_t size)
{
    static uint8_t value[1u << 20];
    char text[16];
    memset (value, 1 + s_count % 100, size);
    bytes_t key = bdb_rig_key (text, s_count++);
    cr_assert_eq (store_put (s_store, STORE_DATA, key, bytes_view (value, size)), STORE_OK);
    return store_commit (s_store) == STORE_OK ? store_flush (s_store) : STORE_FAILED;
}

/*  Returns how many of so many flushes of small records write a new block. */
static int s_count_slow (int flushes)
{
    int slow = 0;
    for (int i = 0; i < flushes; i++) {
        size_t before = s_new_blocks;
        cr_assert_eq (s_put (1000), STORE_OK);
        slow += s_new_blocks > before;
    }
    return slow;
}

static void s_reopen_and_read (int count)
{
    store_destroy (&s_store);
    s_store = bdb_rig_open (s_folder);
    for (int i = 0; i < count; i++) {
        char text[16];
        bytes_t value;
        cr_assert_eq (store_get (s_store, STORE_DATA, bdb_rig_key (text, i), &value), STORE_OK);
        cr_assert_eq (value.data[value.size - 1], 1 + i % 100);
    }
}

/*  Runs a test with the direct log, and with one that passes through the kernel's cache. */
#define TEST_BOTH(name)                                  \
    static void s_##name (void);                         \
    Test (log_ahead, name, .timeout = 120)               \
    {                                                    \
        s_##name ();                                     \
    }                                                    \
    Test (log_ahead, name##_if_buffered, .timeout = 120) \
    {                                                    \
        bdb_rig_durability = DURABILITY_PERIODIC;        \
        s_reopen_and_read (0);                           \
        s_##name ();                                     \
    }                                                    \
    static void s_##name (void)

TEST_BOTH (only_the_first_flush_of_a_stretch_writes_new_blocks)
{
    cr_assert_leq (s_count_slow (1000), 5);
    s_reopen_and_read (s_count);
    cr_assert_leq (s_count_slow (100), 1, "after a restart");
    while (store_watermark (s_store) >> 32 == 1)
        cr_assert_eq (s_put (20000), STORE_OK);
    cr_assert_leq (s_count_slow (100), 2, "in the next file");
    s_reopen_and_read (s_count);
}

TEST_BOTH (large_records_get_few_zeros)
{
    for (size_t size = 100000; size <= 1000000; size *= 10) {
        s_zero_blocks = 0;
        for (int i = 0; i < 16; i++)
            cr_assert_eq (s_put (size), STORE_OK);
        cr_assert_lt (s_zero_blocks * BLOCK_BYTES, 16 * size / 4, "records of %zu bytes", size);
    }
}

TEST_BOTH (an_error_of_the_zeros_fails_the_store_but_not_its_next_open)
{
    s_zeros_error = EIO;
    while (s_put (1000) == STORE_OK)
        cr_assert_lt (s_count, 1000);
    cr_assert_not (store_damaged (s_store), "%s", store_error (s_store));
    s_zeros_error = ENOSPC;
    s_reopen_and_read (s_count - 1);
}

Test (log_ahead, zeros_are_due_once_in_a_stretch)
{
    cr_assert (log_ahead_is_due (100, 100));
    cr_assert_not (log_ahead_is_due (LOG_AHEAD_BYTES, 100));
    cr_assert (log_ahead_is_due (LOG_AHEAD_BYTES + 1, 100));
    cr_assert (log_ahead_is_due (LOG_AHEAD_BYTES + 100, 100));
    cr_assert_not (log_ahead_is_due (LOG_AHEAD_BYTES + 101, 100));
    cr_assert_not (log_ahead_is_due (-1, 100), "the offset is unknown");
}

Test (log_ahead, the_write_that_begins_a_file_stalls, .timeout = 120)
{
    static uint8_t value[1u << 20];
    bdb_rig_cache_bytes = 4 * LOG_FILES_BYTES; /* No page is evicted. */
    s_reopen_and_read (0);
    uint64_t before_us = store_stalled_us (s_store);
    for (int i = 0; i <= (int) (LOG_FILES_BYTES / sizeof value); i++) {
        char text[16];
        cr_assert (i > 8 || store_stalled_us (s_store) == before_us, "write %d stalls", i - 1);
        bytes_t key = bdb_rig_key (text, i);
        cr_assert_eq (store_put (s_store, STORE_DATA, key, bytes_view (value, sizeof value)),
                      STORE_OK);
        cr_assert_eq (store_commit (s_store), STORE_OK);
    }
    cr_assert_gt (store_stalled_us (s_store), before_us);
}
