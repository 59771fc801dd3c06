/*  main.c - runs seeds, each twice, and reports the failures. README.md explains the options.
 *
 *  Exit status: 0 if no checker fails on any seed, 1 if one does, 2 for wrong usage.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "gateway_process.h"
#include "simulator/run.h"
#include "simulator/shard_draw.h"
#include "simulator/stories.h"
#include "simulator/transfer_faults.h"

#define REPORT_EVERY 25
#define OPS_MOST 100000u
#define KNOWN_COUNT 32u
#ifndef KNOWN_FAILURES /* the makefile gives the whole path */
#define KNOWN_FAILURES "tests/known-failures"
#endif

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
    bool keep_going;
    bool stories;         /* each seed runs in each story */
    bool shards;          /* each run gets shards */
    bool no_shards;       /* none does; without either, the seed decides */
    bool no_samples;      /* The nodes take no samples of latency, unless the story needs them. */
    const story_t *story; /* NULL: that of each seed */
    const char *known;
    const char *kept;
    const char *checker;
} options_t;

typedef struct {
    const story_t *story;
    uint64_t seed;
} run_t;

/*  A run in which a checker finds a fault of the product that is not mended yet. */
typedef struct {
    run_t run;
    char checker[CHECKER_BYTES];
} known_failure_t;

typedef struct {
    uint64_t seeds;
    uint64_t twice; /* of the seeds */
    uint64_t failed;
    score_t score;
    known_failure_t known[KNOWN_COUNT];
    size_t known_count;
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
    sum->revisions += score->revisions;
    sum->short_steps += score->short_steps;
    sum->commands += score->commands;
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
    sum->delayed += score->delayed;
    sum->dropped += score->dropped;
    sum->hints += score->hints;
    sum->twins += score->twins;
    for (int i = 0; i < FAULT_COUNT; i++)
        sum->faults[i] += score->faults[i];
    for (int i = 0; i < STATUS_COUNT; i++)
        sum->statuses[i] += score->statuses[i];
}

static bool s_gets_shards (run_t run, const options_t *options)
{
    return options->shards || (!options->no_shards && shard_draw_is_due (run.seed));
}

static void s_print_plan (run_t run, const sim_t *sim)
{
    printf ("seed %" PRIu64 " of %s: ", run.seed, run.story->name);
    scenario_print (&sim->plan);
}

static void s_print_replay (run_t run, const options_t *options)
{
    printf ("sim --story %s --seed %" PRIu64, run.story->name, run.seed);
    printf (s_gets_shards (run, options) ? " --shards" : " --no-shards");
    if (options->no_samples)
        printf (" --no-samples");
    if (options->ops > 0)
        printf (" --ops %u", options->ops);
    if (options->schedule > 0)
        printf (" --schedule %" PRIu64, options->schedule);
}

static void s_report_failure (run_t run, const sim_t *sim, const options_t *options)
{
    printf ("FAILED seed %" PRIu64 " checker %s: %s\n    ", run.seed, sim->checker, sim->what);
    s_print_plan (run, sim);
    printf ("    replay: ");
    s_print_replay (run, options);
    printf (" --verbose\n");
    fflush (stdout);
}

/*  Returns the checker that is known to fail exactly this run, or NULL. */
static const char *s_known (run_t run, const options_t *options, const totals_t *totals)
{
    if (options->ops > 0 || options->schedule > 0 || options->checker != NULL ||
        options->no_samples || s_gets_shards (run, options) != shard_draw_is_due (run.seed))
        return NULL;
    for (size_t i = 0; i < totals->known_count; i++)
        if (totals->known[i].run.story == run.story && totals->known[i].run.seed == run.seed)
            return totals->known[i].checker;
    return NULL;
}

/*  Whether the seed that runs now is one of those that run twice. */
static bool s_runs_twice (const options_t *options, const totals_t *totals)
{
    return options->twice > 0 && totals->seeds % options->twice == 0;
}

static sim_t *s_new (run_t run, const options_t *options, totals_t *totals, bool verbose)
{
    scenario_t plan;
    stories_draw (run.story, run.seed, options->ops, &plan);
    if (s_gets_shards (run, options))
        shard_draw (&plan);
    plan.settings.samples_latency |= !options->no_samples;
    sim_t *sim = sim_new_planned (&plan, verbose);
    sim->gateway_program = &gateway_process_program;
    sim->only = options->checker;
    sim->trace.muted = !options->verbose && !options->hashes && !s_runs_twice (options, totals);
    if (options->schedule > 0) {
        rng_seed (&sim->rng_nodes, rng_next (&sim->rng_nodes) + options->schedule);
        rng_seed (&sim->rng_network, rng_next (&sim->rng_network) + options->schedule);
    }
    return sim;
}

/*  Runs the seed again: a run must depend on nothing but its seed. */
static void s_run_again (run_t run, sim_t *first, const options_t *options, totals_t *totals)
{
    sim_t *second = s_new (run, options, totals, false);
    sim_run (second);
    totals->twice++;
    bool same =
        first->trace.hash == second->trace.hash && first->trace.lines == second->trace.lines;
    if (!first->failed && !same)
        sim_fail (first, "same-trace", "two runs of this seed differ");
    sim_destroy (&second);
}

