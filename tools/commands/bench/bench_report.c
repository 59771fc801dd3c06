/*  bench_report.c - see bench_report.h. */
#include "bench_report.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "chart.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define PERCENTILES 5u
#define CURVE_POINTS 200u /* of the latency by percentile */

static const char *const s_kinds[] = {"get", "put"};
static const double s_percentiles[PERCENTILES] = {50, 90, 99, 99.9, 99.99};

/*  Describes the benchmark's parameters. The caller frees the string. */
static char *s_describe (const bench_t *bench, const bench_load_result_t *result)
{
    AUTO_FREE char *pace = bench->rate ? print_format ("at %u requests/s", bench->rate)
                                       : memory_string ("at full speed");
    return print_format ("%.0f s, %u client%s with %u open request%s each, %s; %u %% reads, %u %s "
                         "keys, values of %u bytes",
                         result->seconds, bench->clients, bench->clients == 1 ? "" : "s",
                         bench->depth, bench->depth == 1 ? "" : "s", pace, bench->read_percent,
                         bench->keys, bench->zipfian ? "unevenly used" : "evenly used",
                         bench->value_bytes);
}

/* ---- table ---- */

static char *s_ms (uint64_t us)
{
    return print_format ("%.2f", (double) us / 1e3);
}

static void s_print_failures (const bench_load_result_t *result)
{
    if (!result->failures)
        return;
    printf ("\n%" PRIu64 " failed:", result->failures);
    for (status_t status = STATUS_OK; status < STATUS_COUNT; status++)
        if (result->failed[status])
            printf (" %s %" PRIu64, status_name (status), result->failed[status]);
    fputs ("; the last one: ", stdout);
    print_escaped (stdout, bytes_text (result->why), false);
    putchar ('\n');
}

void bench_report_print (const bench_t *bench, const bench_load_result_t *result)
{
    static const char *const titles[] = {"LATENCY IN MS", ">REQUESTS/S", ">MEAN",   ">P50", ">P90",
                                         ">P99",          ">P99.9",      ">P99.99", ">MAX", NULL};
    table_t table;
    table_begin (&table, titles);
    for (int kind = 0; kind < BENCH_LOAD_KINDS; kind++) {
        const histogram_t *latency = &result->latency[kind];
        if (!latency->count)
            continue;
        table_add (&table, memory_string (s_kinds[kind]));
        table_add (&table, print_format ("%.0f", (double) latency->count / result->seconds));
        table_add (&table, s_ms (histogram_mean (latency)));
        for (size_t i = 0; i < PERCENTILES; i++)
            table_add (&table, s_ms (histogram_percentile (latency, s_percentiles[i])));
        table_add (&table, s_ms (histogram_max (latency)));
    }
    AUTO_FREE char *text = s_describe (bench, result);
    printf ("%s\n\n", text);
    table_print (&table, stdout);
    table_end (&table);
    s_print_failures (result);
    if (result->unsent)
        printf ("\n%" PRIu64 " requests were never sent: the cluster cannot keep up with --rate "
                "%u, so latencies grow the longer the run is\n",
                result->unsent, bench->rate);
    printf ("\nthis program itself took %.1f us of CPU for each request\n", result->cpu_us);
}

/* ---- JSON and CSV ---- */

static json_t *s_json_latency (const histogram_t *latency, double seconds)
{
    static const char *const names[PERCENTILES] = {"p50", "p90", "p99", "p999", "p9999"};
    json_t *json = json_pack ("{s:I,s:f,s:I}", "count", (json_int_t) latency->count, "rate",
                              (double) latency->count / seconds, "mean",
                              (json_int_t) histogram_mean (latency));
    for (size_t i = 0; i < PERCENTILES; i++) {
        uint64_t us = histogram_percentile (latency, s_percentiles[i]);
        json_object_set_new (json, names[i], json_integer ((json_int_t) us));
    }
    json_object_set_new (json, "max", json_integer ((json_int_t) histogram_max (latency)));
    return json;
}

static json_t *s_json_second (const bench_load_second_t *second)
{
    json_t *json =
        json_pack ("{s:f,s:I}", "seconds", second->seconds, "failed", (json_int_t) second->failed);
    for (int kind = 0; kind < BENCH_LOAD_KINDS; kind++)
        json_object_set_new (
            json, s_kinds[kind],
            json_pack ("{s:I,s:I,s:I,s:I}", "count", (json_int_t) second->count[kind], "p50",
                       (json_int_t) second->p50_us[kind], "p99", (json_int_t) second->p99_us[kind],
                       "max", (json_int_t) second->max_us[kind]));
    return json;
}

