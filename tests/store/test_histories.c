/*  test_histories.c - Berkeley DB's engine against a model, with real records (states.h).
 *
 *  A history has each kind of episode in a random order, with random writes in and between them.
 *  After each stop the folder is salvaged and then opened. Both must give the committed records,
 *  and the mark must be there if any record is compressed. The seed also chooses the page size.
 *  SEED=N plays other histories, and ROUNDS=N beside it sets their number.
 */
#include <inttypes.h>
#include <sys/stat.h>

#include "bdb_rig.h"
#include "core/hash.h"
#include "core/ring.h"
#include "frames.h"
#include "states.h"
#include "store/bdb/io/overlay.h"
#include "store/bdb/upkeep/repack.h"
#include "store/salvage/salvage.h"

constexpr unsigned KEYS = 2800; /* enough for a dictionary */
constexpr unsigned HOT_KEYS = 40;
constexpr uint32_t PARTITIONS = 16;
constexpr uint64_t NO_ROOM_BYTES = UINT64_C (1) << 62; /* of records, for which no copy has room */

typedef struct {
    uint64_t seed;
    rng_t rng;
    char folder[FOLDER_PATH_BYTES];
    store_options_t options;
    store_t *store;
    const char *episode;
    unsigned last; /* the key that was written last */
    /* The model. Its records are owned, and empty for an absent key. */
    bytes_t records[KEYS];
    bytes_t committed[KEYS]; /* only of the keys that the open batch has changed */
    bool changed[KEYS];
    /* The folder had these frames, and the mark or not, when the store last stopped. */
    frames_t frames;
    bool marked;
} rig_t;

#define EXPECT(rig, condition, format, ...)                               \
    do {                                                                  \
        if (!(condition))                                                 \
            cr_assert_fail ("SEED=%" PRIu64 ", %s: " format, (rig)->seed, \
                            (rig)->episode __VA_OPT__ (, ) __VA_ARGS__);  \
    } while (false)

/* ---- the model ---- */

static store_database_t s_database (unsigned number)
{
    return number % 20 == 3 ? STORE_HINTS : STORE_DATA;
}

static bytes_t s_key (unsigned number, uint8_t data[RECORD_HINT_KEY_BYTES])
{
    char name[LIMIT_KEY_BYTES + 1];
    snprintf (name, sizeof name, "%0*u", number % 500 == 7 ? 1020 : 5, number);
    uint64_t hash = hash_bytes (bytes_text (name));
    uint32_t partition = ring_partition (PARTITIONS, hash);
    return s_database (number) == STORE_HINTS
               ? record_hint_key (data, partition, 0, hash, bytes_text (name))
               : record_key (data, partition, hash, bytes_text (name));
}

static void s_end_batch (rig_t *rig, bool committed)
{
    for (unsigned i = 0; i < KEYS; i++) {
        if (!rig->changed[i])
            continue;
        bytes_clear (committed ? &rig->committed[i] : &rig->records[i]);
        rig->records[i] = committed ? rig->records[i] : rig->committed[i];
        rig->changed[i] = false;
    }
}

static void s_check_key (const rig_t *rig, store_t *store, unsigned number)
{
    uint8_t key[RECORD_HINT_KEY_BYTES];
    bytes_t found = {0}, wanted = rig->records[number];
    int rc = store_get (store, s_database (number), s_key (number, key), &found);
    EXPECT (rig, rc == (wanted.size > 0 ? STORE_OK : STORE_ABSENT) && bytes_equal (found, wanted),
            "the %s gives result %d and %zu bytes for key %u, which has %zu. %s",
            store == rig->store ? "store" : "salvage", rc, found.size, number, wanted.size,
            store_error (store));
}

static bool s_digest (void *sum, bytes_t key, bytes_t value)
{
    *(uint64_t *) sum += hash_bytes (key) * (hash_bytes (value) | 1);
    return true;
}

/*  Compares all gets, and a scan of records or of headers. */
static void s_check (rig_t *rig, store_t *store)
{
    size_t prefix = rng_below (&rig->rng, 2) * RECORD_HEADER_BYTES;
    uint64_t wanted = 0, found = 0;
    for (unsigned i = 0; i < KEYS; i++) {
        uint8_t key[RECORD_HINT_KEY_BYTES];
        bytes_t record = rig->records[i];
        s_check_key (rig, store, i);
        if (record.size > 0)
            s_digest (&wanted, s_key (i, key),
                      bytes_view (record.data, prefix ? prefix : record.size));
    }
    for (store_database_t database = STORE_DATA; database <= STORE_HINTS; database++)
        (void) store_scan (store, database, (bytes_t){0}, (bytes_t){0}, prefix, s_digest, &found);
    EXPECT (rig, found == wanted, "a scan differs. %s", store_error (store));
}

