/*  test_dictionary_rows.c - a store of compressed records: each reader gets them back, also if a
 *  copy of the dictionary is damaged or lost. */
#include "bdb_rig.h"
#include "session.h"

#include <inttypes.h>

#include "core/hash.h"
#include "messages/minmax.h"
#include "store/bdb/io/overlay.h"
#include "store/bdb/pages/page.h"
#include "store/bdb/trees/dictionary_rows.h"
#include "store/salvage/salvage.h"
#include "store/salvage/verify.h"

constexpr unsigned KEYS = 2500; /* The last 400 or so need the dictionary. */
constexpr uint32_t PAGE_BYTES = 4096;
constexpr uint32_t PARTITIONS = 1;

typedef struct {
    store_database_t database;
    const char *key;
} copy_t;

static const copy_t s_main = {STORE_DATA, DICTIONARY_ROWS_KEY};
static const copy_t s_spare = {STORE_MEMBERS, DICTIONARY_ROWS_SPARE_KEY};

static char s_folder[FOLDER_PATH_BYTES];
static store_t *s_store;
static store_options_t s_options;
static buffer_t s_buffer;
static unsigned s_edits[KEYS];

static void s_init (void)
{
    buffer_init (&s_buffer, SIZE_MAX);
    folder_make (s_folder);
}

static void s_fini (void)
{
    store_destroy (&s_store);
    folder_remove (s_folder);
    buffer_clear (&s_buffer);
}

TestSuite (dictionary_rows, .init = s_init, .fini = s_fini);

/* ---- the records ---- */

static bytes_t s_key (unsigned number)
{
    static uint8_t data[RECORD_KEY_BYTES];
    bytes_t name = bytes_view (&number, sizeof number);
    return record_key (data, 0, hash_bytes (name), name);
}

/*  Most entries lie in their leaf. Some have cells, get a base at an edit, or have one at once. */
static bytes_t s_record (unsigned number)
{
    static const size_t sizes[50] = {4000, 12000, 20000};
    static uint8_t text[20000];
    bytes_t value = session_text (text, MAX_OF (sizes[number % 50], 400), number);
    for (size_t edit = 1; edit <= s_edits[number]; edit++)
        session_text (text + edit * 300 % (value.size - 300), 300, edit);
    session_record (value, s_edits[number], &s_buffer);
    return buffer_view (&s_buffer);
}

static bool s_try_open (bool compresses)
{
    store_destroy (&s_store);
    s_options = (store_options_t){.folder = s_folder,
                                  .cache_bytes = 4u << 20,
                                  .page_bytes = PAGE_BYTES,
                                  .compresses = compresses};
    s_store = bdb_open (&s_options, bdb_rig_why);
    return s_store != NULL;
}

static void s_open (bool compresses)
{
    cr_assert (s_try_open (compresses), "%s", bdb_rig_why);
}

static void s_put (unsigned number)
{
    cr_assert_eq (store_put (s_store, STORE_DATA, s_key (number), s_record (number)), STORE_OK);
}

static void s_flush (void)
{
    cr_assert (store_commit (s_store) == STORE_OK && store_flush (s_store) == STORE_OK);
}

/*  Edits the large records three times, so that bytes are appended to their bases. */
static void s_edit (void)
{
    for (unsigned step = 0; step < 3 * KEYS; step++)
        if (step / 3 % 50 < 3) {
            s_edits[step / 3]++;
            s_put (step / 3);
        }
    s_flush ();
}

static void s_fill (void)
{
    s_open (true);
    for (unsigned number = 0; number < KEYS; number++)
        s_put (number);
    s_edit ();
}

/*  Returns the number of records that are absent or damaged. A wrong one fails the test. */
static unsigned s_count_lost (store_t *store)
{
    unsigned lost = 0;
    for (unsigned number = 0; number < KEYS; number++) {
        bytes_t value;
        int rc = store_get (store, STORE_DATA, s_key (number), &value);
        if (rc == STORE_OK && bytes_equal (value, s_record (number)))
            continue;
        cr_assert_neq (rc, STORE_FAILED, "%s", store_error (store));
        cr_assert_neq (record_decode (value, &(stored_t){0}, NULL), 0, "key %u is wrong", number);
        lost++;
    }
    return lost;
}

