/*  test_salvage.c - random histories, stops and kills, and each kind of damage, against a model.
 *
 *  A salvage never gives a key a value that it has not had. It reports each loss, by a damaged
 *  record or in its report. One damaged page costs the keys on that page alone. SALVAGE_SEEDS sets
 *  the number of histories for each kind, and SALVAGE_SEED the first. A third as many follow with
 *  compression.
 */
#include "bdb_rig.h"

#include <inttypes.h>

#include "core/hash.h"
#include "core/ring.h"
#include "core/rng.h"
#include "frames.h"
#include "session.h"
#include "store/bdb/log/control_file.h"
#include "store/bdb/io/overlay.h"
#include "store/bdb/pages/page.h"
#include "store/record.h"
#include "store/salvage/salvage.h"

#define KEYS 1500u
#define STEPS 2500u
constexpr uint64_t VALUE_BYTES_MAX = 9'000;
/* An entry in a leaf has at least a short key, and the number of an overflow page. */
constexpr uint64_t ENTRY_BYTES_MIN = 40;
#define DICTIONARY_VALUES 2500u
constexpr uint64_t FRESH_BYTES = 300;
constexpr uint64_t CACHE_BYTES = 1 << 20;

typedef struct {
    uint32_t version; /* of its last value; 0: it never had one */
    bool present;
} model_key_t;

typedef struct {
    uint64_t seed;
    rng_t rng;
    uint32_t page_bytes;
    uint32_t partitions;
    bool killed;
    char folder[FOLDER_PATH_BYTES];
    model_key_t keys[KEYS];
    salvage_report_t report;
    unsigned whole, damaged, absent, outdated; /* by the last s_salvage */
} rig_t;

/* ---- the model ---- */

/*  One key in ten is a hint, and one in fifty is too long for a leaf. */
static store_database_t s_database (unsigned number)
{
    return number % 10 == 3 ? STORE_HINTS : STORE_DATA;
}

static bytes_t s_key (const rig_t *rig, unsigned number, uint8_t data[RECORD_HINT_KEY_BYTES])
{
    char name[LIMIT_KEY_BYTES + 1];
    snprintf (name, sizeof name, "%0*u", number % 50 == 7 ? 1020 : 5, number);
    uint64_t hash = hash_bytes (bytes_text (name));
    uint32_t partition = ring_partition (rig->partitions, hash);
    return s_database (number) == STORE_HINTS
               ? record_hint_key (data, partition, (uint8_t) (number % 3), hash, bytes_text (name))
               : record_key (data, partition, hash, bytes_text (name));
}

/*  A record that names its key and version. Its size puts it in a leaf, cells or overflow pages. */
static void s_record (unsigned number, uint32_t version, buffer_t *record)
{
    static const size_t sizes[] = {60, 60, 60, 200, 700, 1200, 3000, VALUE_BYTES_MAX};
    uint8_t object[VALUE_BYTES_MAX];
    size_t size = sizes[(number + version / 2) % (sizeof sizes / sizeof sizes[0])];
    memset (object, (int) (number + version) | 1, size);
    memset (object, 2, FRESH_BYTES);
    bytes_write_number (object, number, 4);
    bytes_write_number (object + 4, version, 4);
    if (number % 2 && size <= 1200) { /* As MessagePack, with a long bin, it gets packed. */
        bytes_write_number (object + 8, size > 300 ? 0xc50000 + size - 20 : 0x01c400 + size - 20,
                            3);
        memset (object + size - 9, 1, 9);
        bytes_write_number (object + size - 9, 0xc400c400c400, 6); /* three empty bins */
    }
    record->size = 0;
    cr_assert_eq (record_encode (&(stored_t){.flags = number % 3 ? RECORD_TYPED : 0,
                                             .live = 1,
                                             .object = bytes_view (object, size)},
                                 record),
                  0);
}

static void s_change (rig_t *rig, store_t *store, model_key_t *keys)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    unsigned number = (unsigned) rng_below (&rig->rng, KEYS);
    bytes_t key = s_key (rig, number, data);
    buffer_t record;
    buffer_init (&record, SIZE_MAX);
    keys[number].present = rng_below (&rig->rng, 5) > 0;
    if (keys[number].present) {
        s_record (number, ++keys[number].version, &record);
        /* Two drafts give a large record extents, and the last put appends to its base. */
        bytes_t draft = bytes_copy (record.data, record.size);
        for (unsigned i = 0; i < 2 && number % 3 && draft.size > STORE_EXTENTS_MIN_BYTES; i++) {
            memset (draft.data + RECORD_HEADER_BYTES, 0, FRESH_BYTES);
            cr_assert_eq (store_put (store, s_database (number), key, draft), STORE_OK);
        }
        bytes_clear (&draft);
        cr_assert_eq (store_put (store, s_database (number), key, buffer_view (&record)), STORE_OK);
    } else
        cr_assert_eq (store_delete (store, s_database (number), key), STORE_OK);
    buffer_clear (&record);
}

