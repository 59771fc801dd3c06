/*  started_calls.c - what cartwheel.h promises to a program with its own event loop, one scene for
 *  each promise. See stage.h.
 */
#include "stage.h"
#include "tests/fake_names.h"

constexpr uint64_t SHORT_MS = 100;
#define IDLE_WAKES_COUNT 50u

typedef struct job {
    cw_client_t *client;
    cw_call_t call;
    cw_call_options_t with;
    unsigned ends;
    struct job *next; /* `done` starts it */
    bool blocks;      /* `done` makes blocking calls */
} job_t;

static thread_local bool s_may_end; /* The thread is in cw_process or cw_destroy. */

static job_t s_job (cw_client_t *client, cw_op_t op, const char *key)
{
    job_t job = {.client = client,
                 .call = {.op = op, .key = stage_text (key)},
                 .with.size = sizeof job.with};
    if (op == CW_SET || op == CW_PUT)
        job.call.value = job.call.key;
    job.with.amount = op == CW_ADD;
    return job;
}

static void s_start (job_t *job);

static void *s_use (void *client)
{
    stage_use (client, "blocking");
    return nullptr;
}

static void s_done (void *argument, cw_call_t *call, const char *error)
{
    job_t *job = argument;
    EXPECT (s_may_end, "`done` runs only in cw_process or cw_destroy");
    EXPECT (call == &job->call && job->ends++ == 0, "`done` runs once, with its call");
    EXPECT (strcmp (error, cw_error (job->client)) == 0, "cw_error has `%s`", error);
    EXPECT (call->status == CW_NOT_FOUND || (call->status == CW_OK) == !*error,
            "%s comes with `%s`", cw_status_name (call->status), error);
    if (job->blocks) {
        s_use (job->client);
        pthread_join (stage_spawn (s_use, job->client), nullptr);
        cw_process (job->client);
    }
    if (job->next)
        s_start (job->next);
}

static void s_start (job_t *job)
{
    bool may_end = s_may_end;
    s_may_end = false;
    cw_start (job->client, &job->call, &job->with, s_done, job);
    s_may_end = may_end;
}

static void s_process (cw_client_t *client)
{
    s_may_end = true;
    cw_process (client);
    s_may_end = false;
}

static void s_destroy (cw_client_t **client_p)
{
    s_may_end = true;
    cw_destroy (client_p);
    s_may_end = false;
}

/*  The loop has no time-out of its own. */
static void s_await (job_t *job, cw_status_t wanted)
{
    for (int fd = cw_fd (job->client); job->ends == 0;)
        if (stage_is_readable (fd, -1))
            s_process (job->client);
    EXPECT (job->call.status == wanted, "op %d on `%s` ends as %s, not as %s", job->call.op,
            (const char *) job->call.key.data, cw_status_name (wanted),
            cw_status_name (job->call.status));
    EXPECT (wanted != CW_OK || job->call.op != CW_GET ||
                stage_has_value (&job->call.result, job->call.key.data),
            "a get has the value");
    cw_result_clear (&job->call.result);
}

static void s_run (job_t job, cw_status_t wanted)
{
    s_start (&job);
    s_await (&job, wanted);
}

static void s_ops (cw_client_t **client_p, const char *)
{
    static const struct {
        cw_op_t op;
        cw_status_t status;
    } steps[] = {{CW_REMOVE, CW_NOT_FOUND},
                 {CW_SET, CW_OK},
                 {CW_SET, CW_OK},
                 {CW_GET, CW_OK},
                 {CW_TTL, CW_OK},
                 {CW_PERSIST, CW_OK},
                 {CW_ADD, CW_OK},
                 {CW_REMOVE, CW_OK},
                 {CW_GET, CW_NOT_FOUND},
                 {CW_REMOVE, CW_NOT_FOUND},
                 {(cw_op_t) 99, CW_BAD_REQUEST}};
    cw_client_t *client = *client_p;
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        s_run (s_job (client, steps[i].op, "started"), steps[i].status);
        job_t job = s_job (client, steps[i].op, "batch");
        cw_many_with (client, &job.call, &job.with, 1);
        job.ends = 1;
        s_await (&job, steps[i].status);
    }
    s_run (s_job (client, CW_GET, ""), CW_BAD_REQUEST);
    EXPECT_STATUS (client, cw_set (client, "started", 7, "old", 3), CW_OK);
    s_run (s_job (client, CW_SET, "started"), CW_OK);
    s_run (s_job (client, CW_GET, "started"), CW_OK);
    unsigned wakes = 0;
    while (stage_is_readable (cw_fd (client), SHORT_MS / 2) && ++wakes < IDLE_WAKES_COUNT)
        s_process (client);
    EXPECT (wakes < IDLE_WAKES_COUNT, "the descriptor of an idle client comes to rest");
}

