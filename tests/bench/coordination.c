/*  coordination.c - the latency saved by sending a request straight to a key's home (Dynamo 6.4,
 *  Table 2). Gets and puts go to five nodes with n = 3, r = w = 2, through a random node and
 *  through a home, interleaved in one run.
 *
 *  coordination CARTWHEELD [ROUNDS [OPERATIONS [DURABILITY]]]
 *
 *  Both ways use libcartwheel with a connection to each node. Each client is a thread with one
 *  request in flight. The random node models a load balancer that does not know the ring. Each
 *  round runs each load once, and starts with a different load. A ratio is the median of the
 *  rounds' ratios (docs/benchmarks.md says why).
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <zmq.h>

#include "client/cartwheel.h"
#include "core/histogram.h"
#include "core/rng.h"
#include "keeper.h"
#include "medians.h"
#include "messages/memory.h"
#include "servers.h"

#define NODES 5u
#define REPLICAS 3u
#define CLIENTS 4u
#define KEYS 2500u /* for each client, which is their only writer */
#define VALUE_BYTES 100u
#define CALL_MS 10000
#define FIGURES 3

typedef enum { GET_ANY, GET_HOME, PUT_ANY, PUT_HOME, LOADS } load_kind_t;

static const char *const NAMES[LOADS] = {"get, any node", "get, a home", "put, any node",
                                         "put, a home"};
/*  Clients at once: one sees the hops, four the processors, too. */
static const unsigned AT_ONCE[] = {1, CLIENTS};
enum { SIZES = 2 };
static const double PERCENTILES[FIGURES] = {50, 99, 99.9};

typedef struct {
    cw_client_t *any[NODES]; /* each of one node */
    cw_client_t *home;       /* of all, and direct */
    cw_result_t *last;       /* of each key: the context of its last put */
    unsigned number;
    rng_t rng;
    load_kind_t kind;
    uint64_t operations;
    histogram_t latency;
    uint64_t failed;
} client_t;

typedef struct {
    double figures[FIGURES][MEDIANS_MOST];
    double cpu_us[MEDIANS_MOST];
    histogram_t all;
} load_t;

static uint64_t s_now_ns (void)
{
    struct timespec time;
    clock_gettime (CLOCK_MONOTONIC, &time);
    return (uint64_t) time.tv_sec * 1000000000u + (uint64_t) time.tv_nsec;
}

/* ---- one client ---- */

static void s_request (client_t *self, uint64_t number, bool put, cw_client_t *client)
{
    char key[32];
    char value[VALUE_BYTES];
    cw_status_t status;
    int size =
        snprintf (key, sizeof key, "key-%03u-%08llu", self->number, (unsigned long long) number);
    if (put) {
        cw_options_t options = {.context = self->last[number].context};
        memset (value, (int) (number & 255), sizeof value);
        status =
            cw_put (client, key, (size_t) size, value, sizeof value, &options, &self->last[number]);
    } else {
        cw_result_t result = {0};
        status = cw_get (client, key, (size_t) size, NULL, &result);
        cw_result_clear (&result);
    }
    if (status != CW_OK && self->failed++ == 0)
        fprintf (stderr, "coordination: %s: %s\n", cw_status_name (status), cw_error (client));
}

static void *s_run (void *argument)
{
    client_t *self = argument;
    bool put = self->kind == PUT_ANY || self->kind == PUT_HOME;
    bool home = self->kind == GET_HOME || self->kind == PUT_HOME;
    for (uint64_t i = 0; i < self->operations; i++) {
        cw_client_t *client = home ? self->home : self->any[rng_below (&self->rng, NODES)];
        uint64_t began_ns = s_now_ns ();
        s_request (self, rng_below (&self->rng, KEYS), put, client);
        histogram_add (&self->latency, (s_now_ns () - began_ns) / 1000);
    }
    return NULL;
}

/*  Stores each key, and asks until there is a connection to each home. */
static void s_prepare (client_t *self)
{
    cw_traffic_t before, after;
    for (uint64_t i = 0; i < KEYS; i++)
        s_request (self, i, true, self->home);
    cw_traffic (self->home, &before);
    for (uint64_t i = 0; i < KEYS; i++)
        s_request (self, i, false, self->home);
    cw_traffic (self->home, &after);
    if (after.direct - before.direct < KEYS * 99 / 100) {
        fprintf (stderr, "coordination: only %llu of %u requests went straight home\n",
                 (unsigned long long) (after.direct - before.direct), KEYS);
        self->failed++;
    }
    for (unsigned i = 0; i < NODES; i++)
        s_request (self, i, false, self->any[i]);
}

static void s_open (client_t *self, void *context, const servers_t *servers, unsigned number)
{
    char all[NODES * (sizeof servers->endpoints[0] + 1)] = "";
    *self = (client_t){.number = number, .last = memory_new (KEYS, sizeof *self->last)};
    rng_seed (&self->rng, 1 + number);
    for (unsigned i = 0; i < NODES; i++) {
        const char *endpoint = servers->endpoints[(i + number) % NODES];
        size_t used = strlen (all);
        snprintf (all + used, sizeof all - used, "%s ", endpoint);
        self->any[i] = cw_new_in (context, endpoint, CALL_MS);
    }
    self->home = cw_new_in (context, all, CALL_MS);
    cw_set_direct (self->home, true);
}

