/*  bench_load.h - the load of `cartwheel bench`: timed gets and puts of `bench/0` .. `bench/N-1`.
 *
 *  In a closed loop, each request follows a reply, so a slow cluster gets fewer requests. In an
 *  open loop, requests are due at a fixed rate, and latency counts from the due time. That avoids
 *  coordinated omission (Gil Tene), which under-samples the worst moments.
 *
 *  Each key has one writer at a time, and each put carries the last context. Otherwise the
 *  benchmark would measure growing sets of siblings.
 */
#ifndef CARTWHEEL_BENCH_LOAD_H
#define CARTWHEEL_BENCH_LOAD_H

#include "core/histogram.h"
#include "messages/status.h"
#include "tools/cli/options.h"

typedef struct {
    unsigned clients; /* connections */
    unsigned depth;   /* requests that each has in flight */
    unsigned seconds;
    unsigned value_bytes;
    unsigned read_percent;
    unsigned keys;
    unsigned rate; /* requests a second, for an open loop; 0: closed loop */
    bool zipfian;  /* keys follow a Zipf distribution */
} bench_t;

typedef enum { BENCH_LOAD_GET, BENCH_LOAD_PUT, BENCH_LOAD_KINDS } bench_load_kind_t;

/*  One second of the run. The last may be shorter, and includes the requests still in flight. */
typedef struct {
    double seconds;
    uint64_t count[BENCH_LOAD_KINDS];
    uint64_t p50_us[BENCH_LOAD_KINDS];
    uint64_t p99_us[BENCH_LOAD_KINDS];
    uint64_t max_us[BENCH_LOAD_KINDS];
    uint64_t failed;
} bench_load_second_t;

typedef struct {
    double seconds;
    histogram_t latency[BENCH_LOAD_KINDS]; /* of successes, including `not_found` */
    uint64_t failed[STATUS_COUNT];
    uint64_t failures;           /* the sum of `failed` */
    char why[256];               /* message of the last failure */
    uint64_t unsent;             /* requests that were due but never sent */
    double cpu_us;               /* this program's CPU time for a request */
    bench_load_second_t *series; /* owned */
    size_t series_count;
} bench_load_result_t;

typedef struct load bench_load_t;

/*  If no node is reachable, prints the error and returns NULL. */
bench_load_t *bench_load_new (const options_t *options, const bench_t *bench);
void bench_load_destroy (bench_load_t **self_p);
/*  Gives each key one value of the wanted size, unless it has one. Returns 0, or prints the error
 *  and returns -1. */
int bench_load_fill (bench_load_t *self);
/*  Runs until the time is over or a signal arrives. Prints a line a second on standard error. */
void bench_load_run (bench_load_t *self, bench_load_result_t *result);
void bench_load_result_clear (bench_load_result_t *result);

#endif
