/*  test_compression_mark.c - the mark and the dictionary, through opens, compactions and kills. */
#include "bdb_rig.h"
#include "kernel.h"
#include "session.h"

#include "store/bdb/trees/dictionary_rows.h"
#include "store/identity_row.h"

#define KEYS 2600u /* enough for a dictionary */
constexpr uint64_t NO_ROOM_BYTES = UINT64_C (1) << 62;
#define FRAME_MAGIC "\x28\xb5\x2f\xfd"
#define OLD_WORD "aubergine"
#define NEW_WORD "blueberry"

static char s_folder[FOLDER_PATH_BYTES];
static store_t *s_store;
static buffer_t s_buffer;

/*  No kill loses what the kernel has, so these tests need not wait for the disk. */
static int s_skip_sync (int file)
{
    (void) file;
    return 0;
}

static void s_init (void)
{
    kernel.fsync = kernel.fdatasync = s_skip_sync;
    buffer_init (&s_buffer, SIZE_MAX);
    folder_make (s_folder);
}

static void s_fini (void)
{
    store_destroy (&s_store);
    folder_remove (s_folder);
    buffer_clear (&s_buffer);
}

TestSuite (compression_mark, .init = s_init, .fini = s_fini);

static void s_open (bool compresses)
{
    store_destroy (&s_store);
    store_options_t options = {
        .folder = s_folder, .cache_bytes = 8u << 20, .page_bytes = 4096, .compresses = compresses};
    s_store = bdb_open (&options, bdb_rig_why);
    cr_assert_not_null (s_store, "%s", bdb_rig_why);
}

/* ---- the identity ---- */

/*  Good until the next use of s_buffer. */
static bytes_t s_identity (uint64_t cluster, uint64_t node)
{
    const identity_t identity = {
        .cluster = cluster, .node = node, .node_name = bytes_text ("db1"), .boots = 3, .used = 9};
    s_buffer.size = 0;
    cr_assert_eq (codec_encode (&identity_schema, &identity, &s_buffer), 0);
    return buffer_view (&s_buffer);
}

static void s_put_identity (bytes_t row)
{
    cr_assert_eq (store_put (s_store, STORE_MEMBERS, bytes_text (IDENTITY_ROW_KEY), row), STORE_OK);
    cr_assert_eq (store_commit (s_store), STORE_OK);
}

/*  Empty if the row is absent. */
static bytes_t s_row (const char *key)
{
    bytes_t row;
    cr_assert_neq (store_get (s_store, STORE_MEMBERS, bytes_text (key), &row), STORE_FAILED);
    return row;
}

/*  Judges the row as a start of 0.14.0 does. */
static bool s_is_refused (void)
{
    identity_t raw;
    bool refused = codec_decode (&identity_schema, s_row (IDENTITY_ROW_KEY), &raw, NULL) == 0 &&
                   raw.node != 0 && raw.cluster != 0 && (raw.used & IDENTITY_ROW_MARK) != 0;
    cr_assert_eq (refused, store_compression (s_store) != COMPRESSION_NONE);
    return refused;
}

static void s_expect_identity (uint64_t cluster, uint64_t node)
{
    identity_t identity;
    cr_assert_eq (identity_row_decode (s_row (IDENTITY_ROW_KEY), &identity, NULL), 0);
    cr_assert_eq (identity.cluster, cluster);
    cr_assert_eq (identity.node, node);
    cr_assert_eq (identity.used, node == 0 ? 0 : 9, "the mark is never decoded");
}

/* ---- records ---- */

/*  Good until the next use of s_buffer. One record in 200 is large enough for a base. */
static bytes_t s_record (unsigned number, const char *word)
{
    static char text[24000];
    size_t size = 0;
    for (unsigned i = 0; size < (number % 200 == 0 ? 20000 : 400); i++)
        size += (size_t) snprintf (text + size, sizeof text - size, "{\"item\":\"%s\",\"id\":%u},",
                                   word, number * i);
    session_record (bytes_view (text, size), 0, &s_buffer);
    return buffer_view (&s_buffer);
}

static void s_put (unsigned number, const char *word)
{
    char key[16];
    cr_assert_eq (
        store_put (s_store, STORE_DATA, bdb_rig_key (key, (int) number), s_record (number, word)),
        STORE_OK);
}

static void s_fill (unsigned count, const char *word)
{
    for (unsigned number = 0; number < count; number++)
        s_put (number, word);
    cr_assert_eq (store_commit (s_store), STORE_OK);
}

static void s_expect_record (unsigned number, const char *word)
{
    char key[16];
    bytes_t value;
    cr_assert_eq (store_get (s_store, STORE_DATA, bdb_rig_key (key, (int) number), &value),
                  STORE_OK);
    cr_assert (bytes_equal (value, s_record (number, word)), "record %u is wrong", number);
}

static void s_expect_records (unsigned count, const char *word)
{
    for (unsigned number = 0; number < count; number++)
        s_expect_record (number, word);
}

