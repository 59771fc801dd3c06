/*  bdb_rig.h - an engine on disk in a folder of its own, and records to put into it. */
#ifndef CARTWHEEL_TEST_BDB_RIG_H
#define CARTWHEEL_TEST_BDB_RIG_H

#include "folder.h"

#include <signal.h>
#include <sys/wait.h>

#include "messages/limits.h"
#include "pauses.h"
#include "store/store.h"

static char
    bdb_rig_why[LIMIT_SENTENCE_BYTES]; /* of the last open; each test is a process of its own */

static uint64_t bdb_rig_cache_bytes = 1u << 20;
static durability_t bdb_rig_durability = DURABILITY_BATCH;

static inline store_t *bdb_rig_try (const char *folder)
{
    store_options_t options = {
        .folder = folder,
        .durability = bdb_rig_durability,
        .cache_bytes = bdb_rig_cache_bytes,
        .page_bytes = 4096,
    };
    return bdb_open (&options, bdb_rig_why);
}

static inline store_t *bdb_rig_open (const char *folder)
{
    store_t *store = bdb_rig_try (folder);
    cr_assert_not_null (store, "%s", bdb_rig_why);
    cr_assert_str_eq (bdb_rig_why, "");
    return store;
}

static inline void bdb_rig_run_paused (void (*test) (void), size_t cache)
{
    bdb_rig_cache_bytes = (uint64_t[]) PAUSES_CACHES[cache];
    pauses_begin (cache);
    test ();
    cr_assert_gt (pauses_end (), 0);
}

/*  A test with several threads. They are paused at random, with each kind of cache. */
#define CONCURRENT_TEST(suite, name)             \
    static void s_##name (void);                 \
    Test (suite, name)                           \
    {                                            \
        bdb_rig_run_paused (s_##name, 0);        \
    }                                            \
    Test (suite, name##_with_a_large_cache)      \
    {                                            \
        bdb_rig_run_paused (s_##name, 1);        \
    }                                            \
    Test (suite, name##_with_an_automatic_cache) \
    {                                            \
        bdb_rig_run_paused (s_##name, 2);        \
    }                                            \
    static void s_##name (void)

/*  A slice of a compaction, which waits for the disk if it must. */
static inline int bdb_rig_compact (store_t *store, store_compaction_t *job)
{
    int rc = store_compact (store, job);
    store_forget_noted (store);
    store_set_blocking (store, true);
    rc = rc == STORE_COLD ? store_compact (store, job) : rc;
    store_set_blocking (store, false);
    return rc;
}

/* ---- records: number i has a value of 50 to 149 bytes, or of 6,000, or one with cells ---- */

#define BDB_RIG_RECORDS 400

static inline bytes_t bdb_rig_key (char *text, int i)
{
    snprintf (text, 16, "key%05d", i);
    return bytes_text (text);
}

static inline bytes_t bdb_rig_value (uint8_t *data, int i)
{
    size_t size = i % 20 == 0 ? 6000 : i % 20 == 7 ? 1000 + (size_t) i : 50 + (size_t) (i % 100);
    static uint8_t rising[256 + 6000]; /* under a sanitizer, a copy is much faster than a loop */
    if (rising[1] == 0)
        for (size_t j = 0; j < sizeof rising; j++)
            rising[j] = (uint8_t) j;
    memcpy (data, rising + (uint8_t) (i * 31), size);
    return bytes_view (data, size);
}

static inline void bdb_rig_fill (store_t *store)
{
    for (int i = 0; i < BDB_RIG_RECORDS; i++) {
        char text[16];
        uint8_t data[6000];
        bytes_t key = bdb_rig_key (text, i);
        cr_assert_eq (store_put (store, STORE_DATA, key, bdb_rig_value (data, i)), STORE_OK);
    }
    cr_assert_eq (store_commit (store), STORE_OK);
    cr_assert_eq (store_flush (store), STORE_OK);
}

/*  A folder with a store of all records, which was closed. */
static inline void bdb_rig_make (char *folder)
{
    folder_make (folder);
    store_t *store = bdb_rig_open (folder);
    bdb_rig_fill (store);
    store_destroy (&store);
}

/*  The same, whose process was killed behind a flush of all records. */
static inline void bdb_rig_make_killed (char *folder)
{
    folder_make (folder);
    pid_t child = fork ();
    if (child == 0) {
        bdb_rig_fill (bdb_rig_open (folder));
        kill (getpid (), SIGKILL);
    }
    int status;
    cr_assert_eq (waitpid (child, &status, 0), child);
    cr_assert (WIFSIGNALED (status));
}

/*  Returns false if a get gave an error. A wrong value fails the test. */
static inline bool bdb_rig_readable (store_t *store, const char *what)
{
    for (int i = 0; i < BDB_RIG_RECORDS; i++) {
        char text[16];
        uint8_t data[6000];
        bytes_t value;
        int result = store_get (store, STORE_DATA, bdb_rig_key (text, i), &value);
        if (result == STORE_FAILED)
            return false;
        cr_assert_eq (result, STORE_OK, "%s: key %d is gone", what, i);
        cr_assert (bytes_equal (value, bdb_rig_value (data, i)), "%s: key %d is wrong", what, i);
    }
    return true;
}

#endif
