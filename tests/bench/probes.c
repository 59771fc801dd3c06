/*  probes.c - see probes.h. */
#include "probes.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "messages/memory.h"
#include "messages/minmax.h"

constexpr double MB = 1024.0 * 1024;
constexpr uint64_t IDLE_SETTLE_S = 3; /* after the start */
constexpr uint64_t IDLE_S = 3;        /* of each round */
#define LOG_STEP 2000u                /* puts between two looks */
constexpr uint64_t COPIES_BYTES = 65'536;
#define COPIES_PUTS 300u
#define TAKES_MAX 5 /* rounds of a probe that takes seconds */

static const servers_shape_t ONE = {.nodes = 1, .replicas = 1, .durability = "periodic"};
static const servers_shape_t THREE = {.nodes = 3, .replicas = 3, .durability = "periodic"};

static void s_wait (time_t seconds)
{
    struct timespec left = {.tv_sec = seconds};
    while (nanosleep (&left, &left) != 0)
        continue;
}

/* ---- at rest ---- */

double probe_idle (const run_options_t *options, char note[PROBE_NOTE_BYTES])
{
    servers_t servers;
    double shares[MEDIANS_MAX];
    servers_start_nodes (&servers, options->program, &THREE);
    s_wait (IDLE_SETTLE_S);
    for (size_t i = 0; i < options->rounds; i++) {
        uint64_t cpu_ns = servers_cpu_ns (servers.pids, servers.count), now_ns = drive_now_ns ();
        s_wait (IDLE_S);
        cpu_ns = servers_cpu_ns (servers.pids, servers.count) - cpu_ns;
        now_ns = drive_now_ns () - now_ns;
        shares[i] = 100.0 * (double) cpu_ns / (double) now_ns / (double) servers.count;
    }
    servers_stop (&servers);
    snprintf (note, PROBE_NOTE_BYTES, "one of three nodes");
    return medians_of (shares, options->rounds);
}

double probe_memory (const run_options_t *options, char note[PROBE_NOTE_BYTES])
{
    servers_t servers;
    servers_start_nodes (&servers, options->program, &THREE);
    s_wait (IDLE_SETTLE_S);
    double bytes = (double) usage_memory (servers.pids, servers.count) / (double) servers.count;
    servers_stop (&servers);
    snprintf (note, PROBE_NOTE_BYTES, "one of three nodes");
    return bytes / MB;
}

/* ---- many operations ---- */

static void s_drive (const servers_t *servers, stock_t *stock, ask_t ask, uint64_t operations)
{
    outcome_t *outcome = memory_new (1, sizeof *outcome);
    bool large = stock->bytes > 4096;
    drive_t load = {.servers = servers,
                    .stock = stock,
                    .ask = ask,
                    .clients = large ? 1 : 4,
                    .depth = large ? 1 : 32,
                    .seconds = 86400,
                    .operations = operations};
    drive (&load, outcome);
    if (outcome->failed > 0)
        fprintf (stderr, "bench: %llu operations failed, one with: %s\n",
                 (unsigned long long) outcome->failed, outcome->why);
    free (outcome);
}

/*  The first part fills caches and buffers, so that they reach their full size. */
double probe_growth (const run_options_t *options, char note[PROBE_NOTE_BYTES])
{
    servers_t servers;
    stock_t stock;
    stock_init (&stock, PLACES_KEYS, 100);
    servers_start_nodes (&servers, options->program, &ONE);
    drive_fill (&servers, &stock);
    s_drive (&servers, &stock, ASK_MIX, options->many / 4);
    double before = (double) usage_memory (servers.pids, servers.count);
    s_drive (&servers, &stock, ASK_MIX, options->many);
    double after = (double) usage_memory (servers.pids, servers.count);
    servers_stop (&servers);
    stock_clear (&stock);
    snprintf (note, PROBE_NOTE_BYTES, "%llu operations after the first %llu, %.1f MB before",
              (unsigned long long) options->many, (unsigned long long) options->many / 4,
              before / MB);
    return (after - before) / MB;
}

/* ---- after kill -9 ---- */

