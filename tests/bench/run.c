/*  run.c - see run.h. */
#include "run.h"

#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

constexpr double WARM_SECONDS = 0.2;
constexpr uint64_t PAGE_BYTES = 4096;

void run_name (const load_t *load, char name[RUN_NAME_BYTES])
{
    static const char *const ASKS[] = {[ASK_GET] = "get",       [ASK_PUT] = "put",
                                       [ASK_MIX] = "mix",       [ASK_SWAP] = "swap",
                                       [ASK_EXPIRE] = "expire", [ASK_SESSION] = "sessions",
                                       [ASK_CART] = "carts",    [ASK_LIMIT] = "limits",
                                       [ASK_LOCK] = "locks",    [ASK_SHOP] = "shop"};
    char size[24] = "", clients[24];
    if (load->bytes % 1024 == 0)
        snprintf (size, sizeof size, " %u KiB", load->bytes / 1024);
    else if (load->bytes % 1000 == 0)
        snprintf (size, sizeof size, " %u KB", load->bytes / 1000);
    if (load->depth > 1)
        snprintf (clients, sizeof clients, "%u x %u", load->clients, load->depth);
    else
        snprintf (clients, sizeof clients, "%u client%s", load->clients,
                  load->clients > 1 ? "s" : "");
    snprintf (name, RUN_NAME_BYTES, "%s: %s%s, %s", load->place, ASKS[load->ask], size, clients);
}

/* ---- before ---- */

static site_t *s_site (run_t *self, const place_t *place, bool before)
{
    const char *program = before ? self->options->before : self->options->program;
    for (size_t i = 0; i < self->sites_count; i++)
        if (self->sites[i].place == place && self->sites[i].program == program)
            return &self->sites[i];
    site_t *site = &self->sites[self->sites_count++];
    fprintf (stderr, "starting %s%s\n", place->about, before ? ", before" : "");
    site_open (site, place, program);
    return site;
}

static bool s_matches (const char *expression, const char *name)
{
    regex_t only;
    if (regcomp (&only, expression, REG_EXTENDED | REG_NOSUB) != 0) {
        fprintf (stderr, "bench: \"%s\" is no regular expression\n", expression);
        exit (2);
    }
    bool matches = regexec (&only, name, 0, NULL, 0) == 0;
    regfree (&only);
    return matches;
}

bool run_wants (const run_options_t *options, const load_t *load)
{
    char name[RUN_NAME_BYTES];
    run_name (load, name);
    const char *missing = places_missing (places_find (load->place));
    if (options->only != NULL && !s_matches (options->only, name))
        return false;
    if (missing != NULL)
        fprintf (stderr, "without %s: %s\n", name, missing);
    return missing == NULL;
}

static void s_choose (run_t *self, const load_t *loads, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        row_t *row = &self->rows[self->count];
        run_name (&loads[i], row->name);
        row->load = &loads[i];
        if (!run_wants (self->options, &loads[i]))
            continue;
        self->count++;
        if (self->options->before == NULL || places_find (loads[i].place)->kind != PLACE_NODES)
            continue;
        self->rows[self->count++] = (row_t){.load = &loads[i], .before = true};
        char name[sizeof row->name];
        run_name (&loads[i], name);
        snprintf (row[1].name, sizeof row->name, "%s, before", name);
    }
}

/* ---- one load ---- */

static void s_note (row_t *row, size_t round, const outcome_t *outcome)
{
    double operations = (double) outcome->operations;
    row->figures[FIGURE_P50][round] = (double) histogram_percentile (&outcome->latency, 50) / 1e3;
    row->figures[FIGURE_P99][round] = (double) histogram_percentile (&outcome->latency, 99) / 1e3;
    row->figures[FIGURE_P999][round] =
        (double) histogram_percentile (&outcome->latency, 99.9) / 1e3;
    row->figures[FIGURE_MEAN][round] = (double) histogram_mean (&outcome->latency) / 1e3;
    row->figures[FIGURE_RATE][round] = operations / outcome->seconds;
    row->figures[FIGURE_CPU][round] = (double) usage_cpu_ns (&outcome->usage) / 1e3 / operations;
    row->figures[FIGURE_SWITCHES][round] = (double) usage_switches (&outcome->usage) / operations;
    row->figures[FIGURE_PAGES][round] =
        (double) outcome->usage.read_bytes / PAGE_BYTES / operations;
    row->figures[FIGURE_WRITTEN][round] = (double) outcome->usage.written_bytes / operations;
    row->operations += outcome->operations;
    usage_add (&row->usage, &outcome->usage);
}

