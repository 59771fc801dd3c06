/*  test_records.c - keys in a store in memory: saving, loading, paging, counting during changes,
 *  and distinguishing damaged records from absent ones.
 */
#include "damage.h"
#include "tests/core/drive.h"

#include <stdio.h>

#include "actors/replica/merkle/census.h"
#include "core/rng.h"
#include "store/memory/memory_store.h"

#define PARTITIONS 4u
constexpr uint64_t WALL_MS = 1'234'567;
#define NONE bytes_view (NULL, 0)

typedef struct {
    store_t *store;
    records_t records;
    uint32_t partitions;
} rig_t;

static void s_open (rig_t *rig, uint32_t partitions)
{
    rig->store = memory_store_new (DURABILITY_BATCH);
    rig->partitions = partitions;
    records_init (&rig->records, rig->store, partitions);
}

static void s_close (rig_t *rig)
{
    records_clear (&rig->records);
    store_destroy (&rig->store);
}

static bytes_t s_key (char *text, unsigned number)
{
    snprintf (text, 24, "key %u", number);
    return bytes_text (text);
}

/*  A state with `live` siblings, or a tombstone. */
static uint64_t s_save (rig_t *rig, bytes_t key, unsigned live, uint64_t wall_ms)
{
    static const uint64_t actors[] = {1, 2, 3};
    bytes_t state = drive_state (actors, 3, bytes_text ("value"));
    object_t object;
    cr_assert_eq (object_decode (state, &object), 0);
    object.siblings.count = live;
    place_t place = place_of (rig->partitions, key);
    stored_t before;
    int rc = records_load (&rig->records, place, &before);
    cr_assert (rc == STORE_OK || rc == STORE_ABSENT);
    bytes_t saved;
    rc = records_save (&rig->records, place, &object, &before, wall_ms, &saved);
    cr_assert_eq (rc, STORE_OK);
    bytes_t encoded = object_encode (&object);
    cr_assert (bytes_equal (saved, encoded));
    uint64_t hash = hash_bytes (encoded);
    bytes_clear (&saved);
    bytes_clear (&encoded);
    object.siblings.count = 3;
    object_clear (&object);
    bytes_clear (&state);
    return hash;
}

/*  One page in one slice. */
static int s_list (records_t *records, uint32_t partition, bytes_t after, bytes_t prefix,
                   uint32_t limit, key_name_list_t *keys, bytes_t *next)
{
    listing_t listing = {
        .after = after, .prefix = prefix, .limit = limit, .max = LIMIT_SCAN_RECORDS, .keys = keys};
    *keys = (key_name_list_t){0};
    int rc = records_list (records, partition, &listing);
    *next = listing.next;
    return rc;
}

Test (records, what_was_saved_is_loaded)
{
    rig_t rig;
    s_open (&rig, PARTITIONS);
    bytes_t key = bytes_text ("a key");
    place_t place = place_of (PARTITIONS, key);
    cr_assert_eq (place.hash, hash_bytes (key));
    cr_assert_eq (place.partition, ring_partition (PARTITIONS, place.hash));
    stored_t record = {.live = 9};
    cr_assert_eq (records_load (&rig.records, place, &record), STORE_ABSENT);
    cr_assert_eq (record.live + record.object.size, 0);

    uint64_t hash = s_save (&rig, key, 2, WALL_MS);
    cr_assert_eq (records_load (&rig.records, place, &record), STORE_OK);
    cr_assert_eq (record.live, 2);
    cr_assert_eq (record.hash, hash);
    cr_assert_eq (hash_bytes (record.object), hash);
    cr_assert_eq (record.seen_ms, 0, "a live key has no such time");

    s_save (&rig, key, 0, WALL_MS);
    cr_assert_eq (records_load (&rig.records, place, &record), STORE_OK);
    cr_assert_eq (record.live, 0);
    cr_assert_eq (record.seen_ms, WALL_MS);
    s_save (&rig, key, 0, WALL_MS + 100);
    cr_assert_eq (records_load (&rig.records, place, &record), STORE_OK);
    cr_assert_eq (record.seen_ms, WALL_MS, "a tombstone's age is not begun again");
    s_save (&rig, key, 1, WALL_MS + 200);
    s_save (&rig, key, 0, WALL_MS + 300);
    cr_assert_eq (records_load (&rig.records, place, &record), STORE_OK);
    cr_assert_eq (record.seen_ms, WALL_MS + 300);
    cr_assert_eq (records_load (&rig.records, place_of (PARTITIONS, bytes_text ("b")), &record),
                  STORE_ABSENT);
    s_close (&rig);
}

