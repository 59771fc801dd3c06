/*  main.c - runs seeds, each twice, and reports the failures. README.md explains the options.
 *
 *  Exit status: 0 if no checker fails, 1 if one does, 2 for wrong usage.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "runner.h"
#include "search.h"

#define OPS_MAX 100000u
#ifndef KNOWN_FAILURES /* the makefile gives the whole path */
#define KNOWN_FAILURES "tests/known-failures"
#endif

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
 *  operations may follow. The run gets shards, samples or Redis clients of all types only by the marks before them. */
static int s_run_kept (char *line, const options_t *options, totals_t *totals)
{
    bool shards = s_take_mark (&line, "--shards ");
    bool samples = s_take_mark (&line, "--samples ");
    bool redis = s_take_mark (&line, "--redis ");
    char *rest, *end, *first = strtok_r (line, " ", &rest), *second = strtok_r (NULL, " ", &rest);
    if (!first)
        return -1;
    uint64_t seed = strtoull (second ? second : first, &end, 10);
    const story_t *story = second ? s_story (first) : stories_of_seed (seed);
    const char *third = strtok_r (NULL, " ", &rest);
    uint64_t ops = third && !*end ? strtoull (third, &end, 10) : options->ops;
    if (!story || *end || ops > OPS_MAX || strtok_r (NULL, " ", &rest))
        return -1;
    options_t own = *options;
    own.ops = (uint32_t) ops;
    own.shards = shards;
    own.no_shards = !shards;
    own.no_samples = !samples;
    own.redis = redis;
    own.no_redis = !redis;
    runner_run ((run_t){story, seed}, &own, totals);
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
    fprintf (
        stderr,
        "usage: sim [--story NAME | --stories] [--seeds N] [--first S] [--seed S] [--ops K]\n"
        "           [--kept FILE] [--known FILE] [--checker NAME] [--schedule N] [--twice N]\n"
        "           [--for SECONDS] [--stop | --keep-going] [--hashes] [--verbose]\n"
        "           [--shards | --no-shards] [--redis | --no-redis] [--no-samples] [--search]\n"
        "           [--max-load N]\n");
    return 2;
}

/*  The flag that an option without a value sets; NULL: it is no such option. */
static bool *s_flag (const char *name, options_t *options)
{
    const struct {
        const char *name;
        bool *flag;
    } flags[] = {{"--verbose", &options->verbose},  {"--hashes", &options->hashes},
                 {"--shards", &options->shards},    {"--no-shards", &options->no_shards},
                 {"--stop", &options->stop},        {"--keep-going", &options->keep_going},
                 {"--stories", &options->stories},  {"--no-samples", &options->no_samples},
                 {"--search", &options->search},    {"--redis", &options->redis},
                 {"--no-redis", &options->no_redis}};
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
            options->checker = value;
        else if (strcmp (argv[i], "--seeds") == 0 && numeric)
            options->count = number;
        else if (strcmp (argv[i], "--twice") == 0 && numeric)
            options->twice = number;
        else if (strcmp (argv[i], "--schedule") == 0 && numeric)
            options->schedule = number;
        else if (strcmp (argv[i], "--for") == 0 && numeric)
            options->seconds = number;
        else if (strcmp (argv[i], "--max-load") == 0 && numeric)
            options->max_load = number;
        else if (strcmp (argv[i], "--first") == 0 && numeric)
            options->first = number;
        else if (strcmp (argv[i], "--ops") == 0 && numeric && number <= OPS_MAX)
            options->ops = (uint32_t) number;
        else if (strcmp (argv[i], "--seed") == 0 && numeric) {
            options->first = number;
            options->count = 1;
        } else
            return -1;
        i++;
    }
    bool clash = (options->story && options->stories) || (options->stop && options->keep_going) ||
                 (options->shards && options->no_shards) || (options->redis && options->no_redis) ||
                 (options->search && (options->stories || options->kept || options->checker));
    return clash ? -1 : 0;
}

static void s_run_seeds (const options_t *options, totals_t *totals)
{
    time_t started = time (NULL);
    for (uint64_t i = 0; runner_goes_on (options, totals, i, started); i++) {
        uint64_t seed = options->first + i;
        if (!options->stories)
            runner_run (runner_choose (seed, options), options, totals);
        for (size_t k = 0; options->stories && stories_at (k); k++)
            runner_run ((run_t){stories_at (k), seed}, options, totals);
        runner_print_progress (options, totals, i + 1);
    }
}

int main (int argc, char **argv)
{
    options_t options = {.first = 1, .count = 20, .twice = 1, .known = KNOWN_FAILURES};
    totals_t totals = {0};
    if (s_options (argc, argv, &options) != 0)
        return s_usage ();
    if (s_read (options.known, s_add_known, &options, &totals) != 0 ||
        (options.kept && s_read (options.kept, s_run_kept, &options, &totals) != 0))
        return 2;
    for (size_t i = 0; options.kept && i < totals.known_count; i++)
        runner_run (totals.known[i].run, &options, &totals);
    if (options.search)
        search_run (&options, &totals);
    else
        s_run_seeds (&options, &totals);
    runner_print_counts (&totals);
    if (options.search)
        search_print_exemptions (&totals);
    bool met = !options.search || search_judge_measures (&totals);
    printf ("sim: %" PRIu64 " seeds, %" PRIu64 " failed, %" PRIu64 " operations, ", totals.seeds,
            totals.failed, totals.score.operations);
    if (totals.twice == totals.seeds)
        printf ("each seed run twice to one trace\n");
    else
        printf ("%" PRIu64 " seeds run twice to one trace\n", totals.twice);
    return totals.failed > 0 || !met ? 1 : 0;
}
