/*  test_cache.c - the size and growth of an automatic cache, on a machine that is made of files. */
#include "fake_machine.h"

#include <fcntl.h>

#include "store/bdb/cache.h"
#include "store/steady_clock.h"

constexpr uint64_t MB = 1 << 20;
constexpr uint64_t PAGE_BYTES = 4096;
#define MB_PAGES 256u
constexpr uint64_t PATIENCE_US = 60'000'000;
constexpr uint64_t POLL_US = 5'000;

static char s_root[FOLDER_PATH_BYTES];
static store_options_t s_options;
static DB_ENV *s_env;
static DB_MPOOLFILE *s_file;
static cache_t *s_cache;

static void s_begin (void)
{
    folder_make (s_root);
    s_options = (store_options_t){.folder = s_root, .machine = s_root};
}

static void s_close (void)
{
    cache_stop (s_cache);
    if (s_env)
        s_env->close (s_env, 0);
    s_env = NULL;
    cache_destroy (&s_cache);
}

static void s_end (void)
{
    s_close ();
    folder_remove (s_root);
}

TestSuite (cache, .init = s_begin, .fini = s_end);

/*  A data.db of zeros that takes no disk space. */
static void s_make_data (uint64_t bytes)
{
    char path[2 * FOLDER_PATH_BYTES];
    snprintf (path, sizeof path, "%s/data.db", s_root);
    int file = open (path, O_CREAT | O_WRONLY, 0600);
    cr_assert_eq (ftruncate (file, (off_t) bytes), 0);
    close (file);
}

static void s_open (void)
{
    cr_assert_eq (db_env_create (&s_env, 0), 0);
    cr_assert_eq (cache_new (&s_cache, s_env, &s_options, NULL), 0);
    cr_assert_eq (
        s_env->open (s_env, s_root, DB_CREATE | DB_PRIVATE | DB_THREAD | DB_INIT_MPOOL, 0), 0);
    s_make_data (512 * MB);
    cr_assert_eq (s_env->memp_fcreate (s_env, &s_file, 0), 0);
    cr_assert_eq (s_file->open (s_file, "data.db", DB_NOMMAP, 0, PAGE_BYTES), 0);
    cr_assert_eq (cache_start (s_cache), 0);
}

/*  Reads the first megabytes of the file. Returns how many the cache then holds. */
static uint64_t s_use (unsigned mb)
{
    for (db_pgno_t number = 0; number < mb * MB_PAGES; number++) {
        void *page;
        if (s_file->get (s_file, &number, NULL, 0, &page) ||
            s_file->put (s_file, page, DB_PRIORITY_UNCHANGED, 0))
            cr_assert_fail ("page %u", number);
    }
    DB_MPOOL_STAT *stat;
    cr_assert_eq (s_env->memp_stat (s_env, &stat, NULL, 0), 0);
    uint64_t held = stat->st_pages / MB_PAGES;
    free (stat);
    return held;
}

static uint64_t s_ballast_mb (void)
{
    DB_MPOOL_FSTAT **files;
    uint64_t bytes = 0;
    cr_assert_eq (s_env->memp_stat (s_env, NULL, &files, 0), 0);
    for (DB_MPOOL_FSTAT **file = files; *file; file++)
        bytes += (*file)->st_pagesize;
    free (files);
    return bytes / MB;
}

static DB_MUTEX_STAT s_mutexes (void)
{
    DB_MUTEX_STAT *stat;
    cr_assert_eq (s_env->mutex_stat (s_env, &stat, 0), 0);
    DB_MUTEX_STAT copy = *stat;
    free (stat);
    return copy;
}

#define AWAIT(condition)                                                                     \
    for (uint64_t end_us = steady_clock_us () + PATIENCE_US; !(condition); usleep (POLL_US)) \
    cr_assert_lt (steady_clock_us (), end_us)

Test (cache, the_size_follows_the_limit_and_the_data)
{
    fake_machine_set (s_root, 2000, 100);
    cr_assert_eq (cache_plan_bytes (&s_options), 500 * MB);
    s_options.sharers = 4;
    cr_assert_eq (cache_plan_bytes (&s_options), 125 * MB);
    s_options.sharers = 0;
    fake_machine_set (s_root, 128000, 100000);
    cr_assert_eq (cache_plan_bytes (&s_options), 2048 * MB);
    s_make_data (2048 * MB);
    cr_assert_eq (cache_plan_bytes (&s_options), 8192 * MB);
    s_make_data (8192 * MB);
    cr_assert_eq (cache_plan_bytes (&s_options), 32000 * MB);
    fake_machine_write (s_root, "proc/sys/vm/overcommit_memory", "2\n");
    cr_assert_eq (cache_plan_bytes (&s_options), 64 * MB);
    s_options.cache_bytes = 200000 * MB;
    cr_assert_eq (cache_plan_bytes (&s_options), 200000 * MB);
}

Test (cache, the_hash_table_has_mutexes_at_each_size)
{
    static const uint64_t sizes[] = {STORE_CACHE_AUTO, MB, 64 * MB, 256 * MB, 257 * MB};
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        uint32_t count = 0;
        fake_machine_set (s_root, 128, 128);
        s_options.cache_bytes = sizes[i];
        s_open ();
        cr_assert_eq (s_env->get_mp_mtxcount (s_env, &count), 0);
        cr_assert_gt (count, 0, "a cache of %u MB", (unsigned) (sizes[i] / MB));
        s_close ();
    }
}

Test (cache, it_grows_to_a_quarter_of_the_limit)
{
    fake_machine_set (s_root, 128, 128);
    s_open ();
    cr_assert_eq (s_use (8), 8);
    uint64_t held = s_use (48);
    cr_assert (held >= 29 && held <= 32, "%u MB", (unsigned) held);
}

Test (cache, it_stands_still_while_memory_is_short)
{
    fake_machine_set (s_root, 256, 256);
    s_open ();
    cr_assert_eq (s_use (16), 16);
    fake_machine_set (s_root, 256, 63);
    AWAIT (s_ballast_mb () >= 44);
    uint64_t held = s_use (32);
    cr_assert (held >= 15 && held <= 19, "%u MB", (unsigned) held);
    fake_machine_set (s_root, 256, 200);
    AWAIT (s_use (32) == 32);
}

Test (cache, it_reaches_its_floor_without_available_memory)
{
    fake_machine_set (s_root, 1024, 0);
    s_open ();
    AWAIT (s_ballast_mb () + cache_index_bytes (s_cache) / MB >= 236);
    uint64_t held = s_use (32);
    cr_assert (held >= 14 && held <= 18, "%u MB", (unsigned) held);
}

Test (cache, the_present_data_has_its_mutexes_from_the_start)
{
    fake_machine_set (s_root, 1024, 1024);
    s_make_data (68 * MB);
    s_open ();
    uint32_t made = s_mutexes ().st_mutex_cnt;
    cr_assert_lt (made, 80 * MB_PAGES);
    cr_assert_eq (s_use (68), 68);
    cr_assert_eq (s_mutexes ().st_mutex_cnt, made);
}
