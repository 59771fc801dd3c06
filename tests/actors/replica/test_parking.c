/*  test_parking.c - work that needs the disk waits for it, and holds up nothing else. */
#include "replica_rig.h"

#include <stdio.h>

#include "core/rng.h"

#define ALL_COLD 1024u
constexpr uint64_t MAX_US = LIMIT_PARKED_MS * 1'000;

static rig_t s_rig;

static void s_init (void)
{
    rig_open (&s_rig, DURABILITY_NONE);
}

static void s_fini (void)
{
    rig_close (&s_rig);
}

TestSuite (parking, .init = s_init, .fini = s_fini);

static const parking_t *s_parking (void)
{
    return &((const replica_t *) s_rig.drive.core)->parking;
}

/*  Offers a message as the shell does, with a cold store or a warm one. Returns whether it was
 *  taken. */
static bool s_parks (message_t *message, bool cold)
{
    memory_store_set_cold_share (s_rig.store, cold ? ALL_COLD : 0, 0);
    replica_role.park (s_rig.drive.core, &message, s_rig.drive.now_us);
    memory_store_set_cold_share (s_rig.store, 0, 0);
    bool parked = message == NULL;
    message_destroy (&message);
    return parked;
}

/*  The request of the next message that may be stepped; 0: there is none. */
static uint64_t s_next (void)
{
    message_t *message = replica_role.unpark (s_rig.drive.core, s_rig.drive.now_us);
    if (message == NULL)
        return 0;
    uint64_t request =
        message->type == MESSAGE_mint ? message->mint.request : message->read.request;
    message_destroy (&message);
    return request;
}

static store_stats_reply_t s_store_stats (bool turn)
{
    message_t *message = message_new (MESSAGE_store_stats);
    message->store_stats.turn = turn;
    drive_message (&s_rig.drive, 0, ROLE_COORDINATOR, message);
    return drive_sent (&s_rig.drive, MESSAGE_store_stats_reply, 0)->message->store_stats_reply;
}

Test (parking, only_the_messages_of_a_cold_key_wait_and_in_their_order)
{
    cr_assert (s_parks (rig_mint (&s_rig, "milk", &NOTHING), true));
    uint64_t first = s_rig.request;
    cr_assert (s_parks (rig_read (&s_rig, KEY), false));
    cr_assert_not (s_parks (rig_read (&s_rig, "another"), false));
    cr_assert_not (s_parks (message_new (MESSAGE_store_stats), true));
    cr_assert (drive_busy (&s_rig.drive), "a stop waits for them");
    cr_assert_eq (memory_store_reads (s_rig.store), 1);
    cr_assert_eq (s_next (), 0);
    s_rig.drive.now_us += 40;
    memory_store_end_read (s_rig.store, 0);
    cr_assert_eq (s_next (), first);
    cr_assert_eq (s_next (), first + 1);
    cr_assert_eq (s_next (), 0);
    cr_assert_not (drive_busy (&s_rig.drive));
    cr_assert_eq (s_parking ()->waits.sum_us, 80);
    cr_assert_not (s_parks (rig_read (&s_rig, KEY), false));
}

Test (parking, pages_that_never_stay_in_memory_are_waited_for)
{
    cr_assert (s_parks (rig_read (&s_rig, KEY), true));
    memory_store_set_cold_share (s_rig.store, ALL_COLD, 0);
    for (unsigned i = 1; i <= PARKING_TRIES; i++) {
        memory_store_end_read (s_rig.store, 0);
        cr_assert_eq (s_next (), i < PARKING_TRIES ? 0 : s_rig.request);
    }
    cr_assert_eq (s_store_stats (false).disk_stalls, 1);
}

Test (parking, a_survey_has_the_waits_of_the_last_interval)
{
    cr_assert (s_parks (rig_read (&s_rig, KEY), true));
    s_rig.drive.now_us += 30;
    cr_assert (s_parks (rig_read (&s_rig, KEY), true));
    cr_assert_eq (s_store_stats (false).disk_waiting, 2);
    s_rig.drive.now_us += 20;
    memory_store_end_read (s_rig.store, 0);
    while (s_next () != 0)
        continue;
    store_stats_reply_t reply = s_store_stats (false);
    cr_assert (reply.disk_waits == 2 && reply.disk_waiting == 0 && reply.disk_p50 == 0);
    s_store_stats (true);
    reply = s_store_stats (false);
    cr_assert (reply.disk_p50 == 20 && reply.disk_p99 == 50 && reply.disk_p999 == 50);
    reply = s_store_stats (true);
    cr_assert (reply.disk_waits == 2 && reply.disk_p999 == 0);
}

