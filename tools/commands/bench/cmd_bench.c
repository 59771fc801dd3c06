/*  cmd_bench.c - `cartwheel bench`: fills its keys, runs a load, and reports the result. */
#include <stdio.h>

#include "tools/cli/command.h"
#include "tools/commands/keys/bulk_delete.h"
#include "bench_load.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "bench_report.h"
#include "tools/common/atomic_file.h"
#include "tools/common/cleanup.h"

/*  Files are opened before the run, so that a mistyped path does not waste it. */
static int s_open (const char *path, atomic_file_t *output)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (!path || atomic_file_open (output, path, ATOMIC_FILE_OPEN, why) == 0)
        return 0;
    command_say ("%s", why);
    return -1;
}

static int s_keep (atomic_file_t *output)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (!output->file || atomic_file_commit (output, "", false, why) == 0)
        return 0;
    command_say ("%s", why);
    return -1;
}

/*  `failures`: how many requests failed. */
static command_exit_t s_measure (const options_t *options, const bench_t *bench, bench_load_t *load,
                                 FILE *csv, FILE *svg, uint64_t *failures)
{
    if (bench_load_fill (load) != 0)
        return COMMAND_REFUSED;
    AUTO (bench_load_result_clear) bench_load_result_t result = {0};
    bench_load_run (load, &result);
    if (options->json)
        bench_report_print_json (bench, &result);
    else
        bench_report_print (bench, &result);
    if (csv)
        bench_report_write_csv (csv, &result);
    if (svg)
        bench_report_write_svg (svg, bench, &result);
    bool any = result.latency[BENCH_LOAD_GET].count || result.latency[BENCH_LOAD_PUT].count;
    *failures = result.failures;
    return any ? COMMAND_DONE : COMMAND_REFUSED;
}

static command_exit_t s_clean (const options_t *options, unsigned count)
{
    AUTO_FREE bytes_t *keys = memory_new (count, sizeof *keys);
    for (unsigned i = 0; i < count; i++) {
        char name[32];
        int size = snprintf (name, sizeof name, "bench/%u", i);
        keys[i] = bytes_copy (name, (size_t) size);
    }
    command_exit_t result = bulk_delete_keys (options, keys, count, &(size_t){0});
    for (unsigned i = 0; i < count; i++)
        bytes_clear (&keys[i]);
    return result;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    const bench_t bench = {.clients = options_number (options, "--clients"),
                           .depth = options_number (options, "--depth"),
                           .seconds = options_number (options, "--seconds"),
                           .value_bytes = options_number (options, "--size"),
                           .read_percent = options_number (options, "--reads"),
                           .keys = options_number (options, "--keys"),
                           .rate = options_number (options, "--rate"),
                           .zipfian = options_given (options, "--zipfian")};
    if (bench.keys < bench.clients * bench.depth) {
        command_say ("--keys must be at least %u, which is --clients times --depth",
                     bench.clients * bench.depth);
        return COMMAND_USAGE;
    }
    command_exit_t result = command_ask (NULL, client, "ping", NULL);
    if (result != COMMAND_DONE)
        return result;
    AUTO (atomic_file_discard) atomic_file_t csv = {0}, svg = {0};
    if (s_open (options_text (options, "--csv"), &csv) != 0 ||
        s_open (options_text (options, "--svg"), &svg) != 0)
        return COMMAND_REFUSED;
    bench_load_t *load = bench_load_new (options, &bench);
    if (!load)
        return COMMAND_REFUSED;
    uint64_t failures = 0;
    result = s_measure (options, &bench, load, csv.file, svg.file, &failures);
    bench_load_destroy (&load);
    if (options_given (options, "--clean") && s_clean (options, bench.keys) != COMMAND_DONE)
        return COMMAND_REFUSED;
    if (result != COMMAND_DONE)
        return result;
    return s_keep (&csv) != 0 || s_keep (&svg) != 0 || failures > 0 ? COMMAND_REFUSED
                                                                    : COMMAND_DONE;
}

static const option_t s_options[] = {
    {"--clients", "N", "number of connections", "4", .min = 1, .max = 500},
    {"--depth", "N", "requests in flight per connection", "16", .min = 1, .max = 250},
    {"--seconds", "N", "duration of the run", "10", .min = 1, .max = 86400},
    {"--size", "BYTES", "size of each value", "1000", .max = LIMIT_VALUE_BYTES},
    {"--reads", "PERCENT", "share of requests that are gets", "90", .max = 100},
    {"--keys", "N", "number of keys", "10000", .min = 1, .max = 10000000},
    {"--rate", "N",
     "send N requests per second; the time that a request waits to be sent counts as latency "
     "(default: as fast as replies arrive)",
     .min = 1, .max = 1000000},
    {"--zipfian", .help = "send most requests to a few keys"},
    {"--clean", .help = "delete the keys afterwards"},
    {"--csv", "FILE", .help = "write the results of each second to FILE", .once = true},
    {"--svg", "FILE", .help = "write a chart to FILE", .once = true},
    {0},
};

const command_t command_bench = {
    .name = "bench",
    .summary = "Measure throughput and latency",
    .help = "The benchmark writes the keys bench/0, bench/1 and so on, then sends gets and puts "
            "for them. Latencies are in milliseconds, or in microseconds with --json. Ctrl-C ends "
            "the run early. Exits with 3 if any request failed.",
    .example = "  cartwheel bench --seconds 30 --reads 50 --rate 2000 --svg load.svg\n",
    .options = s_options,
    .json = true,
    .run = s_run,
};