static void s_run (run_t run, const options_t *options, totals_t *totals)
{
    sim_t *first = s_new (run, options, totals, options->verbose);
    if (options->verbose)
        s_print_plan (run, first);
    sim_run (first);
    s_add (&totals->score, &first->score);
    if (s_runs_twice (options, totals))
        s_run_again (run, first, options, totals);
    totals->seeds++;
    if (options->hashes)
        printf ("seed %" PRIu64 " trace %016" PRIx64 "\n", run.seed, first->trace.hash);
    const char *known = s_known (run, options, totals);
    if (known != NULL && !first->failed) {
        totals->failed++;
        printf ("FAILED seed %" PRIu64 " of %s passes: move its line from %s to the kept seeds\n",
                run.seed, run.story->name, options->known);
    } else if (known != NULL && strcmp (known, first->checker) == 0)
        printf ("KNOWN: %s %" PRIu64 " %s\n", run.story->name, run.seed, known);
    else if (first->failed) {
        totals->failed++;
        s_report_failure (run, first, options);
    }
    sim_destroy (&first);
}

/*  Runs the seed in the stories that the options choose. */
static void s_run_seed (uint64_t seed, const options_t *options, totals_t *totals)
{
    if (!options->stories)
        s_run ((run_t){options->story ? options->story : stories_of_seed (seed), seed}, options,
               totals);
    for (size_t i = 0; options->stories && stories_at (i); i++)
        s_run ((run_t){stories_at (i), seed}, options, totals);
}

static void s_print_counts (const totals_t *totals)
{
    const score_t *score = &totals->score;
    printf ("clients: %" PRIu64 " operations in %" PRIu64 " requests; replies:", score->operations,
            score->attempts);
    for (int i = 0; i < STATUS_COUNT; i++)
        printf (" %s %" PRIu64, status_name ((status_t) i), score->statuses[i]);
    printf ("; %" PRIu64 " conditional writes, %" PRIu64 " steps of the short path, %" PRIu64
            " commands of Redis\nfaults:",
            score->revisions, score->short_steps, score->commands);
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
            " messages parked, %" PRIu64 " reads compared with one server; %" PRIu64
            " frames over a second in a queue, %" PRIu64 " lost to a full one\n",
            score->messages, score->restarts, score->actions, (double) score->us / 1e6,
            score->refused, score->twins, score->hints, score->checked, score->siblings,
            score->asides, score->apart, score->uncleans, score->forfeits, score->purges,
            score->compactions, score->parked, score->compared, score->delayed, score->dropped);
    for (int i = 0; i < RECONFIG_COUNT; i++)
        printf ("%s %" PRIu64 " ", reconfig_name ((reconfig_kind_t) i), score->reconfigs[i]);
    printf ("of members; %" PRIu64 " slots moved, %" PRIu64 " moves called off; struck at steps:",
            score->moves, score->aborts);
    for (int i = 0; i < STEP_COUNT; i++)
        printf (" %s %" PRIu64, step_name ((move_step_t) i), score->steps[i]);
    printf ("\n");
}

static const story_t *s_story (const char *name)
{
    const story_t *story = stories_find (name);
    if (story)
        return story;
    fprintf (stderr, "sim: no story is called '%s'. The stories are:", name);
    for (size_t i = 0; stories_at (i); i++)
        fprintf (stderr, " %s", stories_at (i)->name);
    fprintf (stderr, "\n");
    return NULL;
}

/*  Returns true if the line begins with `mark`, and then skips it. */
static bool s_take_mark (char **line, const char *mark)
{
    bool found = strncmp (*line, mark, strlen (mark)) == 0;
    *line += found ? strlen (mark) : 0;
    return found;
}

/*  A line of seeds.txt is a seed, with or without a story before it. After both, the number of
 *  operations may follow. The run gets shards or samples only by the marks before them. */
static int s_run_kept (char *line, const options_t *options, totals_t *totals)
{
    bool shards = s_take_mark (&line, "--shards ");
    bool samples = s_take_mark (&line, "--samples ");
    char *rest, *end, *first = strtok_r (line, " ", &rest), *second = strtok_r (NULL, " ", &rest);
    if (!first)
        return -1;
    uint64_t seed = strtoull (second ? second : first, &end, 10);
    const story_t *story = second ? s_story (first) : stories_of_seed (seed);
    const char *third = strtok_r (NULL, " ", &rest);
    uint64_t ops = third && !*end ? strtoull (third, &end, 10) : options->ops;
    if (!story || *end || ops > OPS_MOST || strtok_r (NULL, " ", &rest))
        return -1;
    options_t own = *options;
    own.ops = (uint32_t) ops;
    own.shards = shards;
    own.no_shards = !shards;
    own.no_samples = !samples;
    s_run ((run_t){story, seed}, &own, totals);
    return 0;
}

