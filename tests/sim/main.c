/*  main.c - runs seeds, each twice, and reports the failures. README.md explains the options.
 *
 *  Exit status: 0 if no checker fails on any seed, 1 if one does, 2 for wrong usage.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "simulator/run.h"
#include "simulator/transfer_faults.h"

#define REPORT_EVERY 25

typedef struct {
    uint64_t first;
    uint64_t count;
    uint64_t seconds;  /* 0: as many as `count` says */
    uint64_t twice;    /* every so many seeds, one runs twice; 0: none */
    uint64_t schedule; /* other delays and losses for the same scenario; 0: its own */
    uint32_t ops;
    bool verbose;
    bool hashes;
    bool stop;
    const char *kept;
    const char *checker;
} options_t;

typedef struct {
    uint64_t seeds;
    uint64_t twice; /* of the seeds */
    uint64_t failed;
    score_t score;
} totals_t;

static void s_add (score_t *sum, const score_t *score)
{
    sum->operations += score->operations;
    sum->attempts += score->attempts;
    sum->messages += score->messages;
    sum->actions += score->actions;
    sum->restarts += score->restarts;
    sum->parked += score->parked;
    sum->notices += score->notices;
    sum->checked += score->checked;
    sum->compared += score->compared;
    sum->siblings += score->siblings;
    sum->us += score->us;
    sum->asides += score->asides;
    sum->apart += score->apart;
    sum->uncleans += score->uncleans;
    sum->moves += score->moves;
    sum->aborts += score->aborts;
    for (int i = 0; i < RECONFIG_COUNT; i++)
        sum->reconfigs[i] += score->reconfigs[i];
    for (int i = 0; i < STEP_COUNT; i++)
        sum->steps[i] += score->steps[i];
    sum->rebuilds += score->rebuilds;
    sum->purges += score->purges;
    sum->compactions += score->compactions;
    sum->forfeits += score->forfeits;
    sum->refused += score->refused;
    sum->hints += score->hints;
    sum->twins += score->twins;
    for (int i = 0; i < FAULT_COUNT; i++)
        sum->faults[i] += score->faults[i];
    for (int i = 0; i < STATUS_COUNT; i++)
        sum->statuses[i] += score->statuses[i];
}

static void s_report_failure (const sim_t *sim, const options_t *options)
{
    printf ("FAILED seed %" PRIu64 " checker %s: %s\n    ", sim->plan.seed, sim->checker,
            sim->what);
    scenario_print (&sim->plan);
    printf ("    replay: sim --seed %" PRIu64, sim->plan.seed);
    if (options->ops > 0)
        printf (" --ops %u", options->ops);
    if (options->schedule > 0)
        printf (" --schedule %" PRIu64, options->schedule);
    printf (" --verbose\n");
    fflush (stdout);
}

static sim_t *s_new (uint64_t seed, const options_t *options, bool verbose)
{
    sim_t *sim = sim_new (seed, options->ops, verbose);
    sim->only = options->checker;
    sim->trace.muted = !options->verbose && !options->hashes && options->twice == 0;
    if (options->schedule > 0) {
        rng_seed (&sim->rng_nodes, rng_next (&sim->rng_nodes) + options->schedule);
        rng_seed (&sim->rng_network, rng_next (&sim->rng_network) + options->schedule);
    }
    return sim;
}

/*  Runs the seed again: a run must depend on nothing but its seed. */
static void s_run_again (sim_t *first, const options_t *options, totals_t *totals)
{
    sim_t *second = s_new (first->plan.seed, options, false);
    sim_run (second);
    totals->twice++;
    bool same =
        first->trace.hash == second->trace.hash && first->trace.lines == second->trace.lines;
    if (!first->failed && !same)
        sim_fail (first, "same-trace", "two runs of this seed differ");
    sim_destroy (&second);
}

static void s_run (uint64_t seed, const options_t *options, totals_t *totals)
{
    sim_t *first = s_new (seed, options, options->verbose);
    if (options->verbose)
        scenario_print (&first->plan);
    sim_run (first);
    s_add (&totals->score, &first->score);
    if (options->twice > 0 && totals->seeds % options->twice == 0)
        s_run_again (first, options, totals);
    totals->seeds++;
    if (options->hashes)
        printf ("seed %" PRIu64 " trace %016" PRIx64 "\n", seed, first->trace.hash);
    if (first->failed) {
        totals->failed++;
        s_report_failure (first, options);
    }
    sim_destroy (&first);
}