/* ---- writes ---- */

static void s_ok (const rig_t *rig, int result)
{
    EXPECT (rig, result == STORE_OK, "%s", store_error (rig->store));
}

/*  Consumes the record. An empty one deletes the key. */
static void s_set (rig_t *rig, unsigned number, bytes_t record)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    bytes_t key = s_key (number, data);
    s_ok (rig, record.size > 0 ? store_put (rig->store, s_database (number), key, record)
                               : store_delete (rig->store, s_database (number), key));
    if (rig->changed[number])
        bytes_clear (&rig->records[number]);
    else
        rig->committed[number] = rig->records[number];
    rig->changed[number] = true;
    rig->records[number] = record;
}

static void s_commit (rig_t *rig)
{
    s_ok (rig, store_commit (rig->store));
    s_end_batch (rig, true);
}

/*  A few keys get long runs of changes. The store remembers its last read, so that varies too. */
static void s_write (rig_t *rig, uint64_t count)
{
    for (rng_t *rng = &rig->rng; count > 0; count--) {
        if (rng_below (rng, 2))
            rig->last = (unsigned) rng_below (rng, rng_below (rng, 3) ? HOT_KEYS : KEYS);
        if (rng_below (rng, 4) > 0)
            s_check_key (rig, rig->store, rig->last);
        if (rng_below (rng, 8) == 0)
            s_check_key (rig, rig->store, (unsigned) rng_below (rng, HOT_KEYS));
        s_set (rig, rig->last,
               rng_below (rng, 25) ? states_next (rng, rig->records[rig->last]) : (bytes_t){0});
        if (rng_below (rng, 20) == 0)
            s_commit (rig);
        if (rng_below (rng, 500) == 0)
            s_ok (rig, store_checkpoint (rig->store, true, &(bool){false}));
    }
}

/* ---- stops ---- */

static void s_open (rig_t *rig)
{
    rig->store = bdb_open (&rig->options, bdb_rig_why);
    EXPECT (rig, rig->store, "%s", bdb_rig_why);
}

static void s_salvage (rig_t *rig)
{
    overlay_t overlay;
    salvage_report_t report;
    EXPECT (rig, overlay_open (&overlay, rig->folder, bdb_rig_why) == 0, "%s", bdb_rig_why);
    store_t *store = salvage_open (overlay.shadow, PARTITIONS, 1u << 20, &report, bdb_rig_why);
    EXPECT (rig, store, "%s", bdb_rig_why);
    EXPECT (rig, !salvage_lost_keys (&report) && !salvage_lost_rows (&report), "it reports a loss");
    s_check (rig, store);
    rig->marked = frames_are_marked (store);
    store_destroy (&store);
    overlay_close (&overlay);
}

/*  Loses the open batch, by an abort or in a recovery. A kill is a copy of the open store. */
static void s_restart (rig_t *rig, bool killed, bool compresses)
{
    char copy[FOLDER_PATH_BYTES];
    if (killed) {
        s_ok (rig, store_flush (rig->store));
        folder_make (copy);
        folder_copy (rig->folder, copy);
    }
    store_destroy (&rig->store);
    if (killed) {
        folder_remove (rig->folder);
        memcpy (rig->folder, copy, sizeof copy);
    }
    s_end_batch (rig, false);
    s_salvage (rig);
    rig->options.compresses = compresses;
    s_open (rig);
    rig->frames = frames_find (rig->folder);
    EXPECT (rig, rig->marked || rig->frames.count == 0, "%u frames lack the mark",
            rig->frames.count);
    s_check (rig, rig->store);
}

static void s_stop_anyhow (rig_t *rig)
{
    s_restart (rig, rng_below (&rig->rng, 2), rng_below (&rig->rng, 3) > 0);
}

/* ---- episodes ---- */

/*  Runs at most so many slices, with writes between them. */
static store_compaction_t s_compact (rig_t *rig, uint64_t live_bytes, uint64_t slices)
{
    store_compaction_t job = {.database = STORE_DATA, .live_bytes = live_bytes};
    for (; slices > 0 && !job.ended; slices--) {
        s_write (rig, rng_below (&rig->rng, 12));
        uint64_t sequence = store_sequence (rig->store);
        s_ok (rig, bdb_rig_compact (rig->store, &job));
        if (store_sequence (rig->store) != sequence)
            s_end_batch (rig, true);
    }
    return job;
}