/*  A line of tests/known-failures begins with its suite. Then come story, seed and checker. */
static int s_add_known (char *line, const options_t *options, totals_t *totals)
{
    char *rest, *end;
    (void) options;
    if (strcmp (strtok_r (line, " ", &rest), "sim") != 0)
        return 0;
    const char *story = strtok_r (NULL, " ", &rest), *seed = strtok_r (NULL, " ", &rest),
               *checker = strtok_r (NULL, " ", &rest);
    if (!story || !seed || !checker || strlen (checker) >= CHECKER_BYTES ||
        totals->known_count == KNOWN_COUNT)
        return -1;
    known_failure_t *known = &totals->known[totals->known_count++];
    known->run = (run_t){s_story (story), strtoull (seed, &end, 10)};
    snprintf (known->checker, sizeof known->checker, "%s", checker);
    return known->run.story != NULL && !*end ? 0 : -1;
}

/*  Calls `take` for each line that has a word, without its comment after `#`. */
static int s_read (const char *path, int (*take) (char *, const options_t *, totals_t *),
                   const options_t *options, totals_t *totals)
{
    char *line = NULL;
    size_t size = 0, number = 0;
    int rc = 0;
    FILE *file = fopen (path, "r");
    if (!file) {
        fprintf (stderr, "sim: cannot read %s\n", path);
        return -1;
    }
    while (rc == 0 && getline (&line, &size, file) >= 0) {
        number++;
        line[strcspn (line, "#\n")] = 0;
        if (line[strspn (line, " ")])
            rc = take (line, options, totals);
    }
    if (rc != 0)
        fprintf (stderr, "sim: line %zu of %s is not understood\n", number, path);
    free (line);
    fclose (file);
    return rc;
}

static int s_usage (void)
{
    fprintf (stderr,
             "usage: sim [--story NAME | --stories] [--seeds N] [--first S] [--seed S] [--ops K]\n"
             "           [--kept FILE] [--known FILE] [--checker NAME] [--schedule N] [--twice N]\n"
             "           [--for SECONDS] [--stop | --keep-going] [--hashes] [--verbose]\n"
             "           [--shards | --no-shards] [--no-samples]\n");
    return 2;
}

/*  Two checkers also go by their names in 0.4.0. */
static const char *s_checker (const char *name)
{
    if (strcmp (name, "deed") == 0)
        return "row-writer";
    return strcmp (name, "namesakes") == 0 ? "duplicate-name" : name;
}

/*  The flag that an option without a value sets; NULL: it is no such option. */
static bool *s_flag (const char *name, options_t *options)
{
    const struct {
        const char *name;
        bool *flag;
    } flags[] = {{"--verbose", &options->verbose}, {"--hashes", &options->hashes},
                 {"--shards", &options->shards},   {"--no-shards", &options->no_shards},
                 {"--stop", &options->stop},       {"--keep-going", &options->keep_going},
                 {"--stories", &options->stories}, {"--no-samples", &options->no_samples}};
    for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++)
        if (strcmp (name, flags[i].name) == 0)
            return flags[i].flag;
    return NULL;
}

static int s_options (int argc, char **argv, options_t *options)
{
    for (int i = 1; i < argc; i++) {
        bool *flag = s_flag (argv[i], options);
        if (flag) {
            *flag = true;
            continue;
        }
        const char *value = i + 1 < argc ? argv[i + 1] : "";
        char *end = "";
        uint64_t number = strtoull (value, &end, 10);
        bool numeric = *value && !*end;
        if (strcmp (argv[i], "--kept") == 0 && *value)
            options->kept = value;
        else if (strcmp (argv[i], "--known") == 0 && *value)
            options->known = value;
        else if (strcmp (argv[i], "--story") == 0 && s_story (value))
            options->story = s_story (value);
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
        else if (strcmp (argv[i], "--ops") == 0 && numeric && number <= OPS_MOST)
            options->ops = (uint32_t) number;
        else if (strcmp (argv[i], "--seed") == 0 && numeric) {
            options->first = number;
            options->count = 1;
        } else
            return -1;
        i++;
    }
    bool clash = (options->story && options->stories) || (options->stop && options->keep_going) ||
                 (options->shards && options->no_shards);
    return clash ? -1 : 0;
}

/*  Whether to run another seed, after `done` of them. */
static bool s_goes_on (const options_t *options, const totals_t *totals, uint64_t done,
                       time_t started)
{
    if (options->seconds > 0)
        return (totals->failed == 0 || options->keep_going) &&
               (uint64_t) (time (NULL) - started) < options->seconds;
    return done < options->count && !(options->stop && totals->failed > 0);
}

int main (int argc, char **argv)
{
    time_t started = time (NULL);
    options_t options = {.first = 1, .count = 20, .twice = 1, .known = KNOWN_FAILURES};
    totals_t totals = {0};
    if (s_options (argc, argv, &options) != 0)
        return s_usage ();
    if (s_read (options.known, s_add_known, &options, &totals) != 0 ||
        (options.kept && s_read (options.kept, s_run_kept, &options, &totals) != 0))
        return 2;
    for (size_t i = 0; options.kept && i < totals.known_count; i++)
        s_run (totals.known[i].run, &options, &totals);
    for (uint64_t i = 0; s_goes_on (&options, &totals, i, started); i++) {
        s_run_seed (options.first + i, &options, &totals);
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
