/*  test_eviction.c - which pages stay in a cache that holds all stubs, but few cells. */
#include "bdb_rig.h"

#define KEYS 4000u
constexpr uint64_t KEY_BYTES = 24;
#define HOT_KEYS 20u

static char s_folder[FOLDER_PATH_BYTES];
static store_t *s_store;
static uint64_t s_random = 1;

static bytes_t s_key (uint8_t *data, uint64_t number)
{
    memset (data, 0, KEY_BYTES);
    bytes_write_number (data + 1, number * 0x9e3779b97f4a7c15u, 8);
    return bytes_view (data, KEY_BYTES);
}

static void s_get (uint64_t number)
{
    uint8_t key[KEY_BYTES];
    bytes_t value;
    if (store_get (s_store, STORE_DATA, s_key (key, number), &value) != STORE_OK)
        cr_assert_fail ("key %u", (unsigned) number);
}

/*  Returns the pages read for 100 random gets. */
static uint64_t s_get_cold (unsigned count)
{
    uint64_t before = store_cache (s_store).misses;
    for (unsigned i = 0; i < count; i++) {
        s_random = s_random * 6364136223846793005u + 1442695040888963407u;
        s_get ((s_random >> 33) % KEYS);
    }
    return (store_cache (s_store).misses - before) * 100 / count;
}

static void s_open (size_t value_bytes)
{
    static const uint8_t value[2000];
    uint8_t key[KEY_BYTES];
    folder_make (s_folder);
    s_store = bdb_rig_open (s_folder);
    for (uint64_t i = 0; i < KEYS; i++)
        if (store_put (s_store, STORE_DATA, s_key (key, i), bytes_view (value, value_bytes)) ||
            store_commit (s_store))
            cr_assert_fail ("%s", store_error (s_store));
    store_destroy (&s_store);
    s_store = bdb_rig_open (s_folder);
    s_get_cold (2 * KEYS);
}

static void s_close (void)
{
    store_destroy (&s_store);
    folder_remove (s_folder);
}

Test (eviction, a_cold_get_reads_the_page_of_its_cells_only)
{
    const struct {
        size_t value_bytes;
        uint64_t pages_max; /* for 100 gets; two cells may lie on two pages */
    } cases[] = {{1100, 108}, {1500, 120}};
    for (size_t i = 0; i < 2; i++) {
        s_open (cases[i].value_bytes);
        uint64_t pages = s_get_cold (2 * KEYS);
        cr_assert_leq (pages, cases[i].pages_max);
        s_close ();
    }
}

Test (eviction, cells_that_are_used_again_stay)
{
    uint64_t pages = 0, rounds = 200;
    s_open (1100);
    for (unsigned round = 0; round < rounds; round++) {
        uint64_t before = store_cache (s_store).misses;
        for (uint64_t i = 0; i < HOT_KEYS; i++)
            s_get (i * 100);
        pages += store_cache (s_store).misses - before;
        s_get_cold (HOT_KEYS);
    }
    cr_assert_leq (pages, rounds * HOT_KEYS / 8);
    s_close ();
}