/*  Writes texts until the store has a dictionary, and deletes them. */
static void s_train (store_t *store)
{
    uint8_t text[300];
    buffer_t record;
    buffer_init (&record, SIZE_MAX);
    for (unsigned i = 0; i < DICTIONARY_VALUES; i++) {
        session_record (session_text (text, sizeof text, i), 0, &record);
        cr_assert_eq (store_put (store, STORE_DATA, bytes_text ("text"), buffer_view (&record)),
                      STORE_OK);
    }
    cr_assert_eq (store_delete (store, STORE_DATA, bytes_text ("text")), STORE_OK);
    buffer_clear (&record);
}

/*  Makes a folder by a random history. A kill is a copy of the open store, with an open batch. */
static void s_make (rig_t *rig, uint64_t seed, bool killed, bool compresses)
{
    static const uint32_t page_sizes[] = {4096, 4096, 512, 16384};
    static const uint32_t partitions[] = {1, 32, 32, LIMIT_PARTITIONS_COUNT};
    char live[FOLDER_PATH_BYTES];
    *rig = (rig_t){.seed = seed, .killed = killed};
    rng_seed (&rig->rng, seed);
    rig->page_bytes = page_sizes[rng_below (&rig->rng, 4)];
    rig->partitions = partitions[rng_below (&rig->rng, 4)];
    folder_make (live);
    folder_make (rig->folder);
    store_options_t options = {.folder = live,
                               .cache_bytes = CACHE_BYTES,
                               .page_bytes = rig->page_bytes,
                               .compresses = compresses};
    store_t *store = bdb_open (&options, bdb_rig_why);
    cr_assert_not_null (store, "%s", bdb_rig_why);
    cr_assert_eq (store_put (store, STORE_MEMBERS, bytes_text ("charter"), bytes_text ("row")),
                  STORE_OK);
    if (compresses)
        s_train (store);
    uint64_t checkpoint = STEPS / 2 + rng_below (&rig->rng, STEPS / 2 - 100);
    uint64_t compaction = rng_below (&rig->rng, 3 * STEPS); /* in one history of three */
    store_compaction_t job = {.database = STORE_DATA};
    for (unsigned step = 0; step < STEPS; step++) {
        bool done;
        s_change (rig, store, rig->keys);
        if (step % 8 == 7)
            cr_assert_eq (store_commit (store), STORE_OK);
        if (step >= compaction && !job.ended)
            cr_assert_eq (bdb_rig_compact (store, &job), STORE_OK);
        if (step == checkpoint)
            cr_assert_eq (store_checkpoint (store, true, &done), STORE_OK);
    }
    cr_assert_eq (store_commit (store), STORE_OK);
    model_key_t open[KEYS];
    memcpy (open, rig->keys, sizeof open);
    for (unsigned step = 0; step < 20 && killed; step++)
        s_change (rig, store, open);
    cr_assert_eq (store_flush (store), STORE_OK);
    if (!killed)
        store_destroy (&store);
    folder_copy (live, rig->folder);
    store_destroy (&store);
    frames_t frames = frames_find (live); /* A compaction finds too few values for a dictionary. */
    cr_assert (!compresses || (compaction < STEPS ? frames.count : frames.with_dictionary) > 0);
    folder_remove (live);
}

/* ---- the check ---- */

static void s_check_key (rig_t *rig, store_t *store, unsigned number)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    const model_key_t *key = &rig->keys[number];
    bytes_t value;
    stored_t record;
    int rc = store_get (store, s_database (number), s_key (rig, number, data), &value);
    cr_assert_neq (rc, STORE_FAILED, "seed %" PRIu64 ": %s", rig->seed, store_error (store));
    if (rc == STORE_ABSENT)
        rig->absent += key->present;
    else if (record_decode (value, &record, NULL) != 0)
        rig->damaged++;
    else {
        cr_assert_eq (bytes_read_number (record.object.data, 4), number,
                      "seed %" PRIu64 ": key %u has the value of another", rig->seed, number);
        if (key->present && bytes_read_number (record.object.data + 4, 4) == key->version)
            rig->whole++;
        else
            rig->outdated++;
    }
}

typedef struct {
    buffer_t last;
    unsigned count;
} scanned_t;

