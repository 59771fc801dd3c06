/*  load.h - runs one task on every record, with many clients at once.
 *
 *  Each worker has a thread, a client and a histogram. The histograms are merged at the end. Each
 *  client knows all nodes, and starts with a different one. Workers do not retry, so every error of
 *  the library counts.
 */
#ifndef CARTWHEEL_TOUR_LOAD_H
#define CARTWHEEL_TOUR_LOAD_H

#include <pthread.h>
#include <stdatomic.h>

#include "client/cartwheel.h"
#include "local_cluster.h"
#include "package_index.h"

constexpr uint64_t LOAD_SENTENCE_BYTES = 2048;
/*  Requests within this time after a kill are also counted separately. */
constexpr uint64_t LOAD_AFTER_S = 5;

typedef struct load load_t;

typedef struct {
    load_t *load;
    pthread_t thread;
    bool started;
    const char *endpoints;
    cw_client_t *client;
    histogram_t latency;
    histogram_t latency_after_kill; /* of requests in flight at the kill, or started soon after */
    uint64_t repaired;              /* records whose replicas did not agree at first */
    uint64_t wrong;                 /* records with a wrong result */
    char sentence[LOAD_SENTENCE_BYTES]; /* describes the first wrong result */
    cw_traffic_t traffic;
} worker_t;

/*  Processes one record. Returns true on success; otherwise it calls load_note_error first. */
typedef bool (load_task_t) (worker_t *self, const record_t *record);

struct load {
    const tour_t *tour;
    const package_index_t *records;
    load_task_t *task;
    worker_t *workers;
    size_t count;
    atomic_size_t next;             /* the next record to be taken */
    atomic_size_t done;             /* records that succeeded */
    atomic_uint_least64_t crash_us; /* when a node was killed; 0: it was not */
    atomic_bool stopped;            /* workers take no more records */
    atomic_size_t ended;            /* workers that have ended */
    uint64_t began_us;
};

/*  Starts tour->clients workers. On failure, prints the error and returns -1. Always call
 *  load_end. */
int load_begin (load_t *self, const tour_t *tour, const local_cluster_t *cluster,
                const package_index_t *records, load_task_t *task);
/*  Whether all workers have ended. */
bool load_is_done (load_t *self);

/*  Records a wrong result and its cause. Only a worker's first one is printed. */
void load_note_error (worker_t *self, const record_t *record, const char *format, ...)
    __attribute__ ((format (printf, 3, 4)));

/*  The sums of all workers. */
typedef struct {
    histogram_t latency;
    histogram_t latency_after_kill;
    cw_traffic_t traffic;
    uint64_t repaired;
    uint64_t took_us;
    size_t done;
} summary_t;

/*  Waits for the workers; `stop` ends them early. Returns the number of records that failed or were
 *  not processed, and prints the first error. */
uint64_t load_end (load_t *self, bool stop, summary_t *summary);

#endif
