/*  shop.c - typical applications on libcartwheel: shop KIND NAME SEED ENDPOINT ...
 *
 *  `cart` fills carts from several devices at once, `sessions` keeps the sessions of a threaded
 *  server, and `import` sends many puts at once. shop.py has the details.
 *  tests/client/test_applications.py checks the output.
 */
#include <math.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "client/cartwheel.h"

constexpr uint64_t TIMEOUT_MS = 4'000;
#define WORKERS 4
#define BATCH 50
constexpr uint64_t PAUSE_MS = 50; /* between two calls of one worker, on average */
#define CART 10    /* items that one worker puts into a cart before it takes the next one */
#define TRIES 3    /* of a put whose outcome is not known */
#define RARE 0.001 /* share of the large values */
constexpr int LARGE_BYTES = 1'000'000;
#define WORD_CHARS 64
#define ENDPOINTS_CHARS 1024

/*  One thread, with a client of its own. */
typedef struct {
    const char *kind;
    char name[WORD_CHARS / 2];
    uint64_t random;
    cw_client_t *client;
    pthread_t thread;
} worker_t;

/*  When a call began, and how long its thread had waited for a processor by then. */
typedef struct {
    double began_ms;
    double starved_ms;
} start_t;

typedef struct {
    char key[2 * WORD_CHARS];
    char word[WORD_CHARS]; /* the start of the value */
    char *value;
    uint8_t put_id[CW_PUT_ID_BYTES];
} entry_t;

static double s_random (worker_t *self)
{
    self->random = self->random * 6364136223846793005u + 1442695040888963407u;
    return (double) (self->random >> 11) / (double) (1ull << 53);
}

static double s_now_ms (void)
{
    struct timespec now;
    clock_gettime (CLOCK_MONOTONIC, &now);
    return 1000.0 * (double) now.tv_sec + (double) now.tv_nsec / 1e6;
}

static double s_starved_ms (void)
{
    unsigned long long ran = 0, waited = 0;
    FILE *file = fopen ("/proc/thread-self/schedstat", "r");
    if (file && fscanf (file, "%llu %llu", &ran, &waited) != 2)
        waited = 0;
    if (file)
        fclose (file);
    return (double) waited / 1e6;
}

static start_t s_start (void)
{
    double starved_ms = s_starved_ms ();
    return (start_t){s_now_ms (), starved_ms};
}

/*  A line for a call that has just ended, or for one of many that ended together. */
static void s_note (const char *op, const char *key, const char *word, const char *status,
                    start_t start, start_t end)
{
    char line[512];
    int size = snprintf (line, sizeof line, "%s %s %s %s %.3f %.3f %.3f\n", op, key, word, status,
                         start.began_ms, end.began_ms, end.starved_ms - start.starved_ms);
    if (write (STDOUT_FILENO, line, (size_t) size) != size)
        abort ();
}

/*  Waits for so long; true when the program is to end. */
static bool s_pause (int max_ms)
{
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    return poll (&input, 1, max_ms) > 0;
}

/*  Makes a value that begins with a unique word, which gives the length of the rest. A few values
 *  are large enough to make the client ask for the node's limit. */
static void s_fill (worker_t *self, entry_t *entry, const char *word)
{
    int size = s_random (self) > RARE ? (int) pow (10, 4 * s_random (self)) : LARGE_BYTES;
    snprintf (entry->word, sizeof entry->word, "%s:%d", word, size);
    size_t length = strlen (entry->word) + 1 + (size_t) size;
    free (entry->value);
    entry->value = malloc (length + 1);
    if (!entry->value)
        abort ();
    snprintf (entry->value, length + 1, "%s ", entry->word);
    memset (entry->value + strlen (entry->value), '.', (size_t) size);
    entry->value[length] = 0;
    cw_put_id (entry->put_id);
}

/* ---- a cart ---- */

static int s_by_text (const void *one, const void *other)
{
    return strcmp (*(char *const *) one, *(char *const *) other);
}

