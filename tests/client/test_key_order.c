/*  test_key_order.c - which calls on one key wait for each other, and which sets are skipped. */
#include <criterion/criterion.h>

#include "cases.h"
#include "client/call_job.h"
#include "client/loop/key_order.h"

constexpr uint64_t TIMEOUT_MS = 1'000;
#define CALLS_COUNT 16u
#define NAMES_COUNT 4u

typedef struct {
    loop_task_t task; /* must be the first member */
    call_job_t job;
    cw_call_t call;
    cw_call_options_t with;
    cw_change_t changes[NAMES_COUNT];
    char names[NAMES_COUNT][16];
} made_t;

static cw_client_t *s_client;
static key_order_t s_order;
static made_t s_calls[CALLS_COUNT]; /* They are named `a`, `b` and so on. */
static size_t s_count;
static uint64_t s_now_ms;

static void s_setup (void)
{
    s_client = cw_new ("tcp://127.0.0.1:1", TIMEOUT_MS); /* It never connects. */
    key_order_init (&s_order);
    s_now_ms = clock_now_ms ();
    s_count = 0;
}

static void s_teardown (void)
{
    for (size_t i = 0; i < s_count; i++)
        call_job_clear (&s_calls[i].job);
    key_order_clear (&s_order);
    cw_destroy (&s_client);
}

TestSuite (key_order, .init = s_setup, .fini = s_teardown);

static void s_finish (loop_task_t *, bool)
{
    cr_assert_fail ("only the loop finishes a task");
}

static made_t *s_new (cw_op_t op, bool is_started)
{
    made_t *made = &s_calls[s_count++];
    *made = (made_t){{call_job_prepare, .finish = is_started ? s_finish : NULL},
                     {.call = &made->call, .with = &made->with, .with_bytes = sizeof made->with},
                     .call = {.op = op, .key = {"key", 3}},
                     .with.size = sizeof made->with};
    return made;
}

static void s_enter (made_t *made)
{
    made->job.job.job.timeout_ms = call_timeout_ms (s_client, made->call.options.timeout_ms);
    cr_assert_eq (call_job_check (&made->job, s_client), CW_OK, "%s", cw_error (s_client));
    loop_add (&made->task, &made->job.job);
    made->task.came_ms = s_now_ms;
    key_order_enter (&s_order, &made->task, s_now_ms);
}

/*  Makes a call for each letter: set, get or put. Capitals are blocking calls. */
static void s_make (const char *ops)
{
    for (; *ops; ops++)
        s_enter (s_new (strchr ("sS", *ops)   ? CW_SET
                        : strchr ("gG", *ops) ? CW_GET
                                              : CW_PUT,
                        *ops >= 'a'));
}

static void s_leave (char name, cw_status_t status)
{
    key_order_leave (&s_order, &s_calls[name - 'a'].task, status, s_now_ms);
}

static void s_wait (uint64_t ms)
{
    key_order_expire (&s_order, s_now_ms += ms);
}

/*  Empties the list, and returns the names of its calls. */
static const char *s_take (loop_tasks_t *list)
{
    static char names[CALLS_COUNT + 1];
    size_t count = 0;
    for (loop_task_t *task = TAILQ_FIRST (list); task; task = TAILQ_NEXT (task, stage))
        names[count++] = (char) ('a' + ((made_t *) task - s_calls));
    names[count] = 0;
    TAILQ_INIT (list);
    return names;
}