Test (parking, a_message_waits_for_a_limited_time)
{
    cr_assert (s_parks (rig_read (&s_rig, KEY), true));
    drive_tick (&s_rig.drive, MAX_US);
    cr_assert (s_parks (rig_read (&s_rig, KEY), true));
    cr_assert_eq (s_parking ()->count, 2);
    drive_tick (&s_rig.drive, s_rig.drive.effects.wake_us - s_rig.drive.now_us);
    cr_assert_eq (s_parking ()->count, 1);
    cr_assert_not_null (strstr (drive_effect (&s_rig.drive, EFFECT_LOG)->text, "does not keep up"));
    s_rig.drive.now_us += MAX_US; /* the thread was paused */
    memory_store_end_read (s_rig.store, 0);
    cr_assert_eq (s_next (), 0);
    cr_assert_eq (s_parking ()->lost, 2);
}

static uint64_t s_waited_us;

static uint64_t s_cpu_wait_us (void)
{
    return s_waited_us;
}

/*  A read never ends. The replica steps once in `step_us`, and waits for a CPU for a part of it. */
static void s_expect_blame (uint64_t step_us, uint64_t waits_us, const char *words)
{
    ((replica_t *) s_rig.drive.core)->parking.cpu_wait_us = s_cpu_wait_us;
    s_waited_us = 100 * MAX_US; /* Earlier waits do not count. */
    cr_assert (s_parks (rig_read (&s_rig, KEY), true));
    drive_tick (&s_rig.drive, 0);
    while (s_parking ()->lost == 0) {
        s_waited_us += waits_us;
        drive_tick (&s_rig.drive, step_us);
    }
    const char *text = drive_effect (&s_rig.drive, EFFECT_LOG)->text;
    cr_assert_not_null (strstr (text, words), "%s", text);
    cr_assert_eq (strstr (text, "disk") != NULL, strstr (words, "disk") != NULL, "%s", text);
}

Test (parking, a_replica_that_runs_blames_the_disk)
{
    s_expect_blame (1000000, 300000, "the disk does not keep up");
}

Test (parking, a_starved_replica_does_not_blame_the_disk)
{
    s_expect_blame (1000000, 900000, "lacks CPU time");
}

Test (parking, a_paused_replica_does_not_blame_the_disk)
{
    s_expect_blame (2 * MAX_US, 0, "stood still");
}

Test (parking, so_many_messages_wait_and_warm_keys_are_still_served)
{
    char key[16];
    for (unsigned i = 0; i < LIMIT_PARKED_COUNT + 10; i++) {
        snprintf (key, sizeof key, "key %u", i);
        cr_assert (s_parks (rig_read (&s_rig, key), true));
    }
    cr_assert_eq (s_parking ()->count, LIMIT_PARKED_COUNT);
    cr_assert_eq (memory_store_reads (s_rig.store), LIMIT_PARKED_COUNT);
    cr_assert_eq (s_parking ()->lost, 10);
    cr_assert_not (s_parks (rig_read (&s_rig, KEY), false));
}

static message_t *s_bulk_read (const char *key)
{
    message_t *read = rig_read (&s_rig, key);
    read->read.bulk = true;
    return read;
}

static void s_park_export (void)
{
    char key[16];
    for (unsigned i = 0; i < 100; i++) {
        snprintf (key, sizeof key, "key %u", i);
        cr_assert (s_parks (s_bulk_read (key), true));
    }
}

Test (parking, beside_clients_an_export_has_one_job_under_way)
{
    for (unsigned round = 0; round < 3; round++) {
        if (round > 0)
            rig_ask (&s_rig, rig_read (&s_rig, KEY));
        s_park_export ();
        cr_assert_eq (memory_store_reads (s_rig.store), round > 0 ? 1 : 100);
        unsigned answered = 0;
        while (memory_store_reads (s_rig.store) > 0)
            for (memory_store_end_read (s_rig.store, 7); s_next () != 0;)
                answered++;
        cr_assert_eq (answered, 100);
        cr_assert_eq (s_parking ()->lanes, 0);
    }
}

/*  Stores values under the keys that s_park_export reads. */
static void s_store_values (unsigned first, unsigned end, size_t bytes)
{
    static const uint8_t zeros[BUDGET_EXPORT_BYTES];
    char key[16];
    for (unsigned i = first; i < end; i++) {
        message_t *mint = rig_mint (&s_rig, "", &NOTHING);
        bytes_clear (&mint->mint.key);
        bytes_clear (&mint->mint.value);
        mint->mint.key = bytes_copy (key, (size_t) snprintf (key, sizeof key, "key %u", i));
        mint->mint.value = bytes_copy (zeros, bytes);
        rig_ask (&s_rig, mint);
    }
    cr_assert_eq (s_store_stats (false).keys, end);
}

