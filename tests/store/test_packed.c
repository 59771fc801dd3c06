/*  test_packed.c - the short form of small records: its bytes, hostile entries, and a store of them
 *  against a model. The tests of salvages and kills have such records too. */
#include "bdb_rig.h"
#include "kernel.h"
#include "session.h"

#include <sys/mman.h>
#include <sys/syscall.h>

#include "core/rng.h"
#include "messages/minmax.h"
#include "store/bdb/trees/packed.h"
#include "store/salvage/verify.h"

#define KEYS 200u
constexpr uint64_t VALUE_MAX_BYTES = 3'000;

static char s_folder[FOLDER_PATH_BYTES];
static store_t *s_store;
static uint32_t s_page_bytes = 4096;
static rng_t s_rng;
static buffer_t s_buffer;
static struct {
    bool present;
    uint64_t seed; /* of the value */
    size_t size;
    uint64_t renewals;
} s_model[KEYS], s_committed[KEYS];

static void s_init (void)
{
    rng_seed (&s_rng, 1);
    buffer_init (&s_buffer, SIZE_MAX);
    folder_make (s_folder);
}

static void s_fini (void)
{
    store_destroy (&s_store);
    folder_remove (s_folder);
    buffer_clear (&s_buffer);
}

TestSuite (packed, .init = s_init, .fini = s_fini);

static size_t s_below (size_t bound)
{
    return (size_t) rng_below (&s_rng, bound);
}

/*  Good until the next call. */
static bytes_t s_session (uint64_t seed, size_t size, uint64_t renewals)
{
    uint64_t value[VALUE_MAX_BYTES / 8];
    for (size_t i = 0; i * 8 < size; i++)
        value[i] = (seed + i) * UINT64_C (0xbf58476d1ce4e5b9);
    session_record (bytes_view (value, size), renewals, &s_buffer);
    return buffer_view (&s_buffer);
}

/* ---- the recoding ---- */

Test (packed, each_small_session_shrinks_and_ends_with_its_value)
{
    packed_room_t room, back;
    for (size_t size = 0; size < 2100; size++) {
        bytes_t record = s_session (size, size, size % 5);
        packed_t packed = packed_encode (record, &room);
        cr_assert (bytes_equal (packed_decode (packed.entry, &back), record));
        if (record.size > PACKED_MAX_BYTES) {
            cr_assert (packed.entry.data == record.data && packed.front_bytes == 0);
            continue;
        }
        cr_assert_leq (packed.entry.size + 30, record.size);
        cr_assert_eq (packed.entry.size - packed.front_bytes, size > 16 ? size : 0);
        cr_assert (bytes_begin (packed.entry, bytes_view (record.data, RECORD_HEADER_BYTES)));
    }
}

/*  Folders hold these bytes, so they must never change. */
Test (packed, an_entry_has_the_documented_bytes)
{
    static const char object[] = "\x92\x92\x91\x92"
                                 "\xcf\1\2\3\4\5\6\7\x08\xcf\1\2\3\4wxyz\xcf\0\0abcdef"
                                 "\xc4\x08\0\0\0\0\0\0\0\x09\xc4\0\xcd\1\2"
                                 "\xc4\x11seventeen letters"
                                 "\xc4\x10sixteen letters.\xc4\x10sixteen letters."
                                 "\xc4\x10\x8c\x96\x87\x8b\x9a\x9a\x91\xdfletters.";
    static const char entry[] = "\xc0\xd3\xcf\1\2\3\4\5\6\7\x08\xa2wxyz\xd4"
                                "abcdef\xd5\xe0\xd9\xcd\1\2\xc1\0\x11"
                                "\xd8sixteen letters.\xd6\xd7seventeen letters";
    const stored_t record = {.flags = RECORD_ENDS,
                             .live = 1,
                             .hash = 7,
                             .seen_ms = 9,
                             .object = bytes_view (object, sizeof object - 1)};
    packed_room_t room;
    cr_assert_eq (record_encode (&record, &s_buffer), 0);
    bytes_t packed = packed_encode (buffer_view (&s_buffer), &room).entry;
    packed = bytes_view (packed.data + RECORD_HEADER_BYTES, packed.size - RECORD_HEADER_BYTES);
    cr_assert (bytes_equal (packed, bytes_view (entry, sizeof entry - 1)));
}