static bool s_count (void *argument, bytes_t key, bytes_t value)
{
    scanned_t *scanned = argument;
    (void) value;
    cr_assert_lt (bytes_compare (buffer_view (&scanned->last), key), 0, "keys are out of order");
    scanned->last.size = 0;
    buffer_append (&scanned->last, key.data, key.size);
    scanned->count++;
    return true;
}

static unsigned s_scan (store_t *store, store_database_t database)
{
    scanned_t scanned = {.count = 0};
    buffer_init (&scanned.last, SIZE_MAX);
    cr_assert_eq (store_scan (store, database, (bytes_t){0}, (bytes_t){0}, 0, s_count, &scanned),
                  STORE_OK);
    buffer_clear (&scanned.last);
    return scanned.count;
}

/*  Salvages the folder, checks what holds for any damage, and removes the folder. */
static void s_salvage (rig_t *rig)
{
    overlay_t overlay;
    cr_assert_eq (overlay_open (&overlay, rig->folder, bdb_rig_why), 0, "%s", bdb_rig_why);
    store_t *store =
        salvage_open (overlay.shadow, rig->partitions, CACHE_BYTES, &rig->report, bdb_rig_why);
    cr_assert_not_null (store, "seed %" PRIu64 ": %s", rig->seed, bdb_rig_why);
    for (unsigned number = 0; number < KEYS; number++)
        s_check_key (rig, store, number);
    cr_assert_eq (s_scan (store, STORE_DATA) + s_scan (store, STORE_HINTS),
                  rig->whole + rig->damaged + rig->outdated,
                  "seed %" PRIu64 ": scans and gets differ", rig->seed);
    cr_assert (rig->absent == 0 || salvage_lost_keys (&rig->report),
               "seed %" PRIu64 ": %u keys are lost silently", rig->seed, rig->absent);
    cr_assert (rig->outdated == 0 || rig->report.log_lost, "seed %" PRIu64 ": %u values are old",
               rig->seed, rig->outdated);
    if (!rig->report.log_lost) {
        cr_assert_not (salvage_lost_rows (&rig->report), "seed %" PRIu64, rig->seed);
        cr_assert_eq (s_scan (store, STORE_MEMBERS), 1);
        cr_assert_eq (s_scan (store, STORE_SLOTS), 0, "the engine's row is hidden");
    }
    store_destroy (&store);
    overlay_close (&overlay);
    folder_remove (rig->folder);
}

static void s_expect_loss (const rig_t *rig, unsigned max)
{
    cr_assert_not (rig->report.log_lost, "seed %" PRIu64, rig->seed);
    cr_assert_leq (rig->damaged + rig->absent, max, "seed %" PRIu64 ": %u damaged, %u absent",
                   rig->seed, rig->damaged, rig->absent);
    if (max == 0)
        cr_assert_not (salvage_lost_keys (&rig->report), "seed %" PRIu64, rig->seed);
}

/*  Runs a test on several histories, of which each second one ends with a kill. */
static void s_each (void (*test) (rig_t *rig), unsigned usual)
{
    const char *count = getenv ("SALVAGE_SEEDS"), *first = getenv ("SALVAGE_SEED");
    uint64_t seed = first ? strtoull (first, NULL, 10) : 1;
    rig_t *rig = calloc (1, sizeof *rig);
    uint64_t plain = count ? strtoull (count, NULL, 10) : usual;
    for (uint64_t i = 0; i < plain + (plain + 2) / 3; i++, seed++) {
        s_make (rig, seed, seed % 2, i >= plain);
        test (rig);
    }
    free (rig);
}

/* ---- damage ---- */

typedef struct {
    uint8_t *data;
    size_t size;
    char name[32];
} file_t;

static file_t s_read (const rig_t *rig, const char *name)
{
    file_t file;
    snprintf (file.name, sizeof file.name, "%s", name);
    file.data = folder_read (rig->folder, name, &file.size);
    return file;
}

static void s_write (const rig_t *rig, file_t *file)
{
    folder_write (rig->folder, file->name, file->data, file->size);
    free (file->data);
}

/*  A page of data.db of that type; the root if there is none. */
static uint8_t *s_choose (rig_t *rig, const file_t *file, uint8_t type)
{
    size_t pages = file->size / rig->page_bytes, chosen = PAGE_ROOT, seen = 0;
    for (size_t i = 0; i < pages; i++)
        if (page_header (file->data + i * rig->page_bytes).type == type &&
            rng_below (&rig->rng, ++seen) == 0)
            chosen = i;
    return file->data + chosen * rig->page_bytes;
}

static void s_flip (rig_t *rig, uint8_t *data, size_t size)
{
    data[rng_below (&rig->rng, size)] ^= (uint8_t) (1u << rng_below (&rig->rng, 8));
}