Test (records, a_damaged_record_is_never_absent)
{
    rig_t rig;
    s_open (&rig, PARTITIONS);
    bytes_t key = bytes_text ("a key"), value;
    place_t place = place_of (PARTITIONS, key);
    s_save (&rig, key, 2, WALL_MS);
    uint8_t data[RECORD_KEY_BYTES];
    bytes_t at = record_key (data, place.partition, place.hash, key);
    cr_assert_eq (store_get (rig.store, STORE_DATA, at, &value), STORE_OK);
    bytes_t whole = bytes_copy (value.data, value.size);
    stored_t record;
    for (size_t i = 0; i < whole.size; i++) {
        whole.data[i] ^= 0x20;
        cr_assert_eq (store_put (rig.store, STORE_DATA, at, whole), STORE_OK);
        cr_assert_eq (records_load (&rig.records, place, &record), RECORDS_DAMAGED, "byte %zu", i);
        whole.data[i] ^= 0x20;
    }
    for (size_t size = 0; size < whole.size; size++) {
        cr_assert_eq (store_put (rig.store, STORE_DATA, at, bytes_view (whole.data, size)),
                      STORE_OK);
        cr_assert_eq (records_load (&rig.records, place, &record), RECORDS_DAMAGED, "cut to %zu",
                      size);
    }
    /* It is listed and counted as a key: nothing that is there goes unseen. */
    key_name_list_t keys;
    bytes_t next;
    cr_assert_eq (s_list (&rig.records, place.partition, NONE, NONE, 10, &keys, &next), STORE_OK);
    cr_assert_eq (keys.count, 1);
    cr_assert_eq (next.size, 0);
    bytes_clear (&keys.items[0].bytes);
    free (keys.items);
    cr_assert_eq (census_walk (&rig.records), STORE_OK);
    cr_assert_eq (rig.records.keys, 1);
    bytes_clear (&whole);
    s_close (&rig);
}

Test (records, a_store_that_fails_is_no_absence)
{
    rig_t rig;
    s_open (&rig, PARTITIONS);
    memory_store_fail_commit (rig.store);
    s_save (&rig, bytes_text ("k"), 1, WALL_MS);
    cr_assert_eq (store_commit (rig.store), STORE_FAILED);
    stored_t record;
    place_t place = place_of (PARTITIONS, bytes_text ("k"));
    cr_assert_eq (records_load (&rig.records, place, &record), STORE_FAILED);
    key_name_list_t keys;
    bytes_t next;
    cr_assert_eq (s_list (&rig.records, 0, NONE, NONE, 10, &keys, &next), STORE_FAILED);
    free (keys.items);
    object_t object = {0};
    bytes_t saved = {0};
    cr_assert_eq (records_save (&rig.records, place, &object, &record, 0, &saved), STORE_FAILED);
    cr_assert_null (saved.data);
    cr_assert_eq (census_walk (&rig.records), STORE_FAILED);
    cr_assert_not (rig.records.counted);
    s_close (&rig);
}

/* ---- lists ---- */

typedef struct {
    bytes_t key; /* owned */
    uint64_t hash;
    bool live;
} entry_t;

static int s_compare (const void *a, const void *b)
{
    const entry_t *x = a, *y = b;
    if (x->hash != y->hash)
        return x->hash < y->hash ? -1 : 1;
    return bytes_compare (x->key, y->key);
}

/*  Saves `count` keys, every third a tombstone. Returns one partition's keys in listing order. */
static size_t s_fill (rig_t *rig, unsigned count, uint32_t partition, entry_t *entries)
{
    size_t mine = 0;
    for (unsigned i = 0; i < count; i++) {
        char text[24];
        bytes_t key = s_key (text, i);
        bool live = i % 3 != 0;
        s_save (rig, key, live ? 1 : 0, WALL_MS);
        place_t place = place_of (rig->partitions, key);
        if (place.partition == partition)
            entries[mine++] = (entry_t){bytes_copy (key.data, key.size), place.hash, live};
    }
    qsort (entries, mine, sizeof *entries, s_compare);
    return mine;
}