Test (packed, an_unusual_record_stays_whole)
{
    const stored_t records[] = {{.object = bytes_text ("")},
                                {.object = bytes_text ("\x92\x01\x02")},
                                {.object = bytes_text ("\x91\xa1x")},
                                {.object = bytes_text ("\x91\xcf\x01")},
                                {.object = bytes_view ("\xc5\0\x11seventeen letters", 20)}};
    for (size_t i = 0; i < sizeof records / sizeof *records; i++) {
        packed_room_t room;
        s_buffer.size = 0;
        cr_assert_eq (record_encode (&records[i], &s_buffer), 0);
        cr_assert_eq (packed_encode (buffer_view (&s_buffer), &room).entry.data, s_buffer.data);
    }
}

/*  Returns the end of memory that is followed by a page without access. */
static uint8_t *s_cliff (void)
{
    size_t page = (size_t) sysconf (_SC_PAGESIZE);
    uint8_t *data =
        mmap (NULL, 2 * page, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    cr_assert (data != MAP_FAILED && mprotect (data + page, page, PROT_NONE) == 0);
    return data + page;
}

/*  Copies the bytes up to the cliff. Some are changed, and the last ones may be lost. */
static bytes_t s_spoil (bytes_t bytes, uint8_t *cliff)
{
    size_t size = s_below (4) > 0 ? bytes.size : 1 + s_below (bytes.size);
    uint8_t *data = memcpy (cliff - size, bytes.data, size);
    for (size_t i = s_below (4); i > 0; i--)
        data[s_below (MIN_OF (size, 200))] =
            (uint8_t) (s_below (2) ? 0xc1 + s_below (36) : s_below (256));
    return bytes_view (data, size);
}

Test (packed, spoiled_bytes_give_no_wrong_record_and_pass_no_bound, .timeout = 300)
{
    uint8_t *cliff = s_cliff ();
    packed_room_t *room = (packed_room_t *) s_cliff () - 1,
                  *back = (packed_room_t *) s_cliff () - 1;
    for (unsigned i = 0; i < 40000; i++) {
        bytes_t record = s_session (i, s_below (i % 4 ? 300 : 1850), s_below (5));
        bytes_t read = packed_decode (s_spoil (packed_encode (record, room).entry, cliff), back);
        cr_assert (record_decode (read, &(stored_t){0}, NULL) != 0 || bytes_equal (read, record));
        record = s_spoil (record, cliff);
        packed_t packed = packed_encode (record, room);
        cr_assert (bytes_equal (
            packed.front_bytes > 0 ? packed_decode (packed.entry, back) : packed.entry, record));
    }
}

/* ---- in a store ---- */

static void s_reopen (void)
{
    store_options_t options = {
        .folder = s_folder, .cache_bytes = 4u << 20, .page_bytes = s_page_bytes};
    store_destroy (&s_store);
    s_store = bdb_open (&options, bdb_rig_why);
    cr_assert_not_null (s_store, "%s", bdb_rig_why);
}

static store_database_t s_database (size_t number)
{
    return number % 5 == 4 ? STORE_HINTS : STORE_DATA;
}

static bytes_t s_key (size_t number)
{
    static uint8_t data[26];
    data[0] = (uint8_t) number;
    return bytes_view (data, sizeof data);
}

static bytes_t s_record (size_t number)
{
    return s_session (s_model[number].seed, s_model[number].size, s_model[number].renewals);
}

static void s_write (size_t number)
{
    int rc = s_model[number].present
                 ? store_put (s_store, s_database (number), s_key (number), s_record (number))
                 : store_delete (s_store, s_database (number), s_key (number));
    cr_assert_eq (rc, STORE_OK, "%s", store_error (s_store));
}

static void s_check (size_t number)
{
    bytes_t value;
    int rc = store_get (s_store, s_database (number), s_key (number), &value);
    cr_assert_eq (rc, s_model[number].present ? STORE_OK : STORE_ABSENT);
    cr_assert (rc == STORE_ABSENT || bytes_equal (value, s_record (number)), "key %zu", number);
}

static bool s_visit (void *prefix, bytes_t key, bytes_t value)
{
    bytes_t wanted = s_record (key.data[0]);
    if (*(size_t *) prefix > 0)
        wanted.size = MIN_OF (wanted.size, *(size_t *) prefix);
    cr_assert (bytes_equal (value, wanted));
    return true;
}

static void s_check_all (void)
{
    static const size_t prefixes[] = {0, 1, RECORD_HEADER_BYTES, RECORD_HEADER_BYTES + 1, 500};
    for (size_t i = 0; i < KEYS; i++)
        s_check (i);
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++)
        cr_assert_eq (store_scan (s_store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, prefixes[i],
                                  s_visit, &(size_t){prefixes[i]}),
                      STORE_OK);
}

