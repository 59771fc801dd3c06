/*  sharing.c - what cartwheel.h promises to threads that share a client, one scene for each
 *  promise. See stage.h.
 */
#include <dirent.h>
#include <stdatomic.h>

#include "stage.h"

#define THREADS_COUNT 16u
constexpr uint64_t LARGE_BYTES = 900'000;

static size_t s_count_files (const char *path)
{
    size_t count = 0;
    DIR *folder = opendir (path);
    EXPECT (folder, "%s opens", path);
    while (readdir (folder))
        count++;
    closedir (folder);
    return count;
}

static void s_in_thread (void *(*work) (void *), void *argument)
{
    pthread_join (stage_spawn (work, argument), nullptr);
}

static void *s_use (void *client)
{
    char key[32];
    snprintf (key, sizeof key, "thread %d", gettid ());
    stage_use (client, key);
    return nullptr;
}

static cw_traffic_t s_traffic (const cw_client_t *client)
{
    cw_traffic_t traffic;
    cw_traffic (client, &traffic);
    return traffic;
}

/* ---- errors ---- */

static void s_ask_too_much (cw_client_t *client)
{
    EXPECT_STATUS (client, cw_put (client, "key", 3, "", 0, &(cw_options_t){.w = 7}, nullptr),
                   CW_BAD_REQUEST);
}

static void *s_inherit_error (void *client)
{
    EXPECT (*cw_error (client), "a thread without a call gets the client's last error");
    s_use (client);
    EXPECT (!*cw_error (client) && !*cw_reason (client), "and then its own");
    return nullptr;
}

static void *s_fail_otherwise (void *client)
{
    EXPECT (!*cw_error (client), "a new thread gets the last call's `%s`", cw_error (client));
    EXPECT_STATUS (client, cw_exists (client, "", 0), CW_BAD_REQUEST);
    return nullptr;
}

static void s_errors (cw_client_t **client_p, const char *endpoints)
{
    cw_client_t *client = *client_p, *other = cw_new (endpoints, STAGE_TIMEOUT_MS);
    s_ask_too_much (client);
    const char *error = cw_error (client);
    char *copy = strdup (error);
    s_in_thread (s_inherit_error, client);
    s_in_thread (s_fail_otherwise, client);
    EXPECT (!*cw_error (other), "another client has no error yet");
    stage_use (other, "errors");
    EXPECT (strcmp (error, copy) == 0 && strcmp (cw_error (client), copy) == 0,
            "the error `%s` stays, but is `%s`", copy, cw_error (client));
    s_ask_too_much (other);
    cw_destroy (&other);
    other = cw_new (endpoints, STAGE_TIMEOUT_MS);
    EXPECT (!*cw_error (other), "a new client has nothing of a destroyed one");
    cw_destroy (&other);
    free (copy);
}

/* ---- quorums ---- */

static int s_make_merged (void *, const cw_bytes_t *, size_t, cw_bytes_t *merged)
{
    *merged = (cw_bytes_t){strdup ("merged"), 6};
    return 0;
}