static void s_copy (rig_t *rig)
{
    bool compresses = rig->options.compresses;
    store_compaction_t job = s_compact (rig, 0, UINT64_MAX);
    EXPECT (rig, job.status == STATUS_OK, "%s", job.why);
    s_write (rig, rng_below (&rig->rng, 2) * 100);
    s_stop_anyhow (rig);
    EXPECT (rig, rig->marked == compresses && (rig->frames.count > KEYS / 2) == compresses,
            "with the setting %d, the mark is %d for %u frames", compresses, rig->marked,
            rig->frames.count);
}

static void s_copy_with_the_other_setting (rig_t *rig)
{
    s_restart (rig, false, !rig->options.compresses);
    s_copy (rig);
}

static void s_in_place (rig_t *rig)
{
    store_compaction_t job = s_compact (rig, NO_ROOM_BYTES, UINT64_MAX);
    EXPECT (rig, job.status == STATUS_OK, "%s", job.why);
    s_stop_anyhow (rig);
}

static void s_stop_a_compaction (rig_t *rig)
{
    s_compact (rig, rng_below (&rig->rng, 4) ? 0 : NO_ROOM_BYTES, 1 + rng_below (&rig->rng, 50));
    s_stop_anyhow (rig);
}

static void s_fail_a_copy (rig_t *rig)
{
    char path[FOLDER_PATH_BYTES + sizeof REPACK_FILE];
    snprintf (path, sizeof path, "%s/" REPACK_FILE, rig->folder);
    cr_assert_eq (mkdir (path, 0700), 0);
    EXPECT (rig, s_compact (rig, 0, UINT64_MAX).status == STATUS_INTERNAL, "it has succeeded");
    cr_assert_eq (rmdir (path), 0);
}

/*  The batch is so long that it has the first record with a dictionary, if the file has none. */
static void s_rewrite_all (rig_t *rig)
{
    for (unsigned i = HOT_KEYS; i < KEYS; i++)
        s_set (rig, i, states_first (&rig->rng));
}

static void s_lose_a_long_batch (rig_t *rig)
{
    s_commit (rig);
    s_rewrite_all (rig);
    s_stop_anyhow (rig);
}

/*  The first records are plain. The dictionary is made twice, because its first batch is lost. */
static void s_begin (rig_t *rig)
{
    s_open (rig);
    s_write (rig, 200);
    s_restart (rig, false, true);
    EXPECT (rig, !rig->marked, "a store without the setting has set the mark");
    s_rewrite_all (rig);
    s_restart (rig, rng_below (&rig->rng, 2), true);
    s_rewrite_all (rig);
    s_commit (rig);
    s_stop_anyhow (rig);
    EXPECT (rig, rig->frames.with_dictionary > 0, "no frame has a dictionary");
}

typedef struct {
    const char *name;
    void (*play) (rig_t *rig);
} episode_t;

static void s_play (uint64_t seed)
{
    static const uint32_t page_sizes[] = {16384, 4096, 512, 4096, 65536, 1024};
    episode_t episodes[] = {{"a copy", s_copy},
                            {"a copy with the other setting", s_copy_with_the_other_setting},
                            {"a compaction in place", s_in_place},
                            {"a stopped compaction", s_stop_a_compaction},
                            {"a failed copy", s_fail_a_copy},
                            {"a lost batch", s_lose_a_long_batch}};
    static rig_t rig;
    rig = (rig_t){.seed = seed, .episode = "the beginning"};
    rig.options = (store_options_t){.folder = rig.folder,
                                    .durability = DURABILITY_NONE,
                                    .cache_bytes = 2u << 20,
                                    .page_bytes = page_sizes[seed % 6]};
    rng_seed (&rig.rng, seed);
    folder_make (rig.folder);
    s_begin (&rig);
    for (size_t left = sizeof episodes / sizeof *episodes; left > 0; left--) {
        episode_t *chosen = &episodes[rng_below (&rig.rng, left)];
        rig.episode = chosen->name;
        s_write (&rig, 300);
        chosen->play (&rig);
        *chosen = episodes[left - 1];
    }
    rig.episode = "the way back";
    s_restart (&rig, false, false);
    s_copy (&rig);
    store_destroy (&rig.store);
    folder_remove (rig.folder);
    for (unsigned i = 0; i < KEYS; i++)
        bytes_clear (&rig.records[i]);
}

static void s_play_from (uint64_t seed, uint64_t rounds)
{
    for (; rounds > 0; rounds--)
        s_play (seed++);
}

Test (histories, the_store_does_what_the_model_does)
{
    const char *seed = getenv ("SEED"), *rounds = getenv ("ROUNDS");
    s_play_from (seed ? strtoull (seed, NULL, 10) : 1,
                 seed && rounds ? strtoull (rounds, NULL, 10) : 1);
}

/* tier: release */
Test (histories, so_it_does_with_further_page_sizes)
{
    s_play_from (2, 5);
}