void bench_report_print_json (const bench_t *bench, const bench_load_result_t *result)
{
    json_t *document = json_pack (
        "{s:i,s:i,s:i,s:i,s:i,s:i,s:s,s:f}", "clients", (int) bench->clients, "depth",
        (int) bench->depth, "size", (int) bench->value_bytes, "reads", (int) bench->read_percent,
        "keys", (int) bench->keys, "rate", (int) bench->rate, "distribution",
        bench->zipfian ? "zipfian" : "uniform", "seconds", result->seconds);
    for (int kind = 0; kind < BENCH_LOAD_KINDS; kind++)
        json_object_set_new (document, s_kinds[kind],
                             s_json_latency (&result->latency[kind], result->seconds));
    json_t *failed = json_object (), *series = json_array ();
    for (status_t status = STATUS_OK; status < STATUS_COUNT; status++)
        if (result->failed[status])
            json_object_set_new (failed, status_name (status),
                                 json_integer ((json_int_t) result->failed[status]));
    for (size_t i = 0; i < result->series_count; i++)
        json_array_append_new (series, s_json_second (&result->series[i]));
    json_object_set_new (document, "failed", failed);
    json_object_set_new (document, "unsent", json_integer ((json_int_t) result->unsent));
    json_object_set_new (document, "cpu", json_real (result->cpu_us));
    json_object_set_new (document, "series", series);
    print_json_line (document, stdout, 2);
}

void bench_report_write_csv (FILE *file, const bench_load_result_t *result)
{
    fputs ("second,get_rate,get_p50_us,get_p99_us,get_max_us,put_rate,put_p50_us,put_p99_us,"
           "put_max_us,failed\n",
           file);
    for (size_t i = 0; i < result->series_count; i++) {
        const bench_load_second_t *second = &result->series[i];
        fprintf (file, "%zu", i + 1);
        for (int kind = 0; kind < BENCH_LOAD_KINDS; kind++)
            fprintf (file, ",%.0f,%" PRIu64 ",%" PRIu64 ",%" PRIu64,
                     (double) second->count[kind] / second->seconds, second->p50_us[kind],
                     second->p99_us[kind], second->max_us[kind]);
        fprintf (file, ",%" PRIu64 "\n", second->failed);
    }
}

/* ---- SVG ---- */

static const char *const s_colours[] = {"#0969da", "#bc4c00"};

typedef enum { PART_RATE, PART_P50, PART_P99 } part_t;

static double s_part (const bench_load_second_t *second, int kind, part_t part)
{
    switch (part) {
    case PART_RATE: return (double) second->count[kind] / second->seconds;
    case PART_P50: return (double) second->p50_us[kind] / 1e3;
    case PART_P99: return (double) second->p99_us[kind] / 1e3;
    }
    return 0;
}

/*  Computes latency by percentile, on a scale with equal distances for 90, 99, 99.9 and so on. */
static void s_curve (const histogram_t *latency, double *x, double *y)
{
    for (size_t i = 0; i < CURVE_POINTS; i++) {
        x[i] = 4.0 * (double) i / (CURVE_POINTS - 1);
        y[i] = (double) histogram_percentile (latency, 100 - 100 * pow (10, -x[i])) / 1e3;
    }
}

void bench_report_write_svg (FILE *file, const bench_t *bench, const bench_load_result_t *result)
{
    static const char *const nines[] = {"0 %", "90 %", "99 %", "99.9 %", "99.99 %", NULL};
    static const char *const names[][3] = {{"get", "get, p50", "get, p99"},
                                           {"put", "put, p50", "put, p99"}};
    size_t count = result->series_count;
    AUTO_FREE double *numbers = memory_new (7 * count + 4 * CURVE_POINTS, sizeof *numbers);
    double *seconds = numbers, *curves = numbers + 7 * count;
    for (size_t i = 0; i < count; i++)
        seconds[i] = (double) i + 1;
    line_series_t rates[BENCH_LOAD_KINDS], times[2 * BENCH_LOAD_KINDS], shares[BENCH_LOAD_KINDS];
    for (int kind = 0; kind < BENCH_LOAD_KINDS; kind++) {
        const histogram_t *latency = &result->latency[kind];
        line_series_t lines[3];
        for (part_t part = PART_RATE; part <= PART_P99; part++) {
            double *y = numbers + (1 + 3 * (size_t) kind + part) * count;
            for (size_t i = 0; i < count; i++)
                y[i] = s_part (&result->series[i], kind, part);
            lines[part] = (line_series_t){.name = names[kind][part],
                                          .colour = s_colours[kind],
                                          .dashed = part == PART_P50,
                                          .x = seconds,
                                          .y = y,
                                          .count = latency->count ? count : 0};
        }
        rates[kind] = lines[PART_RATE];
        times[2 * kind] = lines[PART_P50];
        times[2 * kind + 1] = lines[PART_P99];
        double *x = curves + 2 * (size_t) kind * CURVE_POINTS;
        s_curve (latency, x, x + CURVE_POINTS);
        shares[kind] = lines[PART_RATE];
        shares[kind].x = x;
        shares[kind].y = x + CURVE_POINTS;
        shares[kind].count = latency->count ? CURVE_POINTS : 0;
    }
    const panel_t panels[] = {
        {"Requests a second", "seconds", NULL, false, rates, BENCH_LOAD_KINDS},
        {"Latency in ms", "seconds", NULL, true, times, 2 * BENCH_LOAD_KINDS},
        {"Latency in ms, by percentile", "of all requests", nines, true, shares, BENCH_LOAD_KINDS}};
    AUTO_FREE char *text = s_describe (bench, result);
    chart_write (file, "cartwheel bench", text, panels, sizeof panels / sizeof panels[0]);
}
