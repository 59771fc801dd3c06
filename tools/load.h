/*  load.h - the load of `cartwheel bench`: timed gets and puts of `bench/0` .. `bench/N-1`.
 *
 *  In a closed loop, each request follows a reply, so a slow cluster gets fewer requests. In an
 *  open loop, requests are due at a fixed rate, and latency counts from the due time. That avoids
 *  coordinated omission (Gil Tene), which under-samples the worst moments.
 *
 *  Each key has one writer at a time, and each put carries the last context. Otherwise the
 *  benchmark would measure growing sets of siblings.
 */
#ifndef CARTWHEEL_LOAD_H
#define CARTWHEEL_LOAD_H

#include "core/histogram.h"
#include "messages/status.h"
#include "options.h"

typedef enum { LOAD_GET, LOAD_PUT, LOAD_KINDS } load_kind_t;

/*  One second of the run. The last may be shorter, and includes the requests still in flight. */
typedef struct {
    double seconds;
    uint64_t count[LOAD_KINDS];
    uint64_t p50_us[LOAD_KINDS];
    uint64_t p99_us[LOAD_KINDS];
    uint64_t max_us[LOAD_KINDS];
    uint64_t failed;
} load_second_t;

typedef struct {
    double seconds;
    histogram_t latency[LOAD_KINDS]; /* of successes, including `not_found` */
    uint64_t failed[STATUS_COUNT];
    uint64_t failures;     /* the sum of `failed` */
    char why[256];         /* message of the last failure */
    uint64_t unsent;       /* requests that were due but never sent */
    double cpu_us;         /* this program's CPU time for a request */
    load_second_t *series; /* owned */
    size_t series_count;
} load_result_t;

typedef struct load load_t;

/*  If no node is reachable, prints the error and returns NULL. */
load_t *load_new (const options_t *options);
void load_destroy (load_t **self_p);
/*  Gives each key one value of the wanted size, unless it has one. Returns 0, or prints the error
 *  and returns -1. */
int load_fill (load_t *self);
/*  Runs until the time is over or a signal arrives. Prints a line a second on standard error. */
void load_run (load_t *self, load_result_t *result);
void load_result_clear (load_result_t *result);

#endif