static unsigned s_salvage_lost (void)
{
    overlay_t overlay;
    cr_assert_eq (overlay_open (&overlay, s_folder, bdb_rig_why), 0, "%s", bdb_rig_why);
    store_t *store =
        salvage_open (overlay.shadow, PARTITIONS, 4u << 20, &(salvage_report_t){0}, bdb_rig_why);
    cr_assert_not_null (store, "%s", bdb_rig_why);
    unsigned lost = s_count_lost (store);
    store_destroy (&store);
    overlay_close (&overlay);
    return lost;
}

static void s_verify (const char *folder, int result, const char *words)
{
    cr_assert_eq (verify_folder (folder, NULL, bdb_rig_why), result, "%s", bdb_rig_why);
    cr_assert_not_null (strstr (bdb_rig_why, words), "%s", bdb_rig_why);
}

/* ---- readers ---- */

typedef struct {
    size_t prefix;
    unsigned count;
} tally_t;

static bool s_visit (void *argument, bytes_t key, bytes_t value)
{
    tally_t *scan = argument;
    unsigned number;
    memcpy (&number, key.data + RECORD_KEY_PREFIX_BYTES, sizeof number);
    bytes_t wanted = s_record (number);
    wanted.size = scan->prefix > 0 ? MIN_OF (wanted.size, scan->prefix) : wanted.size;
    scan->count += bytes_equal (value, wanted);
    return true;
}

static void s_check_reads (void)
{
    static const size_t prefixes[] = {0, RECORD_HEADER_BYTES, RECORD_HEADER_BYTES + 1};
    cr_assert_eq (s_count_lost (s_store), 0);
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++) {
        tally_t scan = {.prefix = prefixes[i]};
        (void) store_scan (s_store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, scan.prefix, s_visit,
                           &scan);
        cr_assert_eq (scan.count, KEYS, "with a prefix of %zu bytes", scan.prefix);
    }
}

static bool s_has (copy_t copy)
{
    return store_get (s_store, copy.database, bytes_text (copy.key), &(bytes_t){0}) == STORE_OK;
}

static void s_compact (uint64_t live_bytes)
{
    store_compaction_t job = {.live_bytes = live_bytes};
    while (!job.ended)
        cr_assert_eq (bdb_rig_compact (s_store, &job), STORE_OK, "%s", store_error (s_store));
}

Test (dictionary_rows, scans_scrubs_backups_and_salvages_read_compressed_records)
{
    char backup[FOLDER_PATH_BYTES];
    s_fill ();
    cr_assert (s_has (s_main) && s_has (s_spare));
    s_check_reads ();
    store_set_blocking (s_store, true);
    for (store_scrub_t scrub = {0}; !scrub.ended;)
        cr_assert (store_scrub (s_store, &scrub) == STORE_OK && scrub.mended == 0);
    folder_make (backup);
    cr_assert_eq (store_backup (s_store, backup, &(uint64_t){0}, bdb_rig_why), STATUS_OK);
    s_verify (backup, 0, "a directory without an identity, with 2500 keys");
    store_destroy (&s_store);
    folder_remove (s_folder);
    memcpy (s_folder, backup, sizeof backup);
    cr_assert_eq (s_salvage_lost (), 0);
    s_open (false);
    s_edit (); /* It appends to compressed bases, without the setting. */
    s_check_reads ();
}

Test (dictionary_rows, probes_and_hot_copies_give_expanded_records)
{
    s_fill ();
    for (unsigned step = 0; step < 200 * 60; step++) {
        unsigned number = KEYS - 1 - step % 60;
        bytes_t value;
        stored_t header;
        cr_assert_eq (store_probe_hot (s_store, s_key (number)), STORE_OK);
        cr_assert_eq (store_get (s_store, STORE_DATA, s_key (number), &value), STORE_OK);
        cr_assert (bytes_equal (value, s_record (number)));
        cr_assert_eq (store_try_header (s_store, s_key (number), &header), STORE_OK);
        cr_assert_eq (RECORD_HEADER_BYTES + header.bytes, s_buffer.size);
    }
    cr_assert_gt (s_store->hot_hits, 0);
}

