/*  budgets.c - see budgets.h. B1 is the echo's p50 with one client and everything on one processor.
 *  S64 is the echo's CPU time for an operation with 64 clients.
 *
 *  Compared loads run interleaved. The rows are split over three runs, so that only the nodes of
 *  one comparison are running.
 */
#include "budgets.h"

#include <math.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "probes.h"
#include "report.h"

typedef enum { RUN_ECHO, RUN_PEERS, RUN_SIZES, RUNS, PROBE } part_t;

typedef struct {
    part_t part;
    const char *figure;
    const char *unit;
    double budget;
    double aim;
    bool min; /* it has to be as much at least, not at most */
    figure_t what;
    load_t load;
    load_t base; /* divisor of the ratio (median of the rounds); if none: `load`'s system calls */
    probe_fn *probe;
} budget_t;

/* clang-format off */
#define LOAD(...) {__VA_ARGS__, 100}
#define B1 LOAD ("echo", ASK_PUT, 1, 1)
#define S64 LOAD ("echo", ASK_PUT, 64, 1)
#define RATIO(the_part, the_what, the_load, the_base, ...) \
    {.part = the_part, .what = the_what, .load = the_load, .base = the_base, __VA_ARGS__}
#define SAID(the_figure, the_unit, the_budget, the_aim) \
    .figure = the_figure, .unit = the_unit, .budget = the_budget, .aim = the_aim