/*  Walks a partition in pages and holds them against the entries. */
static void s_walk (rig_t *rig, uint32_t partition, uint32_t limit, const entry_t *entries,
                    size_t count)
{
    bytes_t after = NONE;
    size_t at = 0;
    for (;;) {
        key_name_list_t keys;
        bytes_t next;
        cr_assert_eq (s_list (&rig->records, partition, after, NONE, limit, &keys, &next), 0);
        cr_assert_leq (keys.count, limit);
        for (size_t i = 0; i < keys.count; i++) {
            while (at < count && !entries[at].live)
                at++;
            cr_assert_lt (at, count, "more keys than there are");
            cr_assert (bytes_equal (keys.items[i].bytes, entries[at].key), "order, limit %u",
                       limit);
            at++;
            bytes_clear (&keys.items[i].bytes);
        }
        free (keys.items);
        bytes_clear (&after);
        after = next;
        if (next.size == 0)
            break;
    }
    for (; at < count; at++)
        cr_assert_not (entries[at].live, "a live key was passed over, limit %u", limit);
}

Test (records, pages_hold_each_live_key_once_in_order)
{
    static const uint32_t partitions[] = {1, 4, 65536};
    static const uint32_t limits[] = {1, 2, 7, 100, 10000};
    for (size_t i = 0; i < 3; i++) {
        rig_t rig;
        s_open (&rig, partitions[i]);
        char text[24];
        uint32_t partition = place_of (partitions[i], s_key (text, 1)).partition;
        entry_t *entries = memory_new (400, sizeof *entries);
        size_t count = s_fill (&rig, 400, partition, entries);
        cr_assert_geq (count, 1);
        for (size_t j = 0; j < 5; j++)
            s_walk (&rig, partition, limits[j], entries, count);
        for (size_t at = 0; at < count; at++)
            bytes_clear (&entries[at].key);
        free (entries);
        s_close (&rig);
    }
}

Test (records, the_last_partition_has_its_end)
{
    rig_t rig;
    s_open (&rig, PARTITIONS);
    entry_t *entries = memory_new (400, sizeof *entries);
    for (uint32_t partition = 0; partition < PARTITIONS; partition++) {
        size_t count = s_fill (&rig, 300, partition, entries);
        s_walk (&rig, partition, 50, entries, count);
        while (count > 0)
            bytes_clear (&entries[--count].key);
    }
    free (entries);
    s_close (&rig);
}

Test (records, after_a_key_that_is_gone)
{
    rig_t rig;
    s_open (&rig, 1);
    entry_t *entries = memory_new (60, sizeof *entries);
    size_t count = s_fill (&rig, 60, 0, entries);
    for (size_t at = 0; at < count; at++) {
        /* Whether it is a tombstone, or no record at all, the list goes on after its place. */
        for (int gone = 0; gone < 2; gone++) {
            uint8_t data[RECORD_KEY_BYTES];
            bytes_t key = record_key (data, 0, entries[at].hash, entries[at].key);
            if (gone)
                cr_assert_eq (store_delete (rig.store, STORE_DATA, key), STORE_OK);
            else
                s_save (&rig, entries[at].key, 0, WALL_MS);
            key_name_list_t keys;
            bytes_t next;
            cr_assert_eq (s_list (&rig.records, 0, entries[at].key, NONE, 100, &keys, &next), 0);
            cr_assert_eq (next.size, 0);
            size_t wanted = at + 1;
            for (size_t i = 0; i < keys.count; i++, wanted++) {
                while (!entries[wanted].live)
                    wanted++;
                cr_assert (bytes_equal (keys.items[i].bytes, entries[wanted].key));
                bytes_clear (&keys.items[i].bytes);
            }
            for (; wanted < count; wanted++)
                cr_assert_not (entries[wanted].live);
            free (keys.items);
        }
        bytes_clear (&entries[at].key);
    }
    free (entries);
    s_close (&rig);
}

