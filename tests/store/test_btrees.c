/*  test_btrees.c - the entries of the B-trees, inspected and damaged through Berkeley DB itself. */
#include "bdb_rig.h"

#include <db.h>
#include <sys/stat.h>

#include "messages/codec.h"
#include "store/bdb/trees/bases.h"
#include "store/bdb/trees/stub.h"

/* Sizes of values under the key "k". */
enum { WHOLE = 100, ONE_CELL = 1100, TWO_CELLS = 1500, OVERFLOWING = 3000 };

static char s_folder[FOLDER_PATH_BYTES];
static uint8_t s_data[OVERFLOWING];
static DB_ENV *s_env;

static void s_init (void)
{
    folder_make (s_folder);
    for (size_t i = 0; i < sizeof s_data; i++)
        s_data[i] = (uint8_t) (i % 251);
}

static void s_fini (void)
{
    folder_remove (s_folder);
}

TestSuite (btrees, .init = s_init, .fini = s_fini);

static DB *s_raw_open (const char *file)
{
    DB *db;
    uint32_t flags =
        DB_CREATE | DB_RECOVER | DB_PRIVATE | DB_INIT_TXN | DB_INIT_LOG | DB_INIT_MPOOL;
    cr_assert_eq (db_env_create (&s_env, 0), 0);
    cr_assert_eq (s_env->open (s_env, s_folder, flags, 0), 0);
    cr_assert_eq (db_create (&db, s_env, 0), 0);
    cr_assert_eq (db->open (db, NULL, file, NULL, DB_BTREE, DB_AUTO_COMMIT, 0), 0);
    return db;
}

static void s_raw_close (DB *db)
{
    cr_assert_eq (db->close (db, 0), 0);
    cr_assert_eq (s_env->close (s_env, 0), 0);
}

/*  Puts an entry of `size` bytes without a tag. */
static void s_raw_write (const char *file, const char *name, uint32_t size)
{
    DB *db = s_raw_open (file);
    bytes_t text = bytes_text (name);
    DBT key = {.data = text.data, .size = (uint32_t) text.size};
    DBT entry = {.data = s_data, .size = size};
    cr_assert_eq (db->put (db, NULL, &key, &entry, 0), 0);
    s_raw_close (db);
}

/*  Replaces a cell of "k" with `size` bytes; 0 deletes it. Returns the value's bytes before it. */
static size_t s_raw_write_cell (unsigned index, uint32_t size)
{
    uint8_t name[3 + SLABS_ADDRESS_BYTES] = "k";
    DB *db = s_raw_open ("data.db");
    DBT key = {.data = name, .size = 1}, entry = {0};
    cr_assert_eq (db->get (db, NULL, &key, &entry, 0), 0);
    stub_t stub = stub_decode (bytes_view (entry.data, entry.size));
    cr_assert_gt (stub.count, index);
    bytes_write_number (name, 0xffff81, 3);
    bytes_write_number (name + 3, stub.cells[index], SLABS_ADDRESS_BYTES);
    key.size = sizeof name;
    entry = (DBT){.data = s_data, .size = size};
    cr_assert_eq (size ? db->put (db, NULL, &key, &entry, 0) : db->del (db, NULL, &key, 0), 0);
    s_raw_close (db);
    return stub_head_bytes (&stub, 4096) + index * slabs_cell_bytes (4096, stub.per_slab);
}

/*  The entries of a file that are not empty, and so no holes. */
static uint32_t s_entries (const char *file)
{
    DBC *cursor;
    DBT key = {0}, entry = {0};
    uint32_t count = 0;
    DB *db = s_raw_open (file);
    cr_assert_eq (db->cursor (db, NULL, &cursor, 0), 0);
    while (cursor->get (cursor, &key, &entry, DB_NEXT) == 0)
        count += entry.size > 0;
    cr_assert_eq (cursor->close (cursor), 0);
    s_raw_close (db);
    return count;
}

/*  Puts "k" with so many bytes; 0 deletes it. */
static void s_write (size_t size)
{
    store_t *store = bdb_rig_open (s_folder);
    bytes_t key = bytes_text ("k");
    cr_assert_eq (size ? store_put (store, STORE_DATA, key, bytes_view (s_data, size))
                       : store_delete (store, STORE_DATA, key),
                  STORE_OK);
    cr_assert_eq (store_commit (store), STORE_OK);
    store_destroy (&store);
}

static bool s_sum (void *argument, bytes_t key, bytes_t value)
{
    (void) key;
    *(size_t *) argument += value.size;
    return true;
}

/*  A get of "k" finds the first `size` bytes (0: nothing), and so does a scan. */
static void s_expect (size_t size)
{
    store_t *store = bdb_rig_open (s_folder);
    bytes_t value, none = {0};
    size_t sum = 0;
    cr_assert_eq (store_get (store, STORE_DATA, bytes_text ("k"), &value),
                  size ? STORE_OK : STORE_ABSENT);
    cr_assert (bytes_equal (value, bytes_view (s_data, size)), "%zu, not %zu", value.size, size);
    cr_assert_eq (store_scan (store, STORE_DATA, none, none, 0, s_sum, &sum), STORE_OK);
    cr_assert_eq (sum, size);
    store_destroy (&store);
}

Test (btrees, a_value_that_changes_its_size_leaves_no_cell_behind)
{
    const size_t sizes[] = {TWO_CELLS, ONE_CELL,    TWO_CELLS, WHOLE,
                            ONE_CELL,  OVERFLOWING, TWO_CELLS, 0};
    const uint32_t entries[] = {3, 2, 3, 1, 2, 1, 3, 0};
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        s_write (sizes[i]);
        s_expect (sizes[i]);
        cr_assert_eq (s_entries ("data.db"), entries[i], "step %zu", i);
    }
}