static bool s_has (bytes_t bytes, const char *text)
{
    return bytes.size > 0 && memmem (bytes.data, bytes.size, text, strlen (text));
}

static bool s_file_has (const char *text)
{
    size_t size;
    bool done;
    cr_assert_eq (store_checkpoint (s_store, true, &done), STORE_OK);
    uint8_t *data = folder_read (s_folder, "data.db", &size);
    bool has = s_has (bytes_view (data, size), text);
    free (data);
    return has;
}

static store_compaction_t s_compact (store_database_t database, uint64_t live_bytes)
{
    store_compaction_t job = {.database = database, .live_bytes = live_bytes};
    while (!job.ended)
        cr_assert_eq (bdb_rig_compact (s_store, &job), STORE_OK, "%s", store_error (s_store));
    cr_assert_eq (job.status, STATUS_OK, "%s", job.why);
    return job;
}

/* ---- the mark ---- */

Test (compression_mark, is_not_written_without_the_setting)
{
    s_open (false);
    s_fill (KEYS, OLD_WORD);
    cr_assert_eq (s_row (IDENTITY_ROW_KEY).size, 0);
    s_put_identity (s_identity (7, 8));
    s_compact (STORE_DATA, 0);
    s_open (false);
    cr_assert (bytes_equal (s_row (IDENTITY_ROW_KEY), s_identity (7, 8)));
    cr_assert_eq (s_row (DICTIONARY_ROWS_SPARE_KEY).size, 0);
    cr_assert_not (s_file_has (FRAME_MAGIC));
}

Test (compression_mark, is_in_its_file_when_the_open_returns)
{
    s_open (false);
    s_put_identity (s_identity (7, 8));
    s_open (true);
    bytes_t row = s_row (IDENTITY_ROW_KEY);
    size_t size;
    uint8_t *file = folder_read (s_folder, "members.db", &size);
    cr_assert (s_is_refused ());
    cr_assert_not_null (memmem (file, size, row.data, row.size));
    free (file);
}

/*  A new folder, a node that waits, one that has joined, and one that has given its cluster up. */
Test (compression_mark, outlasts_each_change_of_the_identity)
{
    s_open (true);
    for (int restart = 0; restart < 2; restart++) {
        cr_assert (s_is_refused ());
        s_expect_identity (0, 0);
        for (uint64_t cluster = 0; cluster < 2; cluster++) {
            s_put_identity (s_identity (cluster, 8));
            cr_assert (s_is_refused ());
            s_expect_identity (cluster, 8);
        }
        cr_assert_eq (store_delete (s_store, STORE_MEMBERS, bytes_text (IDENTITY_ROW_KEY)),
                      STORE_OK);
        cr_assert_eq (store_commit (s_store), STORE_OK);
        s_open (false);
        cr_assert_eq (store_compression (s_store), COMPRESSION_LEFT);
    }
    s_compact (STORE_DATA, 0);
    cr_assert_eq (s_row (IDENTITY_ROW_KEY).size, 0);
}

Test (compression_mark, is_not_copied_into_a_store_of_expanded_records)
{
    bytes_t marked = identity_row_with_mark (s_identity (7, 8), true);
    s_open (false);
    s_put_identity (marked);
    cr_assert (bytes_equal (s_row (IDENTITY_ROW_KEY), s_identity (7, 8)));
    bytes_clear (&marked);
}

Test (compression_mark, stays_until_a_copy_has_replaced_the_data)
{
    s_open (true);
    s_put_identity (s_identity (7, 8));
    s_fill (KEYS, OLD_WORD);
    s_compact (STORE_DATA, 0);
    cr_assert (s_is_refused ());
    s_open (false);
    for (int i = 0; i < BDB_RIG_RECORDS; i++) { /* so that the hints are worth a copy */
        char key[16];
        cr_assert_eq (store_put (s_store, STORE_HINTS, bdb_rig_key (key, i), s_record (1, "hint")),
                      STORE_OK);
    }
    cr_assert_gt (s_compact (STORE_HINTS, 0).done_bytes, 0);
    cr_assert (s_is_refused ());
    cr_assert_gt (s_compact (STORE_DATA, NO_ROOM_BYTES).needed_bytes, NO_ROOM_BYTES);
    cr_assert (s_is_refused ());
    store_compaction_t stopped = {.database = STORE_DATA};
    cr_assert_eq (bdb_rig_compact (s_store, &stopped), STORE_OK);
    s_open (false);
    cr_assert (s_is_refused () && s_file_has (FRAME_MAGIC));

    cr_assert_eq (s_compact (STORE_DATA, 0).needed_bytes, 0);
    cr_assert (bytes_equal (s_row (IDENTITY_ROW_KEY), s_identity (7, 8)));
    cr_assert_eq (s_row (DICTIONARY_ROWS_SPARE_KEY).size, 0);
    cr_assert_not (s_is_refused () || s_file_has (FRAME_MAGIC));
    s_expect_records (KEYS, OLD_WORD);
}