static void s_calls_in_done (cw_client_t **client_p, const char *)
{
    job_t set = s_job (*client_p, CW_SET, "chain"), get = s_job (*client_p, CW_GET, "chain");
    job_t bad = s_job (*client_p, CW_GET, ""), beside = s_job (*client_p, CW_SET, "beside");
    set.next = &bad;
    bad.next = &get;
    set.blocks = bad.blocks = true;
    s_start (&set);
    s_start (&beside);
    s_await (&get, CW_OK);
    s_await (&bad, CW_BAD_REQUEST);
    s_await (&set, CW_OK);
    s_await (&beside, CW_OK);
}

static void *s_await_key (void *client)
{
    while (cw_exists (client, "driven", 6) != CW_OK)
        s_use (client);
    for (int i = 0; i < 3; i++)
        s_use (client);
    return nullptr;
}

static void *s_start_late (void *job)
{
    poll (nullptr, 0, SHORT_MS); /* Mostly the loop sleeps by then. */
    s_start (job);
    return nullptr;
}

static void s_other_threads (cw_client_t **client_p, const char *)
{
    job_t put = s_job (*client_p, CW_PUT, "driven"), get = s_job (*client_p, CW_GET, "driven");
    int fd = cw_fd (*client_p);
    s_start (&put);
    pthread_join (stage_spawn (s_await_key, *client_p), nullptr);
    EXPECT (stage_is_readable (fd, STAGE_TIMEOUT_MS / 2), "cw_fd is readable after the call");
    s_await (&put, CW_OK);
    pthread_t thread = stage_spawn (s_start_late, &get);
    while (!stage_is_readable (fd, -1) || (s_process (*client_p), get.ends == 0))
        continue;
    pthread_join (thread, nullptr);
    s_await (&get, CW_OK);
}

static void s_time_limits (cw_client_t **client_p, const char *)
{
    cw_client_t *client = *client_p;
    stage_use (client, "limit");
    job_t patient = s_job (client, CW_GET, "limit"), hasty = patient;
    hasty.call.options.timeout_ms = SHORT_MS;
    stage_order ("freeze");
    s_start (&patient);
    s_run (hasty, CW_TIMEOUT);
    EXPECT (patient.ends == 0, "the other call has the client's time-out");
    stage_order ("thaw soon");
    hasty.call.options.timeout_ms = 1;
    EXPECT (cw_many (client, &hasty.call, 1) == 0, "a batch ignores it: %s", cw_error (client));
    cw_result_clear (&hasty.call.result);
    s_await (&patient, CW_OK);
}

static uint64_t s_requests (const cw_client_t *client)
{
    cw_traffic_t traffic;
    cw_traffic (client, &traffic);
    return traffic.requests;
}

static void s_expect_value (cw_client_t *client, const char *key, const char *value)
{
    cw_result_t result = {};
    EXPECT_STATUS (client, cw_get (client, key, strlen (key), nullptr, &result), CW_OK);
    EXPECT (stage_has_value (&result, value), "%s has only the value %s", key, value);
    cw_result_clear (&result);
}