/*  Makes the values begin like a record with or without an open proposal. */
static void s_propose (bool open)
{
    const object_t state = {.revisions = bytes_text ("r"), .proposal = bytes_view ("p", open)};
    buffer_t encoded;
    buffer_init (&encoded, WHOLE);
    cr_assert_eq (codec_encode (&object_schema, &state, &encoded), 0);
    memcpy (s_data + RECORD_HEADER_BYTES, encoded.data, encoded.size);
    buffer_clear (&encoded);
}

Test (btrees, a_proposal_keeps_the_cell_of_its_record)
{
    const size_t sizes[] = {ONE_CELL, TWO_CELLS, ONE_CELL, TWO_CELLS, TWO_CELLS, OVERFLOWING};
    const bool open[] = {false, true, false, true, false, true};
    const uint32_t entries[] = {2, 2, 2, 2, 3, 1};
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        s_propose (open[i]);
        s_write (sizes[i]);
        s_expect (sizes[i]);
        cr_assert_eq (s_entries ("data.db"), entries[i], "step %zu", i);
    }
}

Test (btrees, a_value_of_0_3_0_gets_a_cell_when_it_is_written)
{
    s_write (WHOLE);
    s_raw_write ("data.db", "k", ONE_CELL);
    s_expect (ONE_CELL);
    s_write (ONE_CELL);
    s_expect (ONE_CELL);
    cr_assert_eq (s_entries ("data.db"), 2);
}

Test (btrees, a_value_ends_before_a_missing_or_wrong_cell_and_is_mended_by_a_write)
{
    const uint32_t sizes[] = {0, WHOLE, OVERFLOWING};
    for (unsigned i = 0; i < 6; i++) {
        s_write (TWO_CELLS);
        s_expect (s_raw_write_cell (i % 2, sizes[i / 2]));
        s_write (TWO_CELLS);
        s_expect (TWO_CELLS);
        s_raw_write_cell (i % 2, sizes[i / 2]);
        s_write (0);
        cr_assert_eq (s_entries ("data.db"), 0);
    }
}

/*  Gives "k" a base, by two writes that differ little. */
static void s_write_base (void)
{
    record_head (&(stored_t){.flags = RECORD_TYPED}, s_data);
    s_write (OVERFLOWING - 1);
    s_write (OVERFLOWING);
    cr_assert_eq (s_entries ("data.db"), 2);
}

Test (btrees, a_value_that_shrinks_or_goes_leaves_no_base_behind)
{
    const size_t sizes[] = {0, WHOLE, ONE_CELL};
    for (unsigned i = 0; i < 3; i++) {
        s_write_base ();
        s_write (sizes[i]);
        s_expect (sizes[i]);
        cr_assert_eq (s_entries ("data.db"), i);
    }
}

Test (btrees, a_missing_or_wrong_base_leaves_the_header_and_is_mended_by_a_write)
{
    uint8_t name[BASES_KEY_BYTES];
    DBT key = {.data = name, .size = (uint32_t) bases_key (name, bytes_text ("k")).size};
    for (unsigned i = 0; i < 2; i++) {
        s_write_base ();
        DB *db = s_raw_open ("data.db");
        DBT entry = {.data = s_data, .size = OVERFLOWING - 9};
        cr_assert_eq (i ? db->put (db, NULL, &key, &entry, 0) : db->del (db, NULL, &key, 0), 0);
        s_raw_close (db);
        s_expect (RECORD_HEADER_BYTES);
        s_write (OVERFLOWING);
        s_expect (OVERFLOWING);
    }
}

static off_t s_file_bytes (const char *name)
{
    char path[2 * FOLDER_PATH_BYTES];
    struct stat status;
    snprintf (path, sizeof path, "%s/%s", s_folder, name);
    return stat (path, &status) == 0 ? status.st_size : -1;
}

/*  Puts 2,000 records in random order, half of them hints. Returns the bytes on disk for each. */
static off_t s_fill (size_t record_bytes)
{
    store_t *store = bdb_rig_open (s_folder);
    uint64_t hash = 1;
    for (int i = 0; i < 2000; i++) {
        hash = hash * 6364136223846793005u + 1442695040888963407u;
        uint8_t key[20] = {0};
        bytes_write_number (key, hash, 8);
        cr_assert_eq (store_put (store, i % 2 ? STORE_DATA : STORE_HINTS,
                                 bytes_view (key, sizeof key), bytes_view (s_data, record_bytes)),
                      STORE_OK);
    }
    cr_assert_eq (store_commit (store), STORE_OK);
    store_destroy (&store);
    return (s_file_bytes ("data.db") + s_file_bytes ("hints.db") + 1999) / 2000;
}

Test (btrees, records_and_hints_of_1_kb_take_less_than_1_4_times_their_size)
{
    cr_assert_leq (s_fill (1091), 1400);
}

/*  A read opens a transaction, and no commit may follow for days. */
Test (btrees, a_read_does_not_hold_back_a_checkpoint)
{
    s_write (WHOLE);
    store_t *store = bdb_rig_open (s_folder);
    bytes_t value, key = bytes_text ("k"), large = bytes_own (calloc (1, 1u << 20), 1u << 20);
    bool done;
    while (s_file_bytes ("log.0000000002") < 0) {
        cr_assert_eq (store_put (store, STORE_DATA, key, large), STORE_OK);
        cr_assert_eq (store_commit (store), STORE_OK);
        cr_assert_eq (store_get (store, STORE_DATA, key, &value), STORE_OK);
    }
    cr_assert_eq (store_checkpoint (store, true, &done), STORE_OK);
    cr_assert_lt (s_file_bytes ("log.0000000001"), 0);
    store_destroy (&store);
    bytes_clear (&large);
}
