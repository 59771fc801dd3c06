/*  test_slabs.c - the disk space of many values, and the reuse of their cells. */
#include "bdb_rig.h"

#include <db.h>
#include <sys/stat.h>

#include "core/hash.h"
#include "core/rng.h"
#include "store/record.h"

#define KEYS 3000u
/* The bytes of a record with one sibling, beside the client's value. */
constexpr uint64_t VERSIONS_BYTES = 91;
constexpr uint64_t NOISE_BYTES = 4096;

static char s_folder[FOLDER_PATH_BYTES];
static store_t *s_store;
static uint8_t s_noise[2 * NOISE_BYTES]; /* values are cut from it */
static bytes_t s_values[2 * KEYS];       /* the content by key number; empty: absent */
static unsigned s_partition_bits = 8;
static rng_t s_rng;

static void s_init (void)
{
    rng_seed (&s_rng, 1);
    for (size_t i = 0; i < sizeof s_noise; i++)
        s_noise[i] = (uint8_t) rng_below (&s_rng, 128);
    memset (s_values, 0, sizeof s_values);
    folder_make (s_folder);
    s_store = bdb_rig_open (s_folder);
}

static void s_fini (void)
{
    store_destroy (&s_store);
    folder_remove (s_folder);
}

TestSuite (slabs, .init = s_init, .fini = s_fini);

/*  Keys have 10 bytes. Each 100th is in the last partition. */
static bytes_t s_key (uint8_t *data, uint32_t number)
{
    uint8_t name[10];
    uint64_t hash = hash_bytes (bytes_view (&number, sizeof number)) |
                    (number % 100 ? 0 : UINT64_C (0xffff) << 48);
    bytes_write_number (name, 0, 6);
    bytes_write_number (name + 6, number, 4);
    return record_key (data, (uint32_t) (hash >> (64 - s_partition_bits)), hash,
                       bytes_view (name, sizeof name));
}

static void s_require (bool holds, uint32_t number)
{
    if (!holds)
        cr_assert_fail ("key %u: %s", number, store_error (s_store));
}

static void s_get (uint32_t number)
{
    uint8_t data[RECORD_KEY_BYTES];
    bytes_t value;
    int result = store_get (s_store, STORE_DATA, s_key (data, number), &value);
    s_require (result != STORE_FAILED && bytes_equal (value, s_values[number]), number);
}

/*  Puts the record of a value of so many bytes; 0 deletes the key. */
static void s_put (uint32_t number, size_t size)
{
    uint8_t data[RECORD_KEY_BYTES];
    bytes_t key = s_key (data, number), *value = &s_values[number];
    *value =
        bytes_view (s_noise + rng_below (&s_rng, NOISE_BYTES), size ? VERSIONS_BYTES + size : 0);
    s_require ((size ? store_put (s_store, STORE_DATA, key, *value)
                     : store_delete (s_store, STORE_DATA, key)) == STORE_OK,
               number);
}

static void s_fill (uint32_t from, uint32_t to, uint32_t step, size_t size)
{
    for (uint32_t i = from; i < to; i += step)
        s_put (i, size);
}

static bool s_visit (void *argument, bytes_t key, bytes_t value)
{
    uint32_t number = (uint32_t) bytes_read_number (key.data + key.size - 4, 4);
    s_require (number < 2 * KEYS && bytes_equal (value, s_values[number]), number);
    ++*(uint32_t *) argument;
    return true;
}

/*  A scan from `first` finds the whole content. */
static void s_scan (bytes_t first)
{
    uint32_t found = 0, present = 0;
    cr_assert_eq (store_scan (s_store, STORE_DATA, first, (bytes_t){0}, 0, s_visit, &found),
                  STORE_OK);
    for (uint32_t i = 0; i < 2 * KEYS; i++)
        present += s_values[i].size > 0;
    cr_assert_eq (found, present);
}

static void s_restart (void)
{
    cr_assert_eq (store_commit (s_store), STORE_OK);
    store_destroy (&s_store);
    s_store = bdb_rig_open (s_folder);
}

/*  The size of data.db after a checkpoint, in percent of KEYS values. */
static size_t s_percent (size_t size)
{
    char path[2 * FOLDER_PATH_BYTES];
    struct stat status;
    bool done;
    cr_assert_eq (store_commit (s_store), STORE_OK);
    store_hurry (s_store);
    cr_assert_eq (store_checkpoint (s_store, true, &done), STORE_OK);
    snprintf (path, sizeof path, "%s/data.db", s_folder);
    cr_assert_eq (stat (path, &status), 0);
    return ((size_t) status.st_size * 100 + KEYS * size - 1) / (KEYS * size);
}

static void s_check_sizes (size_t from, size_t to, size_t step, size_t max_percent)
{
    for (size_t size = from; size <= to; size += step) {
        s_fill (0, KEYS, 1, size);
        size_t percent = s_percent (size);
        cr_assert_leq (percent, max_percent, "%zu bytes take %zu %%", size, percent);
        s_fini ();
        s_init ();
    }
}

/*  Items are aligned to 4 bytes. These sizes are the least that take so much of a leaf. */
/* tier: release */
Test (slabs, values_of_500_to_915_bytes_take_at_most_1_85_times_their_size)
{
    s_check_sizes (500, 500, 1, 185);
    s_check_sizes (503, 915, 4, 185);
}

/* tier: release */
Test (slabs, values_of_916_to_1950_bytes_take_at_most_1_4_times_their_size)
{
    s_check_sizes (916, 1950, 22, 140);
}

