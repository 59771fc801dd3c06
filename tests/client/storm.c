/*  storm.c - threads use one client for all kinds of call, while nodes are killed and the process
 *  forks. Each value names its key and its version, and all its bytes are checked. See stage.h.
 */
#include <stdatomic.h>

#include "stage.h"
#include "messages/minmax.h"

#define THREADS_COUNT 12u
constexpr uint64_t LARGE_BYTES = 300'000; /* of each fourth thread's values */
#define BATCH_COUNT 5u
constexpr uint64_t ADD_MS = 1'000;
#define ROUNDS_COUNT 3u /* that each thread makes between two faults, at least */

typedef struct {
    cw_client_t *client;
    pthread_t thread;
    char key[32];
    size_t number, size;
    uint32_t sent, stored; /* the last version, and the last acknowledged one */
    uint8_t *room;
    atomic_uint rounds;
    atomic_bool is_open; /* Its started call has not ended. */
} worker_t;

static atomic_bool s_is_over, s_has_no_workers;
static atomic_long s_counted, s_doubted;

static cw_bytes_t s_make_value (worker_t *self, uint32_t version)
{
    memset (self->room, (uint8_t) (self->number + THREADS_COUNT * version), self->size);
    memcpy (self->room, &version, sizeof version);
    return (cw_bytes_t){self->room, self->size};
}

static void s_check (worker_t *self, const cw_bytes_t *values, size_t count)
{
    uint32_t newest = 0;
    for (size_t i = 0; i < count; i++) {
        uint32_t version;
        EXPECT (values[i].size == self->size, "%s has %zu bytes", self->key, values[i].size);
        memcpy (&version, values[i].data, sizeof version);
        EXPECT (memcmp (values[i].data, s_make_value (self, version).data, self->size) == 0,
                "%s has a value of its own", self->key);
        newest = MAX_OF (version, newest);
    }
    EXPECT (newest >= self->stored && newest <= self->sent, "%s has version %u, after %u of %u",
            self->key, newest, self->stored, self->sent);
}

static void s_note_write (worker_t *self, cw_status_t status, const char *error)
{
    EXPECT (status == CW_OK || status == CW_UNKNOWN, "a write of %s: %s", self->key, error);
    if (status == CW_OK)
        self->stored = self->sent;
}

static int s_merge (void *argument, const cw_bytes_t *siblings, size_t count, cw_bytes_t *merged)
{
    worker_t *self = argument;
    EXPECT (pthread_equal (self->thread, pthread_self ()), "a merge runs in its caller's thread");
    s_check (self, siblings, count);
    void *copy = malloc (self->size);
    EXPECT (copy, "there is memory");
    *merged =
        (cw_bytes_t){memcpy (copy, s_make_value (self, self->sent).data, self->size), self->size};
    return 0;
}

static void s_done (void *argument, cw_call_t *call, const char *error)
{
    worker_t *self = argument;
    s_note_write (self, call->status, error);
    cw_result_clear (&call->result);
    EXPECT (atomic_exchange (&self->is_open, false), "a call ends once");
}

static void s_write (worker_t *self)
{
    cw_client_t *client = self->client;
    const cw_bytes_t key = stage_text (self->key), value = s_make_value (self, ++self->sent);
    if (self->sent % 3 == 0) {
        cw_call_t call = {.op = CW_SET, .key = key, .value = value};
        self->is_open = true;
        cw_start (client, &call, nullptr, s_done, self);
        while (self->is_open)
            poll (nullptr, 0, 1);
        return;
    }
    cw_status_t status =
        self->sent % 3 == 1
            ? cw_set (client, key.data, key.size, value.data, value.size)
            : cw_update (client, key.data, key.size, s_merge, self, nullptr, nullptr);
    s_note_write (self, status, cw_error (client));
}

static void s_read (worker_t *self)
{
    cw_client_t *client = self->client;
    cw_call_t calls[BATCH_COUNT];
    for (size_t i = 0; i < BATCH_COUNT; i++)
        calls[i] = (cw_call_t){.op = CW_GET, .key = stage_text (self->key)};
    EXPECT (cw_many (client, calls + 1, BATCH_COUNT - 1) == 0, "a batch: %s", cw_error (client));
    cw_status_t status = cw_get (client, self->key, strlen (self->key), nullptr, &calls->result);
    EXPECT (status == CW_OK || status == CW_NOT_FOUND, "a get: %s", cw_error (client));
    EXPECT (status != CW_OK || !*cw_error (client), "the error is `%s`", cw_error (client));
    for (size_t i = 0; i < BATCH_COUNT; i++) {
        s_check (self, calls[i].result.values, calls[i].result.count);
        cw_result_clear (&calls[i].result);
    }
}