static void s_print_counts (const totals_t *totals)
{
    const score_t *score = &totals->score;
    printf ("clients: %" PRIu64 " operations in %" PRIu64 " requests; replies:", score->operations,
            score->attempts);
    for (int i = 0; i < STATUS_COUNT; i++)
        printf (" %s %" PRIu64, status_name ((status_t) i), score->statuses[i]);
    printf ("\nfaults:");
    for (int i = 0; i < FAULT_COUNT; i++)
        printf (" %s %" PRIu64, fault_name ((fault_t) i), score->faults[i]);
    printf ("\n%" PRIu64 " messages between nodes, %" PRIu64 " restarts, %" PRIu64
            " actions, %.0f s of virtual time; "
            "%" PRIu64 " frames refused at the door, %" PRIu64 " puts minted in two places; "
            "%" PRIu64 " hints to deliver when the faults ended; "
            "at rest %" PRIu64 " keys compared, %" PRIu64 " siblings; %" PRIu64
            " folders put aside, %" PRIu64 " clusters founded alone, %" PRIu64
            " starts after an unclean stop, %" PRIu64
            " acknowledged writes on too many lost disks, %" PRIu64
            " tombstones told to go, %" PRIu64 " contexts told to shrink, %" PRIu64
            " messages parked, %" PRIu64 " reads compared with one server\n",
            score->messages, score->restarts, score->actions, (double) score->us / 1e6,
            score->refused, score->twins, score->hints, score->checked, score->siblings,
            score->asides, score->apart, score->uncleans, score->forfeits, score->purges,
            score->compactions, score->parked, score->compared);
    for (int i = 0; i < RECONFIG_COUNT; i++)
        printf ("%s %" PRIu64 " ", reconfig_name ((reconfig_kind_t) i), score->reconfigs[i]);
    printf ("of members; %" PRIu64 " slots moved, %" PRIu64 " moves called off; struck at steps:",
            score->moves, score->aborts);
    for (int i = 0; i < STEP_COUNT; i++)
        printf (" %s %" PRIu64, step_name ((step_t) i), score->steps[i]);
    printf ("\n");
}

/*  The seeds that once failed: numbers, one a line, with comments after `#`. */
static int s_run_kept (const options_t *options, totals_t *totals)
{
    char line[256];
    FILE *file = fopen (options->kept, "r");
    if (!file) {
        fprintf (stderr, "sim: cannot read %s\n", options->kept);
        return -1;
    }
    while (fgets (line, sizeof line, file)) {
        char *end;
        uint64_t seed = strtoull (line, &end, 10);
        if (end != line)
            s_run (seed, options, totals);
    }
    fclose (file);
    return 0;
}

static int s_usage (void)
{
    fprintf (
        stderr,
        "usage: sim [--seeds N] [--first S] [--seed S] [--kept FILE] [--ops K] [--checker NAME] "
        "[--schedule N] [--for SECONDS] [--twice N] [--stop] [--hashes] [--verbose]\n");
    return 2;
}

/*  Two checkers also go by their names in 0.4.0. */
static const char *s_checker (const char *name)
{
    if (strcmp (name, "deed") == 0)
        return "row-writer";
    return strcmp (name, "namesakes") == 0 ? "duplicate-name" : name;
}

static int s_options (int argc, char **argv, options_t *options)
{
    for (int i = 1; i < argc; i++) {
        if (strcmp (argv[i], "--verbose") == 0) {
            options->verbose = true;
            continue;
        }
        if (strcmp (argv[i], "--hashes") == 0) {
            options->hashes = true;
            continue;
        }
        if (strcmp (argv[i], "--stop") == 0) {
            options->stop = true;
            continue;
        }
        const char *value = i + 1 < argc ? argv[i + 1] : "";
        char *end = "";
        uint64_t number = strtoull (value, &end, 10);
        bool numeric = *value && !*end;
        if (strcmp (argv[i], "--kept") == 0 && *value)
            options->kept = value;
        else if (strcmp (argv[i], "--checker") == 0 && *value)
            options->checker = s_checker (value);
        else if (strcmp (argv[i], "--seeds") == 0 && numeric)
            options->count = number;
        else if (strcmp (argv[i], "--twice") == 0 && numeric)
            options->twice = number;
        else if (strcmp (argv[i], "--schedule") == 0 && numeric)
            options->schedule = number;
        else if (strcmp (argv[i], "--for") == 0 && numeric)
            options->seconds = number;
        else if (strcmp (argv[i], "--first") == 0 && numeric)
            options->first = number;
        else if (strcmp (argv[i], "--ops") == 0 && numeric && number <= 100000)
            options->ops = (uint32_t) number;
        else if (strcmp (argv[i], "--seed") == 0 && numeric) {
            options->first = number;
            options->count = 1;
        } else
            return -1;
        i++;
    }
    return 0;
}

/*  Whether to run another seed, after `done` of them. */
static bool s_goes_on (const options_t *options, const totals_t *totals, uint64_t done,
                       time_t started)
{
    if (options->seconds > 0)
        return totals->failed == 0 && (uint64_t) (time (NULL) - started) < options->seconds;
    return done < options->count && !(options->stop && totals->failed > 0);
}

int main (int argc, char **argv)
{
    time_t started = time (NULL);
    options_t options = {.first = 1, .count = 20, .twice = 1};
    totals_t totals = {0};
    if (s_options (argc, argv, &options) != 0)
        return s_usage ();
    if (options.kept && s_run_kept (&options, &totals) != 0)
        return 2;
    for (uint64_t i = 0; s_goes_on (&options, &totals, i, started); i++) {
        s_run (options.first + i, &options, &totals);
        uint64_t every = options.seconds > 0 ? 40 * REPORT_EVERY : REPORT_EVERY;
        if ((i + 1) % every == 0 && !options.verbose) {
            printf ("%" PRIu64 " seeds, %" PRIu64 " failed, %" PRIu64 " operations\n", totals.seeds,
                    totals.failed, totals.score.operations);
            fflush (stdout);
        }
    }
    s_print_counts (&totals);
    printf ("sim: %" PRIu64 " seeds, %" PRIu64 " failed, %" PRIu64 " operations, ", totals.seeds,
            totals.failed, totals.score.operations);
    if (totals.twice == totals.seeds)
        printf ("each seed run twice to one trace\n");
    else
        printf ("%" PRIu64 " seeds run twice to one trace\n", totals.twice);
    return totals.failed > 0 ? 1 : 0;
}
