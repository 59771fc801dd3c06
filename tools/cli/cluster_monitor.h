/*  cluster_monitor.h - the one thread by which a service watches its nodes, and reports to them.
 *
 *  Both gateways, the dashboard and the continuous backup have one. The service says in a *plan*
 *  what it needs, and takes the results as *facts*. Each round pings a node, asks what else the
 *  plan needs, and saves the members (member_file.h). The ping carries the service's report for
 *  `status`.
 *
 *  A round uses the service's own credentials. If there are none, or the nodes refuse them, it uses
 *  the token that the plan lends. Without either, it only looks for a node that greets.
 *
 *  Each request but a report counts as a use of its token. So an idle service that needs no facts
 *  sends only reports, for as long as they arrive.
 */
#ifndef CARTWHEEL_CLUSTER_MONITOR_H
#define CARTWHEEL_CLUSTER_MONITOR_H

#include "client/answer.h"
#include "connect.h"
#include "member_file.h"
#include "readiness.h"

#define CLUSTER_MONITOR_SEARCH_COUNT 8u /* members that one search asks, beside the first node */

typedef struct cluster_monitor cluster_monitor_t;

/*  With `needs_settings` or `needs_readiness`, a round begins each second, and a request has the
 *  service's time-out. Otherwise those times are 2 s and 1 s. */
typedef struct {
    bool needs_settings; /* of the cluster */
    /* Ask the members of the region in turn for their gateways. It requires `needs_readiness`. */
    bool searches;
    bool needs_majority; /* as in readiness_t */
    bool needs_votes;    /* likewise */
    bool borrows;        /* The service has no credentials of its own. */
    /* These may change while the monitor runs. Of the report, only numbers may. */
    bool needs_readiness;
    uint64_t busy_ms;  /* when the service last had a client, by clock_now_ms */
    uint64_t token_id; /* a number that differs for each lent token; 0: none is lent */
    credentials_t token;
    gateway_status_t report;
} monitor_plan_t;

typedef enum { REACH_UNKNOWN, REACH_NONE, REACH_NODE } reach_t;

typedef struct {
    uint64_t value_bytes; /* limits/value; LIMIT_VALUE_BYTES until a node has answered */
    /* 0 until a node has answered, and without `needs_settings` */
    uint32_t partitions, n, r, w;
    bool multi_region; /* More than one region has replicas. */
    reach_t reach;     /* by the last ping */
    ping_reply_t pong; /* with the `prefixes` of the own token, if any; the monitor owns them */
    char refusal[CALL_MESSAGE_CHARS]; /* why the nodes refuse the own credentials; else empty */
    uint64_t refused_token_id;        /* the last `token_id` whose token the nodes have refused */
    readiness_t readiness;
} cluster_facts_t;

/*  The replies to `status` of one search. */
typedef struct {
    bool borrowed;   /* They were asked for with a lent token. */
    uint64_t region; /* a hash of the name of the service's region; 0 until a node has answered */
    size_t count;    /* 0: no node has answered */
    answer_t answers[1 + CLUSTER_MONITOR_SEARCH_COUNT]; /* The first node has fetched the others. */
} monitor_search_t;

/*  For a gateway. It takes ownership of the plan's report. On failure, prints the error and returns
 *  NULL. */
cluster_monitor_t *cluster_monitor_new (const options_t *options, const monitor_plan_t *plan);
/*  For a page or a backup. They report only while no given node is a member, or for a day after
 *  `damaged`. In the first case, each round also yields a search with one reply.
 *
 *  `name` is that of member_file_open, and `address` begins with web:// or backup://. Without
 *  discovery, or if no thread can start, this monitor does nothing. The second is logged. */
cluster_monitor_t *cluster_monitor_new_unlisted (const options_t *options, const char *name,
                                                 const char *address);
/*  Waits for the round, saves the members, and reports the service's end unless it `borrows`. */
void cluster_monitor_destroy (cluster_monitor_t **self_p);

/*  Returns the service's options with the monitor's directory, so that connect_cluster finds the
 *  remembered members. They are valid as long as the monitor. */
const options_t *cluster_monitor_options (const cluster_monitor_t *self);

/*  The plan may be changed between these two calls. If it is `urgent`, a round begins at once. */
monitor_plan_t *cluster_monitor_lock (cluster_monitor_t *self);
void cluster_monitor_unlock (cluster_monitor_t *self, bool urgent);

/*  Readable from new facts or a new search until the next cluster_monitor_facts. */
int cluster_monitor_descriptor (const cluster_monitor_t *self);
cluster_facts_t cluster_monitor_facts (cluster_monitor_t *self);
/*  Returns the last search, or NULL if it is taken already. The caller destroys it. */
monitor_search_t *cluster_monitor_take_search (cluster_monitor_t *self);
void monitor_search_destroy (monitor_search_t **self_p);

/*  Returns why `reach` is not REACH_NODE. */
const char *cluster_facts_explain (const cluster_facts_t *facts);

#endif