static void s_sound (rig_t *rig)
{
    buffer_t text;
    buffer_init (&text, SIZE_MAX);
    s_salvage (rig);
    s_expect_loss (rig, 0);
    salvage_describe (&rig->report, &text);
    cr_assert_eq (text.size, 0, "seed %" PRIu64 ": %.*s", rig->seed, (int) text.size, text.data);
    cr_assert_gt (rig->whole, KEYS / 2);
}

Test (salvage, a_sound_folder_is_read_whole, .timeout = 600)
{
    s_each (s_sound, 6);
}

static void s_one_page (rig_t *rig)
{
    file_t file = s_read (rig, "data.db");
    size_t size = rig->page_bytes;
    uint8_t *page = s_choose (rig, &file, rng_below (&rig->rng, 5) > 0 ? PAGE_LEAF : PAGE_OVERFLOW);
    switch (rng_below (&rig->rng, 7)) {
    case 0: memset (page, 0, size); break;
    case 1: memmove (page, s_choose (rig, &file, PAGE_LEAF), size); break;
    case 2: memmove (page + size / 2, s_choose (rig, &file, PAGE_LEAF) + size / 2, size / 2); break;
    case 3: s_flip (rig, page, LEAF_HEADER_BYTES); break;
    case 4: s_flip (rig, page + LEAF_HEADER_BYTES, 16); break;
    default: s_flip (rig, page, size);
    }
    s_write (rig, &file);
    s_salvage (rig);
    s_expect_loss (rig, (unsigned) size / ENTRY_BYTES_MIN);
}

/* tier: release */
Test (salvage, one_page_costs_its_keys_alone, .timeout = 600)
{
    s_each (s_one_page, 24);
}

static void s_tree (rig_t *rig)
{
    file_t file = s_read (rig, "data.db");
    s_flip (rig, s_choose (rig, &file, PAGE_INNER), rig->page_bytes);
    memset (file.data + (rig->seed / 2 % 2) * rig->page_bytes, 0, rig->page_bytes);
    bool has_inner_root = rig->seed / 2 % 2 == 0 || !rig->killed;
    s_write (rig, &file);
    s_salvage (rig);
    s_expect_loss (rig, has_inner_root ? 0 : 1);
}

/* tier: release */
Test (salvage, the_meta_page_and_inner_pages_cost_nothing, .timeout = 600)
{
    s_each (s_tree, 8);
}

static control_file_t s_control (const rig_t *rig)
{
    control_file_t flushed;
    int file = control_file_open (rig->folder);
    cr_assert (control_file_read (file, &flushed));
    close (file);
    cr_assert_eq (flushed.end.file, 1);
    return flushed;
}

static void s_old_log (rig_t *rig)
{
    file_t log = s_read (rig, "log.0000000001");
    size_t at =
        rig->seed % 4 < 2 ? 0 : rng_below (&rig->rng, s_control (rig).checkpoint.offset / 2);
    memset (log.data + at, 0x55, 512);
    s_write (rig, &log);
    s_salvage (rig);
    s_expect_loss (rig, 0);
}

/* tier: release */
Test (salvage, the_log_before_the_checkpoint_costs_nothing, .timeout = 600)
{
    s_each (s_old_log, 4);
}

static void s_new_log (rig_t *rig)
{
    control_file_t flushed = s_control (rig);
    file_t log = s_read (rig, "log.0000000001");
    s_flip (rig, log.data + flushed.checkpoint.offset,
            flushed.end.offset - flushed.checkpoint.offset);
    log.size = rng_below (&rig->rng, 4) == 0 ? 0 : log.size;
    s_write (rig, &log);
    s_salvage (rig);
    cr_assert (rig->report.log_lost, "seed %" PRIu64, rig->seed);
    cr_assert_gt (rig->whole, KEYS / 8, "seed %" PRIu64, rig->seed);
    if (!rig->killed)
        cr_assert_eq (rig->damaged + rig->absent + rig->outdated, 0, "seed %" PRIu64, rig->seed);
}

/* tier: release */
Test (salvage, the_log_behind_the_checkpoint_is_reported, .timeout = 600)
{
    s_each (s_new_log, 8);
}

static void s_much (rig_t *rig)
{
    file_t file = s_read (rig, rng_below (&rig->rng, 4) > 0 ? "data.db" : "hints.db");
    for (size_t flips = file.size / rig->page_bytes; flips > 0; flips--)
        s_flip (rig, file.data, file.size);
    file.size = rng_below (&rig->rng, 2) ? file.size : rng_below (&rig->rng, file.size);
    s_write (rig, &file);
    s_salvage (rig);
}

/* tier: release */
Test (salvage, much_damage_gives_no_wrong_value, .timeout = 600)
{
    s_each (s_much, 8);
}