static void s_order (cw_client_t **client_p, const char *)
{
    cw_client_t *client = *client_p;
    job_t add = s_job (client, CW_ADD, "logins"), expire = s_job (client, CW_EXPIRE, "logins");
    uint32_t seconds = 0;
    expire.with.ttl = 600;
    s_start (&add);
    s_start (&expire);
    EXPECT_STATUS (client, cw_ttl (client, "logins", 6, nullptr, nullptr, &seconds), CW_OK);
    EXPECT (seconds > 0, "the counter has got its expiry time before the blocking call");
    s_await (&add, CW_OK);
    s_await (&expire, CW_OK);
    job_t set = s_job (client, CW_SET, "logins"), remove = s_job (client, CW_REMOVE, "logins");
    cw_call_t get = {.op = CW_GET, .key = set.call.key};
    s_start (&set);
    s_start (&remove);
    EXPECT (cw_many (client, &get, 1) == 0 && get.status == CW_NOT_FOUND, "a batch waits too");
    cw_result_clear (&get.result);
    s_await (&set, CW_OK);
    s_await (&remove, CW_OK);
}

static void s_skipped_sets (cw_client_t **client_p, const char *)
{
    static char large[2 << 20];
    cw_client_t *client = *client_p;
    job_t sets[20];
    const size_t count = sizeof sets / sizeof *sets;
    stage_use (client, "hot");
    for (int is_refused = 0; is_refused < 2; is_refused++) {
        uint64_t requests = s_requests (client);
        for (size_t i = 0; i < count; i++) {
            sets[i] = s_job (client, CW_SET, "hot");
            sets[i].call.value = stage_text (i == count - 1   ? "last"
                                             : i == count - 2 ? "second"
                                                              : "early");
            if (is_refused && i == count - 1)
                sets[i].call.value = (cw_bytes_t){large, sizeof large};
            s_start (&sets[i]);
        }
        s_expect_value (client, "hot", is_refused ? "second" : "last");
        EXPECT (s_requests (client) - requests < count / 2, "most sets are not sent");
        for (size_t i = 0; i < count; i++) {
            EXPECT (sets[i].call.result.context.size == 0, "no set has a context");
            s_await (&sets[i], is_refused && i == count - 1 ? CW_TOO_LARGE : CW_OK);
        }
    }
    sets[0] = s_job (client, CW_SET, "hot");
    sets[0].with.with_result = true;
    s_start (&sets[0]);
    s_expect_value (client, "hot", "hot");
    EXPECT (sets[0].call.result.context.size > 0, "a set can ask for its result");
    s_await (&sets[0], CW_OK);
}

static int s_merge_after_start (void *job, const cw_bytes_t *, size_t, cw_bytes_t *merged)
{
    job_t *get = job;
    if (get->ends == 0) {
        s_start (get);
        s_await (get, CW_OK);
    }
    *merged = (cw_bytes_t){strdup ("merged"), 6};
    return 0;
}

static void s_queue_time_limit (cw_client_t **client_p, const char *)
{
    cw_client_t *client = *client_p;
    stage_use (client, "queue");
    job_t first = s_job (client, CW_SET, "queue"), late = first,
          hasty = s_job (client, CW_GET, "queue");
    job_t inner = hasty;
    late.call.value = stage_text ("never sent");
    hasty.call.options.timeout_ms = SHORT_MS;
    stage_order ("freeze");
    s_start (&first);
    s_start (&hasty);
    cw_set_queue_timeout (client, 2 * SHORT_MS);
    s_run (late, CW_OVERLOADED);
    EXPECT (hasty.ends == 0, "the wait for its turn is no part of a call's time-out");
    cw_set_queue_timeout (client, 0);
    stage_order ("thaw");
    s_expect_value (client, "queue", "queue");
    s_await (&first, CW_OK);
    s_await (&hasty, hasty.call.status == CW_OK ? CW_OK : CW_TIMEOUT); /* The node may be slow. */
    EXPECT_STATUS (client,
                   cw_update (client, "queue", 5, s_merge_after_start, &inner, nullptr, nullptr),
                   CW_OK);
}