static const budget_t BUDGETS[] = {
    RATIO (RUN_ECHO, FIGURE_P50, LOAD ("one", ASK_GET, 1, 1), B1,
           SAID ("one node, get p50, 1 client", "B1", 1.7, 1.4)),
    RATIO (RUN_ECHO, FIGURE_P50, LOAD ("one", ASK_PUT, 1, 1), B1,
           SAID ("one node, put `periodic` p50, 1 client", "B1", 1.9, 1.5)),
    RATIO (RUN_ECHO, FIGURE_CPU, LOAD ("one", ASK_MIX, 64, 1), S64,
           SAID ("one node, mix, 64 clients, CPU", "S64", 1.35, 1.15)),
    RATIO (RUN_ECHO, FIGURE_CPU, LOAD ("one", ASK_MIX, 4, 32), S64,
           SAID ("one node, mix, 4 x 32, CPU", "S64", 0.4, 0.25)),
    RATIO (RUN_ECHO, FIGURE_P50, LOAD ("three", ASK_GET, 1, 1), B1,
           SAID ("three nodes, get r=2 p50, 1 client", "B1", 3.5, 2.8)),
    RATIO (RUN_ECHO, FIGURE_P50, LOAD ("three", ASK_PUT, 1, 1), B1,
           SAID ("three nodes, put `periodic` w=2 p50, 1 client", "B1", 6, 4.8)),
    RATIO (RUN_ECHO, FIGURE_CPU, LOAD ("three", ASK_PUT, 64, 1), S64,
           SAID ("three nodes, put, 64 clients, CPU of all nodes", "S64", 3.6, 3.0)),
    RATIO (RUN_ECHO, FIGURE_CPU, LOAD ("three", ASK_MIX, 3, 32), S64,
           SAID ("three nodes, mix, 3 x 32, CPU of all nodes", "S64", 1.4, 1.0)),
    {RUN_ECHO, SAID ("three nodes, put, 1 client, system calls", "a put", 170, 170),
     .load = LOAD ("three", ASK_PUT, 1, 1)},
    {RUN_ECHO, SAID ("three nodes, put, 64 clients, system calls", "a put", 26, 26),
     .load = LOAD ("three", ASK_PUT, 64, 1)},
    RATIO (RUN_PEERS, FIGURE_RATE, LOAD ("three batch", ASK_PUT, 64, 1), LOAD ("etcd", ASK_PUT, 64, 1),
           SAID ("three nodes, put `batch`, 64 clients, puts/s", "etcd's", 3, 5), .min = true),
    RATIO (RUN_PEERS, FIGURE_P999, LOAD ("three batch", ASK_PUT, 64, 1), LOAD ("etcd", ASK_PUT, 64, 1),
           SAID ("three nodes, put `batch`, 64 clients, p99.9", "etcd's", 0.4, 0.15)),
    RATIO (RUN_PEERS, FIGURE_RATE, LOAD ("one batch", ASK_PUT, 64, 1), LOAD ("one", ASK_PUT, 64, 1),
           SAID ("one node, put `batch`, 64 clients, puts/s", "`periodic`'s", 0.6, 0.75), .min = true),
    RATIO (RUN_PEERS, FIGURE_CPU, LOAD ("three", ASK_PUT, 64, 1), LOAD ("redis memory", ASK_PUT, 64, 1),
           SAID ("three nodes, put, 64 clients, CPU", "Redis', two replicas, WAIT 1, no disk", 2.0, 1.5)),
    RATIO (RUN_SIZES, FIGURE_CPU, LOAD ("one large", ASK_GET, 64, 1), LOAD ("one", ASK_GET, 64, 1),
           SAID ("one node with many keys, get, 64 clients, CPU", "that with 10,000", 1.5, 1.3)),
    RATIO (RUN_SIZES, FIGURE_CPU, LOAD ("one large", ASK_PUT, 64, 1), LOAD ("one", ASK_PUT, 64, 1),
           SAID ("one node with many keys, put, 64 clients, CPU", "that with 10,000", 1.5, 1.3)),
    RATIO (RUN_SIZES, FIGURE_CPU, LOAD ("nine", ASK_MIX, 64, 1), LOAD ("three", ASK_MIX, 64, 1),
           SAID ("nine nodes, n=3, mix, 64 clients, CPU", "that of three", 1.2, 1.1)),
    RATIO (RUN_SIZES, FIGURE_CPU, LOAD ("nine", ASK_MIX, 1, 1), LOAD ("three", ASK_MIX, 1, 1),
           SAID ("nine nodes, n=3, mix, 1 client, CPU", "that of three", 1.2, 1.1)),
    {PROBE, SAID ("copies of a put's 64 KiB at the coordinator", "by our code", 2, 1), .probe = probe_coordinator},
    {PROBE, SAID ("copies of a put's 64 KiB at a replica", "by our code", 2, 1), .probe = probe_replica},
    RATIO (RUN_ECHO, FIGURE_CPU, LOAD ("one curve", ASK_MIX, 64, 1), LOAD ("one", ASK_MIX, 64, 1),
           SAID ("one node, CURVE, mix, 64 clients, CPU", "that without", 1.25, 1.15)),
    {PROBE, SAID ("idle node", "% of a processor", 0.5, 0.1), .probe = probe_idle},
    {PROBE, SAID ("memory of an empty node", "MB", 40, 20), .probe = probe_memory},
    {PROBE, SAID ("growth of memory over many operations", "MB", 1, 1), .probe = probe_growth},
    {PROBE, SAID ("from `kill -9` until it is ready again", "s", 1, 0.5), .probe = probe_recovery},
};
/* clang-format on */
enum { COUNT = sizeof BUDGETS / sizeof *BUDGETS };

typedef struct {
    bool wanted;
    double measured; /* NAN: it was not */
    char note[PROBE_NOTE_BYTES];
} finding_t;

static void s_add (load_t *loads, size_t *count, const load_t *load)
{
    char name[RUN_NAME_BYTES], other[RUN_NAME_BYTES];
    run_name (load, name);
    for (size_t i = 0; i < *count; i++) {
        run_name (&loads[i], other);
        if (strcmp (name, other) == 0)
            return;
    }
    loads[(*count)++] = *load;
}

