/*  test_fair_queue.c - which of a busy gateway's requests begins next. */
#include "tests/tools/cases.h"
#include "tools/gateways/shared/fair_queue.h"

#define PLACES_COUNT 64u
constexpr uint64_t MB = 1 << 20;

static fair_queue_t s_queue;
static fair_entry_t s_entries[512];
static size_t s_count;

static void s_begin (void)
{
    fair_queue_init (&s_queue, PLACES_COUNT, 3000);
}

/*  Returns the first of them. */
static fair_entry_t *s_add (size_t count, uint64_t user, const char *key, uint64_t sent_bytes)
{
    for (size_t i = 0; i < count; i++) {
        s_entries[s_count] = (fair_entry_t){.user = user,
                                            .read = reply_sizes_id (user, bytes_text (key)),
                                            .sent_bytes = sent_bytes,
                                            .writes = sent_bytes > 0};
        fair_queue_add (&s_queue, &s_entries[s_count++]);
    }
    return &s_entries[s_count - count];
}

/*  Returns how many have begun. */
static size_t s_admit (void)
{
    size_t count = 0;
    for (fair_entry_t *entry; (entry = fair_queue_next (&s_queue, NULL, 1)); count++) {
        fair_queue_remove (entry);
        fair_queue_open (&s_queue, entry);
    }
    return count;
}

Test (fair_queue, a_lone_user_gets_the_whole_window_and_two_get_half_each)
{
    s_begin ();
    fair_entry_t *job = s_add (200, 1, "k", 0);
    cr_expect_eq (s_admit (), PLACES_COUNT);
    fair_entry_t *shop = s_add (1, 2, "k", 0);
    cr_expect_eq (s_admit (), 1, "it waits for no room");
    s_add (200, 2, "k", 0);
    for (size_t i = 0; i < 100; i++) {
        fair_queue_close (&s_queue, &job[i]);
        fair_queue_close (&s_queue, &shop[i]);
        s_admit ();
    }
    cr_expect (job->flow->places == PLACES_COUNT / 2 && shop->flow->places == PLACES_COUNT / 2);
}

Test (fair_queue, smaller_requests_pass_large_reads_and_writes)
{
    s_begin ();
    fair_entry_t *page = s_add (10, 1, "page:1", 0);
    reply_sizes_note (&s_queue.sizes, page->read, MB);
    cr_expect_eq (s_admit (), 1, "the size counts, although it came after the reads");
    s_add (10, 1, "file:1", MB);
    cr_expect_eq (s_admit (), 1);
    s_add (10, 1, "cart:1", 0);
    s_add (10, 1, "cart:1", 100);
    s_add (10, 1, "cart:1", 10000);
    cr_expect_eq (s_admit (), 30);
}

Test (fair_queue, an_overload_concerns_only_its_flow_and_prolongs_nothing)
{
    s_begin ();
    fair_entry_t *job = s_add (1, 1, "k", 0);
    fair_queue_note_overload (job->flow, 5000);
    fair_queue_note_overload (job->flow, 5999);
    fair_queue_remove (job);
    cr_expect_eq (s_admit (), 0);
    cr_expect_eq (s_add (1, 1, "k", 0)->flow->overloaded_ms, 6000);
    cr_expect_eq (s_add (1, 2, "k", 0)->flow->overloaded_ms, 0);
    cr_expect_eq (s_add (1, 1, "k", MB)->flow->overloaded_ms, 0);
}

Test (fair_queue, a_late_request_shows_overload_only_if_the_backlog_grows_or_lasts)
{
    s_begin ();
    fair_entry_t *pool = s_add (80, 1, "k", 0);
    s_add (10, 1, "k", 0);
    fair_queue_note_refusal (&pool[79], 5000);
    cr_expect_eq (pool->flow->overloaded_ms, 0, "the backlog has hardly grown");
    s_add (1, 1, "k", 0);
    fair_queue_note_refusal (&pool[79], 5000);
    cr_expect_eq (pool->flow->overloaded_ms, 6000);

    fair_queue_note_refusal (s_add (1, 2, "k", 0), 5000);
    fair_entry_t *after = &s_entries[s_count++], *later = &s_entries[s_count++];
    *after = (fair_entry_t){.user = 2, .came_ms = 5050};
    *later = (fair_entry_t){.user = 2, .came_ms = 5500};
    fair_queue_add (&s_queue, after);
    fair_queue_add (&s_queue, later);
    fair_queue_note_refusal (later, 6500);
    fair_queue_remove (later);
    cr_expect_eq (after->flow->overloaded_ms, 0, "the first refusal was over when it came");
    fair_queue_note_refusal (after, 6500);
    cr_expect_eq (after->flow->overloaded_ms, 7500);
}