/*  Makes a call with each struct that has a quorum. */
static void s_call_with (cw_client_t *client, cw_quorum_t quorum)
{
    const cw_get_options_t get = {.size = sizeof get, .quorum = quorum};
    const cw_put_options_t put = {.size = sizeof put, .quorum = quorum};
    const cw_add_options_t add = {.size = sizeof add, .quorum = quorum};
    const cw_write_options_t write = {.size = sizeof write, .quorum = quorum};
    const cw_delete_options_t delete = {.size = sizeof delete, .quorum = quorum};
    const cw_change_t change = {.op = CW_PUT, .field = stage_text ("field")};
    cw_result_t result = {};
    const cw_status_t statuses[] = {
        cw_put_with (client, "q", 1, "", 0, nullptr, &put, nullptr),
        cw_set_with (client, "q", 1, "", 0, nullptr, &put, nullptr),
        cw_update_with (client, "q", 1, s_make_merged, nullptr, nullptr, &put, nullptr),
        cw_update_atomic (client, "r", 1, s_make_merged, nullptr, nullptr, &put, nullptr),
        cw_add_with (client, "s", 1, 1, nullptr, &add, nullptr),
        cw_write (client, "t", 1, &change, 1, nullptr, &write, nullptr),
        cw_set_fields (client, "t", 1, &change, 1, nullptr, &write, nullptr)};
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++)
        EXPECT (statuses[i] == CW_OK, "call %zu gave %s", i, cw_status_name (statuses[i]));
    EXPECT_STATUS (client, cw_ttl (client, "q", 1, nullptr, &get, &(uint32_t){0}), CW_OK);
    EXPECT_STATUS (client, cw_get_with (client, "q", 1, nullptr, &get, &result), CW_OK);
    const cw_options_t over = {.context = result.context};
    EXPECT_STATUS (client, cw_delete_with (client, "q", 1, &over, &delete, &result), CW_OK);
    cw_result_clear (&result);
    const cw_call_options_t with = {.size = sizeof with, .quorum = quorum};
    for (cw_op_t op = CW_SET; op <= CW_REMOVE; op++) {
        cw_call_t call = {.op = op, .key = stage_text ("u")};
        EXPECT (cw_many_with (client, &call, &with, 1) == 0, "a batch: %s", cw_error (client));
        cw_result_clear (&call.result);
    }
}

static int s_change_default (void *client, const cw_bytes_t *, size_t, cw_bytes_t *merged)
{
    cw_set_quorum (client, CW_QUORUM_LOCAL);
    return s_make_merged (nullptr, nullptr, 0, merged);
}

/*  The endpoint is a relay, which sees the quorum of each request. */
static void s_quorums (cw_client_t **client_p, const char *)
{
    cw_client_t *client = *client_p;
    cw_set_discovery (client, false);
    s_call_with (client, CW_QUORUM_EACH);
    stage_order ("expect each");
    s_call_with (client, CW_QUORUM_LOCAL);
    stage_order ("expect local");
    cw_set_quorum (client, CW_QUORUM_EACH);
    s_call_with (client, CW_QUORUM_ALWAYS_LOCAL);
    stage_order ("expect local");
    s_call_with (client, CW_QUORUM_LOCAL);
    s_in_thread (s_use, client);
    stage_order ("expect each");
    EXPECT_STATUS (client, cw_update (client, "v", 1, s_change_default, client, nullptr, nullptr),
                   CW_OK);
    stage_order ("expect each"); /* The update has begun before the change. */
    s_use (client);
    stage_order ("expect local");
}

/* ---- the hook ---- */

static thread_local char s_told[1024];

/*  Notes each call as OP:KEY:STATUS, and then `+` if it was sent. */
static void s_hook (void *endpoints, const cw_report_t *report)
{
    size_t end = strlen (s_told);
    snprintf (s_told + end, sizeof s_told - end, "%s:%.*s:%s%s ", report->op,
              (int) report->key.size, (const char *) report->key.data,
              cw_status_name (report->status), report->tries > 0 ? "+" : "");
    EXPECT (report->tries > 0 ? strstr (endpoints, report->node) && report->duration_us > 0
                              : !report->node,
            "%s has its node", s_told);
    EXPECT (strcmp (report->op, "set") != 0 || report->tries >= 2, "a set reads and writes");
}

static void s_expect_told (const char *calls)
{
    EXPECT (strcmp (s_told, calls) == 0, "the hook got `%s`, not `%s`", s_told, calls);
    *s_told = 0;
}

static int s_merge_with_call (void *client, const cw_bytes_t *, size_t, cw_bytes_t *merged)
{
    cw_exists (client, "inner", 5);
    return s_make_merged (nullptr, nullptr, 0, merged);
}

static int s_go_on (void *, const void *, size_t)
{
    return 0;
}

static void s_note_done (void *is_done, cw_call_t *call, const char *)
{
    cw_result_clear (&call->result);
    *(bool *) is_done = true;
}

static void *s_be_told (void *client)
{
    cw_exists (client, "inner", 5);
    s_expect_told ("exists:inner:not_found+ ");
    return nullptr;
}

