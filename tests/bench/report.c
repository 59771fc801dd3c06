/*  report.c - see report.h. */
#include "report.h"

#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <time.h>
#include <unistd.h>

/*  The row of the echo with as many clients; or NULL. */
static const row_t *s_echo (const run_t *run, const row_t *row)
{
    for (size_t i = 0; i < run->count; i++) {
        const row_t *echo = &run->rows[i];
        if (echo->site->place->kind == PLACE_ECHO && echo->load->clients == row->load->clients &&
            echo->load->depth == row->load->depth)
            return echo;
    }
    return NULL;
}

void report_machine (FILE *file)
{
    char line[256], model[256] = "unknown processor", date[16];
    double load[1] = {0};
    time_t now = time (NULL);
    struct tm parts;
    struct utsname system;
    FILE *processors = fopen ("/proc/cpuinfo", "r");
    while (processors != NULL && fgets (line, sizeof line, processors) != NULL)
        if (strncmp (line, "model name", 10) == 0)
            snprintf (model, sizeof model, "%s", strchr (line, ':') + 2);
    if (processors != NULL)
        fclose (processors);
    model[strcspn (model, "\n")] = 0;
    strftime (date, sizeof date, "%Y-%m-%d", gmtime_r (&now, &parts));
    uname (&system);
    if (getloadavg (load, 1) != 1)
        load[0] = 0;
    fprintf (file, "%s, version " PACKAGE_VERSION ", %ld x %s, Linux %s, load average %.1f", date,
             sysconf (_SC_NPROCESSORS_ONLN), model, system.release, load[0]);
}

/* ---- the table ---- */

/*  Of p50 and CPU time to those of another row, if there is one. */
static void s_print_ratio (const run_t *run, const row_t *row, const row_t *base)
{
    size_t rounds = run->options->rounds;
    if (base == NULL)
        printf ("%18s", "");
    else
        printf (" %8.2f %8.2f",
                medians_ratio (row->figures[FIGURE_P50], base->figures[FIGURE_P50], rounds),
                medians_ratio (row->figures[FIGURE_CPU], base->figures[FIGURE_CPU], rounds));
}

static void s_print_row (const run_t *run, const row_t *row)
{
    const row_t *echo = s_echo (run, row);
    printf ("%-42s %9.1f %9.1f %9.1f %9.0f %8.1f %8.1f %6.1f %8.0f", row->name,
            run_median (run, row, FIGURE_P50), run_median (run, row, FIGURE_P99),
            run_median (run, row, FIGURE_P999), run_median (run, row, FIGURE_RATE),
            run_median (run, row, FIGURE_CPU), run_median (run, row, FIGURE_SWITCHES),
            run_median (run, row, FIGURE_PAGES), run_median (run, row, FIGURE_WRITTEN));
    if (row->calls >= 0)
        printf (" %8.1f", row->calls);
    else
        printf (" %8s", "-");
    s_print_ratio (run, row, echo);
    if (run->options->before != NULL)
        s_print_ratio (run, row, run_before (run, row));
    printf ("\n");
}

static void s_print_threads (const row_t *row)
{
    printf ("%-42s", row->name);
    for (size_t i = 0; i < row->usage.count; i++) {
        const usage_thread_t *thread = &row->usage.threads[i];
        double us = (double) thread->cpu_ns / 1e3 / (double) row->operations;
        if (us >= 0.5)
            printf ("  %s %.1f", thread->name, us);
    }
    printf ("\n");
}

void report_print (const run_t *run)
{
    report_machine (stdout);
    printf (
        " at the end.\nMedians of %zu interleaved rounds of %g s. A single client and its servers "
        "share one processor.\n\n",
        run->options->rounds, run->options->seconds);
    printf ("%-42s %9s %9s %9s %9s %8s %8s %6s %8s %8s %8s %8s", "load", "p50 us", "p99 us",
            "p99.9 us", "ops/s", "CPU us", "switches", "pages", "written", "calls", "p50/echo",
            "CPU/echo");
    printf ("%s\n", run->options->before != NULL ? "  /before  /before" : "");
    for (size_t i = 0; i < run->count; i++)
        s_print_row (run, &run->rows[i]);
    printf ("\nCPU time an operation by thread, us\n");
    for (size_t i = 0; i < run->count; i++)
        s_print_threads (&run->rows[i]);
}

void report_promises (const run_t *run)
{
    printf ("\nWhat an answer promises\n");
    for (size_t i = 0; i < run->sites_count; i++) {
        const place_t *place = run->sites[i].place;
        if (place->promise != NULL)
            printf ("%s: %s.\n", place->about, place->promise);
    }
}

/* ---- JSON ---- */

static json_t *s_row (const run_t *run, const row_t *row)
{
    static const char *const NAMES[FIGURES] = {"p50_us", "p99_us",  "p999_us",
                                               "ops_s",  "cpu_us",  "switches",
                                               "pages",  "mean_us", "written_bytes"};
    json_t *json = json_object (), *rounds = json_object (), *threads = json_object ();
    json_object_set_new (json, "name", json_string (row->name));
    json_object_set_new (json, "place", json_string (row->site->place->about));
    json_object_set_new (json, "clients", json_integer (row->load->clients));
    json_object_set_new (json, "depth", json_integer (row->load->depth));
    json_object_set_new (json, "value_bytes", json_integer (row->load->bytes));
    json_object_set_new (json, "operations", json_integer ((json_int_t) row->operations));
    json_object_set_new (json, "failed", json_integer ((json_int_t) row->failed));
    for (size_t i = 0; i < FIGURES; i++) {
        json_t *each = json_array ();
        for (size_t j = 0; j < run->options->rounds; j++)
            json_array_append_new (each, json_real (row->figures[i][j]));
        json_object_set_new (json, NAMES[i], json_real (run_median (run, row, (figure_t) i)));
        json_object_set_new (rounds, NAMES[i], each);
    }
    json_object_set_new (json, "calls", row->calls < 0 ? json_null () : json_real (row->calls));
    for (size_t i = 0; i < row->usage.count; i++) {
        const usage_thread_t *thread = &row->usage.threads[i];
        json_object_set_new (threads, thread->name,
                             json_real ((double) thread->cpu_ns / 1e3 / (double) row->operations));
    }
    json_object_set_new (json, "cpu_us_by_thread", threads);
    json_object_set_new (json, "rounds", rounds);
    return json;
}

void report_write_json (const run_t *run, const char *path)
{
    json_t *json = json_object (), *rows = json_array ();
    char machine[512] = "";
    FILE *text = fmemopen (machine, sizeof machine - 1, "w");
    report_machine (text);
    fclose (text);
    json_object_set_new (json, "machine", json_string (machine));
    json_object_set_new (json, "version", json_string (PACKAGE_VERSION));
    json_object_set_new (json, "time", json_integer ((json_int_t) time (NULL)));
    json_object_set_new (json, "seconds", json_real (run->options->seconds));
    for (size_t i = 0; i < run->count; i++)
        json_array_append_new (rows, s_row (run, &run->rows[i]));
    json_object_set_new (json, "loads", rows);
    int rc = json_dump_file (json, path, JSON_INDENT (2) | JSON_REAL_PRECISION (6));
    json_decref (json);
    if (rc != 0) {
        fprintf (stderr, "bench: %s cannot be written: %s\n", path, strerror (errno));
        exit (1);
    }
}
