/*  ycsb_load.c - one turn of a core workload of YCSB (Cooper and others, 2010), for ycsb.py.
 *
 *      ycsb_load STORE load|A|B|C|F RECORDS FIELDS SECONDS ENDPOINTS...
 *
 *  As in YCSB, each client is a thread that waits for its reply. The clients take the arguments
 *  ENDPOINTS in rotation. A tenth more time warms up. The result is one line of JSON. The variables
 *  RECORD_BYTES, UNIFORM and TEXT are those of ycsb.py.
 *
 *  Records are chosen as YCSB does: Zipfian ranks among 10^10 items, by the method of Gray and
 *  others ("Quickly generating billion-record synthetic databases", 1994), are hashed onto them.
 *
 *  Each value names its record, its field and its write, and all its bytes are checked. A read is
 *  *stale* if its value had been replaced by a write that was answered before the read began.
 */
#include <inttypes.h>
#include <math.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "core/hash.h"
#include "core/rng.h"
#include "messages/memory.h"
#include "ycsb_store.h"

#define CLIENTS_COUNT 64u
constexpr uint64_t RECORD_BYTES = 1'000; /* by default */
constexpr uint64_t RECORD_BYTES_MAX = 65'536;
constexpr uint64_t POOL_BYTES = 16 << 20; /* far more than any block that a store compresses */
#define WRITES_COUNT (1u << 26)
#define BUCKETS_COUNT 2000u /* Bucket i has the latencies around 1.01^i microseconds. */
#define REPORTS_COUNT 3u    /* of each kind of fault */

/*  The beginning of a value. The rest follows from it. */
typedef struct {
    uint64_t turn_ns; /* when its turn began */
    uint32_t record, field, write, zero;
} head_t;

typedef struct {
    const ycsb_store_t *store;
    char workload; /* 'l' loads */
    uint32_t records, fields;
    size_t record_bytes;
    bool is_uniform;
    uint64_t began_ns, measured_ns, ends_ns;
    uint8_t *pool;
    _Atomic uint64_t *answered_ns; /* by write; 0: it has no reply */
    _Atomic uint64_t *floors_ns;   /* by record and field: the latest start of an answered write */
    atomic_uint writes, failed, wrong, stale;
} turn_t;

typedef struct {
    turn_t *turn;
    pthread_t thread;
    void *line;
    rng_t rng;
    uint64_t done, measured;
    uint32_t latencies[BUCKETS_COUNT];
    uint8_t room[RECORD_BYTES_MAX]; /* for the values of one operation */
} client_t;

static uint64_t s_now_ns (void)
{
    struct timespec now;
    clock_gettime (CLOCK_MONOTONIC, &now);
    return (uint64_t) now.tv_sec * 1000000000 + (uint64_t) now.tv_nsec;
}

/* ---- records and values ---- */

static uint64_t s_scramble (uint64_t number)
{
    return hash_bytes (bytes_view (&number, sizeof number));
}

static uint32_t s_choose_record (client_t *self)
{
    if (self->turn->is_uniform)
        return (uint32_t) rng_below (&self->rng, self->turn->records);
    const double items = 1e10, theta = 0.99, zeta = 26.46902820178302; /* the sum of 1 / i^theta */
    const double first_two = 1 + pow (0.5, theta);
    const double eta = (1 - pow (2 / items, 1 - theta)) / (1 - first_two / zeta);
    double share = (double) (rng_next (&self->rng) >> 11) / 0x1p53;
    uint64_t rank = share * zeta >= 1;
    if (share * zeta >= first_two)
        rank = (uint64_t) (items * pow (eta * (share - 1) + 1, 1 / (1 - theta)));
    return (uint32_t) (s_scramble (rank) % self->turn->records);
}

/*  Returns the bytes from which values are cut: random ones, or the beginning of a file. Each turn
 *  has the same. A shorter file is refused, because its repetitions would compress too well. */
static uint8_t *s_new_pool (const char *path)
{
    const size_t size = POOL_BYTES + RECORD_BYTES_MAX;
    uint8_t *pool = memory_new (size, 1);
    if (path && *path) {
        FILE *file = fopen (path, "rb");
        if (!file || fread (pool, 1, size, file) != size) {
            fprintf (stderr, "ycsb_load: TEXT must name a file of %zu bytes or more\n", size);
            exit (2);
        }
        fclose (file);
        return pool;
    }
    rng_t rng;
    rng_seed (&rng, 1);
    for (size_t i = 0; i < size; i += 8)
        bytes_write_number (pool + i, rng_next (&rng), 8);
    return pool;
}