/*  Renews, replaces, resizes or deletes a session. Mostly it reads that one first, or its twin. */
static void s_step (void)
{
    size_t number = s_below (KEYS), dice = s_below (8);
    if (s_below (4) > 0)
        s_check (number);
    if (s_below (4) == 0)
        s_check (number ^ 1);
    s_model[number].renewals++;
    if (dice == 0 || !s_model[number].present)
        s_model[number].size = s_below (VALUE_MAX_BYTES);
    if (dice == 1)
        s_model[number].seed++;
    if (dice == 2) {
        s_model[number].seed = s_model[number ^ 1].seed;
        s_model[number].size = s_model[number ^ 1].size;
    }
    s_model[number].present = dice != 3;
    s_write (number);
}

static void s_run_model (uint32_t page_bytes)
{
    store_compaction_t job = {.ended = true};
    s_page_bytes = page_bytes;
    for (unsigned round = 0; round < 6; round++) {
        s_reopen ();
        memcpy (s_model, s_committed, sizeof s_model);
        s_check_all ();
        if (round % 3 == 2) /* With very many live bytes, it works in place. */
            job = (store_compaction_t){.live_bytes = round == 5 ? UINT64_C (1) << 62 : 0};
        for (unsigned i = 0; i < 800 || !job.ended; i++) {
            s_step ();
            cr_assert_eq (job.ended ? STORE_OK : bdb_rig_compact (s_store, &job), STORE_OK);
        }
        cr_assert_eq (store_commit (s_store), STORE_OK);
        memcpy (s_committed, s_model, sizeof s_model);
        for (unsigned i = 0; i < 100 && round < 5; i++)
            s_step ();
    }
    store_set_blocking (s_store, true);
    for (store_scrub_t scrub = {0}; !scrub.ended;)
        cr_assert (store_scrub (s_store, &scrub) == STORE_OK && scrub.mended == 0);
    char copy[FOLDER_PATH_BYTES];
    folder_make (copy);
    cr_assert_eq (store_backup (s_store, copy, &(uint64_t){0}, bdb_rig_why), STATUS_OK, "%s",
                  bdb_rig_why);
    cr_assert_eq (verify_folder (copy, NULL, bdb_rig_why), 0, "%s", bdb_rig_why);
    store_destroy (&s_store);
    folder_remove (s_folder);
    memcpy (s_folder, copy, sizeof copy);
    s_reopen ();
    s_check_all ();
}

Test (packed, records_outlast_aborts_compactions_a_scrub_and_a_backup, .timeout = 600)
{
    s_run_model (4096);
}

Test (packed, likewise_with_small_pages, .timeout = 600)
{
    s_run_model (512);
}

Test (packed, likewise_with_large_pages, .timeout = 600)
{
    s_run_model (8192);
}

static size_t s_pages_written;

static ssize_t s_count_pages (int file, const void *data, size_t size)
{
    s_pages_written += size == s_page_bytes;
    return syscall (SYS_write, file, data, size);
}

/*  The pages that it takes to renew all sessions of this size, each through a new actor. */
static size_t s_renewal_pages (size_t size)
{
    s_reopen ();
    for (uint64_t renewals = 0; renewals < 2; renewals++) {
        s_pages_written = 0;
        for (size_t i = 0; i < KEYS; i++) {
            s_check (i);
            s_model[i].present = true;
            s_model[i].size = size;
            s_model[i].renewals = renewals;
            s_write (i);
        }
        cr_assert_eq (store_commit (s_store), STORE_OK);
        cr_assert_eq (store_checkpoint (s_store, true, &(bool){false}), STORE_OK);
    }
    return s_pages_written;
}

Test (packed, a_renewal_writes_no_page_of_a_value, .timeout = 600)
{
    kernel.write = s_count_pages;
    /* With these sizes, the stub has room for another actor. */
    static const size_t sizes[] = {950, 1024, 1100, 1500, 1850};
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        size_t pages = s_renewal_pages (sizes[i]);
        cr_assert_lt (pages, KEYS / 5, "%zu bytes: %zu pages", sizes[i], pages);
    }
}