/*  Returns the number of pages in a job of an export's queue, if all values are cold. */
static size_t s_bulk_pages (bool cold_headers)
{
    replica_t *replica = s_rig.drive.core;
    store_t *headers = s_rig.store;
    if (!cold_headers) /* A memory store is cold as a whole, so a second one takes the probes. */
        s_rig.store = replica->store = memory_store_new (DURABILITY_NONE);
    s_park_export ();
    memory_store_set_cold_share (s_rig.store, ALL_COLD, 0);
    memory_store_end_read (s_rig.store, 0);
    cr_assert_eq (s_next (), 0);
    size_t pages = memory_store_read_pages (s_rig.store);
    if (!cold_headers)
        store_destroy (&s_rig.store);
    s_rig.store = replica->store = headers;
    return pages;
}

Test (parking, a_job_of_an_export_reads_many_small_records)
{
    s_store_values (0, 40, 1000);
    cr_assert_eq (s_bulk_pages (false), BUDGET_EXPORT_RECORDS);
}

Test (parking, a_job_of_an_export_reads_few_large_records)
{
    s_store_values (0, 40, 20000);
    cr_assert_eq (s_bulk_pages (false), 4);
}

Test (parking, a_job_of_an_export_goes_by_the_size_of_each_record)
{
    s_store_values (0, 10, 10);
    s_store_values (10, 40, 20000);
    rig_ask (&s_rig, s_bulk_read ("key 0"));
    cr_assert_eq (s_bulk_pages (false), 10 + 4);
}

Test (parking, a_job_of_an_export_reads_no_value_of_unknown_size_but_the_first)
{
    s_store_values (0, 40, 20000);
    cr_assert_eq (s_bulk_pages (true), 1 + BUDGET_EXPORT_RECORDS, "one value, and the headers");
}

Test (parking, a_job_of_an_export_reads_at_least_one_record)
{
    s_store_values (0, 2, BUDGET_EXPORT_BYTES);
    cr_assert_eq (s_bulk_pages (false), 1);
}

/*  Clients come and go, reads end in any order, and pages leave the memory again. */
Test (parking, exports_and_clients_get_each_answer_in_the_order_of_its_key)
{
    enum { KEYS = 80, READS = 20000 };
    static uint8_t keys[READS + 1];    /* by request */
    static uint64_t places[READS + 1]; /* likewise: among the reads of that key */
    uint64_t sent[KEYS] = {0}, answered[KEYS] = {0}, request = 0, queued = 0;
    rng_t rng;
    rng_seed (&rng, 1);
    while (request < READS || memory_store_reads (s_rig.store) > 0) {
        if (rng_below (&rng, 20) == 0)
            rig_ask (&s_rig, rig_read (&s_rig, KEY));
        if (s_parking ()->count == 0)
            s_rig.drive.now_us += 1000000; /* that client has gone */
        for (uint64_t i = rng_below (&rng, 100) ? 0 : 50; i > 0 && request < READS; i--) {
            uint8_t key = keys[++request] = (uint8_t) rng_below (&rng, KEYS);
            message_t *read = rig_read (&s_rig, (const char[]){(char) ('!' + key), '\0'});
            read->read.request = request;
            read->read.bulk = rng_below (&rng, 4) > 0;
            places[request] = sent[key]++;
            if (!s_parks (read, rng_below (&rng, 4) > 0))
                cr_assert_eq (places[request], answered[key]++);
        }
        queued += s_parking ()->queued != NULL;
        memory_store_set_cold_share (s_rig.store, ALL_COLD / 3, rng_next (&rng));
        if (memory_store_reads (s_rig.store) > 0)
            memory_store_end_read (s_rig.store, rng_next (&rng));
        for (uint64_t next; (next = s_next ()) != 0;)
            cr_assert_eq (places[next], answered[keys[next]]++);
        memory_store_set_cold_share (s_rig.store, 0, 0);
    }
    cr_assert_arr_eq (answered, sent, sizeof sent);
    cr_assert_eq (s_parking ()->lanes + s_parking ()->bulk_lanes, 0);
    cr_assert_gt (queued, 100);
}

/* ---- the backlog ---- */

static void s_fill (unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        message_t *mint = rig_mint (&s_rig, "milk", &NOTHING);
        bytes_clear (&mint->mint.key);
        mint->mint.key = bytes_copy (&i, sizeof i);
        rig_ask (&s_rig, mint);
        drive_kind (&s_rig.drive, EVENT_DRAINED);
    }
    s_rig.drive.now_us += 1000000; /* that client has gone */
}