static bytes_t s_make_value (const turn_t *turn, head_t head, uint8_t *room)
{
    size_t size = turn->record_bytes / turn->fields;
    memcpy (room, &head, sizeof head);
    memcpy (room + sizeof head,
            turn->pool + hash_bytes (bytes_view (room, sizeof head)) % POOL_BYTES,
            size - sizeof head);
    return bytes_view (room, size);
}

/* ---- operations ---- */

/*  Counts a fault, and returns false. */
static bool s_fault (atomic_uint *count, const ycsb_record_t *record, const char *why)
{
    if (atomic_fetch_add (count, 1) < REPORTS_COUNT)
        fprintf (stderr, "ycsb_load: %s: %s\n", record->key, why);
    return false;
}

static bool s_read (client_t *self, uint32_t number, ycsb_record_t record)
{
    turn_t *turn = self->turn;
    uint64_t floors_ns[YCSB_FIELDS_MAX] = {0};
    for (uint32_t i = 0; i < turn->fields; i++)
        floors_ns[i] = turn->floors_ns[(size_t) number * turn->fields + i];
    const char *why = turn->store->read (self->line, &record);
    if (why != NULL)
        return s_fault (&turn->failed, &record, why);
    for (uint32_t i = 0; i < turn->fields; i++) {
        head_t head = {0};
        if (record.values[i].size >= sizeof head)
            memcpy (&head, record.values[i].data, sizeof head);
        bool is_new = head.turn_ns == turn->began_ns;
        if (head.record != number || head.field != i || (is_new && head.write >= turn->writes) ||
            !bytes_equal (record.values[i], s_make_value (turn, head, self->room)))
            return s_fault (&turn->wrong, &record, "the value is wrong or missing");
        uint64_t answered_ns = is_new ? turn->answered_ns[head.write] : turn->began_ns;
        if (answered_ns > 0 && answered_ns < floors_ns[i])
            return s_fault (&turn->stale, &record, "the value had been replaced");
    }
    return true;
}

static bool s_write (client_t *self, uint32_t number, ycsb_record_t record, ycsb_write_t kind)
{
    turn_t *turn = self->turn;
    head_t head = {.turn_ns = turn->began_ns, .record = number, .write = turn->writes++};
    if (head.write >= WRITES_COUNT)
        return s_fault (&turn->failed, &record, "the turn has too many writes; shorten it");
    uint32_t chosen = (uint32_t) rng_below (&self->rng, turn->fields);
    for (; head.field < turn->fields; head.field++)
        if (kind == YCSB_INSERT || head.field == chosen)
            record.values[head.field] = s_make_value (
                turn, head, self->room + head.field * (turn->record_bytes / turn->fields));
    uint64_t began_ns = s_now_ns ();
    const char *why = turn->store->write (self->line, kind, &record);
    if (why != NULL)
        return s_fault (&turn->failed, &record, why);
    turn->answered_ns[head.write] = s_now_ns ();
    _Atomic uint64_t *floor_ns = &turn->floors_ns[(size_t) number * turn->fields + chosen];
    for (uint64_t old_ns = *floor_ns; old_ns < began_ns;)
        if (atomic_compare_exchange_weak (floor_ns, &old_ns, began_ns))
            break;
    return true;
}

static bool s_operate (client_t *self, uint32_t number)
{
    char key[32], workload = self->turn->workload;
    snprintf (key, sizeof key, "user%" PRIu64, s_scramble (number));
    const ycsb_record_t record = {.key = key, .fields = self->turn->fields};
    if (workload == 'l')
        return s_write (self, number, record, YCSB_INSERT);
    if (rng_below (&self->rng, 100) < (workload == 'C' ? 100u : workload == 'B' ? 95u : 50u))
        return s_read (self, number, record);
    if (workload == 'F')
        return s_read (self, number, record) && s_write (self, number, record, YCSB_REWRITE);
    return s_write (self, number, record, YCSB_UPDATE);
}

static void *s_load (void *argument)
{
    client_t *self = argument;
    static atomic_uint next;
    for (uint32_t number; (number = next++) < self->turn->records;)
        self->done += s_operate (self, number);
    return NULL;
}

/*  An operation that ends after the turn counts for the latency, but not for the rate. */
static void *s_run (void *argument)
{
    client_t *self = argument;
    const turn_t *turn = self->turn;
    for (uint64_t began_ns = s_now_ns (), now_ns; began_ns < turn->ends_ns; began_ns = now_ns) {
        bool good = s_operate (self, s_choose_record (self));
        now_ns = s_now_ns ();
        self->done += good;
        if (!good || now_ns < turn->measured_ns)
            continue;
        double bucket = log ((double) (now_ns - began_ns) / 1000 + 1) / log (1.01);
        self->latencies[lround (fmin (bucket, BUCKETS_COUNT - 1))]++;
        self->measured += now_ns < turn->ends_ns;
    }
    return NULL;
}