static void s_hooks (cw_client_t **client_p, const char *endpoints)
{
    cw_client_t *client = *client_p;
    cw_result_t result = {};
    cw_reply_t reply = {};
    cw_set_hook (client, s_hook, (void *) endpoints);
    cw_set (client, "h", 1, "h", 1);
    cw_get (client, "h", 1, nullptr, &result);
    cw_delete (client, result.values->data, 1, &(cw_options_t){.context = result.context}, &result);
    cw_put (client, "h", 1, "", 0, nullptr, nullptr);
    cw_expire (client, "h", 1, 600, nullptr);
    cw_ttl (client, "h", 1, nullptr, nullptr, &(uint32_t){0});
    cw_persist (client, "h", 1, nullptr);
    cw_add (client, "h", 1, 1, nullptr, nullptr);
    s_expect_told ("set:h:ok+ get:h:ok+ delete:h:ok+ put:h:ok+ expire:h:ok+ ttl:h:ok+ "
                   "persist:h:ok+ add:h:ok+ ");
    const cw_change_t change = {.op = CW_PUT, .field = stage_text ("m")};
    cw_write (client, "h", 1, &change, 1, nullptr, nullptr, nullptr);
    cw_set_fields (client, "h", 1, &change, 1, nullptr, nullptr, nullptr);
    cw_each_member (client, "h", 1, nullptr, s_go_on, nullptr);
    cw_member_exists (client, "h", 1, "m", 1);
    cw_remove_member (client, "h", 1, "m", 1);
    cw_field_exists (client, "h", 1, "", 0);
    cw_remove_field (client, "h", 1, "m", 1);
    cw_remove_key (client, "h", 1);
    s_expect_told (
        "write:h:ok+ set_fields:h:ok+ each_member:h:ok+ member_exists:h:ok+ remove_member:h:ok+ "
        "field_exists:h:bad_request remove_field:h:not_found+ remove_key:h:ok+ ");
    cw_update (client, "i", 1, s_merge_with_call, client, nullptr, nullptr);
    cw_update_atomic (client, "i", 1, s_make_merged, nullptr, nullptr, nullptr, nullptr);
    cw_create (client, "i", 1, "", 0, nullptr, nullptr, nullptr);
    cw_each_key (client, "", 0, s_go_on, nullptr);
    cw_ping (client, &reply);
    cw_backup (client, "relative", &reply);
    s_expect_told (
        "exists:inner:not_found+ update:i:ok+ update_atomic:i:ok+ create:i:changed+ each_key::ok+ "
        "ping::ok+ backup::bad_request ");
    cw_top_t top = {};
    cw_top (client, "h", 1, 1, nullptr, &top);
    cw_rank (client, "h", 1, "m", 1, nullptr, &(size_t){0});
    s_expect_told ("top:h:ok+ rank:h:not_found+ ");
    cw_top_clear (&top);
    cw_call_t calls[2] = {{.op = CW_SET, .key = stage_text ("j")}, {.op = CW_GET}};
    cw_many (client, calls, 2);
    bool is_done = false;
    cw_start (client, calls, nullptr, s_note_done, &is_done);
    s_in_thread (s_be_told, client);
    while (!is_done && stage_is_readable (cw_fd (client), -1))
        cw_process (client);
    cw_set_hook (client, nullptr, nullptr);
    s_use (client);
    s_expect_told ("many::bad_request+ set:j:ok+ ");
    cw_result_clear (&result);
}

/* ---- what threads share ---- */

static void s_connections (cw_client_t **client_p, const char *)
{
    s_in_thread (s_use, *client_p); /* A sanitizer starts its own thread with the first. */
    size_t files = s_count_files ("/proc/self/fd"), tasks = s_count_files ("/proc/self/task");
    pthread_t threads[THREADS_COUNT];
    for (size_t i = 0; i < THREADS_COUNT; i++)
        threads[i] = stage_spawn (s_use, *client_p);
    for (size_t i = 0; i < THREADS_COUNT; i++)
        pthread_join (threads[i], nullptr);
    EXPECT (s_count_files ("/proc/self/fd") < files + THREADS_COUNT / 2, "they share descriptors");
    while (s_count_files ("/proc/self/task") > tasks) /* A joined thread is listed for a moment. */
        poll (nullptr, 0, 1);
}

#define HOT_SETS_COUNT 20u

