/*  survey.h - pings a node each second and keeps the cluster's settings, in a worker thread. */
#ifndef CARTWHEEL_SURVEY_H
#define CARTWHEEL_SURVEY_H

#include "tools/gateways/shared/workers.h"

#define SURVEY_NO_NODE "no node answers; check the nodes with `cartwheel status`"

typedef enum { REACH_UNKNOWN, REACH_NONE, REACH_NODE } reach_t;

typedef struct {
    uint64_t value_bytes;         /* limits/value; LIMIT_VALUE_BYTES until a node has answered */
    uint32_t partitions, n, r, w; /* 0 until then */
    bool regions;                 /* More than one region has replicas. */
    reach_t reach;                /* by the last ping */
    bool old;                     /* That node runs a release before 0.6.0. */
    ping_reply_t pong; /* with the `prefixes` of the gateway's own token, if it has any; owned */
} cluster_facts_t;

typedef struct {
    task_t task;
    cluster_facts_t *facts; /* set by the caller; only workers_collect writes there */
    cluster_facts_t found;
    uint64_t due_ms, ring_due_ms;
} survey_t;

/*  Starts the next survey if it is due. `login` is as in task_t. */
void survey_tend (survey_t *self, workers_t *workers, login_t *login);

#endif