Test (dictionary_rows, both_copies_follow_the_file_through_compactions)
{
    s_fill ();
    for (int round = 0; round < 3; round++) { /* in place, by a copy, and by an expanded copy */
        s_open (round < 2);
        s_compact (round == 0 ? UINT64_C (1) << 62 : 0);
        s_edit ();
        s_check_reads ();
        cr_assert (s_has (s_main) == (round < 2) && s_has (s_spare) == (round < 2));
        store_destroy (&s_store);
        s_verify (s_folder, 0, "with 2500 keys");
    }
}

Test (dictionary_rows, a_recovery_restores_them_and_an_abort_removes_them)
{
    s_open (true);
    for (unsigned number = 0; number < KEYS; number++)
        s_put (number);
    cr_assert (s_has (s_main) && s_has (s_spare));
    s_open (true);
    cr_assert_not (s_has (s_main) || s_has (s_spare));
    store_destroy (&s_store);
    pid_t child = fork ();
    if (child == 0) {
        s_fill ();
        kill (getpid (), SIGKILL);
    }
    cr_assert_eq (waitpid (child, NULL, 0), child);
    for (unsigned number = 0; number < KEYS; number++)
        s_edits[number] = number % 50 < 3 ? 3 : 0;
    s_verify (s_folder, 0, "with 2500 keys");
    cr_assert_eq (s_salvage_lost (), 0);
    s_open (true);
    s_check_reads ();
}

Test (dictionary_rows, hints_are_not_compressed_and_make_no_dictionary)
{
    s_open (true);
    for (unsigned number = 0; number < KEYS; number++)
        cr_assert_eq (store_put (s_store, STORE_HINTS, s_key (number), s_record (number)), 0);
    s_put (0);
    s_flush ();
    cr_assert_not (s_has (s_main));
    store_destroy (&s_store);
    size_t size;
    uint8_t *file = folder_read (s_folder, "hints.db", &size);
    cr_assert_null (memmem (file, size, "\x28\xb5\x2f\xfd", 4));
    free (file);
}

/*  The sizes are of entries in a leaf, in cells, and with a base. */
Test (dictionary_rows, a_renewal_logs_few_bytes)
{
    static const size_t sizes[] = {700, 1500, 3000, 5000, 12000, 40000};
    static uint8_t text[40000];
    s_fill ();
    for (unsigned i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        uint64_t before = 0;
        for (unsigned renewals = 0; renewals < 24; renewals++) {
            before = renewals == 4 ? store_watermark (s_store) : before;
            session_record (session_text (text, sizes[i], i), renewals, &s_buffer);
            (void) store_get (s_store, STORE_DATA, s_key (KEYS + i), &(bytes_t){0});
            (void) store_put (s_store, STORE_DATA, s_key (KEYS + i), buffer_view (&s_buffer));
            if (renewals == 3 || renewals == 23)
                s_flush ();
        }
        uint64_t bytes = (store_watermark (s_store) - before) / 20;
        cr_assert_lt (bytes, 450, "%zu bytes of value log %" PRIu64, sizes[i], bytes);
    }
}

/* ---- damage ---- */

/*  Finds the pages of a copy in its file: its leaf, and then its overflow pages. Returns their
 *  count. `pages` has room for eight. */
static size_t s_find_pages (copy_t copy, uint32_t *pages)
{
    size_t size, count = 0;
    uint8_t *file = folder_read (s_folder, bdb_file_name (copy.database), &size);
    for (uint32_t number = 1; number < size / PAGE_BYTES; number++) {
        const uint8_t *page = file + (size_t) number * PAGE_BYTES;
        page_item_t key, value;
        for (size_t i = 0; page_header (page).type == PAGE_LEAF && i < page_header (page).items;
             i += 2) {
            if (!page_item (page, PAGE_BYTES, i, &key) ||
                !bytes_equal (key.bytes, bytes_text (copy.key)))
                continue;
            cr_assert (count == 0 && page_item (page, PAGE_BYTES, i + 1, &value));
            pages[count++] = number;
            for (uint32_t next = value.overflow; next != 0 && count < 8;
                 next = page_header (file + (size_t) next * PAGE_BYTES).next)
                pages[count++] = next;
        }
    }
    free (file);
    cr_assert_eq (count, 6, "16 KB take five overflow pages");
    return count;
}

