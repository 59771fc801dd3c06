/*  scenes.c - `scenes NAME` uses the C client on real nodes, for tests/tools/commands/keys/test_key_commands.py.
 *
 *  A scene's name is its key too. A wrong outcome ends the program with status 1.
 */
#include <sys/wait.h>
#include <unistd.h>

#include "client/examples/example.h"

#define CHECK(condition) s_check (condition, #condition, __LINE__)
#define KEY s_key, strlen (s_key)

enum { MANY = 1000, SETTERS = 250 };

static cw_client_t *s_client;
static const char *s_key;
static cw_result_t s_result;

static void s_check (bool holds, const char *what, int line)
{
    if (holds)
        return;
    fprintf (stderr, "line %d: %s: %s\n", line, what, cw_error (s_client));
    exit (1);
}

static int64_t s_count (void)
{
    int64_t count;
    CHECK (cw_get (s_client, KEY, NULL, &s_result) == CW_OK);
    cw_count (&s_result, &count);
    return count;
}

static void s_await_children (void)
{
    for (int status; wait (&status) > 0;)
        CHECK (status == 0);
}

static int s_empty (void *argument, const cw_bytes_t *siblings, size_t count, cw_bytes_t *merged)
{
    (void) argument;
    (void) siblings;
    (void) count;
    *merged = (cw_bytes_t){0};
    return 0;
}

static void s_update (void)
{
    const cw_put_options_t hour = {.size = sizeof hour, .ttl = 3600};
    const cw_put_options_t keep = {.size = sizeof keep, .keep_ttl = true};
    uint32_t seconds = 0;
    CHECK (cw_set_with (s_client, KEY, "1", 1, NULL, &hour, NULL) == CW_OK);
    CHECK (cw_set_with (s_client, KEY, "2", 1, NULL, &keep, NULL) == CW_OK);
    CHECK (cw_update_with (s_client, KEY, s_empty, NULL, NULL, &keep, NULL) == CW_OK);
    CHECK (cw_ttl (s_client, KEY, NULL, NULL, &seconds) == CW_OK && seconds > 3000);
}

static void s_batch (void)
{
    static cw_call_t calls[MANY];
    static cw_call_options_t with[MANY];
    static const cw_change_t changes[] = {{.op = CW_ADD, .amount = 2},
                                          {.op = CW_ADD, .field = {"f", 1}, .amount = 1}};
    for (size_t i = 0; i < MANY; i++) {
        calls[i] = (cw_call_t){.op = i % 2 ? CW_WRITE : CW_ADD, .key = {KEY}};
        with[i] = i % 2 ? (cw_call_options_t){.changes = changes, .changes_count = 2}
                        : (cw_call_options_t){.size = sizeof *with, .amount = 2};
    }
    CHECK (cw_many (s_client, calls, 2) == 2 && calls[0].status == CW_BAD_REQUEST);
    for (int64_t batch = 1; batch <= 2; batch++) /* the second begins with cached tickets */
        CHECK (cw_many_with (s_client, calls, with, MANY) == 0 && s_count () == batch * 2 * MANY);
    int64_t counts[3];
    CHECK (cw_count (&calls[0].result, counts) && cw_counts (&calls[1].result, counts, 3) == 2);
    static const cw_op_t ops[] = {CW_EXPIRE, CW_TTL, CW_PERSIST, CW_TTL};
    cw_times_t times = {0};
    for (size_t i = 0; i < 4; i++) {
        calls[0].op = ops[i];
        with[0] = (cw_call_options_t){.size = sizeof *with, .ttl = i == 0 ? 3600 : 0};
        CHECK (cw_many_with (s_client, calls, with, 1) == 0 && calls[0].status == CW_OK);
        cw_times (&calls[0].result, &times);
        CHECK ((times.ttl_ms > 0) == (i == 1));
    }
    cw_times_clear (&times);
    for (size_t i = 0; i < MANY; i++)
        cw_result_clear (&calls[i].result);
}

