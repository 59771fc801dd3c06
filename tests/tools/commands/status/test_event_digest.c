/*  test_event_digest.c - the sentences of `cartwheel monitor`, and how bursts are summed up. */
#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "tools/commands/status/event_digest.h"

constexpr uint64_t LATER_MS = 4'000; /* after which each burst has ended */

static event_digest_t *s_digest;
static FILE *s_file;
static char *s_text;
static size_t s_size, s_read;
static uint64_t s_now_ms;

static void s_begin (bool figures)
{
    setenv ("TZ", "UTC", 1);
    s_file = open_memstream (&s_text, &s_size);
    s_digest = event_digest_new (s_file, (digest_stats_t){.figures = figures, .hints = !figures});
}

static void s_end (void)
{
    event_digest_destroy (&s_digest);
    fclose (s_file);
    free (s_text);
}

TestSuite (event_digest, .fini = s_end);

/*  Adds an event that happens now. `format` gives its further fields, as json_pack reads them. */
static void s_event (const char *node, const char *topic, const char *format, ...)
{
    va_list fields;
    va_start (fields, format);
    json_t *event = json_vpack_ex (NULL, 0, format, fields);
    va_end (fields);
    cr_assert_not_null (event);
    json_object_set_new (event, "node", json_string (node));
    json_object_set_new (event, "topic", json_string (topic));
    json_object_set_new (event, "time", json_integer ((json_int_t) s_now_ms));
    event_digest_add (s_digest, event, s_now_ms);
    json_decref (event);
}

/*  Lets time pass, and compares what was printed since the last call. */
static void s_expect (uint64_t after_ms, const char *lines)
{
    s_now_ms += after_ms;
    event_digest_print (s_digest, s_now_ms);
    fflush (s_file);
    cr_expect_str_eq (s_text + s_read, lines);
    s_read = s_size;
}

static void s_peer (const char *node, bool reachable)
{
    s_event (node, "peer", "{ss,sb}", "peer", "b", "reachable", reachable);
    s_event (node, "log", "{ss,ss}", "level", "notice", "message",
             reachable ? "b answers" : "b does not answer");
}

static void s_slot (const char *node, const char *from, int partition, const char *phase)
{
    s_event (node, "transfer", "{si,si,ss,ss,ss}", "partition", partition, "slot", 0, "from", from,
             "to", "d", "phase", phase);
}

Test (event_digest, nodes_that_say_the_same_share_a_line)
{
    s_begin (false);
    s_peer ("c", true);
    s_expect (LATER_MS, "00:00:00 c: b is reachable\n");
    s_peer ("c", false);
    s_peer ("a", false);
    s_expect (0, "");
    s_expect (LATER_MS, "00:00:04 a, c: b is down\n");
    for (char node[] = "d"; *node < 'i'; ++*node)
        s_peer (node, true);
    s_expect (LATER_MS, "00:00:08 5 nodes: b is back\n");
}

Test (event_digest, the_last_word_on_a_flapping_peer_is_true)
{
    s_begin (false);
    s_peer ("a", false);
    s_peer ("a", true);
    s_peer ("a", false);
    s_expect (LATER_MS, "00:00:00 a: b is down\n00:00:00 a: b is back\n00:00:00 a: b is down\n");
}

Test (event_digest, log_lines_are_counted_and_not_told_twice)
{
    s_begin (false);
    s_event ("a", "log", "{ss,ss}", "level", "error", "message", "the disk is full");
    s_event ("a", "store", "{ss,ss}", "event", "disk_full", "message", "the disk is full");
    for (int i = 0; i < 3; i++)
        s_event ("a", "log", "{ss,ss}", "level", "warning", "message", "slow");
    s_event ("a", "member", "{ss,ss}", "member", "d", "state", "left");
    s_event ("a", "log", "{ss,ss}", "level", "notice", "message", "d has left");
    s_expect (LATER_MS, "00:00:00 a: error: the disk is full\n00:00:00 a: warning: slow (3 times)\n"
                        "00:00:00 a: d has left the cluster\n");
}