/*  The merge: all items of all siblings, and the new one, each once and in order, a line each. */
static int s_unite (void *item, const cw_bytes_t *siblings, size_t count, cw_bytes_t *merged)
{
    char *all = NULL, *united = NULL, *state = NULL;
    size_t size = 0, kept = 0;
    FILE *text = open_memstream (&all, &size);
    for (size_t i = 0; i < count; i++)
        fprintf (text, "%.*s\n", (int) siblings[i].size, (const char *) siblings[i].data);
    fprintf (text, "%s\n", (const char *) item);
    fclose (text);
    char **lines = calloc (size, sizeof *lines);
    if (!lines)
        abort ();
    for (char *line = strtok_r (all, "\n", &state); line; line = strtok_r (NULL, "\n", &state))
        lines[kept++] = line;
    qsort (lines, kept, sizeof *lines, s_by_text);
    text = open_memstream (&united, &size);
    for (size_t i = 0; i < kept; i++)
        if (i == 0 || strcmp (lines[i], lines[i - 1]) != 0)
            fprintf (text, "%s%s", i ? "\n" : "", lines[i]);
    fclose (text);
    free (lines);
    free (all);
    *merged = (cw_bytes_t){united, size};
    return 0;
}

/*  All programs fill the same carts. */
static void s_cart (worker_t *self, unsigned number)
{
    char key[WORD_CHARS], item[WORD_CHARS];
    snprintf (key, sizeof key, "cart/%u", number / CART);
    snprintf (item, sizeof item, "%s.%u", self->name, number);
    for (int i = 0; i < TRIES; i++) {
        start_t start = s_start ();
        cw_status_t status = cw_update (self->client, key, strlen (key), s_unite, item, NULL, NULL);
        s_note ("add", key, item, cw_status_name (status), start, s_start ());
        if (status != CW_UNKNOWN)
            return;
    }
}

/* ---- sessions ---- */

static cw_status_t s_put (worker_t *self, entry_t *entry, const char *word, cw_result_t *result)
{
    cw_status_t status = CW_UNKNOWN;
    s_fill (self, entry, word);
    cw_options_t options = {.context = result->context, .put_id = entry->put_id};
    for (int i = 0; i < TRIES && status == CW_UNKNOWN; i++) {
        start_t start = s_start ();
        status = cw_put (self->client, entry->key, strlen (entry->key), entry->value,
                         strlen (entry->value), &options, result);
        s_note ("put", entry->key, entry->word, cw_status_name (status), start, s_start ());
    }
    return status;
}

/*  Whether one of the values is that of the entry. */
static bool s_find (worker_t *self, const entry_t *entry)
{
    cw_result_t result = {0};
    start_t start = s_start ();
    cw_status_t status = cw_get (self->client, entry->key, strlen (entry->key), NULL, &result);
    start_t end = s_start ();
    bool found = false;
    for (size_t i = 0; i < result.count; i++)
        found |= result.values[i].size == strlen (entry->value) &&
                 memcmp (result.values[i].data, entry->value, result.values[i].size) == 0;
    bool lost = !found && (status == CW_OK || status == CW_NOT_FOUND);
    s_note ("get", entry->key, entry->word, lost ? "lost" : cw_status_name (status), start, end);
    cw_result_clear (&result);
    return found;
}

/*  A login must be visible on the next page. Half of the users log out. */
static void s_session (worker_t *self, unsigned number)
{
    entry_t entry = {0};
    cw_result_t result = {0};
    snprintf (entry.key, sizeof entry.key, "session/%s.%u", self->name, number);
    bool known = s_put (self, &entry, "in", &result) == CW_OK && s_find (self, &entry) &&
                 s_put (self, &entry, "page", &result) == CW_OK;
    if (known && s_random (self) < 0.5) {
        cw_options_t options = {.context = result.context};
        start_t start = s_start ();
        cw_status_t status =
            cw_delete (self->client, entry.key, strlen (entry.key), &options, NULL);
        s_note ("delete", entry.key, "-", cw_status_name (status), start, s_start ());
    }
    cw_result_clear (&result);
    free (entry.value);
}

