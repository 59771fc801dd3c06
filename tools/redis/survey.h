/*  survey.h - asks the cluster for its settings now and then, in a worker thread. */
#ifndef CARTWHEEL_SURVEY_H
#define CARTWHEEL_SURVEY_H

#include "tools/http/workers.h"

typedef struct {
    uint64_t value_bytes;      /* limits/value; LIMIT_VALUE_BYTES until a node has answered */
    uint32_t partitions, n, r; /* 0 until then */
} cluster_facts_t;

typedef struct {
    task_t task;
    cluster_facts_t *facts; /* set by the caller; only workers_collect writes there */
    cluster_facts_t found;
    uint64_t due_ms;
} survey_t;

/*  Starts the next survey if it is due. */
void survey_tend (survey_t *self, workers_t *workers);

#endif