#define EXPECT(list, names)                                                     \
    do {                                                                        \
        const char *got = s_take (&s_order.list);                               \
        cr_assert_str_eq (got, names, #list " has `%s`, not `" names "`", got); \
    } while (0)

/* ---- the rows of cases.json ---- */

static int s_op (const json_t *name)
{
    static const struct {
        const char *name;
        cw_op_t op;
    } ops[] = {{"get", CW_GET},
               {"put", CW_PUT},
               {"delete", CW_DELETE},
               {"add", CW_ADD},
               {"write", CW_WRITE},
               {"expire", CW_EXPIRE},
               {"persist", CW_PERSIST},
               {"ttl", CW_TTL},
               {"exists", CW_TTL},
               {"set", CW_SET},
               {"remove", CW_REMOVE},
               {"set_fields", CW_WRITE},
               {"add_members", CW_WRITE},
               {"remove_fields", CW_WRITE},
               {"remove_members", CW_WRITE}};
    for (size_t i = 0; i < sizeof ops / sizeof *ops; i++)
        if (strcmp (ops[i].name, json_string_value (name)) == 0)
            return (int) ops[i].op;
    return -1; /* cw_start lacks it. */
}

static void s_enter_row (const json_t *call)
{
    made_t *made = s_new ((cw_op_t) s_op (json_object_get (call, "do")), true);
    made->with.field =
        cases_bytes (json_object_get (call, "field"), made->names[0], sizeof made->names[0]);
    made->with.ttl = (uint32_t) json_integer_value (json_object_get (call, "ttl"));
    made->with.decided = json_is_true (json_object_get (call, "decided"));
    if (json_object_get (call, "conditional"))
        made->with.if_unchanged = (cw_bytes_t){made->changes, LIMIT_TAG_BYTES};
    const json_t *names = json_object_get (call, "names"),
                 *changes = json_object_get (call, "changes");
    made->with.changes = made->changes;
    made->with.changes_count = json_array_size (names ? names : changes);
    for (size_t i = 0; i < made->with.changes_count; i++) {
        const json_t *change = json_array_get (changes, i);
        const json_t *field = names ? json_array_get (names, i) : json_object_get (change, "field");
        made->changes[i] =
            (cw_change_t){names ? CW_PUT : (cw_op_t) s_op (json_object_get (change, "op")),
                          .field = cases_bytes (field, made->names[i], sizeof made->names[i])};
    }
    s_enter (made);
}

static void s_play (json_t *row)
{
    const json_t *calls = json_object_get (row, "calls");
    for (size_t i = 0; i < 2; i++)
        if (s_op (json_object_get (json_array_get (calls, i), "do")) < 0)
            return;
    bool overlap = json_is_true (json_object_get (row, "overlap"));
    char *text = json_dumps (row, 0);
    for (size_t first = 0; first < 2; first++) {
        s_enter_row (json_array_get (calls, first));
        s_enter_row (json_array_get (calls, 1 - first));
        cr_assert_str_eq (s_take (&s_order.ready), overlap ? "ab" : "a", "%s", text);
        s_leave ('a', CW_OK);
        cr_assert_str_eq (s_take (&s_order.ready), overlap ? "" : "b", "%s", text);
        s_leave ('b', CW_OK);
        cr_assert_eq (s_order.lines_count + s_order.waiting, 0);
        s_teardown ();
        s_setup ();
    }
    free (text);
}

Test (key_order, pairs_of_calls)
{
    cases_play ("order", s_play);
}

/* ---- order ---- */

Test (key_order, no_read_passes_a_waiting_write)
{
    s_make ("ggpggp");
    EXPECT (ready, "ab");
    s_leave ('b', CW_OK);
    EXPECT (ready, "");
    s_leave ('a', CW_OK);
    EXPECT (ready, "c");
    s_leave ('c', CW_UNKNOWN);
    EXPECT (ready, "de");
}

Test (key_order, a_write_passes_a_waiting_one_of_another_field)
{
    for (const char *field = "xxy"; *field; field++) {
        made_t *made = s_new (CW_PUT, true);
        made->with.field = (cw_bytes_t){field, 1};
        s_enter (made);
    }
    EXPECT (ready, "ac");
}

Test (key_order, a_field_with_two_changes_is_not_shared)
{
    made_t *write = s_new (CW_WRITE, true), *add = s_new (CW_ADD, true);
    add->with.field = (cw_bytes_t){"x", 1};
    write->changes[0] = (cw_change_t){CW_ADD, .field = add->with.field};
    write->changes[1] = (cw_change_t){CW_DELETE, .field = add->with.field};
    write->with.changes = write->changes;
    write->with.changes_count = 2;
    s_enter (write);
    s_enter (add);
    EXPECT (ready, "a");
}

Test (key_order, blocking_calls_wait_only_for_started_ones)
{
    s_make ("SGPp");
    EXPECT (ready, "abcd");
    s_make ("PGP");
    EXPECT (ready, "");
    s_leave ('d', CW_OK);
    EXPECT (ready, "efg");
}

/* ---- skipped sets ---- */

Test (key_order, only_the_last_of_adjacent_sets_is_sent)
{
    s_make ("ssssgss");
    EXPECT (ready, "a");
    s_leave ('a', CW_OK);
    EXPECT (skipped, "");
    EXPECT (ready, "d");
    s_leave ('d', CW_OK);
    EXPECT (skipped, "bc");
    EXPECT (ready, "e");
    s_leave ('e', CW_OK);
    EXPECT (ready, "g");
    s_leave ('g', CW_UNKNOWN);
    EXPECT (skipped, "f");
}

Test (key_order, skipped_sets_are_sent_after_a_refusal)
{
    s_make ("ssssg");
    EXPECT (ready, "a");
    s_leave ('a', CW_OK);
    EXPECT (ready, "d");
    s_leave ('d', CW_TOO_LARGE);
    EXPECT (skipped, "");
    EXPECT (ready, "c");
    s_leave ('c', CW_UNAVAILABLE);
    EXPECT (ready, "b");
}

Test (key_order, threads_skip_sets_too)
{
    s_make ("SSSS");
    EXPECT (ready, "a");
    s_leave ('a', CW_OK);
    EXPECT (ready, "d");
    s_make ("SS");
    s_leave ('d', CW_TOO_LARGE);
    EXPECT (ready, "bcf");
    s_leave ('f', CW_OK);
    EXPECT (skipped, "e");
}

Test (key_order, unlike_sets_are_all_sent)
{
    static const uint8_t bytes[CW_PUT_ID_BYTES + LIMIT_TAG_BYTES];
    static const struct {
        cw_options_t options;
        cw_call_options_t with;
        bool is_never_skipped;
    } rows[] = {{.options.put_id = bytes, .is_never_skipped = true},
                {.options.explain = true, .is_never_skipped = true},
                {.options.floor = {bytes, 1}, .is_never_skipped = true},
                {.with.keep_ttl = true, .is_never_skipped = true},
                {.with.with_result = true, .is_never_skipped = true},
                {.with.if_unchanged = {bytes, LIMIT_TAG_BYTES}, .is_never_skipped = true},
                {.options.r = 1},
                {.options.w = 3},
                {.options.strict = true},
                {.options.timeout_ms = 5},
                {.with.ttl = 5},
                {.with.field = {"x", 1}},
                {.with.quorum = CW_QUORUM_EACH}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        s_make ("ss");
        for (int twice = 0; twice <= rows[i].is_never_skipped; twice++) {
            made_t *made = s_new (CW_SET, true);
            made->call.options = rows[i].options;
            made->with = rows[i].with;
            s_enter (made);
        }
        s_make ("s");
        for (char name[2] = "a"; *name < 'a' + (int) s_count; ++*name) {
            cr_assert_str_eq (s_take (&s_order.ready), name, "row %zu skips a set", i);
            s_leave (*name, CW_OK);
        }
        s_teardown ();
        s_setup ();
    }
}

/* ---- time ---- */

Test (key_order, the_wait_is_no_part_of_the_time_out)
{
    s_make ("ps");
    uint64_t deadline_ms = s_calls[1].job.replace->hot.deadline_ms;
    s_wait (5 * TIMEOUT_MS);
    EXPECT (ready, "a");
    s_leave ('a', CW_OK);
    EXPECT (ready, "b");
    cr_assert_eq (s_calls[1].task.came_ms, s_now_ms);
    cr_assert_eq (s_calls[1].job.replace->hot.deadline_ms, deadline_ms + 5 * TIMEOUT_MS);
}

Test (key_order, a_set_that_has_waited_too_long_is_never_sent)
{
    s_make ("p");
    for (int i = 0; i < 2; i++, s_wait (60)) {
        made_t *made = s_new (CW_SET, true);
        made->task.queue_ms = 100;
        s_enter (made);
    }
    EXPECT (late, "b");
    cr_assert_eq (s_order.due_ms, s_now_ms + 40);
    EXPECT (ready, "a");
    s_leave ('a', CW_OK);
    EXPECT (ready, "c");
    s_leave ('c', CW_TOO_LARGE);
    EXPECT (ready, "");
}

Test (key_order, calls_end_behind_two_that_got_no_answer)
{
    s_make ("pppp");
    s_wait (TIMEOUT_MS);
    EXPECT (ready, "a");
    s_leave ('a', CW_UNKNOWN);
    EXPECT (ready, "b");
    s_wait (TIMEOUT_MS);
    s_make ("p");
    s_leave ('b', CW_NO_NODE);
    EXPECT (stalled, "cd");
    EXPECT (ready, "e");
}

Test (key_order, a_thread_waits_only_briefly_for_a_slow_set)
{
    s_make ("SS");
    s_wait (KEY_ORDER_PATIENCE_MS - 1);
    s_make ("S");
    EXPECT (ready, "a");
    s_wait (1);
    EXPECT (ready, "c");
    cr_assert_eq (s_calls[2].task.came_ms, s_calls[1].task.came_ms,
                  "they keep the earlier deadline");
}
