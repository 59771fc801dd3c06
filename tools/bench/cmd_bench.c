/*  cmd_bench.c - `cartwheel bench`: fills its keys, runs a load, and reports the result. */
#include <stdio.h>
#include <stdlib.h>

#include "tools/cli/command.h"
#include "tools/keys/bulk_delete.h"
#include "bench_load.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "bench_report.h"
#include "tools/common/atomic_file.h"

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
static command_exit_t s_measure (const options_t *options, bench_load_t *load, FILE *csv, FILE *svg,
                                 uint64_t *failures)
{
    const bench_t *bench = &options->bench;
    if (bench_load_fill (load) != 0)
        return COMMAND_REFUSED;
    bench_load_result_t result;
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
    bench_load_result_clear (&result);
    return any ? COMMAND_DONE : COMMAND_REFUSED;
}

static command_exit_t s_clean (const options_t *options)
{
    unsigned count = options->bench.keys;
    bytes_t *keys = memory_new (count, sizeof *keys);
    for (unsigned i = 0; i < count; i++) {
        char name[32];
        int size = snprintf (name, sizeof name, "bench/%u", i);
        keys[i] = bytes_copy (name, (size_t) size);
    }
    command_exit_t result = bulk_delete_keys (options, keys, count);
    for (unsigned i = 0; i < count; i++)
        bytes_clear (&keys[i]);
    free (keys);
    return result;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    const bench_t *bench = &options->bench;
    if (bench->keys < bench->clients * bench->depth) {
        command_say ("--keys must be at least --clients times --depth (%u), so that no two puts of "
                     "one key are under way at a time",
                     bench->clients * bench->depth);
        return COMMAND_USAGE;
    }
    command_exit_t result = command_reach (client);
    if (result != COMMAND_DONE)
        return result;
    atomic_file_t csv = {0}, svg = {0};
    uint64_t failures = 0;
    result = COMMAND_REFUSED;
    if (s_open (bench->csv, &csv) == 0 && s_open (bench->svg, &svg) == 0) {
        bench_load_t *load = bench_load_new (options);
        bool bench_load_was = load != NULL;
        if (load)
            result = s_measure (options, load, csv.file, svg.file, &failures);
        bench_load_destroy (&load);
        if (bench_load_was && bench->clean && s_clean (options) != COMMAND_DONE)
            result = COMMAND_REFUSED;
    }
    if (result == COMMAND_DONE && (s_keep (&csv) != 0 || s_keep (&svg) != 0))
        result = COMMAND_REFUSED;
    atomic_file_discard (&csv);
    atomic_file_discard (&svg);
    return result == COMMAND_DONE && failures > 0 ? COMMAND_REFUSED : result;
}

const command_t command_bench = {
    .name = "bench",
    .synopsis = "[--clients N ...]",
    .summary = "Puts a load on the cluster and prints rates and percentiles",
    .help =
        "  --clients N      connections, dealt out to each --node in turn (4)\n"
        "  --depth N        requests that each has in flight (16)\n"
        "  --seconds S      how long it runs; Ctrl-C ends it earlier (10)\n"
        "  --size BYTES     of a value (1000)\n"
        "  --reads PERCENT  of the requests; the others are puts (90)\n"
        "  --keys N         the keys bench/0, bench/1 ..., which stay in the store (10000)\n"
        "  --rate N         so many requests a second, due by the clock: one that has to wait\n"
        "                   for its turn has taken so much longer. Else the next request follows\n"
        "                   an answer, and a slow cluster is asked less\n"
        "  --clean          deletes these keys afterwards\n"
        "  --zipfian        few keys have most of the requests, as in real life\n"
        "  --csv FILE       the figures of each second\n"
        "  --svg FILE       a plot\n"
        "\n"
        "Each key gets a value first. Latencies are in milliseconds, with --json in microseconds.\n"
        "The exit status is 3 when requests failed.\n"
        "\n"
        "Example:\n"
        "  cartwheel bench --seconds 30 --reads 50 --rate 2000 --svg load.svg\n",
    .least = 0,
    .most = 0,
    .json = true,
    .run = s_run,
};
