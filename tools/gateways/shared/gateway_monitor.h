/*  gateway_monitor.h - what a gateway gives its monitor (cluster_monitor.h): a report and a token.
 *
 *  If the monitor has no credentials that serve, it gets the token of a client. It keeps that while
 *  the token has clients and is not refused. It also keeps it while the gateway is not ready,
 *  because that gateway may have sent its clients away.
 */
#ifndef CARTWHEEL_GATEWAY_MONITOR_H
#define CARTWHEEL_GATEWAY_MONITOR_H

#include "core/histogram.h"
#include "listener.h"
#include "login_table.h"
#include "tools/cli/cluster_monitor.h"

/*  Set the first five, and zero the rest. */
typedef struct {
    cluster_monitor_t *cluster;
    const cluster_facts_t *facts; /* the last that the gateway has taken */
    const tls_pair_t *tls;
    login_table_t *logins; /* NULL: none */
    uint64_t measured_ms;  /* at first, the gateway's start */
    uint64_t attempts;     /* for login_table_in_use */
    uint64_t lent_until_ms;
    size_t slot; /* of the last login that has lent its token */
} gateway_monitor_t;

/*  Since the gateway's start. Only a Redis gateway has `overloaded`, `refused` and `merged`. */
typedef struct {
    uint64_t requests, errors, rejected, overloaded, refused, merged;
} gateway_counts_t;

/*  Fills in what does not change while the gateway runs. The caller clears the report. */
void gateway_monitor_describe (gateway_status_t *report, const options_t *options,
                               const listener_t *listener);

/*  Call these two once a second or more often. The first empties `latencies` every two seconds,
 *  when it takes them. The second sets the plan's `needs_readiness`, `busy_ms` and token. */
void gateway_monitor_measure (gateway_monitor_t *self, gateway_counts_t counts,
                              histogram_t *latencies);
void gateway_monitor_tend (gateway_monitor_t *self, bool judges, bool has_clients);

#endif