/*  With an overflow page, an insert writes that page and logs the value: 3.7 times 1,500 bytes
 *  without its leaf, and 4.1 with it. */
Test (slabs, an_insert_writes_less_than_with_an_overflow_page)
{
    uint64_t watermark = store_watermark (s_store);
    s_fill (0, KEYS, 1, 1500);
    size_t pages = s_percent (1500);
    cr_assert_lt (pages + (store_watermark (s_store) - watermark) * 100 / (KEYS * 1500), 400);
}

Test (slabs, new_values_fill_the_holes_of_deleted_ones_after_a_restart)
{
    s_fill (0, KEYS, 1, 1000);
    size_t before = s_percent (1000);
    s_fill (0, KEYS, 2, 0);
    s_restart ();
    s_fill (KEYS, 2 * KEYS, 2, 1000);
    cr_assert_leq (s_percent (1000), before + 6);
    s_scan ((bytes_t){0});
}

Test (slabs, the_pages_of_empty_slabs_serve_any_size)
{
    s_fill (0, KEYS, 1, 1500);
    s_fill (0, KEYS, 1, 0);
    bool empty;
    cr_assert_eq (store_empty (s_store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, true, &empty),
                  STORE_OK);
    cr_assert (empty);
    s_fill (0, KEYS, 1, 900);
    s_fill (0, KEYS, 1, 0);
    s_restart ();
    s_fill (KEYS, 2 * KEYS, 1, 1500);
    cr_assert_leq (s_percent (1500), 130);
    s_scan ((bytes_t){0});
}

Test (slabs, values_that_grow_a_little_split_no_slab)
{
    for (size_t size = 1450; size <= 1570; size += 12)
        s_fill (0, KEYS, 1, size);
    cr_assert_leq (s_percent (1570), 135);
}

/* tier: release */
Test (slabs, sizes_that_change_at_random_stay_within_the_bound)
{
    s_fill (0, KEYS, 1, 1050);
    for (uint32_t i = 0; i < 10 * KEYS; i++)
        s_put ((uint32_t) rng_below (&s_rng, KEYS), 500 + rng_below (&s_rng, 1101));
    size_t percent = s_percent (1050);
    cr_assert_leq (percent, 185, "%zu %%", percent);
    s_scan ((bytes_t){0});
}

/*  Berkeley DB's own check of the closed file. */
static void s_verify (void)
{
    char path[2 * FOLDER_PATH_BYTES];
    DB *db;
    snprintf (path, sizeof path, "%s/data.db", s_folder);
    store_destroy (&s_store);
    cr_assert_eq (db_create (&db, NULL, 0), 0);
    db_env_set_func_pread (NULL); /* the scratch files of `verify` have no checksums */
    cr_assert_eq (db->verify (db, path, NULL, NULL, 0), 0);
}

/*  The store is filled and emptied in turn, so slabs end and their numbers are used again. */
static void s_churn (void)
{
    for (uint32_t round = 0; round < 12; round++) {
        uint32_t deletes = round % 3 == 2 ? 98 : 20, keys = round < 6 ? KEYS : 40;
        for (uint32_t i = 0; i < 3 * KEYS; i++) {
            uint32_t number = (uint32_t) rng_below (&s_rng, keys);
            if (rng_below (&s_rng, 2) == 0)
                s_get (number);
            s_put (number, rng_below (&s_rng, 100) < deletes ? 0 : 300 + rng_below (&s_rng, 1800));
            if (rng_below (&s_rng, 10) == 0)
                s_require (store_commit (s_store) == STORE_OK, number);
            if (rng_below (&s_rng, 2000) == 0)
                s_restart ();
        }
        s_scan (bytes_view ("", round % 2));
    }
    s_restart ();
    s_verify ();
}

static bool s_skip (void *argument, bytes_t key, bytes_t value)
{
    (void) argument;
    (void) key;
    (void) value;
    return true;
}

/*  Whether the reads of a node's start fail on this store. */
static bool s_start_fails (store_t *store)
{
    bytes_t all = {0};
    store_set_blocking (store, true);
    int result = store_scan (store, STORE_DATA, all, all, RECORD_HEADER_BYTES, s_skip, NULL);
    for (store_scrub_t job = {0}; result == STORE_OK && !job.ended;)
        result = store_scrub (store, &job);
    return result == STORE_FAILED;
}

Test (slabs, a_start_finds_each_damaged_page_of_stubs_and_cells)
{
    s_fill (0, 500, 1, 1000);
    s_restart ();
    cr_assert_not (s_start_fails (s_store));
    store_destroy (&s_store);
    size_t size;
    uint8_t *data = folder_read (s_folder, "data.db", &size);
    for (size_t at = 4096 + 2048; at < size; at += 4096) {
        data[at] ^= 1;
        folder_write (s_folder, "data.db", data, size);
        data[at] ^= 1;
        s_store = bdb_rig_try (s_folder);
        cr_assert (!s_store || (s_start_fails (s_store) && store_damaged (s_store)), "page %zu",
                   at / 4096);
        store_destroy (&s_store);
    }
    free (data);
}

/* tier: release */
Test (slabs, random_writes_keep_each_value)
{
    s_churn ();
}

/* tier: release */
Test (slabs, records_of_partition_65535_follow_the_cells)
{
    s_partition_bits = 16;
    s_fill (0, KEYS, 1, 1000);
    cr_assert_not (s_start_fails (s_store));
    s_churn ();
}