Test (records, a_page_of_tombstones_ends_and_says_where)
{
    rig_t rig;
    s_open (&rig, 1);
    unsigned count = LIMIT_SCAN_RECORDS + 50;
    for (unsigned i = 0; i < count; i++) {
        char text[24];
        s_save (&rig, s_key (text, i), 0, WALL_MS);
    }
    key_name_list_t keys;
    bytes_t next, last;
    cr_assert_eq (s_list (&rig.records, 0, NONE, NONE, 10, &keys, &next), STORE_OK);
    cr_assert_eq (keys.count, 0);
    cr_assert_gt (next.size, 0, "one step looks at so many and no more");
    free (keys.items);
    cr_assert_eq (s_list (&rig.records, 0, next, NONE, 10, &keys, &last), STORE_OK);
    cr_assert_eq (keys.count, 0);
    cr_assert_eq (last.size, 0);
    free (keys.items);
    bytes_clear (&next);
    s_close (&rig);
}

Test (records, a_page_may_be_of_keys_with_a_prefix)
{
    rig_t rig;
    s_open (&rig, 1);
    char text[24];
    for (unsigned i = 0; i < 130; i++)
        s_save (&rig, s_key (text, i), i != 125, WALL_MS);
    bytes_t after = NONE;
    size_t found = 0;
    do {
        key_name_list_t keys;
        bytes_t next;
        cr_assert_eq (s_list (&rig.records, 0, after, s_key (text, 12), 4, &keys, &next), 0);
        for (found += keys.count; keys.count > 0; bytes_clear (&keys.items[keys.count].bytes))
            cr_assert (bytes_begin (keys.items[--keys.count].bytes, s_key (text, 12)));
        free (keys.items);
        bytes_clear (&after);
        after = next;
    } while (after.size > 0);
    cr_assert_eq (found, 10, "key 12, and key 120 to 129 but for a tombstone");
    s_close (&rig);
}

/* ---- the census ---- */

static void s_count_all (records_t *records)
{
    while (!records->counted)
        cr_assert_eq (census_walk (records), STORE_OK);
}

static void s_check_census (rig_t *rig, const uint8_t *kind, unsigned count)
{
    uint64_t keys = 0, tombstones = 0;
    for (unsigned i = 0; i < count; i++) {
        keys += kind[i] == 2;
        tombstones += kind[i] == 1;
    }
    cr_assert_eq (rig->records.keys, keys);
    cr_assert_eq (rig->records.tombstones, tombstones);
}

/*  Checks the byte counts against a scan of the store. */
static void s_check_bytes (const rig_t *rig)
{
    records_t anew;
    records_init (&anew, rig->store, rig->partitions);
    s_count_all (&anew);
    cr_assert_gt (anew.bytes, 0);
    cr_assert_eq (rig->records.bytes, anew.bytes);
    records_clear (&anew);
}

/*  Checks each node of each tree against a scan of the store. */
static void s_check_trees (const rig_t *rig)
{
    records_t anew;
    records_init (&anew, rig->store, rig->partitions);
    s_count_all (&anew);
    const merkle_t *merkle = &rig->records.merkle;
    for (uint32_t partition = 0; partition < rig->partitions; partition++)
        for (unsigned depth = 0; depth <= merkle->depth; depth++)
            for (uint32_t node = 0; node < merkle_width (depth); node++)
                cr_assert_eq (merkle_hash (merkle, partition, depth, node),
                              merkle_hash (&anew.merkle, partition, depth, node),
                              "partition %u, depth %u, node %u", partition, depth, node);
    records_clear (&anew);
}

