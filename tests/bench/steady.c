/*  steady.c - see steady.h. */
#include "steady.h"

#include <stdio.h>
#include <stdlib.h>

#include "messages/codec.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "report.h"
#include "shopper.h"
#include "stream.h"

#define STEADY_ROUNDS 3u  /* Purges come in bursts, so the steady state is a sum of so many. */
#define STEADY_SHARE 0.95 /* of the new keys: at least so many go in those rounds */
constexpr uint64_t LIFETIME_MIN_S = 10; /* A key must outlast its commands. */

/*  The sums of one round, or of several. */
typedef struct {
    double seconds;
    double commands;
    double cpu_us;
    double written_bytes;
    double made; /* keys */
    double gone; /* likewise: purged, or in Redis deleted or expired */
} sums_t;

static void s_fail (const char *what)
{
    fprintf (stderr, "bench: %s\n", what);
    exit (1);
}

/*  Each node has all keys. The first endpoint is the gateway's, so this asks the last node. */
static uint64_t s_node_keys (const site_t *site)
{
    zmq_msg_t frame;
    stats_reply_t stats;
    if (servers_ask (&site->servers, site->place->shape.nodes - 1, "stats", &frame) != 0 ||
        codec_decode (&stats_reply_schema,
                      bytes_view (zmq_msg_data (&frame), zmq_msg_size (&frame)), &stats, NULL) != 0)
        s_fail ("a node does not answer `stats`");
    uint64_t keys = stats.keys + stats.tombstones;
    codec_clear (&stats_reply_schema, &stats);
    zmq_msg_close (&frame);
    return keys;
}

static uint64_t s_redis_keys (const site_t *site)
{
    static const char COMMAND[] = "DBSIZE\r\n";
    stream_t stream;
    bytes_t line;
    stream_open (&stream, site->servers.endpoints[0]);
    stream_write (&stream, COMMAND, sizeof COMMAND - 1);
    while (stream_line (&stream, 0, &line) != 0)
        if (!stream_read (&stream, true))
            s_fail ("Redis does not answer DBSIZE");
    uint64_t keys = strtoull ((const char *) line.data + 1, NULL, 10);
    stream_close (&stream);
    return keys;
}

static double s_stored_keys (const site_t *site)
{
    return (double) (site->place->kind == PLACE_NODES ? s_node_keys (site) : s_redis_keys (site));
}

static sums_t s_round (site_t *site, const run_options_t *options, const load_t *load)
{
    stock_t none = {.bytes = load->bytes}; /* Shoppers make their own keys. */
    drive_t way = {.stock = &none,
                   .ask = load->ask,
                   .clients = load->clients,
                   .depth = load->depth,
                   .seconds = options->seconds,
                   .operations = options->operations,
                   .lifetime_s = (unsigned) MAX_OF ((unsigned) options->seconds, LIFETIME_MIN_S)};
    outcome_t *outcome = memory_new (1, sizeof *outcome);
    uint64_t made_before = shopper_keys ();
    double stored_before = s_stored_keys (site);
    site_drive (site, &way, outcome);
    if (outcome->failed > 0) {
        fprintf (stderr, "bench: %s: %llu operations failed, one with: %s\n", load->place,
                 (unsigned long long) outcome->failed, outcome->why);
        exit (1);
    }
    double made = (double) (shopper_keys () - made_before);
    sums_t sums = {.seconds = outcome->seconds,
                   .commands = (double) outcome->operations,
                   .cpu_us = (double) usage_cpu_ns (&outcome->usage) / 1e3,
                   .written_bytes = (double) outcome->usage.written_bytes,
                   .made = made,
                   .gone = made + stored_before - s_stored_keys (site)};
    free (outcome);
    return sums;
}

static sums_t s_sum (const sums_t *rounds, size_t count)
{
    sums_t sums = {0};
    for (const sums_t *round = rounds; round < rounds + count; round++) {
        sums.seconds += round->seconds;
        sums.commands += round->commands;
        sums.cpu_us += round->cpu_us;
        sums.written_bytes += round->written_bytes;
        sums.made += round->made;
        sums.gone += round->gone;
    }
    return sums;
}

static void s_print (FILE *file, const load_t *load, const char *when, sums_t sums)
{
    fprintf (file, "| %s | %s | %.0f | %.0f | %.0f | %.0f | %.0f |\n", load->place, when,
             sums.made / sums.seconds, MAX_OF (sums.gone, 0) / sums.seconds,
             sums.commands / sums.seconds, sums.cpu_us / sums.commands,
             sums.written_bytes / sums.commands);
}

/*  Prints the load's rows to `table`, and each round to stderr. */
static void s_run (const run_options_t *options, const load_t *load, FILE *table)
{
    sums_t rounds[MEDIANS_MAX], last = {0};
    site_t site;
    char when[48];
    bool steady = false;
    size_t count = 0;
    site_open (&site, places_find (load->place), options->program);
    while (count < options->rounds && !steady) {
        rounds[count++] = s_round (&site, options, load);
        snprintf (when, sizeof when, "round %zu", count);
        s_print (stderr, load, when, rounds[count - 1]);
        if (count == 1)
            s_print (table, load, when, rounds[0]);
        if (count > STEADY_ROUNDS) {
            last = s_sum (rounds + count - STEADY_ROUNDS, STEADY_ROUNDS);
            steady = last.gone >= STEADY_SHARE * last.made;
        }
    }
    site_close (&site);
    snprintf (when, sizeof when, "%s: rounds %zu to %zu", steady ? "steady" : "still growing",
              count + 1 - STEADY_ROUNDS, count);
    if (count > STEADY_ROUNDS)
        s_print (table, load, when, last);
}

int steady_print (const run_options_t *options, const load_t *loads, size_t count)
{
    char *rows = NULL;
    size_t size = 0;
    FILE *table = open_memstream (&rows, &size);
    if (table == NULL)
        s_fail ("there is no memory for the table");
    for (size_t i = 0; i < count; i++)
        if (run_wants (options, &loads[i]))
            s_run (options, &loads[i], table);
    fclose (table);
    if (size == 0)
        s_fail ("no load has a name that matches; tests/bench/loads.c has them");
    printf ("\n| store | when | new keys a second | keys that go | commands a second | CPU µs | "
            "bytes written |\n| --- | --- | ---: | ---: | ---: | ---: | ---: |\n%s\n"
            "One run with rounds of %g s: ",
            rows, options->seconds);
    report_machine (stdout);
    printf (".\n");
    free (rows);
    return 0;
}