/* ---- an import ---- */

/*  Failed puts are repeated in the next batch. */
static void s_import (worker_t *self)
{
    entry_t *entries = calloc (BATCH, sizeof *entries);
    cw_call_t *calls = calloc (BATCH, sizeof *calls);
    if (!entries || !calls)
        abort ();
    for (unsigned number = 0; !s_pause ((int) (20 * PAUSE_MS * s_random (self)));) {
        for (size_t i = 0; i < BATCH; i++) {
            entry_t *entry = &entries[i];
            if (!entry->value) {
                snprintf (entry->key, sizeof entry->key, "import/%s.%u", self->name, ++number);
                s_fill (self, entry, "row");
            }
            calls[i] = (cw_call_t){.op = CW_PUT,
                                   .key = {entry->key, strlen (entry->key)},
                                   .value = {entry->value, strlen (entry->value)},
                                   .options.put_id = entry->put_id};
        }
        start_t start = s_start ();
        cw_many (self->client, calls, BATCH);
        start_t end = s_start ();
        for (size_t i = 0; i < BATCH; i++) {
            s_note ("row", entries[i].key, entries[i].word, cw_status_name (calls[i].status), start,
                    end);
            cw_result_clear (&calls[i].result);
            if (calls[i].status == CW_OK) {
                free (entries[i].value);
                entries[i].value = NULL;
            }
        }
    }
    for (size_t i = 0; i < BATCH; i++)
        free (entries[i].value);
    free (entries);
    free (calls);
}

/* ---- the program ---- */

static void *s_work (void *argument)
{
    worker_t *self = argument;
    if (strcmp (self->kind, "import") == 0)
        s_import (self);
    else
        for (unsigned number = 1; !s_pause ((int) (2 * PAUSE_MS * s_random (self))); number++)
            (strcmp (self->kind, "cart") == 0 ? s_cart : s_session) (self, number);
    return NULL;
}

static void s_ignore (int number)
{
    (void) number;
}

/*  A client of all nodes, in an order of its own. */
static cw_client_t *s_connect (worker_t *self, char **endpoints, int count)
{
    char all[ENDPOINTS_CHARS] = "";
    int first = (int) (count * s_random (self));
    for (int i = 0; i < count; i++) {
        size_t size = strlen (all);
        snprintf (all + size, sizeof all - size, "%s ", endpoints[(first + i) % count]);
    }
    return cw_new (all, TIMEOUT_MS);
}

int main (int argc, char **argv)
{
    if (argc < 5)
        return 2;
    worker_t workers[WORKERS] = {0};
    int count = strcmp (argv[1], "import") == 0 ? 1 : WORKERS;
    struct sigaction action = {.sa_handler = s_ignore}; /* without SA_RESTART */
    sigaction (SIGUSR2, &action, NULL);
    if (write (STDOUT_FILENO, "ready\n", 6) != 6)
        return 1;
    for (int i = 0; i < count; i++) {
        worker_t *worker = &workers[i];
        worker->kind = argv[1];
        snprintf (worker->name, sizeof worker->name, "%s.%d", argv[2], i);
        worker->random = strtoull (argv[3], NULL, 10) * WORKERS + (uint64_t) i;
        worker->client = s_connect (worker, argv + 4, argc - 4);
        if (worker->client) /* every other one goes straight to the homes of keys */
            cw_set_direct (worker->client, i % 2 == 1);
        if (!worker->client || (i > 0 && pthread_create (&worker->thread, NULL, s_work, worker)))
            return 1;
    }
    s_work (&workers[0]);
    for (int i = 0; i < count; i++) {
        if (i > 0)
            pthread_join (workers[i].thread, NULL);
        cw_destroy (&workers[i].client);
    }
    return 0;
}