/*  Writes slightly less log than triggers a checkpoint: one and a half log files (store/bdb/bdb.c). */
static uint64_t s_write_log (const servers_t *servers, stock_t *stock)
{
    char second[sizeof servers->folder + 32];
    uint64_t puts = 0;
    snprintf (second, sizeof second, "%s/data1/log.0000000002", servers->folder);
    for (; access (second, F_OK) != 0; puts += LOG_STEP)
        s_drive (servers, stock, ASK_PUT, LOG_STEP);
    s_drive (servers, stock, ASK_PUT, puts * 3 / 8);
    return puts + puts * 3 / 8;
}

double probe_recovery (const run_options_t *options, char note[PROBE_NOTE_BYTES])
{
    double seconds[TAKES_MAX];
    size_t rounds = MIN_OF (options->rounds, TAKES_MAX);
    uint64_t puts = 0;
    for (size_t i = 0; i < rounds; i++) {
        servers_t servers;
        stock_t stock;
        stock_init (&stock, PLACES_KEYS, 100);
        servers_start_nodes (&servers, options->program, &ONE);
        puts = s_write_log (&servers, &stock);
        servers_kill (&servers);
        uint64_t began_ns = drive_now_ns ();
        servers_launch (&servers, options->program, NULL);
        seconds[i] = (double) (drive_now_ns () - began_ns) / 1e9;
        servers_stop (&servers);
        stock_clear (&stock);
    }
    snprintf (note, PROBE_NOTE_BYTES, "44 MB of log from %llu puts, %zu times",
              (unsigned long long) puts, rounds);
    return medians_of (seconds, rounds);
}

/* ---- copies ---- */

/*  Puts large values through the first of three nodes, with copies.c preloaded. Returns 0, or -1 if
 *  that library is missing. */
static int s_count_copies (const run_options_t *options, const char *path, pid_t *first)
{
    char library[512];
    servers_t servers;
    stock_t stock;
    const char *slash = strrchr (options->program, '/');
    servers_shape_t shape = THREE;
    snprintf (library, sizeof library, "%.*s/tests/bench/copies.so",
              (int) (slash - options->program), options->program);
    if (access (library, R_OK) != 0)
        return -1;
    shape.preload = library;
    setenv ("CARTWHEEL_COPIES", path, 1);
    servers_start_nodes (&servers, options->program, &shape);
    servers.reached = 1;
    stock_init (&stock, COPIES_PUTS, COPIES_BYTES);
    s_drive (&servers, &stock, ASK_PUT, COPIES_PUTS - 1); /* one more put opens the connection */
    s_wait (1);                                           /* the third replica's too */
    *first = servers.pids[0];
    servers_stop (&servers);
    stock_clear (&stock);
    return 0;
}

/*  `coordinator`: of that thread of the first node; else of all threads of the two others. */
static double s_copies (const run_options_t *options, char note[PROBE_NOTE_BYTES], bool coordinator)
{
    char path[512], thread[32], library[80];
    const char *base = getenv ("TMPDIR");
    pid_t first = 0;
    int pid;
    unsigned long long bytes;
    double ours = 0, others = 0, per = (double) COPIES_PUTS * COPIES_BYTES * (coordinator ? 1 : 2);
    snprintf (path, sizeof path, "%s/copies-%d", base ? base : "/tmp", coordinator);
    FILE *file = s_count_copies (options, path, &first) == 0 ? fopen (path, "r") : NULL;
    if (file == NULL) {
        snprintf (note, PROBE_NOTE_BYTES, "make tests/bench/copies.so");
        return NAN;
    }
    while (fscanf (file, "%d %31s %79s %llu", &pid, thread, library, &bytes) == 4) {
        bool here =
            coordinator ? pid == first && strcmp (thread, "coordinator") == 0 : pid != first;
        library[strcspn (library, "+")] = 0;
        bool mine = strncmp (library, "cartwheel", 9) == 0;
        if (here)
            *(mine ? &ours : &others) += (double) bytes / per;
    }
    fclose (file);
    snprintf (note, PROBE_NOTE_BYTES, "and %.1f by libraries", others);
    /* A first connection copies once more, and a state is a little more than its value. */
    return round (10 * ours) / 10;
}

double probe_coordinator (const run_options_t *options, char note[PROBE_NOTE_BYTES])
{
    return s_copies (options, note, true);
}

double probe_replica (const run_options_t *options, char note[PROBE_NOTE_BYTES])
{
    return s_copies (options, note, false);
}