static void s_ask_scan (uint32_t limit)
{
    message_t *scan = message_new (MESSAGE_scan);
    scan->scan.limit = limit;
    drive_message (&s_rig.drive, PEER, ROLE_COORDINATOR, scan);
}

/*  Ends reads and gives turns of `turn_us`, until the listing is answered. */
static const scan_reply_t *s_listed (uint64_t turn_us, unsigned *turns)
{
    for (*turns = 1;; ++*turns) {
        drive_tick (&s_rig.drive, turn_us);
        if (drive_sent_count (&s_rig.drive, MESSAGE_scan_reply) > 0)
            return &rig_only (&s_rig, MESSAGE_scan_reply)->scan_reply;
        while (memory_store_reads (s_rig.store) > 0)
            memory_store_end_read (s_rig.store, 0);
        cr_assert_eq (s_next (), 0);
    }
}

Test (parking, a_cold_listing_has_each_key_once_and_takes_many_turns)
{
    unsigned turns;
    s_fill (1000);
    for (uint64_t seed = 1; seed <= 20; seed++) {
        bool seen[1000] = {false};
        memory_store_set_cold_share (s_rig.store, seed == 1 ? 0 : seed == 2 ? ALL_COLD : 500, seed);
        s_ask_scan (2000);
        const scan_reply_t *reply = s_listed (0, &turns);
        cr_assert_geq (turns, 8);
        cr_assert_eq (reply->keys.count, 1000);
        cr_assert_eq (reply->next.size, 0);
        for (size_t i = 0; i < reply->keys.count; i++) {
            unsigned number;
            memcpy (&number, reply->keys.items[i].bytes.data, sizeof number);
            cr_assert_not (seen[number]);
            seen[number] = true;
        }
    }
}

Test (parking, a_listing_that_takes_long_gives_a_short_page)
{
    unsigned turns;
    s_fill (1000);
    s_ask_scan (2000);
    const scan_reply_t *reply = s_listed (60000, &turns);
    cr_assert_eq (turns, 2);
    cr_assert (bytes_equal (reply->next, reply->keys.items[reply->keys.count - 1].bytes));
}

Test (parking, beside_clients_a_cold_listing_rests)
{
    s_fill (1);
    memory_store_set_cold_share (s_rig.store, ALL_COLD, 0);
    rig_ask (&s_rig, rig_read (&s_rig, KEY));
    s_ask_scan (10);
    for (drive_tick (&s_rig.drive, 0); memory_store_reads (s_rig.store) > 0;) {
        memory_store_end_read (s_rig.store, 0);
        cr_assert_eq (s_next (), 0);
        drive_tick (&s_rig.drive, 0);
    }
    cr_assert_eq (drive_sent_count (&s_rig.drive, MESSAGE_scan_reply), 0);
    uint64_t rest_us = s_rig.drive.effects.wake_us - s_rig.drive.now_us;
    cr_assert (rest_us > 0 && rest_us < 1000);
    memory_store_set_cold_share (s_rig.store, 0, 0);
    drive_tick (&s_rig.drive, rest_us);
    cr_assert_eq (rig_only (&s_rig, MESSAGE_scan_reply)->scan_reply.keys.count, 1);
}

Test (parking, other_requests_pass_a_cold_one)
{
    s_fill (1);
    memory_store_set_cold_share (s_rig.store, ALL_COLD, 0);
    s_ask_scan (10);
    drive_message (&s_rig.drive, PEER, ROLE_ANTIENTROPY, message_new (MESSAGE_roots));
    drive_tick (&s_rig.drive, 0);
    drive_tick (&s_rig.drive, 0);
    cr_assert_eq (drive_sent_count (&s_rig.drive, MESSAGE_roots_reply), 1);
    cr_assert_gt (s_rig.drive.effects.wake_us, s_rig.drive.now_us, "it sleeps until the read ends");
}

Test (parking, but_no_purge_passes_another)
{
    backlog_t backlog = {0};
    const message_type_t types[] = {MESSAGE_purge, MESSAGE_purge, MESSAGE_fetch};
    for (size_t i = 0; i < 3; i++) {
        message_t *message = message_new (types[i]);
        cr_assert (backlog_put (&backlog, message, 0));
        message_destroy (&message);
    }
    uint64_t read_id = backlog_suspend (&backlog, backlog_next (&backlog, false));
    cr_assert_eq (backlog_next (&backlog, false), &backlog.items[2]);
    backlog_resume (&backlog, read_id);
    cr_assert_eq (backlog_next (&backlog, false), &backlog.items[0]);
    backlog_clear (&backlog);
}