static void s_find (const run_t *run, const budget_t *budget, finding_t *finding)
{
    const row_t *row = run_find (run, &budget->load);
    if (budget->base.place == NULL) {
        finding->measured = row->calls < 0 ? NAN : row->calls;
        snprintf (finding->note, sizeof finding->note, "%s",
                  row->calls < 0 ? "the kernel lets only root count" : "");
        return;
    }
    const row_t *base = run_find (run, &budget->base);
    if (row == NULL || base == NULL) {
        snprintf (finding->note, sizeof finding->note, "needs `bash tools/install peers`");
        return;
    }
    figure_t what = budget->what;
    finding->measured =
        medians_ratio (row->figures[what], base->figures[what], run->options->rounds);
    double own = run_median (run, row, what), other = run_median (run, base, what);
    snprintf (finding->note, sizeof finding->note, "%.*f to %.*f%s", own < 100, own, other < 100,
              other, what == FIGURE_RATE ? " /s" : " us");
    if (row->failed + base->failed > 0) {
        finding->measured = NAN;
        snprintf (finding->note, sizeof finding->note, "requests failed");
    }
}

static void s_run_part (const run_options_t *options, part_t part, finding_t *findings)
{
    load_t loads[2 * COUNT];
    size_t count = 0;
    run_t run;
    for (size_t i = 0; i < COUNT; i++)
        if (BUDGETS[i].part == part && findings[i].wanted) {
            if (BUDGETS[i].base.place != NULL)
                s_add (loads, &count, &BUDGETS[i].base);
            s_add (loads, &count, &BUDGETS[i].load);
        }
    if (count == 0)
        return;
    run_loads (&run, options, loads, count);
    for (size_t i = 0; i < COUNT; i++)
        if (BUDGETS[i].part == part && findings[i].wanted)
            s_find (&run, &BUDGETS[i], &findings[i]);
    run_clear (&run);
}

static const char *s_verdict (const budget_t *budget, double measured)
{
    double sign = budget->min ? -1 : 1;
    if (isnan (measured))
        return "not measured";
    if (sign * measured <= sign * budget->aim)
        return "aim";
    return sign * measured <= sign * budget->budget ? "met" : "**not met**";
}

static void s_print (const run_options_t *options, const finding_t *findings)
{
    report_machine (stdout);
    printf (" at the end; %zu rounds of %g s a load; many keys are %u, many operations %llu:\n\n",
            options->rounds, options->seconds, options->keys, (unsigned long long) options->many);
    printf ("| figure | of | budget | aim | measured | | |\n");
    printf ("| --- | --- | ---: | ---: | ---: | --- | --- |\n");
    for (size_t i = 0; i < COUNT; i++) {
        const budget_t *budget = &BUDGETS[i];
        if (!findings[i].wanted)
            continue;
        printf ("| %s | %s | %s%g | %g | ", budget->figure, budget->unit,
                budget->min ? "at least " : "", budget->budget, budget->aim);
        if (!isnan (findings[i].measured))
            printf ("%.2f", findings[i].measured);
        printf (" | %s | %s |\n", s_verdict (budget, findings[i].measured), findings[i].note);
    }
}

void budgets_print (const run_options_t *options)
{
    finding_t *findings = memory_new (COUNT, sizeof *findings);
    run_options_t every = *options;
    regex_t only;
    every.only = NULL; /* it is about budgets, not about loads */
    every.before = NULL;
    if (regcomp (&only, options->only ? options->only : "", REG_EXTENDED | REG_NOSUB) != 0) {
        fprintf (stderr, "bench: \"%s\" is no regular expression\n", options->only);
        exit (2);
    }
    for (size_t i = 0; i < COUNT; i++) {
        findings[i].measured = NAN;
        findings[i].wanted = regexec (&only, BUDGETS[i].figure, 0, NULL, 0) == 0;
    }
    regfree (&only);
    for (part_t part = 0; part < RUNS; part++)
        s_run_part (&every, part, findings);
    for (size_t i = 0; i < COUNT; i++)
        if (BUDGETS[i].part == PROBE && findings[i].wanted) {
            fprintf (stderr, "%s\n", BUDGETS[i].figure);
            findings[i].measured = BUDGETS[i].probe (&every, findings[i].note);
        }
    s_print (options, findings);
    free (findings);
}
