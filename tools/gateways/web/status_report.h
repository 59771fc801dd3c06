/*  status_report.h - the polled data as JSON for the page, and as text for Prometheus.
 *
 *  metrics.md defines the metrics. README.md in this folder has the fields of the JSON.
 */
#ifndef CARTWHEEL_STATUS_REPORT_H
#define CARTWHEEL_STATUS_REPORT_H

#include <jansson.h>

#include "poller.h"

/*  /api/status: the cluster's health, each node's figures, and the transfers. */
json_t *report_status (const poller_t *poller);
/*  /api/ring: the reply to `ring` of the node whose view is shown, or null. */
json_t *report_ring_reply (const poller_t *poller);
/*  /api/history: rates and latencies of each node over the span, and at present. */
json_t *report_history (const poller_t *poller, history_span_t span);

/*  /metrics, in Prometheus' text format. The caller frees it. */
char *report_metrics (const poller_t *poller);

/*  A node to show, and what the responding nodes say about it. */
typedef struct {
    const target_t *target;
    label_list_t missed_by; /* those that do not reach it */
    bool has_clock_offset;
    int64_t clock_offset; /* the largest that is reported */
    bytes_t fault;        /* "disk", "cpu" or "peer port"; empty: none */
} observed_node_t;

typedef struct {
    observed_node_t *items;
    size_t count;
} observed_nodes_t;

/*  Returns the nodes to show, sorted by name. They borrow from the poller. */
observed_nodes_t report_observe (const poller_t *poller);
void report_clear_observed (observed_nodes_t *nodes);

#endif
