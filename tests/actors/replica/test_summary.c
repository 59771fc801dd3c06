/*  test_summary.c - the census comes back from the store without a look at the records. */
#include "tests/core/drive.h"

#include <stdio.h>

#include "actors/replica/merkle/census.h"
#include "actors/replica/merkle/summary.h"
#include "core/rng.h"
#include "store/bdb/pages/leaf.h"
#include "store/memory/memory_store.h"

#define KEYS 700u
#define ROOMY UINT64_MAX

static store_t *s_store;
static records_t s_records;
static summary_t s_summary;
static uint32_t s_partitions;
static rng_t s_rng;

static void s_start (void)
{
    records_init (&s_records, s_store, s_partitions);
    cr_assert_eq (summary_open (&s_summary, &s_records, 1000), STORE_OK);
}

static void s_stop (void)
{
    summary_close (&s_summary);
    records_clear (&s_records);
}

static void s_end (void)
{
    s_stop ();
    store_destroy (&s_store);
}

static void s_commit (uint64_t disk_free)
{
    cr_assert_eq (summary_tend (&s_summary, disk_free), STORE_OK);
    cr_assert_eq (store_commit (s_store), STORE_OK);
}

static void s_settle (void)
{
    while (!s_records.walked)
        cr_assert_eq (census_walk (&s_records), STORE_OK);
    do
        s_commit (ROOMY);
    while (summary_due (&s_summary));
}

/*  Writes, deletes, marks, purges or drops a random key. */
static void s_change (void)
{
    char text[24];
    snprintf (text, sizeof text, "key %u", (unsigned) rng_below (&s_rng, KEYS));
    place_t place = place_of (s_partitions, bytes_text (text));
    uint64_t actor = rng_next (&s_rng), how = rng_below (&s_rng, 16);
    bytes_t state = drive_state (&actor, 1, bytes_text (text + how % 4));
    object_t object;
    stored_t before;
    cr_assert_eq (object_decode (state, &object), 0);
    bool exists = records_load (&s_records, place, &before) == STORE_OK;
    object.siblings.count = how > 5;
    int rc = exists && how == 0   ? records_drop (&s_records, place)
             : exists && how == 1 ? records_set_stable (&s_records, place, &before, true)
             : exists && how == 2
                 ? records_purge (&s_records, place, &before)
                 : records_save (&s_records, place, &object, &before, 1 + actor % 100000, NULL);
    cr_assert_eq (rc, STORE_OK);
    object.siblings.count = 1;
    object_clear (&object);
    bytes_clear (&state);
}

static void s_begin (uint32_t partitions)
{
    s_store = memory_store_new (DURABILITY_PERIODIC);
    s_partitions = partitions;
    rng_seed (&s_rng, partitions);
    s_start ();
    for (unsigned i = 0; i < KEYS; i++)
        s_change ();
    s_settle ();
}

static void s_assert_right (void)
{
    uint32_t wrong;
    cr_assert_eq (summary_verify (s_store, s_partitions, &wrong), STORE_OK);
    cr_assert_eq (wrong, 0);
}

static bool s_weigh (void *argument, bytes_t key, bytes_t value)
{
    *(size_t *) argument += key.size + value.size;
    return true;
}

static size_t s_bytes (void)
{
    size_t bytes = 0;
    (void) store_scan (s_store, STORE_MEMBERS, (bytes_t){0}, (bytes_t){0}, 0, s_weigh, &bytes);
    return bytes;
}

/* sanitized: release */
Test (summary, is_right_after_each_kill_and_stays_small)
{
    for (uint32_t partitions = 1; partitions <= LIMIT_PARTITIONS_COUNT; partitions *= 256) {
        s_begin (partitions);
        for (unsigned i = 1; i <= 12000; i++) {
            s_change ();
            if (rng_below (&s_rng, 2) == 0)
                s_commit (ROOMY);
            if (i % 100 == 0)
                cr_assert_eq (census_walk (&s_records), STORE_OK);
            if (i % 1000 != 0)
                continue;
            cr_assert_eq (s_records.recount.wrong, 0, "the check follows the changes");
            s_stop ();
            memory_store_kill (s_store);
            s_assert_right ();
            s_start ();
            cr_assert (s_records.counted);
        }
        cr_assert_lt (s_bytes (), partitions == 1 ? 60000 : 2000000);
        s_end ();
    }
}