static void s_open_calls_end (cw_client_t **client_p, const char *)
{
    cw_client_t *client = *client_p;
    s_run (s_job (client, CW_SET, "open"), CW_OK);
    job_t put = s_job (client, CW_PUT, "open"), get = s_job (client, CW_GET, "open");
    job_t late = s_job (client, CW_PUT, "never sent"), hasty = s_job (client, CW_GET, "other");
    get.next = &late;
    hasty.call.options.timeout_ms = SHORT_MS;
    stage_order ("freeze");
    s_start (&put);
    s_start (&get);
    s_run (hasty, CW_TIMEOUT); /* By then the put is sent. */
    s_destroy (client_p);
    EXPECT (put.ends == 1 && get.ends == 1 && late.ends == 1, "cw_destroy ends each call");
    EXPECT (put.call.status == CW_UNKNOWN, "a sent write is %s", cw_status_name (put.call.status));
    EXPECT (get.call.status > CW_NOT_FOUND && late.call.status > CW_NOT_FOUND, "the others fail");
}

static job_t s_inherited[2];

static void s_be_child (cw_client_t *client)
{
    s_run (s_job (client, CW_SET, "child"), CW_OK);
    s_use (client);
    s_destroy (&client);
    EXPECT (s_inherited[0].ends + s_inherited[1].ends == 0, "the parent's calls do not end here");
}

static void s_only_destroy (cw_client_t *client)
{
    s_destroy (&client);
    EXPECT (s_inherited[0].ends + s_inherited[1].ends == 0, "the parent's calls do not end here");
}

/*  The first round forks before the client has a connection, so its calls are not sent yet. */
static void s_fork (cw_client_t **client_p, const char *)
{
    cw_client_t *client = *client_p;
    int fd = cw_fd (client);
    for (int64_t round = 1, count; round <= 2; round++) {
        s_inherited[0] = s_job (client, CW_ADD, "forked");
        s_inherited[1] = s_job (client, CW_GET, "");
        s_start (&s_inherited[0]);
        s_start (&s_inherited[1]);
        stage_fork (s_be_child, client);
        stage_fork (s_only_destroy, client);
        EXPECT (cw_fd (client) == fd, "the parent keeps its descriptor");
        s_await (&s_inherited[1], CW_BAD_REQUEST);
        s_await (&s_inherited[0], CW_OK);
        EXPECT_STATUS (client, cw_add (client, "forked", 6, 0, nullptr, &count), CW_OK);
        EXPECT (count == round, "%d adds have made %d", (int) round, (int) count);
    }
}

static void s_lookup (cw_client_t **, const char *endpoints)
{
    char address[64], node[64];
    unsigned port;
    EXPECT (sscanf (endpoints, "tcp://%63[^:]:%u", address, &port) == 2, "an endpoint");
    snprintf (node, sizeof node, "node.toys:%u", port);
    fake_names_set (address);
    fake_names.silent = true;
    cw_client_t *client = cw_new (node, STAGE_TIMEOUT_MS);
    job_t set = s_job (client, CW_SET, "named"), hasty = s_job (client, CW_GET, "other");
    hasty.call.options.timeout_ms = SHORT_MS;
    s_start (&set);
    s_run (hasty, CW_NO_NODE);
    EXPECT (set.ends == 0, "the loop has turned while the name server was silent");
    fake_names.silent = false;
    s_await (&set, CW_OK);
    s_destroy (&client);
}

int main (int argc, char **argv)
{
    static const stage_scene_t scenes[] = {{"ops", s_ops},
                                           {"calls in done", s_calls_in_done},
                                           {"other threads", s_other_threads},
                                           {"time limits", s_time_limits},
                                           {"order", s_order},
                                           {"skipped sets", s_skipped_sets},
                                           {"queue", s_queue_time_limit},
                                           {"destroy", s_open_calls_end},
                                           {"fork", s_fork},
                                           {"lookup", s_lookup},
                                           {}};
    return stage_main (scenes, argc, argv);
}