Test (compression_mark, writes_during_the_expanding_copy_are_expanded)
{
    s_open (true);
    s_fill (KEYS, OLD_WORD);
    s_open (false);
    store_compaction_t job = {.database = STORE_DATA};
    unsigned slices = 0;
    for (; !job.ended; slices++) {
        cr_assert_eq (bdb_rig_compact (s_store, &job), STORE_OK);
        for (unsigned number = slices; number < KEYS; number += 100)
            s_put (number, NEW_WORD);
    }
    cr_assert (slices > 10 && slices < 100, "%u slices", slices);
    cr_assert_eq (store_commit (s_store), STORE_OK);
    cr_assert_not (s_is_refused () || s_file_has (FRAME_MAGIC));
    for (unsigned number = 0; number < KEYS; number++)
        s_expect_record (number, number % 100 < slices ? NEW_WORD : OLD_WORD);
}

Test (compression_mark, a_small_file_is_compressed_and_expanded_too)
{
    s_open (false);
    s_fill (10, OLD_WORD);
    cr_assert_lt (store_size (s_store, STORE_DATA), 64u << 10);
    for (int compresses = 1; compresses >= 0; compresses--) {
        s_open (compresses);
        s_compact (STORE_DATA, 0);
        cr_assert_eq (s_file_has (FRAME_MAGIC), compresses);
        cr_assert_eq (s_is_refused (), compresses);
        s_expect_records (10, OLD_WORD);
    }
}

/* ---- the dictionary ---- */

/*  Leaves a store whose dictionary has pieces of values that are all gone. */
static void s_outdate_dictionary (void)
{
    s_open (true);
    s_fill (KEYS, OLD_WORD);
    s_fill (KEYS, NEW_WORD);
    cr_assert (s_has (s_row (DICTIONARY_ROWS_SPARE_KEY), OLD_WORD));
}

Test (compression_mark, only_a_copy_renews_the_dictionary)
{
    s_outdate_dictionary ();
    cr_assert_gt (s_compact (STORE_DATA, NO_ROOM_BYTES).needed_bytes, 0);
    cr_assert (s_has (s_row (DICTIONARY_ROWS_SPARE_KEY), OLD_WORD) && s_file_has (OLD_WORD));
    s_compact (STORE_DATA, 0);
    cr_assert_not (s_has (s_row (DICTIONARY_ROWS_SPARE_KEY), OLD_WORD) || s_file_has (OLD_WORD));
    cr_assert (s_has (s_row (DICTIONARY_ROWS_SPARE_KEY), NEW_WORD));
    s_open (true);
    s_expect_records (KEYS, NEW_WORD);
}

/* ---- kills ---- */

static unsigned s_steps; /* syncs until the kill */

static int s_sync (int file)
{
    if (s_steps-- == 0)
        kill (getpid (), SIGKILL);
    return s_skip_sync (file);
}

/*  Compacts the closed store in a process that is killed after so many syncs, or else right after
 *  the compaction. Its log then has records of the old file. Returns false in the second case. */
static bool s_kill_compaction (bool compresses, unsigned steps)
{
    pid_t child = fork ();
    if (child == 0) {
        s_open (compresses);
        s_fill (KEYS / 10, NEW_WORD);
        s_steps = steps;
        kernel.fsync = kernel.fdatasync = s_sync;
        s_compact (STORE_DATA, 0);
        _exit (0);
    }
    int status;
    cr_assert_eq (waitpid (child, &status, 0), child);
    cr_assert (status == 0 || (WIFSIGNALED (status) && WTERMSIG (status) == SIGKILL));
    return status != 0;
}

static void s_begin_again (void)
{
    s_fini ();
    s_init ();
    s_outdate_dictionary ();
    store_destroy (&s_store);
}

/* tier: release */
Test (compression_mark, no_kill_leaves_a_compressed_record_without_it)
{
    unsigned seen[2][2] = {}; /* by the mark, and by the frames */
    bool killed = true;
    for (unsigned steps = 0; killed; steps++) {
        s_begin_again ();
        killed = s_kill_compaction (false, steps);
        s_open (false);
        seen[s_is_refused ()][s_file_has (FRAME_MAGIC)]++;
        s_expect_records (KEYS, NEW_WORD);
    }
    cr_assert_eq (seen[false][true], 0);
    cr_assert (seen[true][true] > 0 && seen[true][false] > 0 && seen[false][false] > 0,
               "kills come before the rename, between it and the end of the mark, and after that");
}

/* tier: release */
Test (compression_mark, no_kill_leaves_the_spare_of_another_dictionary)
{
    unsigned seen[2] = {};
    bool killed = true;
    for (unsigned steps = 0; killed; steps++) {
        s_begin_again ();
        killed = s_kill_compaction (true, steps);
        s_open (true);
        bool old = s_file_has (OLD_WORD);
        cr_assert (s_has (s_row (DICTIONARY_ROWS_SPARE_KEY), old ? OLD_WORD : NEW_WORD), "%u",
                   steps);
        seen[old]++;
        s_expect_records (KEYS, NEW_WORD);
    }
    cr_assert (seen[false] > 0 && seen[true] > 0);
}