static bool s_count_overflows (void *argument, bytes_t key, bytes_t value)
{
    (void) key;
    *(unsigned *) argument += leaf_overflows (4096, value.size);
    return true;
}

Test (summary, long_batches_have_short_rows_that_a_kill_takes_back_together)
{
    s_begin (1);
    for (unsigned i = 1; i <= 12000; i++) {
        s_change ();
        cr_assert_eq (summary_split (&s_summary, ROOMY), STORE_OK);
        if (rng_below (&s_rng, 150) == 0)
            s_commit (ROOMY);
        if (i % 1000 != 0)
            continue;
        s_stop ();
        memory_store_kill (s_store);
        s_assert_right ();
        s_start ();
        unsigned overflows = 0;
        (void) store_scan (s_store, STORE_MEMBERS, (bytes_t){0}, (bytes_t){0}, 0, s_count_overflows,
                           &overflows);
        cr_assert_leq (overflows, 2, "only the rows of two rounds");
        cr_assert_lt (s_bytes (), 60000);
    }
    s_end ();
}

Test (summary, joins_a_commit_that_the_engine_begins)
{
    s_begin (4);
    s_change ();
    cr_assert_eq (store_commit (s_store), STORE_OK);
    s_assert_right ();
    s_end ();
}

Test (summary, an_idle_node_writes_nothing)
{
    s_begin (4);
    s_stop ();
    uint64_t sequence = store_sequence (s_store);
    s_start ();
    s_settle ();
    cr_assert_eq (store_sequence (s_store), sequence);
    s_end ();
}

Test (summary, the_check_corrects_it)
{
    s_begin (4);
    uint64_t keys = s_records.keys;
    s_stop ();
    records_t behind;
    records_init (&behind, s_store, s_partitions);
    for (discard_reply_t reply = {0}; !reply.done;)
        cr_assert_eq (records_discard (&behind, 3, 0, &reply), STORE_OK);
    records_clear (&behind);
    s_start ();
    cr_assert_eq (s_records.keys, keys, "no record was read");
    s_settle ();
    cr_assert (s_records.recount.wrong == 1 && s_records.keys < keys);
    s_assert_right ();
    s_end ();
}

Test (summary, is_void_once_another_release_has_written_a_member)
{
    s_begin (4);
    (void) store_put (s_store, STORE_MEMBERS, bytes_text ("member"), bytes_text ("this release"));
    cr_assert_eq (summary_follow_members (&s_summary), STORE_OK);
    s_assert_right ();
    s_stop ();
    (void) store_put (s_store, STORE_MEMBERS, bytes_text ("member"), bytes_text ("another"));
    s_start ();
    cr_assert (!s_records.counted && s_records.keys == 0);
    s_settle ();
    s_assert_right ();
    s_end ();
}

Test (summary, is_void_if_a_row_is_malformed)
{
    s_begin (4);
    s_change ();
    buffer_append (&s_summary.row.bytes, "\xff\x7f", 2);
    cr_assert_eq (store_commit (s_store), STORE_OK);
    s_stop ();
    s_start ();
    cr_assert (!s_records.counted && s_records.keys == 0);
    s_settle ();
    s_assert_right ();
    s_end ();
}

Test (summary, takes_no_room_on_a_full_disk)
{
    uint32_t wrong;
    s_begin (4);
    size_t bytes = s_bytes ();
    for (unsigned i = 0; i < 100; i++) {
        s_change ();
        s_commit (LIMIT_DISK_MIN_BYTES);
    }
    cr_assert_leq (s_bytes (), bytes);
    cr_assert_eq (summary_verify (s_store, s_partitions, &wrong), STORE_ABSENT);
    s_settle ();
    s_assert_right ();
    s_end ();
}