static void s_refusals (void)
{
    static char value[1000000];
    cw_change_t changes[3];
    for (size_t i = 0; i < 3; i++)
        changes[i] =
            (cw_change_t){.op = CW_PUT, .field = {&"abc"[i], 1}, .value = {value, sizeof value}};
    cw_call_t call = {.op = CW_WRITE, .key = {KEY}};
    const cw_call_options_t with = {.size = sizeof with, .changes = changes, .changes_count = 3};
    CHECK (cw_many_with (s_client, &call, &with, 1) == 1 && call.status == CW_TOO_LARGE);
    CHECK (cw_write (s_client, KEY, changes, 3, NULL, NULL, NULL) == CW_TOO_LARGE);
    CHECK (cw_write (s_client, KEY, changes, 2, NULL, NULL, NULL) == CW_OK);
    CHECK (cw_write (s_client, KEY, changes, 0, NULL, NULL, NULL) == CW_BAD_REQUEST);
    changes[0] = (cw_change_t){.op = CW_GET};
    CHECK (cw_set_fields (s_client, KEY, changes, 1, NULL, NULL, NULL) == CW_BAD_REQUEST);
    CHECK (cw_expire (s_client, KEY, 0, NULL) == CW_BAD_REQUEST);
    CHECK (cw_get (s_client, KEY, NULL, &s_result) == CW_NOT_FOUND && cw_has_fields (&s_result));
    CHECK (strstr (cw_error (s_client), "only fields") != NULL && !cw_has_revision (&s_result));
    const cw_put_options_t field = {.size = sizeof field, .field = {"new", 3}};
    CHECK (cw_create (s_client, KEY, "v", 1, NULL, &field, NULL) == CW_OK);
    CHECK (cw_get (s_client, KEY, NULL, &s_result) == CW_NOT_FOUND && cw_has_revision (&s_result));
}

/*  A child must not use its parent's ticket, whatever its first call is. */
static void s_fork (void)
{
    CHECK (cw_add (s_client, KEY, 1, NULL, NULL) == CW_OK);
    for (int i = 0; i < 2; i++)
        if (fork () == 0)
            _exit (s_count () == 0 || cw_add (s_client, KEY, 1, NULL, NULL) != CW_OK);
    s_await_children ();
    CHECK (s_count () == 3);
}

/*  All setters wait for the end of a pipe. */
static void s_hot (void)
{
    const cw_options_t patient = {.timeout_ms = 60000};
    int gate[2];
    CHECK (pipe (gate) == 0);
    for (int i = 0; i < SETTERS; i++) {
        pid_t child = fork ();
        CHECK (child >= 0);
        if (child > 0)
            continue;
        close (gate[1]);
        cw_exists (s_client, KEY);
        CHECK (read (gate[0], &child, 1) == 0);
        CHECK (cw_set_with (s_client, KEY, &i, sizeof i, &patient, NULL, NULL) == CW_OK);
        _exit (0);
    }
    close (gate[1]);
    s_await_children ();
}

/*  For each byte of the input, adds once: `b` in a batch. Prints the status. */
static void s_adds (void)
{
    cw_call_t call = {.op = CW_ADD, .key = {KEY}};
    const cw_call_options_t with = {.size = sizeof with, .amount = 1};
    for (int byte; (byte = getchar ()) != EOF; fflush (stdout)) {
        if (byte == 'b')
            cw_many_with (s_client, &call, &with, 1);
        else
            call.status = cw_add (s_client, KEY, 1, NULL, NULL);
        puts (cw_status_name (call.status));
    }
    cw_result_clear (&call.result);
}

int main (int argc, char *argv[])
{
    static const struct {
        const char *name;
        void (*run) (void);
    } scenes[] = {{"update", s_update}, {"batch", s_batch}, {"refusals", s_refusals},
                  {"fork", s_fork},     {"hot", s_hot},     {"adds", s_adds}};
    s_client = example_open ();
    for (size_t i = 0; argc == 2 && i < sizeof scenes / sizeof *scenes; i++)
        if (!strcmp (argv[1], scenes[i].name)) {
            s_key = argv[1];
            scenes[i].run ();
        }
    cw_result_clear (&s_result);
    cw_destroy (&s_client);
    return s_key ? 0 : 2;
}
