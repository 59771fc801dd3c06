/*  run.h - interleaves loads over several rounds, so that drift in the machine's speed affects all
 *  of them alike.
 *
 *  Before the rounds, each load runs twice to warm up, and its system calls are counted. Counting
 *  is too costly for a timed run. A load with one client shares one processor with its servers, so
 *  that latency does not depend on thread placement. Other loads may use every processor.
 */
#ifndef CARTWHEEL_BENCH_RUN_H
#define CARTWHEEL_BENCH_RUN_H

#include "drive.h"
#include "medians.h"
#include "places.h"

constexpr uint64_t RUN_NAME_BYTES = 80;

/*  The description of a load. */
typedef struct {
    const char *place;
    ask_t ask;
    unsigned clients;
    unsigned depth;
    uint32_t bytes; /* of a value */
} load_t;

typedef struct {
    const char *program; /* cartwheeld */
    const char *before;  /* another one, under the same loads; or NULL */
    size_t rounds;       /* 1 .. MEDIANS_MAX */
    double seconds;      /* of a load, in each round */
    uint64_t operations; /* or less, after this many; 0: no limit */
    uint32_t keys;       /* of places with many */
    uint64_t many;       /* operations of a long run (probes.h) */
    const char *only;    /* an extended regular expression on names of loads; NULL: all */
} run_options_t;

typedef enum {
    FIGURE_P50, /* us */
    FIGURE_P99,
    FIGURE_P999,
    FIGURE_RATE,     /* operations a second */
    FIGURE_CPU,      /* us of all the server's threads, an operation */
    FIGURE_SWITCHES, /* of context, an operation */
    FIGURE_PAGES,    /* that the servers read from their files, an operation */
    FIGURE_MEAN,     /* us */
    FIGURE_WRITTEN,  /* bytes that the servers write to their disks, an operation */
    FIGURES
} figure_t;

typedef struct {
    const load_t *load;
    site_t *site;
    bool before; /* of the program `before` */
    char name[RUN_NAME_BYTES];
    double figures[FIGURES][MEDIANS_MAX]; /* of each round */
    double calls;  /* system calls an operation, the lesser of two counts; -1: none */
    usage_t usage; /* of all rounds, with their number of operations */
    uint64_t operations;
    uint64_t failed;
    char why[128];
} row_t;

typedef struct {
    const run_options_t *options;
    row_t *rows;
    size_t count;
    site_t *sites;
    size_t sites_count;
} run_t;

/*  `one: get, 1 client`; with another size of value that too. */
void run_name (const load_t *load, char name[RUN_NAME_BYTES]);
/*  Returns true if the load is selected, and can run here. */
bool run_wants (const run_options_t *options, const load_t *load);
/*  Runs the selected loads that can run here, and ends their servers. */
void run_loads (run_t *self, const run_options_t *options, const load_t *loads, size_t count);
void run_clear (run_t *self);

double run_median (const run_t *self, const row_t *row, figure_t figure);
/*  The row of the same load on the other program; or NULL. */
const row_t *run_before (const run_t *self, const row_t *row);
/*  The row of a load, or NULL when it did not run. */
const row_t *run_find (const run_t *self, const load_t *load);

#endif