static int s_visit (void *argument, const void *key, size_t key_size)
{
    worker_t *self = argument;
    EXPECT (key_size == strlen (self->key) && !memcmp (key, self->key, key_size), "a listed key");
    s_read (self);
    return 0;
}

static void s_log (void *, const char *sentence)
{
    EXPECT (*sentence, "the log gets a sentence");
}

/*  The calls that are not about the worker's value. */
static void s_do_the_rest (worker_t *self)
{
    cw_client_t *client = self->client;
    /* An add whose node is killed keeps asking until its time-out. */
    const cw_options_t brief = {.timeout_ms = ADD_MS};
    cw_status_t status = cw_add (client, "storm count", 11, 1, &brief, nullptr);
    s_counted += status == CW_OK;
    s_doubted += status == CW_UNKNOWN;
    cw_traffic (client, &(cw_traffic_t){});
    cw_set_log (client, self->sent % 2 ? s_log : nullptr, nullptr);
    cw_set_quorum (client, self->sent % 2 ? CW_QUORUM_EACH : CW_QUORUM_LOCAL);
    if (self->number == 1) {
        cw_set_direct (client, self->sent % 4 < 2);
        cw_set_discovery (client, self->sent % 3 > 0);
    } else if (self->number == 2)
        EXPECT_STATUS (client, cw_each_key (client, self->key, strlen (self->key), s_visit, self),
                       CW_OK);
    cw_reply_t reply = {};
    EXPECT_STATUS (client, cw_ping (client, &reply), CW_OK);
    cw_reply_clear (&reply);
    EXPECT_STATUS (client, cw_exists (client, "", 0), CW_BAD_REQUEST);
    EXPECT (*cw_error (client), "the thread keeps its error");
}

static void *s_work (void *argument)
{
    worker_t *self = argument;
    self->thread = pthread_self ();
    for (; !s_is_over; self->rounds++) {
        s_write (self);
        s_read (self);
        s_do_the_rest (self);
    }
    return nullptr;
}

static void *s_loop (void *client)
{
    for (int fd = cw_fd (client); !s_has_no_workers;)
        if (stage_is_readable (fd, 100))
            cw_process (client);
    return nullptr;
}

static void s_be_child (cw_client_t *client)
{
    stage_use (client, "storm child");
    cw_destroy (&client);
}

static void s_fork_for_a_while (worker_t *workers)
{
    unsigned wanted[THREADS_COUNT];
    for (size_t i = 0; i < THREADS_COUNT; i++)
        wanted[i] = workers[i].rounds + ROUNDS_COUNT;
    for (size_t i = 0; i < THREADS_COUNT; i++)
        while (workers[i].rounds < wanted[i])
            stage_fork (s_be_child, workers->client);
}

static void s_storm (cw_client_t **client_p, const char *)
{
    static worker_t workers[THREADS_COUNT];
    cw_client_t *client = *client_p;
    pthread_t threads[THREADS_COUNT], loop = stage_spawn (s_loop, client);
    for (size_t i = 0; i < THREADS_COUNT; i++) {
        worker_t *worker = &workers[i];
        *worker = (worker_t){.client = client, .number = i, .size = i % 4 ? 100 : LARGE_BYTES};
        snprintf (worker->key, sizeof worker->key, "storm %02zu", i);
        worker->room = malloc (worker->size);
        threads[i] = stage_spawn (s_work, worker);
    }
    long kills = strtol (getenv ("KILLS") ? getenv ("KILLS") : "1", nullptr, 10);
    for (long fault = 0; fault < 2 * kills; fault++) {
        s_fork_for_a_while (workers);
        stage_order (fault % 2 ? "restart" : "kill");
    }
    s_fork_for_a_while (workers);
    s_is_over = true;
    for (size_t i = 0; i < THREADS_COUNT; i++) {
        pthread_join (threads[i], nullptr);
        EXPECT (workers[i].stored > 0, "%s was stored", workers[i].key);
        s_read (&workers[i]);
        free (workers[i].room);
    }
    s_has_no_workers = true;
    pthread_join (loop, nullptr);
    cw_result_t result = {};
    int64_t count;
    EXPECT_STATUS (client, cw_get (client, "storm count", 11, &(cw_options_t){.r = 3}, &result),
                   CW_OK);
    EXPECT (cw_count (&result, &count) && count >= s_counted && count <= s_counted + s_doubted,
            "the count is %ld, after %ld adds and %ld in doubt", (long) count, s_counted,
            s_doubted);
    cw_result_clear (&result);
}

int main (int argc, char **argv)
{
    return stage_main ((const stage_scene_t[]){{"storm", s_storm}, {}}, argc, argv);
}