Test (records, the_census_is_exact_whatever_is_written_meanwhile)
{
    enum { COUNT = 6000 };
    rng_t rng;
    rng_seed (&rng, 1);
    for (unsigned round = 0; round < 3; round++) {
        rig_t rig;
        s_open (&rig, 1);
        uint8_t *kind = memory_new (COUNT, 1); /* 0 absent, 1 tombstone, 2 live */
        for (unsigned i = 0; i < COUNT / 2; i++) {
            char text[24];
            kind[i] = (uint8_t) (1 + rng_below (&rng, 2));
            s_save (&rig, s_key (text, i), kind[i] - 1u, WALL_MS);
        }
        records_clear (&rig.records); /* as after a restart */
        records_init (&rig.records, rig.store, rig.partitions);
        unsigned slices = 0;
        while (!rig.records.counted) {
            for (unsigned i = 0; i < (round ? 300u : 0); i++) {
                char text[24];
                unsigned which = (unsigned) rng_below (&rng, COUNT);
                kind[which] = (uint8_t) (1 + rng_below (&rng, 2));
                s_save (&rig, s_key (text, which), kind[which] - 1u, WALL_MS);
            }
            cr_assert_eq (census_walk (&rig.records), STORE_OK);
            slices++;
        }
        cr_assert_gt (slices, 2, "not in one go");
        s_check_census (&rig, kind, COUNT);
        s_check_bytes (&rig);
        for (unsigned i = 0; i < 1000; i++) {
            char text[24];
            unsigned which = (unsigned) rng_below (&rng, COUNT);
            kind[which] = (uint8_t) (1 + rng_below (&rng, 2));
            s_save (&rig, s_key (text, which), kind[which] - 1u, WALL_MS);
        }
        s_check_census (&rig, kind, COUNT);
        cr_assert_eq (census_walk (&rig.records), STORE_OK);
        s_check_census (&rig, kind, COUNT);
        s_check_trees (&rig);
        cr_assert_neq (merkle_hash (&rig.records.merkle, 0, 0, 0), 0);
        free (kind);
        s_close (&rig);
    }
}

Test (records, what_is_dropped_is_in_no_count_and_no_tree_however_damaged_it_is)
{
    enum { COUNT = 3000 };
    /* The damage comes before the census, after it, or after the trees counted the record. */
    for (unsigned moment = 0; moment < 3; moment++) {
        rig_t rig;
        s_open (&rig, PARTITIONS);
        char text[24];
        for (unsigned i = 0; i < COUNT; i++)
            s_save (&rig, s_key (text, i), i % 3, WALL_MS);
        if (moment == 2)
            s_count_all (&rig.records);
        for (unsigned i = 0; i < COUNT; i += 2)
            damage_record (rig.store, place_of (PARTITIONS, s_key (text, i)), i % 4 == 0);
        if (moment < 2) {
            records_clear (&rig.records);
            records_init (&rig.records, rig.store, PARTITIONS);
        }
        if (moment == 1)
            s_count_all (&rig.records);
        if (moment > 0) /* a record with a damaged header counts as a key */
            cr_assert_eq (rig.records.keys + rig.records.tombstones, COUNT);
        for (unsigned i = 0; i < COUNT; i += 2) {
            if (i == COUNT / 2)
                cr_assert_eq (census_walk (&rig.records), STORE_OK);
            place_t place = place_of (PARTITIONS, s_key (text, i));
            cr_assert_eq (records_drop (&rig.records, place), STORE_OK);
            stored_t record;
            cr_assert_eq (records_load (&rig.records, place, &record), STORE_ABSENT);
            cr_assert_eq (records_drop (&rig.records, place), STORE_OK, "it is gone already");
        }
        s_count_all (&rig.records);
        cr_assert_eq (rig.records.keys + rig.records.tombstones, COUNT / 2);
        s_check_trees (&rig);
        s_close (&rig);
    }
}

Test (records, keys_on_disk_that_are_none_are_in_no_tree)
{
    rig_t rig;
    s_open (&rig, PARTITIONS);
    s_save (&rig, bytes_text ("k"), 1, WALL_MS);
    cr_assert_eq (census_walk (&rig.records), STORE_OK);
    uint8_t data[RECORD_KEY_BYTES];
    place_t place = place_of (PARTITIONS, bytes_text ("k"));
    bytes_t value;
    cr_assert_eq (store_get (rig.store, STORE_DATA,
                             record_key (data, place.partition, place.hash, place.key), &value),
                  STORE_OK);
    bytes_t record = bytes_copy (value.data, value.size);
    const uint32_t elsewhere[] = {PARTITIONS, UINT16_MAX, (place.partition + 1) % PARTITIONS};
    for (size_t i = 0; i < 3; i++)
        cr_assert_eq (store_put (rig.store, STORE_DATA,
                                 record_key (data, elsewhere[i], place.hash, place.key), record),
                      STORE_OK);
    for (size_t size = 1; size <= 10; size++)
        cr_assert_eq (store_put (rig.store, STORE_DATA, bytes_view ("0123456789", size), record),
                      STORE_OK);
    uint64_t root = merkle_hash (&rig.records.merkle, place.partition, 0, 0);
    records_clear (&rig.records);
    records_init (&rig.records, rig.store, PARTITIONS);
    cr_assert_eq (census_walk (&rig.records), STORE_OK);
    for (uint32_t i = 0; i < PARTITIONS; i++)
        cr_assert_eq (merkle_hash (&rig.records.merkle, i, 0, 0), i == place.partition ? root : 0);
    bytes_clear (&record);
    s_close (&rig);
}