static void *s_set_hot_key (void *client)
{
    char value[32];
    for (unsigned i = 0; i < HOT_SETS_COUNT; i++) {
        int size = snprintf (value, sizeof value, "%d/%u", gettid (), i);
        EXPECT_STATUS (client, cw_set (client, "hot", 3, value, (size_t) size), CW_OK);
    }
    return nullptr;
}

static void s_hot_key (cw_client_t **client_p, const char *)
{
    pthread_t threads[THREADS_COUNT];
    for (size_t i = 0; i < THREADS_COUNT; i++)
        threads[i] = stage_spawn (s_set_hot_key, *client_p);
    for (size_t i = 0; i < THREADS_COUNT; i++)
        pthread_join (threads[i], nullptr);
    uint64_t requests = s_traffic (*client_p).requests; /* A set that is sent makes two. */
    EXPECT (requests < THREADS_COUNT * HOT_SETS_COUNT,
            "half are skipped, but there are %d requests", (int) requests);
}

static void s_no_thread (cw_client_t **client_p, const char *)
{
    size_t tasks = s_count_files ("/proc/self/task");
    cw_fd (*client_p);
    s_use (*client_p);
    EXPECT (s_count_files ("/proc/self/task") == tasks, "the library starts no thread");
}

static void s_learning (cw_client_t **client_p, const char *)
{
    s_use (*client_p);
    stage_order ("freeze the first");
    s_in_thread (s_use, *client_p);
    uint64_t resends = s_traffic (*client_p).resends;
    EXPECT (resends > 0, "the first thread has met the frozen node");
    for (size_t i = 0; i < THREADS_COUNT; i++)
        s_in_thread (s_use, *client_p);
    resends = s_traffic (*client_p).resends - resends;
    EXPECT (resends < THREADS_COUNT / 2, "the others avoid it, but resend %d times", (int) resends);
}

/* ---- nothing holds up the others ---- */

static void s_be_child (cw_client_t *client)
{
    stage_use (client, "child");
    cw_destroy (&client);
}

static void *s_use_and_fork (void *client)
{
    s_use (client);
    stage_fork (s_be_child, client);
    return nullptr;
}

static atomic_uint s_callbacks;

/*  The first callback lasts until another thread and its child have used the client. */
static int s_hold (void *client)
{
    if (s_callbacks++ == 0)
        s_in_thread (s_use_and_fork, client);
    return 0;
}

static int s_merge (void *client, const cw_bytes_t *, size_t, cw_bytes_t *merged)
{
    return s_hold (client) + s_make_merged (nullptr, nullptr, 0, merged);
}

static int s_visit (void *client, const void *, size_t)
{
    return s_hold (client);
}

static void s_log (void *client, const char *)
{
    s_hold (client);
}

static void s_expect_callback (const char *kind)
{
    EXPECT (atomic_exchange (&s_callbacks, 0) > 0, "%s was called", kind);
}

static void s_callbacks_wait (cw_client_t **client_p, const char *endpoints)
{
    cw_client_t *client = *client_p;
    EXPECT_STATUS (client, cw_update (client, "held", 4, s_merge, client, nullptr, nullptr), CW_OK);
    s_expect_callback ("a merge");
    EXPECT_STATUS (
        client,
        cw_update_atomic (client, "held too", 8, s_merge, client, nullptr, nullptr, nullptr),
        CW_OK);
    s_expect_callback ("an atomic merge");
    EXPECT_STATUS (client, cw_each_key (client, "held", 4, s_visit, client), CW_OK);
    s_expect_callback ("a visitor");
    char nodes[512]; /* Nothing listens at port 1 of the nodes' address. */
    snprintf (nodes, sizeof nodes, "%.*s:1 %s", (int) (strchr (endpoints + 4, ':') - endpoints),
              endpoints, endpoints);
    client = cw_new (nodes, STAGE_TIMEOUT_MS);
    cw_set_log (client, s_log, client);
    s_use (client);
    s_expect_callback ("the log");
    cw_destroy (&client);
}

static void *s_put_large (void *client)
{
    static const uint8_t value[LARGE_BYTES];
    EXPECT_STATUS (client, cw_set (client, "large", 5, value, sizeof value), CW_OK);
    return nullptr;
}