Test (event_digest, hints_wait_and_are_delivered)
{
    static const int hints[] = {0, 1, 90, 183};
    static const char *const lines[] = {"", "00:00:01 a: 1 hint is waiting for delivery\n", "", ""};
    s_begin (false);
    for (size_t i = 0; i < 4; i++) {
        s_event ("a", "stats", "{si}", "hints", hints[i]);
        s_expect (1000, lines[i]);
    }
    s_event ("a", "handoff", "{ss,si,si}", "peer", "b", "delivered", 100, "left", 83);
    s_event ("a", "handoff", "{ss,si,si}", "peer", "b", "delivered", 83, "left", 0);
    s_event ("a", "handoff", "{ss,si,si}", "peer", "c", "delivered", 1, "left", 2);
    s_event ("a", "stats", "{si}", "hints", 0);
    s_expect (LATER_MS, "00:00:04 a: 183 hints delivered to b\n"
                        "00:00:04 a: 1 hint delivered to c, 2 still waiting\n");
    s_event ("a", "stats", "{si}", "hints", 7);
    s_expect (LATER_MS, "00:00:08 a: 7 hints are waiting for delivery\n");
}

Test (event_digest, a_join_takes_two_lines_and_counts_each_slot_once)
{
    s_begin (false);
    for (int partition = 0; partition < 192; partition++) {
        const char *from = partition % 2 ? "a" : "b";
        s_slot (from, from, partition, "offer");
        s_slot ("d", from, partition, "stream");
        s_slot ("d", from, partition, "done");
        s_slot (from, from, partition, "dual");
        s_slot (from, from, partition, "retire");
    }
    s_expect (LATER_MS, "00:00:00 b: the transfer of slots to d has begun\n"
                        "00:00:00 a, b, d: 192 slots transferred to d from a, b\n");
}

Test (event_digest, a_slow_transfer_shows_its_progress_and_what_is_left)
{
    s_begin (false);
    for (int partition = 0; partition < 3; partition++)
        s_slot ("a", "a", partition, "offer");
    s_expect (20000, "00:00:00 a: the transfer of slots to d has begun\n");
    s_slot ("a", "a", 0, "retire");
    s_expect (LATER_MS, "00:00:20 a: 1 slot transferred to d from a so far\n");
    s_slot ("a", "a", 1, "aborted");
    s_expect (20000, "");
    s_expect (60000, "00:00:24 a: 1 slot transferred to d from a, 1 aborted, 1 not finished\n");
}

Test (event_digest, a_burst_without_an_end_is_printed_in_parts)
{
    s_begin (false);
    for (int second = 1; second <= 10; second++) {
        s_event ("a", "repair", "{ss,ss,si}", "kind", "read", "peer", "b", "keys", 2);
        s_expect (1000, second < 10 ? "" : "00:00:09 a: 20 keys repaired with b by read repair\n");
    }
}

Test (event_digest, figures_have_rates_except_after_a_start)
{
    static const char format[] = "{si,si,si,si,si,s{si}}";
    s_begin (true);
    s_event ("a", "stats", format, "gets", 10, "puts", 5, "get_p999", 0, "put_p999", 0, "keys", 1,
             "errors", "timeout", 0);
    s_expect (2000, "00:00:00 a: p99.9 get -, put -, 1 key, 0 hints\n");
    s_event ("a", "stats", format, "gets", 250, "puts", 85, "get_p999", 250, "put_p999", 3400,
             "keys", 9, "errors", "timeout", 2);
    s_expect (2000, "00:00:02 a: 120 reads/s, 40 writes/s, 2 errors, p99.9 get 0.25 ms, "
                    "put 3.4 ms, 9 keys, 0 hints\n");
    s_event ("a", "stats", "{si}", "hints", 4);
    s_expect (LATER_MS, "00:00:04 a: p99.9 get -, put -, 0 keys, 4 hints\n");
}

Test (event_digest, odd_events_are_printed_too)
{
    s_begin (false);
    s_event ("a", "weather", "{si}", "wind", 3);
    s_event ("a", "handoff", "{si,ss,si}", "peer", 1, "delivered", "many", "left", -1);
    s_expect (LATER_MS, "00:00:00 a: weather {\"wind\":3}\n00:00:00 a: 0 hints delivered to ?\n");
}

Test (event_digest, a_flood_loses_no_line)
{
    s_begin (false);
    for (int i = 0; i < 1000; i++)
        s_event ("a", "weather", "{si}", "wind", i);
    event_digest_destroy (&s_digest);
    size_t lines = 0;
    for (const char *at = s_text; (at = strchr (at, '\n')) != NULL; at++)
        lines++;
    cr_expect_eq (lines, 1000);
}