static void s_close (client_t *self)
{
    for (unsigned i = 0; i < NODES; i++)
        cw_destroy (&self->any[i]);
    cw_destroy (&self->home);
    for (unsigned i = 0; i < KEYS; i++)
        cw_result_clear (&self->last[i]);
    free (self->last);
}

/* ---- rounds ---- */

static void s_load (client_t *clients, unsigned count, load_kind_t kind, load_t *load, size_t round,
                    const servers_t *servers)
{
    pthread_t threads[CLIENTS];
    histogram_t latency;
    histogram_init (&latency);
    uint64_t cpu_ns = servers_cpu_ns (servers->pids, servers->count);
    for (unsigned i = 0; i < count; i++) {
        clients[i].kind = kind;
        histogram_clear (&clients[i].latency);
        pthread_create (&threads[i], NULL, s_run, &clients[i]);
    }
    for (unsigned i = 0; i < count; i++) {
        pthread_join (threads[i], NULL);
        histogram_merge (&latency, &clients[i].latency);
    }
    cpu_ns = servers_cpu_ns (servers->pids, servers->count) - cpu_ns;
    load->cpu_us[round] = (double) cpu_ns / 1000.0 / (double) latency.count;
    for (size_t i = 0; i < FIGURES; i++)
        load->figures[i][round] = (double) histogram_percentile (&latency, PERCENTILES[i]);
    histogram_merge (&load->all, &latency);
}

static void s_print (const load_t *loads, size_t rounds, unsigned clients)
{
    printf ("\n%u client%s\n", clients, clients == 1 ? "" : "s");
    printf ("%-14s %10s %9s %9s %9s %9s %10s\n", "load", "requests", "mean us", "p50 us", "p99 us",
            "p99.9 us", "CPU us/op");
    for (size_t i = 0; i < LOADS; i++)
        printf ("%-14s %10llu %9llu %9llu %9llu %9llu %10.1f\n", NAMES[i],
                (unsigned long long) loads[i].all.count,
                (unsigned long long) histogram_mean (&loads[i].all),
                (unsigned long long) histogram_percentile (&loads[i].all, 50),
                (unsigned long long) histogram_percentile (&loads[i].all, 99),
                (unsigned long long) histogram_percentile (&loads[i].all, 99.9),
                medians_of (loads[i].cpu_us, rounds));
    for (size_t i = GET_ANY; i < LOADS; i += 2) {
        printf ("%s through a home, of through any node (median of %zu rounds):",
                i == GET_ANY ? "get" : "put", rounds);
        for (size_t j = 0; j < FIGURES; j++)
            printf (" p%.4g %.2f,", PERCENTILES[j],
                    medians_ratio (loads[i + 1].figures[j], loads[i].figures[j], rounds));
        printf (" CPU %.2f\n", medians_ratio (loads[i + 1].cpu_us, loads[i].cpu_us, rounds));
    }
}

int main (int argc, char **argv)
{
    size_t rounds = argc > 2 ? strtoul (argv[2], NULL, 10) : 5;
    uint64_t operations = argc > 3 ? strtoull (argv[3], NULL, 10) : 20000;
    if (argc < 2 || rounds == 0 || rounds > MEDIANS_MOST || operations < 1000) {
        fprintf (stderr, "usage: coordination CARTWHEELD [ROUNDS [OPERATIONS [DURABILITY]]]\n");
        return 2;
    }
    keeper_begin ();
    servers_t servers;
    client_t *clients = memory_new (CLIENTS, sizeof *clients);
    load_t (*loads)[LOADS] = memory_new (SIZES, sizeof *loads);
    void *context = zmq_ctx_new ();
    uint64_t failed = 0;
    const char *durability = argc > 4 ? argv[4] : "periodic";
    servers_shape_t shape = {.nodes = NODES, .replicas = REPLICAS, .durability = durability};
    servers_start_nodes (&servers, argv[1], &shape);
    for (unsigned i = 0; i < CLIENTS; i++) {
        s_open (&clients[i], context, &servers, i);
        clients[i].operations = operations / CLIENTS;
        s_prepare (&clients[i]);
    }
    for (size_t round = 0; round < rounds; round++)
        for (unsigned i = 0; i < SIZES * LOADS; i++) {
            load_kind_t kind = (load_kind_t) ((round + i) % LOADS);
            load_t *load = &loads[i / LOADS][kind];
            s_load (clients, AT_ONCE[i / LOADS], kind, load, round, &servers);
        }
    printf ("%u nodes, n = %u, %s, %u keys, values of %u bytes\n", NODES, REPLICAS, durability,
            CLIENTS * KEYS, VALUE_BYTES);
    for (size_t i = 0; i < SIZES; i++)
        s_print (loads[i], rounds, AT_ONCE[i]);
    for (unsigned i = 0; i < CLIENTS; i++) {
        failed += clients[i].failed;
        s_close (&clients[i]);
    }
    zmq_ctx_term (context);
    servers_stop (&servers);
    free (loads);
    free (clients);
    return failed > 0;
}
