/*  test_extents.c - large records that change in small parts, against a model. The tests of probes,
 *  salvages and kills have such records too. */
#include "bdb_rig.h"

#include "core/rng.h"
#include "messages/minmax.h"
#include "store/bdb/trees/extents.h"
#include "store/salvage/verify.h"

#define KEYS 12u
constexpr uint64_t OBJECT_MAX_BYTES = 200'000;

static char s_folder[FOLDER_PATH_BYTES];
static store_t *s_store;
static rng_t s_rng;
static struct {
    uint8_t data[RECORD_HEADER_BYTES + OBJECT_MAX_BYTES];
    size_t size; /* of the object; 0: absent */
} s_model[KEYS], s_committed[KEYS];

static void s_reopen (void)
{
    store_destroy (&s_store);
    s_store = bdb_rig_open (s_folder);
}

static void s_init (void)
{
    rng_seed (&s_rng, 1);
    folder_make (s_folder);
    s_reopen ();
}

static void s_fini (void)
{
    store_destroy (&s_store);
    folder_remove (s_folder);
}

TestSuite (extents, .init = s_init, .fini = s_fini);

static size_t s_below (size_t bound)
{
    return (size_t) rng_below (&s_rng, bound);
}

static store_database_t s_database (size_t number)
{
    return number % 3 == 2 ? STORE_HINTS : STORE_DATA;
}

static bytes_t s_key (size_t number)
{
    static uint8_t data[RECORD_HINT_KEY_BYTES];
    data[0] = (uint8_t) number;
    return bytes_view (data, number == 2 ? sizeof data : 20);
}

static bytes_t s_record (size_t number)
{
    return bytes_view (s_model[number].data, RECORD_HEADER_BYTES + s_model[number].size);
}

/*  Replaces up to `cut` bytes of the model's object with `fresh` random ones. */
static void s_splice (size_t number, size_t at, size_t cut, size_t fresh)
{
    uint8_t *data = s_model[number].data + RECORD_HEADER_BYTES + at;
    size_t rest = s_model[number].size - at;
    cut = MIN_OF (cut, rest);
    memmove (data + fresh, data + cut, rest - cut);
    for (size_t i = 0; i < fresh; i++)
        data[i] = (uint8_t) rng_next (&s_rng);
    s_model[number].size += fresh - cut;
}

/*  The context changes its length, a sibling leaves, and another comes elsewhere. */
static void s_change (size_t number, size_t sibling_bytes)
{
    s_splice (number, 0, s_below (4), s_below (4));
    s_splice (number, s_below (s_model[number].size + 1), sibling_bytes, 0);
    s_splice (number, s_below (s_model[number].size + 1), 0, sibling_bytes);
}

static void s_put (size_t number, uint8_t flags)
{
    uint8_t *data = s_model[number].data;
    bytes_t object = bytes_view (data + RECORD_HEADER_BYTES, s_model[number].size);
    record_head (&(stored_t){.flags = flags, .live = 1, .object = object}, data);
    cr_assert_eq (object.size > 0
                      ? store_put (s_store, s_database (number), s_key (number), s_record (number))
                      : store_delete (s_store, s_database (number), s_key (number)),
                  STORE_OK, "%s", store_error (s_store));
}

static void s_check (size_t number)
{
    bytes_t value;
    int rc = store_get (s_store, s_database (number), s_key (number), &value);
    cr_assert_eq (rc, s_model[number].size > 0 ? STORE_OK : STORE_ABSENT);
    cr_assert (rc == STORE_ABSENT || bytes_equal (value, s_record (number)), "key %zu", number);
}

static bool s_visit (void *prefix, bytes_t key, bytes_t value)
{
    cr_assert_lt (key.data[0], KEYS);
    bytes_t wanted = s_record (key.data[0]);
    if (*(size_t *) prefix > 0)
        wanted.size = MIN_OF (wanted.size, *(size_t *) prefix);
    cr_assert (bytes_equal (value, wanted));
    return true;
}

static void s_check_all (void)
{
    for (size_t i = 0; i < KEYS; i++)
        s_check (i);
    for (size_t prefix = 0; prefix <= 48; prefix += 16)
        cr_assert_eq (
            store_scan (s_store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, prefix, s_visit, &prefix),
            STORE_OK);
}

static void s_step (void)
{
    static const size_t sizes[] = {0, 100, 1500, 2100, 3000, 9000, 16300, 16400, 40000};
    size_t number = s_below (KEYS);
    if (s_below (4) > 0)
        s_check (number);
    if (s_below (4) == 0)
        s_check (s_below (KEYS));
    if (s_below (25) == 0 || s_model[number].size == 0)
        s_splice (number, 0, SIZE_MAX, sizes[s_below (sizeof sizes / sizeof *sizes)]);
    else
        s_change (number, s_below (s_below (20) > 0 ? 200 : 5000));
    s_put (number, s_below (50) > 0 ? RECORD_TYPED : 0);
}