/*  The endpoint is a relay, which sees the connection that the small requests take. */
static void s_large_value (cw_client_t **client_p, const char *)
{
    cw_set_discovery (*client_p, false);
    s_use (*client_p);
    pthread_t thread = stage_spawn (s_put_large, *client_p);
    stage_order ("await the upload");
    stage_use (*client_p, "small request");
    stage_order ("release the upload");
    pthread_join (thread, nullptr);
}

/* ---- forks and cancellation ---- */

/*  Returns when so many threads wait for the frozen nodes. */
static void s_spawn_waiters (cw_client_t *client, void *(*work) (void *), pthread_t *threads,
                             size_t count)
{
    s_use (client);
    stage_order ("freeze");
    uint64_t requests = s_traffic (client).requests;
    for (size_t i = 0; i < count; i++)
        threads[i] = stage_spawn (work, client);
    while (s_traffic (client).requests < requests + count)
        poll (nullptr, 0, 1);
}

static void s_thaw_as_child (cw_client_t *client)
{
    stage_order ("thaw");
    s_be_child (client);
}

static void s_fork_beside_waiters (cw_client_t **client_p, const char *)
{
    pthread_t threads[3];
    s_spawn_waiters (*client_p, s_use, threads, 3);
    stage_fork (s_thaw_as_child, *client_p);
    for (size_t i = 0; i < 3; i++)
        pthread_join (threads[i], nullptr);
}

static atomic_uint s_survivors;

static void *s_use_until_cancelled (void *client)
{
    s_use (client);
    s_survivors++;
    pause ();
    return nullptr;
}

static void s_done (void *, cw_call_t *call, const char *)
{
    cw_result_clear (&call->result);
}

static void *s_live_cancelled (void *endpoints)
{
    char why[256];
    cw_call_t calls[2] = {{.key = stage_text ("key")}, {.key = stage_text ("key")}};
    pthread_cancel (pthread_self ());
    cw_client_t *client = cw_open (STAGE_TIMEOUT_MS, why, sizeof why);
    cw_destroy (&client);
    cw_read_certificate (&(cw_certificate_t){}, "/dev/null", false, why, sizeof why);
    cw_put_id ((uint8_t[CW_PUT_ID_BYTES]){});
    client = cw_new (endpoints, STAGE_TIMEOUT_MS);
    cw_set_direct (client, true);
    s_use (client);
    cw_many (client, calls, 1);
    cw_result_clear (&calls->result);
    cw_fd (client);
    cw_start (client, &calls[1], nullptr, s_done, nullptr);
    cw_process (client);
    cw_set_direct (client, false);
    cw_set_discovery (client, false);
    cw_destroy (&client);
    s_survivors++;
    pthread_testcancel ();
    return nullptr;
}

static void s_cancellation (cw_client_t **client_p, const char *endpoints)
{
    pthread_t threads[4];
    s_spawn_waiters (*client_p, s_use_until_cancelled, threads, 3);
    for (size_t i = 0; i < 3; i++)
        pthread_cancel (threads[i]);
    stage_order ("thaw");
    threads[3] = stage_spawn (s_live_cancelled, (void *) endpoints);
    for (size_t i = 0; i < 4; i++) {
        void *end;
        pthread_join (threads[i], &end);
        EXPECT (end == PTHREAD_CANCELED, "thread %zu is cancelled after its calls", i);
    }
    EXPECT (s_survivors == 4, "only %u threads have finished their calls", s_survivors);
    s_use (*client_p);
}

int main (int argc, char **argv)
{
    static const stage_scene_t scenes[] = {{"errors", s_errors},
                                           {"quorums", s_quorums},
                                           {"connections", s_connections},
                                           {"hook", s_hooks},
                                           {"hot key", s_hot_key},
                                           {"no thread", s_no_thread},
                                           {"learning", s_learning},
                                           {"callbacks", s_callbacks_wait},
                                           {"large value", s_large_value},
                                           {"fork", s_fork_beside_waiters},
                                           {"cancellation", s_cancellation},
                                           {}};
    return stage_main (scenes, argc, argv);
}
