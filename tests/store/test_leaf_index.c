/*  test_leaf_index.c - a guess spares the search, and an outdated one misleads no read or write. */
#include <criterion/criterion.h>

#include <stdio.h>
#include <string.h>

#include "core/rng.h"
#include "store/bdb/trees/leaf_index.h"

#define KEYS_COUNT 3000
constexpr uint64_t VALUE_BYTES_MAX = 2'000; /* The longer half overflows. */

static DB *s_db;
static DBC *s_cursor;
static leaf_index_t *s_index;
static size_t s_searches;
static typeof (s_cursor->get) s_library_get;

static struct {
    uint32_t size; /* 0: the key is absent */
    uint8_t filler;
} s_model[KEYS_COUNT];

static int s_counting_get (DBC *cursor, DBT *key, DBT *entry, uint32_t how)
{
    s_searches++;
    return s_library_get (cursor, key, entry, how);
}

static void s_open_cursor (void)
{
    cr_assert_eq (s_db->cursor (s_db, NULL, &s_cursor, 0), 0);
    s_cursor->flags |= DBC_TRANSIENT;
    if (s_cursor->get != s_counting_get) /* A closed cursor is reused. */
        s_library_get = s_cursor->get;
    s_cursor->get = s_counting_get;
}

static void s_init (void)
{
    cr_assert_eq (db_create (&s_db, NULL, 0), 0);
    cr_assert_eq (s_db->set_flags (s_db, DB_CHKSUM), 0);
    cr_assert_eq (s_db->set_pagesize (s_db, 4096), 0);
    cr_assert_eq (s_db->set_cachesize (s_db, 0, 32u << 20, 1), 0);
    cr_assert_eq (s_db->open (s_db, NULL, NULL, NULL, DB_BTREE, DB_CREATE, 0), 0);
    s_open_cursor ();
    s_index = leaf_index_new (1u << 20);
}

static void s_fini (void)
{
    leaf_index_destroy (&s_index);
    s_db->close (s_db, DB_NOSYNC);
}

TestSuite (leaf_index, .init = s_init, .fini = s_fini);

static DBT s_key (unsigned number)
{
    static char text[16];
    return (DBT){.data = text, .size = (uint32_t) snprintf (text, sizeof text, "key%u", number)};
}

/*  Compares up to `max` bytes of a key (0: all) with the model. Returns true if it is present. */
static bool s_check (unsigned number, uint32_t max)
{
    uint8_t data[VALUE_BYTES_MAX], wanted[VALUE_BYTES_MAX];
    DBT key = s_key (number), entry = {.data = data, .ulen = sizeof data, .dlen = max};
    entry.flags = DB_DBT_USERMEM | (max > 0 ? DB_DBT_PARTIAL : 0);
    uint32_t size = max > 0 && max < s_model[number].size ? max : s_model[number].size;
    int error = leaf_index_get (s_index, s_cursor, &key, &entry);
    memset (wanted, s_model[number].filler, size);
    if (size > 0 ? error || entry.size != size || memcmp (data, wanted, size) != 0
                 : error != DB_NOTFOUND)
        cr_assert_fail ("key %u has %u bytes, but the get gave %u and %d", number, size, entry.size,
                        error);
    return size > 0;
}

/*  Changes a key as btrees.c does: where the read has left the cursor. A size of 0 deletes. */
static void s_change (unsigned number, uint32_t size)
{
    uint8_t data[VALUE_BYTES_MAX];
    bool present = s_check (number, 0);
    DBT key = s_key (number), entry = {.data = data, .size = size};
    s_model[number].size = size;
    memset (data, ++s_model[number].filler, size);
    int error = 0;
    if (size > 0)
        error = s_cursor->put (s_cursor, &key, &entry, present ? DB_CURRENT : DB_KEYLAST);
    else if (present) {
        error = s_cursor->del (s_cursor, 0) || s_cursor->close (s_cursor);
        s_open_cursor ();
    }
    if (error)
        cr_assert_fail ("the change of key %u gave %d", number, error);
}

Test (leaf_index, the_library_fits)
{
    cr_assert (leaf_index_fits_library ());
}

Test (leaf_index, a_known_key_needs_no_search)
{
    for (unsigned i = 0; i < KEYS_COUNT; i++)
        s_change (i, 300);
    for (unsigned i = 0; i < 2 * KEYS_COUNT; i++)
        s_check (i % KEYS_COUNT, 0);
    s_searches = 0;
    for (unsigned i = 0; i < KEYS_COUNT; i++)
        s_change (i, 300);
    cr_assert_lt (s_searches, KEYS_COUNT / 20);
}

Test (leaf_index, a_value_that_exceeds_the_room_is_reported_with_its_size)
{
    s_change (1, 300);
    for (unsigned i = 0; i < 100; i++)
        s_check (1, 0);
    uint8_t data[10];
    DBT key = s_key (1), entry = {.data = data, .ulen = sizeof data, .flags = DB_DBT_USERMEM};
    cr_assert_eq (leaf_index_get (s_index, s_cursor, &key, &entry), DB_BUFFER_SMALL);
    cr_assert_eq (entry.size, 300);
}

Test (leaf_index, splits_deletes_and_compactions_mislead_no_call)
{
    rng_t rng;
    rng_seed (&rng, 1);
    for (unsigned round = 0; round < 12; round++) {
        unsigned deletes = round % 3 == 2 ? 95 : 10; /* of 100 changes */
        for (unsigned i = 0; i < 4 * KEYS_COUNT; i++) {
            uint32_t size = 1 + (uint32_t) rng_below (&rng, round % 2 ? VALUE_BYTES_MAX : 200);
            s_change ((unsigned) rng_below (&rng, KEYS_COUNT),
                      rng_below (&rng, 100) < deletes ? 0 : size);
            s_check ((unsigned) rng_below (&rng, KEYS_COUNT), i % 2 * 40);
        }
        cr_assert_eq (s_cursor->close (s_cursor), 0);
        cr_assert_eq (s_db->compact (s_db, NULL, NULL, NULL, NULL, DB_FREE_SPACE, NULL), 0);
        s_open_cursor ();
    }
    leaf_index_destroy (&s_index);
    for (unsigned i = 0; i < KEYS_COUNT; i++)
        s_check (i, 0);
}