/*  Inverts all bytes of a page. A second call restores it. */
static void s_invert (copy_t copy, uint32_t page)
{
    size_t size;
    uint8_t *file = folder_read (s_folder, bdb_file_name (copy.database), &size);
    for (size_t i = 0; i < PAGE_BYTES; i++)
        file[(size_t) page * PAGE_BYTES + i] ^= 0xff;
    folder_write (s_folder, bdb_file_name (copy.database), file, size);
    free (file);
}

/*  The leaf of the main copy also has the keys of bases, and may have some records. */
static void s_damage_each_page (copy_t copy, unsigned leaf_keys_max)
{
    uint32_t pages[8];
    s_fill ();
    store_destroy (&s_store);
    for (size_t i = 0, count = s_find_pages (copy, pages); i < count; i++) {
        s_invert (copy, pages[i]);
        s_verify (s_folder, -1, "is damaged");
        cr_assert_leq (s_salvage_lost (), i == 0 ? leaf_keys_max : 0, "page %zu", i);
        s_invert (copy, pages[i]);
    }
    s_invert (copy, pages[1]);
    cr_assert (!s_try_open (true) && s_options.damaged, "%s", bdb_rig_why);
}

Test (dictionary_rows, a_damaged_main_copy_costs_no_record_outside_its_page)
{
    s_damage_each_page (s_main, 2 * KEYS / 50);
}

Test (dictionary_rows, a_damaged_spare_costs_no_record)
{
    s_damage_each_page (s_spare, 0);
}

Test (dictionary_rows, without_both_copies_only_the_records_that_need_them_are_damaged)
{
    uint32_t pages[8];
    s_fill ();
    store_destroy (&s_store);
    s_find_pages (s_main, pages);
    s_invert (s_main, pages[2]);
    s_find_pages (s_spare, pages);
    s_invert (s_spare, pages[3]);
    unsigned lost = s_salvage_lost ();
    cr_assert (lost > 300 && lost < 600, "%u records are lost", lost);
}

/*  Deletes a copy, or changes its byte 5,000, and leaves the checksums of the pages right. */
static void s_tamper (copy_t copy, bool deletes)
{
    char path[2 * FOLDER_PATH_BYTES];
    DB *db;
    DBT key = {.data = (char *) copy.key, .size = (uint32_t) strlen (copy.key)}, row = {0};
    store_destroy (&s_store);
    snprintf (path, sizeof path, "%s/%s", s_folder, bdb_file_name (copy.database));
    cr_assert_eq (db_create (&db, NULL, 0), 0);
    cr_assert_eq (db->open (db, NULL, path, NULL, DB_BTREE, 0, 0), 0);
    cr_assert_eq (db->get (db, NULL, &key, &row, 0), 0);
    bytes_t changed = bytes_copy (row.data, row.size);
    changed.data[5000] ^= 1;
    row.data = changed.data;
    cr_assert_eq (deletes ? db->del (db, NULL, &key, 0) : db->put (db, NULL, &key, &row, 0), 0);
    cr_assert_eq (db->close (db, 0), 0);
    bytes_clear (&changed);
}

Test (dictionary_rows, a_wrong_or_lost_main_copy_is_damage_and_the_spare_stays)
{
    s_fill ();
    for (int deletes = 0; deletes < 2; deletes++) {
        s_tamper (s_main, deletes);
        s_verify (s_folder, -1, "the dictionary in data.db");
        cr_assert (!s_try_open (true) && s_options.damaged, "%s", bdb_rig_why);
        cr_assert_eq (s_salvage_lost (), 0);
    }
}

Test (dictionary_rows, a_wrong_or_lost_spare_is_reported_and_written_again)
{
    s_fill ();
    for (int deletes = 0; deletes < 2; deletes++) {
        s_tamper (s_spare, deletes);
        s_verify (s_folder, -1, "the spare copy of the dictionary");
        s_open (false);
        store_destroy (&s_store);
        s_verify (s_folder, 0, "with 2500 keys");
    }
}