/*  `round` is SIZE_MAX to warm up. */
static void s_run_row (run_t *self, row_t *row, size_t round)
{
    const load_t *load = row->load;
    const run_options_t *options = self->options;
    site_t *site = row->site;
    bool warm = round == SIZE_MAX;
    double seconds = warm && options->seconds > WARM_SECONDS ? WARM_SECONDS : options->seconds;
    outcome_t *outcome = memory_new (1, sizeof *outcome);
    stock_t none = {.bytes = load->bytes}; /* Shoppers make their own keys. */
    drive_t way = {.stock = load->ask >= ASK_SESSION
                                ? &none
                                : site_stock (site, load->bytes, load->ask == ASK_SWAP,
                                              options->keys, options->operations),
                   .ask = load->ask,
                   .clients = load->clients,
                   .depth = load->depth,
                   .seconds = seconds,
                   .operations = options->operations,
                   .calls = warm};
    bool one = load->clients == 1;
    if (one)
        usage_gather (site->servers.pids, site->servers.count, true);
    site_drive (site, &way, outcome);
    if (one)
        usage_gather (site->servers.pids, site->servers.count, false);
    if (warm) {
        double calls =
            outcome->calls < 0 ? -1 : (double) outcome->calls / (double) outcome->operations;
        row->calls = row->calls == 0 || calls < row->calls ? calls : row->calls;
    } else
        s_note (row, round, outcome);
    if (outcome->failed > 0)
        memcpy (row->why, outcome->why, sizeof row->why);
    row->failed += outcome->failed;
    free (outcome);
}

/* ---- all ---- */

void run_loads (run_t *self, const run_options_t *options, const load_t *loads, size_t count)
{
    *self = (run_t){.options = options,
                    .rows = memory_new (2 * count + 1, sizeof *self->rows),
                    .sites = memory_new (2 * count, sizeof *self->sites)};
    s_choose (self, loads, count);
    for (size_t i = 0; i < self->count; i++)
        self->rows[i].site =
            s_site (self, places_find (self->rows[i].load->place), self->rows[i].before);
    fprintf (stderr, "%zu loads, %zu rounds:", self->count, options->rounds);
    /* Twice, because a node's start-up work can only add system calls. */
    for (size_t i = 0; i < 2 * self->count; i++)
        s_run_row (self, &self->rows[i % self->count], SIZE_MAX);
    for (size_t round = 0; round < options->rounds; round++) {
        fprintf (stderr, " %zu", round + 1);
        for (size_t i = 0; i < self->count; i++) /* each round begins with another one */
            s_run_row (self, &self->rows[(round + i) % self->count], round);
    }
    fprintf (stderr, "\n");
    for (size_t i = 0; i < self->sites_count; i++)
        site_close (&self->sites[i]);
    for (size_t i = 0; i < self->count; i++)
        if (self->rows[i].failed > 0)
            fprintf (stderr, "bench: %s: %llu operations failed, one with: %s\n",
                     self->rows[i].name, (unsigned long long) self->rows[i].failed,
                     self->rows[i].why);
}

void run_clear (run_t *self)
{
    free (self->rows);
    free (self->sites);
}

double run_median (const run_t *self, const row_t *row, figure_t figure)
{
    return medians_of (row->figures[figure], self->options->rounds);
}

const row_t *run_before (const run_t *self, const row_t *row)
{
    const row_t *next = row + 1;
    return next < self->rows + self->count && next->before ? next : NULL;
}

const row_t *run_find (const run_t *self, const load_t *load)
{
    char name[RUN_NAME_BYTES];
    run_name (load, name);
    for (size_t i = 0; i < self->count; i++)
        if (strcmp (self->rows[i].name, name) == 0)
            return &self->rows[i];
    return NULL;
}
