/*  runner.h - runs one seed, prints its findings, and keeps the totals of all runs. */
#ifndef CARTWHEEL_SIM_RUNNER_H
#define CARTWHEEL_SIM_RUNNER_H

#include <time.h>

#include "simulator/checkers/exemptions.h"
#include "simulator/sim_state.h"
#include "tests/sim/stories/stories.h"

#define KNOWN_COUNT 32u

typedef struct {
    uint64_t first;
    uint64_t count;
    uint64_t seconds;  /* 0: as many as `count` says */
    uint64_t twice;    /* every so many seeds, one runs twice; 0: none */
    uint64_t schedule; /* other delays and losses for the same scenario; 0: its own */
    uint64_t max_load; /* as in sim_t */
    uint32_t ops;
    bool search; /* A missed measure fails a run only beyond its floor (search.h). */
    bool verbose;
    bool hashes;
    bool stop;
    bool keep_going;
    bool stories;         /* each seed runs in each story */
    bool shards;          /* each run gets shards */
    bool no_shards;       /* none does; without either, the seed decides */
    bool redis;           /* each run that suits them gets Redis clients of all types */
    bool no_redis;        /* none does; without either, the seed decides */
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
    uint64_t redis; /* runs in which Redis clients of all types have met drawn faults */
    score_t score;
    exemptions_t exemptions;
    uint64_t taken[MEASURES_MAX_COUNT];  /* by measure: the runs that took it, ... */
    uint64_t missed[MEASURES_MAX_COUNT]; /* ... and those that missed it */
    known_failure_t known[KNOWN_COUNT];
    size_t known_count;
} totals_t;

/*  Returns the run of a seed, in the story of the options or else in its own. */
run_t runner_choose (uint64_t seed, const options_t *options);
void runner_run (run_t run, const options_t *options, totals_t *totals);
/*  Returns true if another seed is due, after `done` of them. */
bool runner_goes_on (const options_t *options, const totals_t *totals, uint64_t done,
                     time_t started);

/*  Adds all of `part` but its known failures. */
void runner_add (totals_t *sum, const totals_t *part);

/*  Prints the line with the command that repeats the run. */
void runner_print_replay (run_t run, const options_t *options);
/*  Prints a line for some values of `done`. */
void runner_print_progress (const options_t *options, const totals_t *totals, uint64_t done);
void runner_print_counts (const totals_t *totals);

#endif