typedef struct {
    uint64_t last;
    size_t count;
    size_t damaged;
    size_t max;
} visited_t;

static bool s_visit (void *argument, place_t place, const stored_t *header)
{
    visited_t *visited = argument;
    cr_assert_geq (place.hash, visited->last);
    cr_assert_eq (hash_bytes (place.key), place.hash);
    visited->last = place.hash;
    visited->damaged += header == NULL;
    return ++visited->count < visited->max;
}

Test (records, each_leaf_shows_what_it_has_and_all_of_them_show_all)
{
    enum { COUNT = 2000 };
    static const uint32_t partitions[] = {1, 4, 2048, 32768};
    for (size_t i = 0; i < 4; i++) {
        rig_t rig;
        s_open (&rig, partitions[i]);
        char text[24];
        for (unsigned k = 0; k < COUNT; k++)
            s_save (&rig, s_key (text, k), 1, WALL_MS);
        damage_record (rig.store, place_of (partitions[i], s_key (text, 0)), true);
        visited_t all = {.max = SIZE_MAX};
        unsigned depth = merkle_depth (partitions[i]);
        for (uint32_t partition = 0; partition < partitions[i]; partition++)
            for (uint32_t leaf = 0; leaf < merkle_width (depth); leaf++)
                cr_assert_eq (
                    records_try_visit (&rig.records,
                                       merkle_first (partitions[i], partition, depth, leaf),
                                       merkle_first (partitions[i], partition, depth, leaf + 1) - 1,
                                       s_visit, &all),
                    STORE_OK);
        cr_assert_eq (all.count, COUNT);
        cr_assert_eq (all.damaged, 1);
        uint64_t hash = hash_bytes (s_key (text, 7));
        visited_t one = {.max = SIZE_MAX};
        records_try_visit (&rig.records, hash, hash, s_visit, &one);
        cr_assert_eq (one.count, 1);
        cr_assert_eq (one.last, hash);
        s_close (&rig);
    }
}

Test (records, an_empty_store_is_counted_at_once)
{
    rig_t rig;
    s_open (&rig, 1);
    cr_assert_eq (census_walk (&rig.records), STORE_OK);
    cr_assert (rig.records.counted);
    cr_assert_eq (rig.records.keys + rig.records.tombstones, 0);
    s_save (&rig, bytes_text ("k"), 1, WALL_MS);
    cr_assert_eq (rig.records.keys, 1);
    s_close (&rig);
}

/* ---- whether a partition is empty ---- */

Test (records, a_partition_with_a_record_is_not_empty_be_it_a_tombstone)
{
    for (unsigned live = 0; live < 2; live++)
        for (unsigned number = 0; number < 20; number++) {
            rig_t rig;
            s_open (&rig, PARTITIONS);
            char text[24];
            bytes_t key = s_key (text, number);
            s_save (&rig, key, live, WALL_MS);
            for (int counted = 0; counted < 2; counted++) {
                for (uint32_t partition = 0; partition < PARTITIONS; partition++) {
                    bool empty;
                    cr_assert_eq (records_empty (&rig.records, partition, true, &empty), STORE_OK);
                    cr_assert_eq (empty, partition != place_of (PARTITIONS, key).partition);
                }
                cr_assert_eq (census_walk (&rig.records), STORE_OK);
            }
            s_close (&rig);
        }
}