/* ---- the turn ---- */

static double s_p99_ms (const client_t *clients)
{
    uint64_t below[BUCKETS_COUNT], count = 0;
    for (size_t bucket = 0; bucket < BUCKETS_COUNT; bucket++) {
        for (size_t i = 0; i < CLIENTS_COUNT; i++)
            count += clients[i].latencies[bucket];
        below[bucket] = count;
    }
    unsigned bucket = 0;
    while (100 * below[bucket] < 99 * count)
        bucket++;
    return (pow (1.01, bucket) - 1) / 1000;
}

static void s_take_turn (turn_t *turn, double seconds, char **endpoints, size_t count)
{
    client_t *clients = memory_new (CLIENTS_COUNT, sizeof *clients);
    for (size_t i = 0; i < CLIENTS_COUNT; i++) {
        clients[i].turn = turn;
        clients[i].line = turn->store->open (endpoints[i % count]);
        rng_seed (&clients[i].rng, s_now_ns () + i);
    }
    clock_t cpu = clock ();
    turn->began_ns = s_now_ns ();
    turn->measured_ns = turn->began_ns + (uint64_t) (seconds * 1e8);
    turn->ends_ns = turn->measured_ns + (uint64_t) (seconds * 1e9);
    for (size_t i = 0; i < CLIENTS_COUNT; i++)
        if (pthread_create (&clients[i].thread, NULL, turn->workload == 'l' ? s_load : s_run,
                            &clients[i]) != 0) {
            fputs ("ycsb_load: a thread cannot start\n", stderr);
            exit (1);
        }
    uint64_t done = 0, measured = 0;
    for (size_t i = 0; i < CLIENTS_COUNT; i++) {
        pthread_join (clients[i].thread, NULL);
        done += clients[i].done;
        measured += clients[i].measured;
    }
    printf ("{\"done\": %" PRIu64 ", \"rate\": %f, \"p99_ms\": %f, \"cpu_seconds\": %f, "
            "\"failed\": %u, \"wrong\": %u, \"stale\": %u}\n",
            done, (double) measured / seconds, s_p99_ms (clients),
            (double) (clock () - cpu) / CLOCKS_PER_SEC, turn->failed, turn->wrong, turn->stale);
    for (size_t i = 0; i < CLIENTS_COUNT; i++)
        turn->store->close (clients[i].line);
    free (clients);
}

int main (int argc, char **argv)
{
    const ycsb_store_t *stores[] = {&ycsb_cartwheel, &ycsb_cartwheel_apart, &ycsb_etcd,
                                    &ycsb_mongodb, &ycsb_valkey};
    turn_t turn = {0};
    double seconds = 0;
    if (argc > 6) {
        for (size_t i = 0; i < sizeof stores / sizeof stores[0]; i++)
            if (strcmp (argv[1], stores[i]->name) == 0)
                turn.store = stores[i];
        turn.workload = argv[2][0];
        turn.records = (uint32_t) strtoul (argv[3], NULL, 10);
        turn.fields = (uint32_t) strtoul (argv[4], NULL, 10);
        seconds = strtod (argv[5], NULL);
    }
    const char *bytes = getenv ("RECORD_BYTES"), *uniform = getenv ("UNIFORM");
    turn.record_bytes = bytes && *bytes ? strtoul (bytes, NULL, 10) : RECORD_BYTES;
    turn.is_uniform = uniform && strcmp (uniform, "1") == 0;
    if (turn.record_bytes < turn.fields * sizeof (head_t) || turn.record_bytes > RECORD_BYTES_MAX) {
        fprintf (stderr, "ycsb_load: RECORD_BYTES must be from %zu to %" PRIu64 "\n",
                 turn.fields * sizeof (head_t), RECORD_BYTES_MAX);
        return 2;
    }
    if (turn.store == NULL || turn.workload == 0 || !strchr ("lABCF", turn.workload) ||
        turn.records == 0 || (turn.fields != 1 && turn.fields != YCSB_FIELDS_MAX) || seconds <= 0) {
        fputs ("usage: ycsb_load STORE load|A|B|C|F RECORDS 1|10 SECONDS ENDPOINTS...\n", stderr);
        return 2;
    }
    turn.pool = s_new_pool (getenv ("TEXT"));
    turn.answered_ns = memory_new (WRITES_COUNT, sizeof *turn.answered_ns);
    turn.floors_ns = memory_new ((size_t) turn.records * turn.fields, sizeof *turn.floors_ns);
    s_take_turn (&turn, seconds, argv + 6, (size_t) argc - 6);
    free (turn.pool);
    free (turn.answered_ns);
    free (turn.floors_ns);
    return 0;
}