Test (extents, records_outlast_aborts_compactions_and_a_backup, .timeout = 600)
{
    store_compaction_t job = {.ended = true};
    for (unsigned round = 0; round < 8; round++) {
        if (round % 2) /* With very many live bytes, it works in place. */
            job = (store_compaction_t){.live_bytes = round % 4 == 3 ? UINT64_C (1) << 62 : 0};
        for (unsigned i = 0; i < 400 || !job.ended; i++) {
            s_step ();
            cr_assert_eq (job.ended ? STORE_OK : bdb_rig_compact (s_store, &job), STORE_OK);
        }
        cr_assert_eq (store_commit (s_store), STORE_OK);
        memcpy (s_committed, s_model, sizeof s_model);
        for (unsigned i = 0; i < 100; i++)
            s_step ();
        s_reopen ();
        memcpy (s_model, s_committed, sizeof s_model);
        s_check_all ();
    }
    char copy[FOLDER_PATH_BYTES];
    folder_make (copy);
    cr_assert_eq (store_backup (s_store, copy, &(uint64_t){0}, bdb_rig_why), STATUS_OK, "%s",
                  bdb_rig_why);
    cr_assert_eq (verify_folder (copy, NULL, bdb_rig_why), 0, "%s", bdb_rig_why);
    s_fini ();
    memcpy (s_folder, copy, sizeof copy);
    s_reopen ();
    s_check_all ();
}

/*  The end of the log, while that has one file. */
static uint64_t s_logged (void)
{
    cr_assert_eq (store_commit (s_store), STORE_OK);
    cr_assert_eq (store_checkpoint (s_store, true, &(bool){false}), STORE_OK);
    return store_watermark (s_store);
}

/*  The mean bytes that a change logs, with its share of new bases. */
static uint64_t s_cost (size_t size, size_t sibling_bytes, uint8_t flags)
{
    s_splice (0, 0, SIZE_MAX, size);
    s_put (0, flags);
    uint64_t before = s_logged ();
    for (unsigned i = 0; i < 400; i++) {
        s_change (0, sibling_bytes);
        s_splice (0, s_model[0].size - 60, 60, 60); /* an expiry time */
        s_put (0, flags);
    }
    s_check (0);
    return (s_logged () - before) / 400;
}

Test (extents, a_small_change_logs_little, .timeout = 600)
{
    cr_assert_lt (s_cost (3000, 0, RECORD_ENDS), 500);
    cr_assert_lt (s_cost (160000, 160, RECORD_TYPED), 10000);
    cr_assert_lt (store_size (s_store, STORE_DATA), 3 * 160000);
    cr_assert_gt (s_cost (3000, 0, 0), 6000, "a plain value stays whole");
}

/*  The bytes that a put of the model's record logs. */
static uint64_t s_put_cost (size_t number)
{
    uint64_t before = s_logged ();
    s_put (number, RECORD_TYPED);
    s_check (number);
    return s_logged () - before;
}

Test (extents, the_first_change_logs_little_from_four_pages_on)
{
    static const size_t sizes[] = {4 * 4096 - 1, 4 * 4096, 20000};
    for (size_t i = 0; i < 3; i++) {
        s_splice (i, 0, SIZE_MAX, sizes[i] - RECORD_HEADER_BYTES);
        cr_assert_lt (s_put_cost (i), sizes[i] * 5 / 4);
        s_splice (i, s_model[i].size - 60, 60, 60); /* an expiry time */
        cr_assert_eq (s_put_cost (i) < 1000, i > 0, "%zu bytes", sizes[i]);
    }
}

Test (extents, a_proposal_is_appended)
{
    static const size_t sizes[] = {3000, 20000, 90000};
    for (size_t i = 0; i < 3; i++) {
        s_splice (0, 0, SIZE_MAX, sizes[i]);
        s_put (0, RECORD_TYPED);
        for (unsigned write = 0; write < 3; write++) {
            s_splice (0, sizes[i], 0, sizes[i]);
            uint64_t cost = s_put_cost (0); /* Only the first proposal may have to write a base. */
            cr_assert (write == 0 || cost < sizes[i] * 3 / 2, "%zu bytes", sizes[i]);
            s_splice (0, 0, sizes[i], 0); /* its commit */
            s_put_cost (0);
        }
    }
}

Test (extents, a_damaged_entry_or_base_gives_no_wrong_record)
{
    static uint8_t result[sizeof s_model->data];
    s_splice (0, 0, 0, 3000);
    bytes_t base = bytes_copy (s_record (0).data, s_record (0).size);
    s_change (0, 50);
    s_put (0, RECORD_TYPED);
    extents_t whole = extents_whole (base), next = extents_change (whole.entry, base, s_record (0));
    cr_assert_eq (extents_assemble (next.entry, base, NULL), s_record (0).size);
    for (unsigned i = 0; i < 3000; i++) {
        size_t lost = i % 3 ? 0 : s_below (next.entry.size - EXTENTS_HEAD_BYTES + 1);
        bytes_t entry = bytes_copy (next.entry.data, next.entry.size - lost);
        entry.data[s_below (entry.size)] ^= (uint8_t) (1u << s_below (8));
        bytes_t left = bytes_view (base.data, i % 5 ? base.size : s_below (base.size));
        bytes_t record = bytes_view (result, extents_assemble (entry, left, result));
        cr_assert (record_decode (record, &(stored_t){0}, NULL) != 0 ||
                   bytes_equal (record, s_record (0)));
        bytes_clear (&entry);
    }
    extents_clear (&whole);
    extents_clear (&next);
    bytes_clear (&base);
}