Test (fair_queue, patient_requests_have_their_own_flows_and_the_newest_pass_in_an_overload)
{
    s_begin ();
    const fair_entry_t *other = s_add (1, 1, "k", 0);
    fair_entry_t *reads = &s_entries[s_count], *write = &reads[3];
    for (size_t i = 0; i < 4; i++) {
        reads[i] = (fair_entry_t){.user = 1, .patient = true, .writes = &reads[i] == write};
        fair_queue_add (&s_queue, &reads[i]);
    }
    cr_expect (other->flow != reads->flow && write->flow != reads->flow);
    fair_queue_remove (&s_entries[0]);
    fair_queue_remove (write);
    cr_expect_eq (fair_queue_next (&s_queue, NULL, 5000), &reads[0]);
    fair_queue_note_overload (reads->flow, 5000);
    cr_expect_eq (fair_queue_next (&s_queue, NULL, 5999), &reads[2]);
    cr_expect_eq (fair_queue_next (&s_queue, NULL, 6000), &reads[0]);
}

/*  Begins the next request, and returns its number. */
static long s_serve (uint64_t now_ms)
{
    fair_entry_t *entry = fair_queue_next (&s_queue, NULL, now_ms);
    fair_queue_remove (entry);
    fair_queue_open (&s_queue, entry);
    return entry - s_entries;
}

static void s_expect_served (uint64_t now_ms, long first, long second, const char *why)
{
    cr_expect_eq (s_serve (now_ms), first, "%s", why);
    cr_expect_eq (s_serve (now_ms), second, "%s", why);
}

Test (fair_queue, a_two_ended_flow_serves_both_ends_of_a_long_backlog)
{
    s_begin ();
    for (; s_count < 20; s_count++) {
        s_entries[s_count] = (fair_entry_t){.patient = true, .two_ended = true};
        fair_queue_add (&s_queue, &s_entries[s_count]);
    }
    s_expect_served (1500, 0, 1, "a short one keeps its order");
    s_expect_served (1501, 2, 19, "a long one is served at both ends");
    fair_queue_note_overload (s_entries[0].flow, 8500);
    s_expect_served (9000, 18, 17, "clients give up");
    s_expect_served (9001, 3, 16, "but those of the oldest do not");
}

Test (fair_queue, patient_reads_yield_to_the_writes_of_their_user)
{
    s_begin ();
    for (; s_count < 200; s_count++) {
        s_entries[s_count] = (fair_entry_t){.user = 1, .patient = true, .writes = s_count % 2};
        fair_queue_add (&s_queue, &s_entries[s_count]);
    }
    s_admit ();
    cr_expect_eq (s_entries[0].flow->places, 4, "they keep a sixteenth");
    cr_expect_eq (s_entries[1].flow->places, PLACES_COUNT - 4);
}

Test (fair_queue, a_short_time_out_of_one_user_does_not_shrink_the_window)
{
    s_begin ();
    const fair_entry_t *entry = s_add (PLACES_COUNT, 1, "k", 0);
    s_admit ();
    fair_queue_take (&s_queue, entry, &(dispatch_t){.timeout_ms = 5, .status = CW_TIMEOUT}, 1, 6);
    cr_expect_eq ((size_t) s_queue.windows[FLOW_SMALL].size, PLACES_COUNT);
    fair_queue_take (&s_queue, entry, &(dispatch_t){.timeout_ms = 3000, .status = CW_OK}, 1, 900);
    cr_expect_eq ((size_t) s_queue.windows[FLOW_SMALL].size, PLACES_COUNT / 2);
}

Test (fair_queue, the_window_for_large_writes_grows_only_in_use_and_falls_to_one)
{
    const dispatch_t stored = {.timeout_ms = 3000, .status = CW_OK, .request.write = true};
    fair_queue_init (&s_queue, 4096, 3000);
    const fair_entry_t *first = s_add (1, 1, "k", MB);
    s_admit ();
    for (size_t i = 0; i < 10; i++)
        fair_queue_take (&s_queue, first, &stored, 1, 100);
    s_add (10, 1, "k", MB);
    cr_expect_eq (s_admit (), 3);
    fair_queue_take (&s_queue, first, &stored, 1, 100);
    cr_expect_eq (s_admit (), 1);
    for (size_t i = 2; i < 5; i++)
        fair_queue_close (&s_queue, &first[i]);
    fair_queue_take (&s_queue, first, &stored, 1, 1500);
    fair_queue_close (&s_queue, &first[1]);
    cr_expect_eq (s_admit (), 0);
}
